package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.journal.OtherLeader;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * A partition that got a leader while the console was open.
 *
 * @param decision of the kind {@link Decision.Kind#HAS_LEADER}
 * @param how it got its leader
 * @param alarm true if records were lost, and nobody here had agreed to that
 * @param uncounted the leader epoch of its outage, while a log that was not read may add to the
 *     loss
 */
public record RecoveredPartition(
    Decision decision, String how, boolean alarm, OptionalInt uncounted) {
  private RecoveredPartition(PartitionState now, String how, boolean alarm, OptionalInt uncounted) {
    this(RecoveryPlanner.SNAPSHOT_ONLY.decide(now), how, alarm, uncounted);
  }

  /** After an election from here, or one that was not needed any more. */
  static RecoveredPartition of(
      PartitionState before, PartitionState now, ElectionResult result, String how) {
    DataLoss loss =
        result.code() == ResultCode.ELECTED
            ? result.election().loss()
            : OtherLeader.of(result)
                .map(other -> other.impact(AffectedClients.UNKNOWN).loss())
                .orElse(DataLoss.NONE);
    return new RecoveredPartition(
        now, how, !result.code().outcome().success(), ifUnread(loss, before.leaderEpoch()));
  }

  private static OptionalInt ifUnread(DataLoss loss, int leaderEpoch) {
    return loss.unreadBrokers().isEmpty() ? OptionalInt.empty() : OptionalInt.of(leaderEpoch);
  }

  /** Got its leader before this console was started. */
  static RecoveredPartition earlier(PartitionState now, Outage outage) {
    return new RecoveredPartition(
        now,
        ResultText.clause(now.id(), outage),
        !outage.state().open()
            && outage.result().filter(code -> !code.outcome().success()).isPresent(),
        ifUnread(outage.impact().map(Impact::loss).orElse(DataLoss.NONE), outage.leaderEpoch()));
  }

  /** Got its leader without an election from here. */
  static RecoveredPartition byItself(PartitionState before, PartitionState now) {
    ElectionResult result = ElectionResult.returned(before, now);
    return of(before, now, result, ResultText.clause(result));
  }

  /** Seen with a leader while it is being elected from here. */
  static RecoveredPartition unverified(PartitionState now) {
    return new RecoveredPartition(now, RunText.VERIFYING, /* alarm= */ false, OptionalInt.empty());
  }

  /** Was elected from here, but nobody saw it answer in time. */
  static RecoveredPartition notVerified(PartitionState now) {
    return new RecoveredPartition(
        now, RunText.NOT_VERIFIED, /* alarm= */ true, OptionalInt.empty());
  }

  /** The same with a newer look at the partition. */
  RecoveredPartition with(PartitionState now) {
    return new RecoveredPartition(now, how, alarm, uncounted);
  }

  /** Returns it with its loss, once the ledger has the logs that were not read. */
  Optional<RecoveredPartition> countedBy(SalvageLedger ledger) {
    OptionalLong cut =
        uncounted.isEmpty()
            ? OptionalLong.empty()
            : ledger.cutBy(decision.id(), uncounted.getAsInt());
    if (cut.isEmpty()) {
      return Optional.empty();
    }
    String counted = ResultText.counted(cut.getAsLong());
    return Optional.of(
        new RecoveredPartition(
            decision, counted, alarm && cut.getAsLong() > 0, OptionalInt.empty()));
  }
}
