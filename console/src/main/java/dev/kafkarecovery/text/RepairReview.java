package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.groups.OffsetsWorkflow;
import dev.kafkarecovery.check.replicas.MinIsrWorkflow;
import dev.kafkarecovery.check.replicas.MovePlanner;
import dev.kafkarecovery.check.replicas.MoveWorkflow;
import dev.kafkarecovery.check.replicas.RecreateWorkflow;
import dev.kafkarecovery.check.replicas.SettingsWorkflow;
import dev.kafkarecovery.check.transactions.AbandonWorkflow;
import dev.kafkarecovery.check.transactions.EpochWorkflow;
import dev.kafkarecovery.check.transactions.TransactionsWorkflow;
import dev.kafkarecovery.check.unfinished.DismissWorkflow;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.finding.Repair;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.ReplicaMove;
import dev.kafkarecovery.repair.Rewind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What the operator reads before agreeing to a repair.
 *
 * @param warnings what it risks
 * @param remarks what else it does
 */
public record RepairReview(
    Repair repair, String action, List<String> warnings, List<String> remarks) {
  public static RepairReview of(Repair repair) {
    if (repair instanceof MoveWorkflow move) {
      return of(move);
    }
    if (repair instanceof MinIsrWorkflow lower) {
      return of(lower);
    }
    if (repair instanceof SettingsWorkflow restore) {
      return of(restore);
    }
    if (repair instanceof OffsetsWorkflow offsets) {
      return OffsetsReview.of(offsets);
    }
    if (repair instanceof EpochWorkflow) {
      return new RepairReview(
          repair,
          "Raise the epochs of " + Words.count(repair.planned(), "transactional ID"),
          List.of(
              "A producer that still runs with one of these IDs is fenced, and its open transaction is aborted. Restart it afterwards."),
          List.of(
              "Each ID is fenced once for every epoch that its coordinator is behind. Committed records stay."));
    }
    if (repair instanceof RecreateWorkflow) {
      return new RepairReview(
          repair,
          "Recreate " + Words.count(repair.planned(), "follower"),
          List.of(
              "These followers' logs are DELETED, with any record that the leader lacks. To keep those, copy the partitions' folders first.",
              "Until they have caught up, writes have fewer copies or are refused."),
          List.of("Each broker is removed from its partition and added again."));
    }
    if (repair instanceof DismissWorkflow dismiss) {
      return of(dismiss);
    }
    return repair instanceof TransactionsWorkflow transactions
        ? of(transactions)
        : of((AbandonWorkflow) repair);
  }

  private static RepairReview of(MoveWorkflow move) {
    MovePlanner.Plan plan = move.plan();
    List<ReplicaMove> moves = plan.moves();
    Findings findings = move.findings();
    List<String> warnings =
        new ArrayList<>(LostBrokerText.warnings(move.lostBrokers(), findings.health().cluster()));
    findings
        .symptoms()
        .failedDirs()
        .forEach(
            (broker, dirs) -> {
              if (move.request().lost().contains(broker) && !moves.isEmpty()) {
                warnings.add(
                    "Of broker %d, only the replicas in the failed log directory %s are given up. Its other directories can take new ones."
                        .formatted(broker, String.join(", ", dirs)));
              }
            });
    if (moves.isEmpty()) {
      return new RepairReview(
          move,
          move.planned() > 0 ? "Restore temporary settings" : "Move replicas",
          warnings,
          List.of());
    }
    if (move.lowered() > 0) {
      int fewest =
          moves.stream()
              .filter(ReplicaMove::lowersReplicationFactor)
              .mapToInt(one -> one.to().size())
              .min()
              .orElseThrow();
      warnings.add(
          "LOWERS THE REPLICATION FACTOR of %s to as few as %s, because too few brokers are live. %s The factor stays lower until you add brokers and reassign."
              .formatted(
                  Words.count(move.lowered(), "partition"),
                  Words.count(fewest, "replica"),
                  fewest == 1
                      ? "One more failure then loses data."
                      : "They then survive fewer failures."));
    }
    if (moves.stream()
        .anyMatch(
            one ->
                !one.partition().capped()
                    && one.to().size() < one.partition().minIsr().orElse(0))) {
      warnings.add(
          "Before Kafka 3.7, a partition with fewer replicas than min.insync.replicas still refuses acks=all: lower min ISR too.");
    }
    Set<Integer> kept = new TreeSet<>();
    moves.forEach(
        one -> one.to().stream().filter(one.partition().down()::contains).forEach(kept::add));
    if (!kept.isEmpty()) {
      warnings.add(
          "Replicas stay on %s (down, not declared lost). Kafka may not complete those moves until they are back."
              .formatted(Words.brokers(kept)));
    }
    if (plan.fewerRacks() > 0) {
      warnings.add(
          "%s will have all replicas in one rack."
              .formatted(Words.count(plan.fewerRacks(), "partition")));
    }
    if (!plan.spaceUnknown().isEmpty()) {
      warnings.add(
          "Free space is unknown on %s: check it yourself."
              .formatted(Words.brokers(plan.spaceUnknown())));
    }
    if (!move.request().internalOnly() && !findings.rewinds().isEmpty()) {
      warnings.add(
          "Keep these groups stopped until they are rewound, or they skip new records: %s."
              .formatted(
                  Words.few(findings.rewinds().stream().map(Rewind::group).distinct().toList())));
    }
    if (!findings.transactions(true).isEmpty()) {
      warnings.add(
          "Keep these producers stopped until their hanging transactions are aborted, or their next commit includes those records: %s."
              .formatted(
                  Words.few(
                      findings.transactions(true).stream()
                          .map(BlockingTransaction::name)
                          .distinct()
                          .toList())));
    }
    List<String> replaced =
        names(
            moves,
            one ->
                !one.resumed()
                    && one.partition().reassignment().inFlight()
                    && !one.partlySent(one.partition()));
    if (!replaced.isEmpty()) {
      warnings.add(
          "Replaces reassignments in flight that have a lost broker as a target, and keeps their other targets: %s. Tell whoever began them."
              .formatted(Words.few(replaced)));
    }
    long cancelled = moves.stream().filter(ReplicaMove::cancelsFirst).count();
    if (cancelled > 0) {
      warnings.add(
          "The earlier move of %s waits for a lost broker. It is cancelled first, and what it has copied is copied again. With an exported plan, run --cancel before --execute."
              .formatted(Words.count(cancelled, "partition")));
    }
    List<String> thinned = names(moves, ReplicaMove::deletesInSyncReplica);
    if (!thinned.isEmpty()) {
      warnings.add(
          "Cancelling DELETES AN IN-SYNC REPLICA of %s. Until it is copied again, records have fewer copies and acks=all may fail. To avoid this, add a broker first."
              .formatted(Words.few(thinned)));
    }
    List<String> remarks = new ArrayList<>();
    OptionalLong bytes = ReplicaMove.bytes(moves);
    OptionalLong throttle = move.request().throttle();
    if (throttle.isPresent()) {
      warnings.add(
          "Keep the throttle above the producers' rate. A lower one can stall the copy, and delay acks=all writes to these partitions.");
    }
    remarks.add(
        moves.stream()
                .allMatch(one -> one.added().isEmpty() && one.toCopy(one.partition()).isEmpty())
            ? "No new replica is created, so nothing is copied."
            : "To copy: %s, %s. Internal topics go first, then blocked partitions."
                .formatted(
                    bytes.isPresent() ? Words.size(bytes.getAsLong()) : "unknown",
                    throttle.isPresent()
                        ? "throttled to %s/s per broker until it completes"
                            .formatted(Words.size(throttle.getAsLong()))
                        : earlierThrottle(findings).orElse("without a new throttle")));
    if (moves.stream().anyMatch(one -> one.firstStep().isPresent())) {
      remarks.add(
          "Blocked partitions first get only the replicas that min ISR needs, so writes resume sooner. Keep this running for the rest, or run it again later.");
    }
    long resumed = moves.stream().filter(ReplicaMove::resumed).count();
    List<String> completed = names(moves, ReplicaMove::completed);
    if (!completed.isEmpty()) {
      remarks.add(
          "Completed since an earlier run, and only recorded as done now: %s."
              .formatted(Words.few(completed)));
    }
    if (resumed > completed.size()) {
      remarks.add(
          "Already sent by an earlier run, and only followed: %s."
              .formatted(Words.count(resumed - completed.size(), "partition")));
    }
    if (resumed < moves.size()) {
      remarks.add(
          (move.salvagesFirst()
                  ? "The supplied disks are salvaged first."
                  : "If a lost broker's disk can be mounted, salvage it before that broker starts.")
              + " A broker that returns discards the logs that were moved away.");
    }
    if (!findings.settings().isEmpty()) {
      remarks.add("Temporary settings are restored once the replicas are in sync.");
    }
    return new RepairReview(
        move,
        "Move replicas of "
            + Words.count(moves.size(), "partition")
            + (completed.isEmpty()
                ? ""
                : " (%s already moved)".formatted(Words.number(completed.size()))),
        warnings,
        remarks);
  }

  private static List<String> names(List<ReplicaMove> moves, Predicate<ReplicaMove> wanted) {
    return moves.stream().filter(wanted).map(one -> one.id().toString()).toList();
  }

  private static Optional<String> earlierThrottle(Findings findings) {
    return findings.settings().stream()
        .filter(one -> one.key().scope() == SettingKey.Scope.BROKER)
        .findFirst()
        .map(
            one -> "with the earlier throttle of %s bytes/s still in force".formatted(one.value()));
  }

  private static RepairReview of(MinIsrWorkflow lower) {
    List<String> remarks = new ArrayList<>();
    if (lower.advanced() > 0) {
      remarks.add(
          "Consumers cannot read the last records of %s. To advance the high watermark there, the last two replicas of the assignment are swapped and swapped back. No record is written or copied."
              .formatted(Words.count(lower.advanced(), "partition")));
      if (lower.lowered() == 0) {
        return new RepairReview(
            lower,
            "Advance " + Words.count(lower.advanced(), "high watermark"),
            List.of(),
            remarks);
      }
    }
    remarks.add(
        0,
        "Previous values are journalled. They are restored when a move completes, or on request once the replicas have caught up.");

    return new RepairReview(
        lower,
        "Lower min.insync.replicas of " + Words.count(lower.lowered(), "topic"),
        List.of(
            "Writes are then acknowledged with fewer copies. With a minimum of 1, losing one more broker loses acknowledged records.",
            "Rewind groups and abort hanging transactions before producers resume.",
            "Where Kafka keeps eligible leader replicas (ELR), it forgets those of these topics. If you delete such a topic later, those brokers can fail to register after a crash."),
        remarks);
  }

  private static RepairReview of(SettingsWorkflow restore) {
    return new RepairReview(
        restore,
        "Restore " + Words.count(restore.planned(), "temporary setting"),
        Stream.of(
                "Before Kafka 3.7, a minimum ISR above the replica count refuses acks=all writes again.")
            .filter(any -> restore.blocksAgain())
            .toList(),
        List.of("A value that somebody else has changed since is left as it is."));
  }

  private static RepairReview of(TransactionsWorkflow transactions) {
    List<String> warnings = new ArrayList<>();
    if (transactions.mayBeLive()) {
      warnings.add(
          "THESE TRANSACTIONS MAY BE LIVE. Continue only if their producers are gone: one that is still running fails, or loses these records.");
    }
    warnings.add(
        "An abort cannot be undone. If a transaction had been committed, read_committed consumers never see its records in these partitions, but do see those in others.");
    return new RepairReview(
        transactions,
        (transactions.mayBeLive() ? "Fence and abort " : "Abort ")
            + Words.count(transactions.count(), "transaction"),
        warnings,
        List.of(
            "Consumers can then read on. Left open, these records would become part of their producer's next commit."));
  }

  private static RepairReview of(AbandonWorkflow abandon) {
    return new RepairReview(
        abandon,
        "Abandon " + Words.count(abandon.planned(), "transactional ID"),
        List.of(
            "This repairs nothing. Confirm it only after their applications were given a new transactional.id."),
        List.of("The check stops listing them, and the report names them."));
  }

  private static RepairReview of(DismissWorkflow dismiss) {
    return new RepairReview(
        dismiss,
        "Dismiss " + Words.count(dismiss.planned(), "finding"),
        List.of(
            switch (dismiss.work()) {
              case RECORDS ->
                  "These records stay missing from their topics. The files are kept, and kafka-salvage produce can still restore them.";
              case UNSAVED ->
                  "These records are lost once their broker starts, and its start verdict no longer waits for them.";
              case SETTINGS ->
                  "These settings stay in force, and this tool will no longer revert them.";
              case JOURNALS ->
                  "What these lines recorded stays unknown. It may be a lowered min.insync.replicas, a throttle, unrestored records or commits that need a rewind: check those by hand.";
            }),
        List.of(
            "Nothing is sent to the cluster. The check stops listing them, and the report names them."));
  }
}
