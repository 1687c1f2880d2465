package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.Change;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Restores the replica orders that a killed run left changed. It tells no progress. */
public final class OrderRestoreOperation implements Operation<Void, OrderRestoreOperation.Orders> {
  /** What became of each order. In a dry run, {@code RESTORED} means that it can be. */
  public record Orders(List<OrderResult> results) implements Outcome {
    public long restored() {
      return results.stream().filter(result -> result.code() == OrderResult.Code.RESTORED).count();
    }

    @Override
    public boolean complete() {
      return results.stream().allMatch(OrderResult::success);
    }
  }

  private final RecoveryContext context;
  private final Map<TopicPartition, OrderChange> changes;
  private final Orders preview;

  /**
   * Reads the present orders.
   *
   * @param journal that of the killed run. It gets the results, so that it no longer looks
   *     unfinished
   */
  public OrderRestoreOperation(
      RecoveryContext context, Path journal, Map<TopicPartition, OrderChange> changes)
      throws InterruptedException {
    this.context = context.appendingTo(journal);
    this.changes = Map.copyOf(changes);
    this.context.log().journals().check();
    preview = new Orders(orders(Journal.NONE).preview());
  }

  @Override
  public Consent consent() {
    return preview.restored() == 0 ? Consent.NONE : Consent.YES;
  }

  @Override
  public Orders dryRun() {
    return preview;
  }

  /** Also closes the entries that need nothing. */
  @Override
  public Orders apply(Consumer<Void> progress, BooleanSupplier stop) throws InterruptedException {
    try (Change change = context.begin(Set.of())) {
      List<OrderResult> results =
          preview.restored() > 0 ? orders(change.journal()).restore(Set.of()) : preview.results();
      Map<String, OrderResult.Code> closed = new TreeMap<>();
      results.stream()
          .filter(result -> result.success() || result.code() == OrderResult.Code.CHANGED_SINCE)
          .forEach(result -> closed.put(result.id().toString(), result.code()));
      change.add(results.stream().map(IncidentEvent.Order::new).toList());
      change.journal().write("order-left", Map.of("partitions", closed));
      return new Orders(results);
    }
  }

  private AssignmentOrder orders(Journal journal) {
    AssignmentOrder orders = new AssignmentOrder(context.cluster(), journal, context.settings());
    orders.remember(changes);
    return orders;
  }
}
