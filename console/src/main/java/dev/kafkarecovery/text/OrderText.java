package dev.kafkarecovery.text;

import dev.kafkarecovery.execute.OrderResult;
import java.nio.file.Path;

/** Messages about restoring the replica order after an interrupted run. */
public final class OrderText {
  public static final String NOTHING_TO_RESTORE = "No replica order was left changed.";

  private OrderText() {}

  public static String leftChanged(
      boolean mayBeRunning, int partitions, String connectionOptions, Path journal) {
    return "%s left %s with a changed replica order. To restore it: %s"
        .formatted(
            mayBeRunning ? "An earlier run, or one still in progress," : "An earlier run",
            Words.count(partitions, "partition"),
            Program.UNCLEAN_RECOVERY.command(
                connectionOptions + " --restore-order " + Words.path(journal)));
  }

  public static String action(long count) {
    return "Restore the replica order of %s".formatted(Words.count(count, "partition"));
  }

  /** What would become of an order. */
  public static String preview(OrderResult result) {
    return result.code() == OrderResult.Code.RESTORED
        ? "%s: its replica order can be restored to %s".formatted(result.id(), result.before())
        : ResultText.order(result);
  }

  public static String origin(Path journal) {
    return "The run that wrote %s changed these orders for its elections. If it is still running, leave them to it."
        .formatted(Words.place(journal));
  }
}
