package dev.kafkarecovery.cluster;

import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a broker or the controller answered about one part of a request that changes the cluster.
 * Never a proof of what happened.
 *
 * @param error Kafka's name of the error; {@code NONE} for success
 * @param message what the other side or the network said; may be empty
 */
public record Answer(Status status, String error, String message) {
  /** What follows from an answer. */
  public enum Status {
    DONE,
    /** The partition has a leader already. */
    NOT_NEEDED,
    /** Refused for good. */
    REFUSED,
    /** Nobody took the request, so that it can be sent again. */
    NOT_TAKEN,
    /** The request was too large; halves of it may not be. */
    TOO_LARGE,
    /** It may have been done or not. It must be read back and never sent again blindly. */
    UNKNOWN
  }

  /** Both cases are INVALID_REPLICA_ASSIGNMENT, and only the message tells them apart. */
  private static final Pattern REFUSED_BROKER =
      Pattern.compile("includes broker (\\d{1,9}), but (?:(no such broker)|.*cordoned)");

  public static final Answer DONE = new Answer(Status.DONE, "NONE", "");

  /** The request may have arrived, and no reply did. */
  public static Answer lost(String why) {
    return new Answer(Status.UNKNOWN, "NO_ANSWER", why);
  }

  /** Whether the change was, or may yet be, made. */
  public boolean taken() {
    return status == Status.DONE || status == Status.NOT_NEEDED || status == Status.UNKNOWN;
  }

  /** Such as {@code NOT_CONTROLLER: ...}. */
  public String text() {
    return message.isEmpty() ? error : error + ": " + message;
  }

  /** The error's name in a {@link #text}, as journals and results keep it. */
  public static String errorIn(String text) {
    int colon = text.indexOf(':');
    return colon < 0 ? text : text.substring(0, colon);
  }

  /** The broker that the controller would not accept in an assignment, and why. */
  public Optional<Map.Entry<Integer, Replica.Restriction>> refusedBroker() {
    Matcher found = REFUSED_BROKER.matcher(message);
    return found.find()
        ? Optional.of(
            Map.entry(
                Integer.valueOf(found.group(1)),
                found.group(2) == null
                    ? Replica.Restriction.CORDONED
                    : Replica.Restriction.UNREGISTERED))
        : Optional.empty();
  }
}
