package dev.kafkarecovery.text.reviews;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.GroupFindingText;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The review of a move of replicas. */
final class MoveReview {
  private final MoveRepair move;
  private final List<ReplicaMove> moves;
  private final Findings findings;
  private final List<String> warnings = new ArrayList<>();
  private final List<String> remarks = new ArrayList<>();

  /** Whether producers may resume before the groups are rewound. */
  private final boolean overtakesRewinds;

  private MoveReview(MoveRepair move, boolean overtakesRewinds) {
    this.overtakesRewinds = overtakesRewinds;
    this.move = move;
    moves = move.plan().moves();
    findings = move.findings();
  }

  static RepairReview of(MoveRepair move) {
    return new MoveReview(move, !move.request().internalOnly()).review();
  }

  static RepairReview inTwoParts(MoveRepair move, MoveRepair internal) {
    MoveReview review = new MoveReview(move, /* overtakesRewinds= */ false);
    review.remarks.add(
        "Internal topics move first (%s). The others follow without another question, once a complete check finds no group to rewind."
            .formatted(Words.count(internal.planned(), "partition")));
    return review.review();
  }

  private RepairReview review() {
    warnings.addAll(LostBrokerText.warnings(move.lostBrokers(), findings.health().cluster()));
    if (moves.isEmpty()) {
      String action = move.planned() > 0 ? "Restore temporary settings" : "Move replicas";
      return new RepairReview(move, action, warnings, List.of());
    }
    warnOfReplicas();
    warnOfClients();
    warnOfReassignments();
    describeCopy();
    describeEarlierRuns();
    int completed = names(ReplicaMove::completed).size();
    String action =
        "Move replicas of "
            + Words.count(moves.size(), "partition")
            + (completed == 0 ? "" : " (%s already moved)".formatted(Words.number(completed)));
    return new RepairReview(move, action, warnings, remarks);
  }

  private void warnOfReplicas() {
    for (var failed : findings.offline().failedDirs().entrySet()) {
      if (move.request().lost().contains(failed.getKey())) {
        warnings.add(
            "Of broker %d, only the replicas in the failed log directory %s are given up. Its other directories can take new ones."
                .formatted(failed.getKey(), String.join(", ", failed.getValue())));
      }
    }
    if (move.lowered() > 0) {
      int fewest =
          moves.stream()
              .filter(ReplicaMove::lowersReplicationFactor)
              .mapToInt(move -> move.to().size())
              .min()
              .orElseThrow();
      boolean atMinIsr =
          moves.stream()
              .filter(ReplicaMove::lowersReplicationFactor)
              .anyMatch(move -> move.to().size() <= move.partition().minIsr().orElse(0));
      String effect =
          atMinIsr
              ? "One more failure can then stop acks=all writes."
              : "They then survive fewer failures.";
      warnings.add(
          "LOWERS THE REPLICATION FACTOR of %s to as few as %s, because too few brokers are live. %s The factor stays lower until you add brokers and reassign."
              .formatted(
                  Words.count(move.lowered(), "partition"),
                  Words.count(fewest, "replica"),
                  fewest == 1 ? "One more failure then loses data." : effect));
    }
    if (moves.stream()
        .anyMatch(move ->
            !move.partition().capped() && move.to().size() < move.partition().minIsr().orElse(0))) {
      warnings.add(
          "Before Kafka 3.7, a partition with fewer replicas than min.insync.replicas still refuses acks=all: lower min ISR too.");
    }
    Set<Integer> kept = new TreeSet<>();
    moves.forEach(
        move -> move.to().stream().filter(move.partition().down()::contains).forEach(kept::add));
    if (!kept.isEmpty()) {
      warnings.add(
          "Replicas stay on %s (not serving, not declared lost). Kafka may not complete those moves until they are back."
              .formatted(Words.brokers(kept)));
    }
    if (move.plan().fewerRacks() > 0) {
      warnings.add(
          "%s will have all replicas in one rack."
              .formatted(Words.count(move.plan().fewerRacks(), "partition")));
    }
    if (!move.plan().spaceUnknown().isEmpty()) {
      warnings.add(
          "Free space is unknown on %s: check it yourself."
              .formatted(Words.brokers(move.plan().spaceUnknown())));
    }
  }

