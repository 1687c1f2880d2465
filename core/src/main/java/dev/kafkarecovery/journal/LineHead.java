package dev.kafkarecovery.journal;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The fields with which a journal line begins, found without parsing it.
 *
 * @param clusterId empty unless it comes right after the event
 */
record LineHead(Instant at, String event, Optional<String> clusterId) {
  private static final Pattern HEAD =
      Pattern.compile(
          "\\{\"at\":\"([^\"]{1,40})\",\"event\":\"([a-z-]{1,40})\"(?:,\"clusterId\":\"([^\"\\\\]{0,100})\")?");

  /** Empty for a line that begins otherwise. */
  static Optional<LineHead> of(String line) {
    Matcher head = HEAD.matcher(line);
    try {
      return head.lookingAt()
          ? Optional.of(
              new LineHead(
                  Instant.parse(head.group(1)), head.group(2), Optional.ofNullable(head.group(3))))
          : Optional.empty();
    } catch (DateTimeException e) {
      return Optional.empty();
    }
  }
}
