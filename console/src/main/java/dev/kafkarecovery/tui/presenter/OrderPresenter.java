package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.operation.election.OrderRestoreOperation;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.OrderText;
import dev.kafkarecovery.tui.widget.Screen;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The step that puts back the replica orders that a killed run left changed. */
public final class OrderPresenter {
  static final String KEY = "ORDER";
  private static final String TITLE = "Restore the replica order";

  private final ConsoleContext console;
  private final Operations operations;

  public OrderPresenter(ConsoleContext console, Operations operations) {
    this.console = console;
    this.operations = operations;
  }

  public List<StepRow> rows() {
    Map<Path, List<UnfinishedRun>> byJournal = new TreeMap<>();
    // An election from here puts back the orders that it has changed.
    if (!operations.running(LeaderOperation.class)) {
      byJournal.putAll(
          console.state().advice().changedOrders().stream()
              .collect(Collectors.groupingBy(UnfinishedRun::journal)));
    }
    List<StepRow> rows = new ArrayList<>();
    byJournal.forEach((journal, runs) ->
        rows.add(operations.withFailure(row(journal, UnfinishedRun.merged(runs)))));
    return rows;
  }

  private StepRow row(Path journal, Map<TopicPartition, OrderChange> changes) {
    StepRow row =
        StepRow.of(
            key(journal),
            StepRow.State.OPEN,
            TITLE,
            "changed in " + Words.count(changes.size(), "partition"),
            List.of(OrderText.origin(journal)));
    return operations.running(OrderRestoreOperation.class)
        ? row.showing(StepRow.State.RUNNING, "working ...", OptionalDouble.empty(), List.of())
        : row.reviewedBy(() -> review(journal, changes));
  }

  private static String key(Path journal) {
    return KEY + " " + journal;
  }

  private void review(Path journal, Map<TopicPartition, OrderChange> changes) {

    RecoveryContext context = console.context();
    operations.review(
        "Reading the cluster ...",
        stop ->
            () -> {
              OrderRestoreOperation operation =
                  new OrderRestoreOperation(context, journal, changes);
              OrderRestoreOperation.Orders preview = operation.dryRun();
              return () -> screen(journal, operation, preview);
            });
  }

  private Screen screen(
      Path journal, OrderRestoreOperation operation, OrderRestoreOperation.Orders preview) {
    boolean leaderless =
        preview.results().stream().anyMatch(result -> result.code() == OrderResult.Code.NO_LEADER);
    Optional<String> blocker =
        preview.restored() == 0 && leaderless
            ? Optional.of("Nothing can be restored now: elect their leaders first.")
            : Optional.empty();
    Review review =
        OrderText.review(preview, journal)
            .on(console.connection().name())
            .warning(console.state().warnings(advice -> advice.before(Stage.ASSIGNMENTS)));
    return operations.consent(
        review, operation, () -> blocker, List.of(), () -> apply(journal, operation));
  }

  private void apply(Path journal, OrderRestoreOperation operation) {
    var unused =
        operations.startStep(
            key(journal),
            TITLE,
            operation,
            done ->
                List.of(
                    "Restored the replica order of %s."
                        .formatted(Words.count(done.restored(), "partition"))),
            OrderText::problems,
            () -> {});
  }
}
