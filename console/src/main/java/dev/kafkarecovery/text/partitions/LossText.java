package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.text.Words;

/** A data loss in a few words, for table cells and within sentences. */
public final class LossText {
  private LossText() {}

  /**
   * {@code none}, {@code 50 abandoned}, {@code 1,377 records}, {@code 665 records + unknown (broker
   * 4)}.
   */
  public static String loss(DataLoss loss) {
    if (loss.none()) {
      return loss.abandoned() == 0 ? "none" : Words.number(loss.abandoned()) + " abandoned";
    }
    if (loss.lost().isEmpty()) {
      return Words.UNKNOWN;
    }
    long lost = loss.lost().getAsLong();
    return lost == 0 ? unread(loss) : plusUnread(records(loss, lost, "record"), loss);
  }

  private static String unread(DataLoss loss) {
    return "unknown (" + Words.brokers(loss.unreadBrokers()) + ")";
  }

  private static String plusUnread(String counted, DataLoss loss) {
    return loss.unreadBrokers().isEmpty() ? counted : counted + " + " + unread(loss);
  }

  /** The loss without the brokers that could not be read: {@code 20 records + unknown}. */
  public static String briefLoss(DataLoss loss) {
    if (loss.unreadBrokers().isEmpty()) {
      return loss(loss);
    }
    long counted = loss.lost().orElse(0);
    return counted == 0 ? "unknown" : records(loss, counted, "record") + " + unknown";
  }

  /**
   * All that an election removes: {@code 10 current and 30 abandoned (40 records) + unknown (broker
   * 4)}.
   */
  public static String truncated(DataLoss loss) {
    long all = loss.withAbandoned().lost().orElse(0);
    if (all == 0) {
      return loss(loss);
    }
    long current = all - loss.abandoned();
    String counted = records(loss, all, current == 0 ? "abandoned record" : "current record");
    if (current > 0 && loss.abandoned() > 0) {
      counted =
          "%s%s current and %s abandoned (%s)"
              .formatted(
                  bound(loss),
                  Words.number(current),
                  Words.number(loss.abandoned()),
                  Words.count(all, "record"));
    }
    return plusUnread(counted, loss);
  }

  /** One of a loss's counts; with {@code up to} where offsets may outnumber records. */
  public static String records(DataLoss loss, long count, String noun) {
    return bound(loss) + Words.count(count, noun);
  }

  /** {@link #briefLoss} of a counted loss, for a column whose total has the unit. */
  public static String withoutUnit(DataLoss loss) {
    return bound(loss)
        + Words.number(loss.lost().orElseThrow())
        + (loss.unreadBrokers().isEmpty() ? "" : " + unknown");
  }

  private static String bound(DataLoss loss) {
    return loss.upperBound().isPresent() ? "up to " : "";
  }
}
