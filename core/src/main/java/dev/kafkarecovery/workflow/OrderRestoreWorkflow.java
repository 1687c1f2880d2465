package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.AssignmentOrder;
import dev.kafkarecovery.execute.Journal;
import dev.kafkarecovery.execute.OrderChange;
import dev.kafkarecovery.execute.OrderResult;
import dev.kafkarecovery.execute.RecoveryReport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Restores the replica orders that a killed run left changed. */
public final class OrderRestoreWorkflow {
  private final RecoveryContext context;
  private final Map<TopicPartition, OrderChange> changes;

  public OrderRestoreWorkflow(RecoveryContext context, Map<TopicPartition, OrderChange> changes) {
    this.context = context;
    this.changes = Map.copyOf(changes);
  }

  /** What would become of each order. Sends nothing. */
  public List<OrderResult> preview() throws InterruptedException {
    context.log().journals().check();
    return orders(Journal.NONE).preview();
  }

  /** Restores those that the preview found restorable, and closes the entries that need nothing. */
  public List<OrderResult> apply(List<OrderResult> preview) throws InterruptedException {
    try (Change change = context.begin(Set.of())) {
      List<OrderResult> results =
          preview.stream().anyMatch(one -> one.code() == OrderResult.Code.RESTORED)
              ? orders(change.journal()).restore(Set.of())
              : preview;
      Map<String, OrderResult.Code> closed = new TreeMap<>();
      results.stream()
          .filter(one -> one.success() || one.code() == OrderResult.Code.CHANGED_SINCE)
          .forEach(one -> closed.put(one.id().toString(), one.code()));
      change.take(new RecoveryReport(List.of(), results, List.of(), /* stopped= */ false));
      change.journal().write("order-left", Map.of("partitions", closed));
      return results;
    }
  }

  private AssignmentOrder orders(Journal journal) {
    AssignmentOrder orders = new AssignmentOrder(context.cluster(), journal, context.settings());
    orders.remember(changes);
    return orders;
  }
}
