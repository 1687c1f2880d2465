package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.ControllerRule;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Predicts the failures that a real run learns of from the salvage and from the controller. */
final class DryRun {
  private DryRun() {}

  static List<ElectionResult> of(ElectionProposal proposal, RecoveryContext context)
      throws InterruptedException {
    Map<TopicPartition, String> unsavable = context.rehearse(proposal.removals());
    boolean denied =
        !proposal.plan().elections().isEmpty()
            && context.cluster().deniesChanges(context.settings().readTimeout());
    List<ElectionResult> results = new ArrayList<>(proposal.unsent());
    for (PlannedElection election : proposal.plan().elections()) {
      PartitionState partition = proposal.state(election);
      BiConsumer<ResultCode, String> fail =
          (code, detail) ->
              results.add(ElectionResult.unsent(election, code, Optional.of(partition), detail));
      boolean reorders =
          proposal.newReplicas().isEmpty()
              && ControllerRule.needsReorder(partition, election.leader());
      Optional<Observed.Unknown<Reassignment>> unknown =
          partition
              .reassignment()
              .why()
              .filter(why -> reorders || why.reason() != Reason.NOT_AUTHORIZED);
      if (unsavable.containsKey(election.id())) {
        fail.accept(ResultCode.SALVAGE_FAILED, unsavable.getOrDefault(election.id(), ""));
      } else if (unknown.isPresent()) {
        fail.accept(ResultCode.REASSIGNMENT_UNKNOWN, unknown.get().detail());
      } else if (denied) {
        fail.accept(ResultCode.REFUSED, "CLUSTER_AUTHORIZATION_FAILED");
      } else if (reorders
          && partition.replicas().stream()
              .anyMatch(replica -> replica.is(Replica.Restriction.CORDONED))) {
        fail.accept(ResultCode.CORDONED, "");
      } else if (reorders
          && partition.replicas().stream()
              .anyMatch(replica -> ControllerRule.blocksReorder(partition, replica))) {
        fail.accept(ResultCode.REFUSED, "INVALID_REPLICA_ASSIGNMENT");
      }
    }
    results.sort(Comparator.comparing(ElectionResult::id));
    return results;
  }
}
