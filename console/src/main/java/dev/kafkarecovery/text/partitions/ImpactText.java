package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What a new leader costs, with bounds where it cannot be counted. */
public final class ImpactText {

  private ImpactText() {}

  /** The count, or the lower bound that a committed offset proves. */
  static String amount(Impact impact) {
    return impact.atLeast().isPresent()
        ? "at least " + Words.count(impact.atLeast().getAsLong(), "offset")
        : LossText.loss(impact.loss());
  }

  /** The same with the records of older histories, and without a certainty that nobody has. */
  public static String truncated(Impact impact) {
    DataLoss loss = impact.loss();
    if (loss.lost().isEmpty() && impact.atLeast().isEmpty()) {
      return "unknown";
    }
    if (loss.abandoned() == 0) {
      return impact.unreadLeader().isPresent() ? "none seen" : amount(impact);
    }
    return (loss.none() ? "" : amount(impact) + " + ")
        + LossText.records(loss, loss.abandoned(), "abandoned record");
  }

  /** {@code 665 records}, {@code unknown: writes after 03:19:49}. */
  public static String bounded(Impact impact, Optional<LostWrites> writes, Instant now) {
    DataLoss loss = impact.loss();
    if (loss.unreadBrokers().isEmpty() || writes.isEmpty() || loss.lost().orElse(0) > 0) {
      return amount(impact);
    }
    return "%s: writes %s"
        .formatted(
            impact.atLeast().isPresent() ? amount(impact) : "unknown", after(writes.get(), now));
  }

  /** Returns {@code after 03:19:49}, with the date if it is not of this day. */
  public static String after(LostWrites writes, Instant day) {
    return "after " + Words.time(writes.after(), day) + orEarlier(writes);
  }

  static String orEarlier(LostWrites writes) {
    return writes.orEarlier() ? ", or earlier if diverged" : "";
  }

  /**
   * {@code 100-129}, or {@code from 100} where the end is unknown.
   *
   * @param unknown stands for offsets that the impact lacks
   */
  public static String offsets(Impact impact, String unknown) {
    long older = impact.loss().older();
    if (older == 0) {
      return tail(impact, unknown);
    }
    return (impact.fromOffset().isEmpty() ? "" : tail(impact, unknown) + ", and ")
        + Words.number(older)
        + " before the new log start";
  }

  /** The records of an abandoned history that become current again; empty if there are none. */
  public static Optional<String> revived(DataLoss loss) {
    if (loss.revived() == 0) {
      return Optional.empty();
    }
    boolean allCounted = loss.lost().isPresent() && loss.unreadBrokers().isEmpty();
    return Optional.of(
        "Made visible again: %s that an earlier election had dropped%s. Consumers can get them twice."
            .formatted(
                LossText.records(loss, loss.revived(), "abandoned record"),
                allCounted ? "" : ", and perhaps more that no log shows"));
  }

  /** Returns the sentence for {@link DataLoss#mayRevive}, without its full stop. */
  public static String mayRevive(long offsets) {
    return "The last leader may have led without up to %s, which the election makes visible again"
        .formatted(Words.count(offsets, "record"));
  }

  private static String tail(Impact impact, String unknown) {
    if (impact.fromOffset().isEmpty()) {
      return impact.loss().none() ? "-" : unknown;
    }
    long from = impact.fromOffset().getAsLong();
    return impact.toOffset().isPresent()
        ? from + "-" + (impact.toOffset().getAsLong() - 1)
        : "from " + from;
  }

  /** When the lost records were written. */
  public static String written(
      Impact impact, Optional<LostWrites> lost, Instant day, String unknown) {
    String span =
        Stream.concat(
                lost.map(writes -> after(writes, day)).stream(),
                impact.writesUntil().map(time -> "until " + Words.time(time, day)).stream())
            .collect(Collectors.joining(", "));
    return !span.isEmpty() ? span : impact.loss().none() ? "-" : unknown;
  }

  public static List<String> groups(Map<String, Long> offsetsAhead) {
    return offsetsAhead.entrySet().stream()
        .map(group ->
            "%s (by %s)".formatted(group.getKey(), Words.count(group.getValue(), "offset")))
        .toList();
  }

  /** Who chose which leader, and why. */
  public static String choice(Outage.Choice choice) {
    return "%s broker %d%s.%s"
        .formatted(
            choice.by().isEmpty() ? "the choice is" : choice.by() + " chose",
            choice.leader(),
            choice.overrides().isPresent()
                ? " instead of the recommended broker " + choice.overrides().getAsInt()
                : "",
            choice.note().isEmpty() ? "" : " Note: " + choice.note());
  }
}