  private void warnOfClients() {
    List<String> groups = GroupCheck.toRewind(findings);
    if (overtakesRewinds && !groups.isEmpty()) {
      warnings.add(
          "Keep these groups stopped until they are rewound, or they skip new records: %s."
              .formatted(Words.few(groups)));
    }
    if (overtakesRewinds) {
      GroupFindingText.unreadGroups(findings).ifPresent(warnings::add);
    }
    if (findings.has(TransactionCheck.HANGING)) {
      warnings.add(
          "Keep these producers stopped until their hanging transactions are aborted, or their next commit includes those records: %s."
              .formatted(Words.few(findings.subjects(TransactionCheck.HANGING))));
    }
  }

  private void warnOfReassignments() {
    List<String> replaced =
        names(move ->
            !move.resumed()
                && move.partition().reassignment().inFlight()
                && !move.partlySent(move.partition()));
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
    List<String> thinned = names(ReplicaMove::deletesInSyncReplica);
    if (!thinned.isEmpty()) {
      warnings.add(
          "Cancelling DELETES AN IN-SYNC REPLICA of %s. Until it is copied again, records have fewer copies and acks=all may fail. To avoid this, add a broker first."
              .formatted(Words.few(thinned)));
    }
  }

  private void describeCopy() {
    if (move.request().throttle().isPresent()) {
      warnings.add(
          "Keep the throttle above the producers' rate. A lower one can stall the copy, and delay acks=all writes to these partitions.");
    }
    if (moves.stream()
        .allMatch(move -> move.added().isEmpty() && move.toCopy(move.partition()).isEmpty())) {
      remarks.add("No new replica is created, so nothing is copied.");
    } else {
      OptionalLong bytes = ReplicaMove.bytes(moves);
      remarks.add(
          "To copy: %s, %s. Internal topics go first, then blocked partitions."
              .formatted(
                  bytes.isPresent() ? Words.size(bytes.getAsLong()) : "unknown", throttle()));
    }
    if (moves.stream().anyMatch(move -> move.firstStep().isPresent())) {
      remarks.add(
          "Blocked partitions first get only the replicas that min ISR needs, so writes resume sooner. Keep this running for the rest, or run it again later.");
    }
  }

  private String throttle() {
    OptionalLong rate = move.request().throttle();
    if (rate.isPresent()) {
      return "throttled to %s/s per broker until it completes"
          .formatted(Words.size(rate.getAsLong()));
    }
    for (RepairEvent.Setting setting : findings.evidence(TemporarySettings.IN_FORCE)) {
      if (setting.key().scope() == SettingKey.Scope.BROKER) {
        return "with the earlier throttle of %s bytes/s still in force".formatted(setting.value());
      }
    }
    return "without a new throttle";
  }

  private void describeEarlierRuns() {
    long resumed = moves.stream().filter(ReplicaMove::resumed).count();
    List<String> completed = names(ReplicaMove::completed);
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
      List<String> copied = names(this::mayShareLeadersHole);
      if (move.salvagesFirst() && !copied.isEmpty()) {
        remarks.add(
            "If the leader's log of %s has a hole, its followers copy it, and a lost broker may have the last copy. Before that broker starts or its volume is released, save --verify-leaders rules that out."
                .formatted(Words.few(copied)));
      }
    }
    if (findings.has(TemporarySettings.IN_FORCE)) {
      remarks.add("Temporary settings are restored once the replicas are in sync.");
    }
  }

  /** After an outage, the other in-sync replicas may have copied most of the leader's log. */
  private boolean mayShareLeadersHole(ReplicaMove planned) {
    return planned.partition().isr().size() == 1
        || !findings.incident().outages(planned.id()).isEmpty();
  }

  private List<String> names(Predicate<ReplicaMove> wanted) {
    return moves.stream().filter(wanted).map(move -> move.id().toString()).toList();
  }
}
