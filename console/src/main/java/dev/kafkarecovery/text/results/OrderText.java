package dev.kafkarecovery.text.results;

import dev.kafkarecovery.operation.election.OrderRestoreOperation;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
            Verb.ORDER.command(Words.path(journal) + " " + connectionOptions));
  }

  /** What would become of each order, by a dry run. */
  public static Review review(OrderRestoreOperation.Orders preview, Path journal) {
    List<String> rows = new ArrayList<>();
    for (OrderResult result : preview.results()) {
      if (result.code() == OrderResult.Code.RESTORED) {
        rows.add(
            "%s: its replica order can be restored to %s".formatted(result.id(), result.before()));
      } else if (result.success()) {
        rows.add(ResultText.order(result));
      }
    }
    String title = "Restore the replica order of " + Words.count(preview.restored(), "partition");
    return new Review(
        title,
        List.of(origin(journal)),
        List.of(),
        problems(preview),
        Review.Layout.SENTENCES,
        rows);
  }

  public static List<String> problems(OrderRestoreOperation.Orders orders) {
    return orders.results().stream()
        .filter(result -> !result.success())
        .map(ResultText::order)
        .toList();
  }

  public static String origin(Path journal) {
    return "The run that wrote %s changed these orders for its elections. If it is still running, leave them to it."
        .formatted(Words.place(journal));
  }
}
