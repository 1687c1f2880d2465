package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;

/**
 * A partition that got a leader while the console was open.
 *
 * @param decision of the kind {@link Decision.Kind#HAS_LEADER}
 * @param how it got its leader
 * @param alarm true if records were lost, and nobody here had agreed to that
 */
public record RecoveredPartition(Decision decision, String how, boolean alarm) {
  /** After an election from here, or one that was not needed any more. */
  static RecoveredPartition of(PartitionState now, ElectionResult result, String how) {
    return new RecoveredPartition(
        RecoveryPlanner.SNAPSHOT_ONLY.decide(now), how, !result.code().outcome().success());
  }

  /** Got its leader before this console was started. */
  static RecoveredPartition earlier(PartitionState now, Outage outage) {
    return new RecoveredPartition(
        RecoveryPlanner.SNAPSHOT_ONLY.decide(now),
        ResultText.clause(now.id(), outage),
        !outage.state().open()
            && outage.result().filter(code -> !code.outcome().success()).isPresent());
  }

  /** Got its leader without an election from here. */
  static RecoveredPartition byItself(PartitionState before, PartitionState now) {
    ElectionResult result = ElectionResult.returned(before, now);
    return of(now, result, ResultText.clause(result));
  }

  /** Seen with a leader while it is being elected from here. */
  static RecoveredPartition unverified(PartitionState now) {
    return new RecoveredPartition(
        RecoveryPlanner.SNAPSHOT_ONLY.decide(now), RunText.VERIFYING, /* alarm= */ false);
  }

  /** Was elected from here, but nobody saw it answer in time. */
  static RecoveredPartition notVerified(PartitionState now) {
    return new RecoveredPartition(
        RecoveryPlanner.SNAPSHOT_ONLY.decide(now), RunText.NOT_VERIFIED, /* alarm= */ true);
  }

  /** The same with a newer look at the partition. */
  RecoveredPartition with(PartitionState now) {
    return new RecoveredPartition(RecoveryPlanner.SNAPSHOT_ONLY.decide(now), how, alarm);
  }
}
