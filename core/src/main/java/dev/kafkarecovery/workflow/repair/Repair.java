package dev.kafkarecovery.workflow.repair;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.RepairRequest;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.workflow.Operation;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A proposed repair. Only a move tells its progress. */
public sealed interface Repair extends Operation<MoveProgress, Repaired>
    permits AbandonWorkflow,
        DismissWorkflow,
        EpochWorkflow,
        MinIsrWorkflow,
        MoveWorkflow,
        OffsetsWorkflow,
        RecreateWorkflow,
        SettingsWorkflow,
        TransactionsWorkflow {
  /**
   * Proposes what a request asks for. Changes nothing.
   *
   * @param onDisks the partitions on supplied disks, whose records are salvaged before a move
   */
  static Repair propose(
      RecoveryContext context, Findings found, RepairRequest request, Set<TopicPartition> onDisks)
      throws InterruptedException {
    if (request instanceof RepairRequest.Move move) {
      return MoveWorkflow.propose(context, found, move, onDisks);
    }
    if (request instanceof RepairRequest.LowerMinIsr lower) {
      return new MinIsrWorkflow(context, found, among(lower.topics()));
    }
    if (request instanceof RepairRequest.Advance advance) {
      return MinIsrWorkflow.advanceOnly(context, found, among(advance.topics()));
    }
    if (request instanceof RepairRequest.RestoreMinIsr restore) {
      return new SettingsWorkflow(
          context, found, key -> key.isMinIsr() && among(restore.topics()).test(key.name()));
    }
    if (request instanceof RepairRequest.Offsets offsets) {
      Predicate<String> chosen = among(offsets.groups());
      return new OffsetsWorkflow(
          context,
          found,
          found.rewinds().stream().filter(one -> chosen.test(one.group())).toList(),
          found.unchecked().keySet().stream()
              .filter(chosen)
              .collect(Collectors.toCollection(TreeSet::new)),
          offsets.uncertain());
    }
    if (request instanceof RepairRequest.Transactions transactions) {
      return new TransactionsWorkflow(
          context,
          found,
          Stream.concat(
                  found.transactions().stream(),
                  found.symptoms().running().stream()
                      .filter(one -> transactions.fence().contains(one.name())))
              .toList(),
          transactions.fence());
    }
    if (request instanceof RepairRequest.Reset reset) {
      return new OffsetsWorkflow(
          context,
          found,
          found.symptoms().resets(reset.cause()).stream()
              .filter(one -> among(reset.groups()).test(one.group()))
              .toList(),
          Set.of(),
          RepairRequest.Uncertain.REWIND);
    }
    if (request instanceof RepairRequest.RaiseEpochs) {
      return new EpochWorkflow(context, found);
    }
    if (request instanceof RepairRequest.Recreate recreate) {
      return RecreateWorkflow.propose(context, found, recreate.brokers());
    }
    if (request instanceof RepairRequest.Dismiss dismiss) {
      return new DismissWorkflow(context, found, dismiss);
    }
    return new AbandonWorkflow(
        context,
        found.stuck().stream().filter(((RepairRequest.Abandon) request).ids()::contains).toList());
  }

  private static Predicate<String> among(Set<String> names) {
    return name -> names.isEmpty() || names.contains(name);
  }

  /** What would be sent, and what is skipped. */
  List<RepairResult> changes();

  @Override
  default Repaired dryRun() {
    return new Repaired(changes());
  }

  default long planned() {
    return changes().stream().filter(one -> one.status() == RepairResult.Status.PLANNED).count();
  }
}
