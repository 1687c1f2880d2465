package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.elections.ElectionCheck.OldLeader;
import dev.kafkarecovery.check.elections.UnservedRecordsCheck;
import dev.kafkarecovery.check.replicas.FlawedReplicaCheck;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.StorageTraces.NewDisk;
import dev.kafkarecovery.cluster.StorageTraces.Stray;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.partitions.ExternalElectionText;
import dev.kafkarecovery.text.partitions.HistoryText;
import dev.kafkarecovery.text.partitions.WarningText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The words for findings about elections that others made, and about losses without one. */
final class ElectionFindingText {

  private static final String TIMES = " Times are by the nodes' clocks.";

  private ElectionFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            ElectionCheck.OLD_LEADERS_UNREAD,
            "stopped broker",
            "may hold lost records",
            "A broker was in sync before [somebody else's election](elections.md#elections-by-others), and its disk was not read. Its start would truncate what only it has.",
            ElectionFindingText::oldLeaders),
        new KindText<>(
            ElectionCheck.UNCLEAN_ELECTIONS,
            "partition",
            "elected uncleanly by others",
            "A controller recorded an [unclean election](elections.md#elections-by-others) that is not in this user's journals.",
            ElectionFindingText::unclean),
        new KindText<>(
            ElectionCheck.COMMITTED_RECORDS_DROPPED,
            "partition",
            "lost committed records",
            "A disk or a broker's log shows [committed records that the leader lacks](elections.md#elections-by-others), and no election is known.",
            ElectionFindingText::dropped),
        new KindText<>(
            ElectionCheck.COMMITS_DESTROYED,
            "offsets partition",
            "led from an empty log",
            "A partition of `__consumer_offsets` got a leader without any record, so any group that was stored there has lost all its commits.",
            ElectionFindingText::destroyed),
        new KindText<>(
            ElectionCheck.REMOTE_READS_MAY_SKIP,
            "partition",
            "risking stale reads",
            "An election may have truncated a [tiered partition](salvage.md#tiered-storage) within an uploaded segment.",
            ElectionFindingText::remoteReads),
        new KindText<>(
            UnservedRecordsCheck.STRAY_LOGS,
            "partition",
            "in stray folders",
            "A live broker has [set aside a log](elections.md#losses-without-an-election) whose partition is offline, or whose topic the cluster has forgotten.",
            ElectionFindingText::strays),
        new KindText<>(
            UnservedRecordsCheck.LED_FROM_NEW_DISK,
            "partition",
            "led from a new disk",
            "The only in-sync replica returned with [another log directory](elections.md#losses-without-an-election), and the partition began again at offset 0.",
            ElectionFindingText::newDisks),
        new KindText<>(
            FlawedReplicaCheck.REPLICAS_FLAWED,
            "partition",
            "with a flawed replica",
            "A live replica still has a hole or a corrupt batch that `save --verify-leaders` has found, or it has truncated at the wrong offset because it or its leader had lost its epochs, or it has skipped its leader's first records because its own log was emptied.",
            ElectionFindingText::flawed),
        new KindText<>(
            FlawedReplicaCheck.HOLES_UNSAVED,
            "partition",
            "without an intact replica",
            "Every in-sync replica has that flaw by now, and a stopped broker's disk may have the records.",
            ElectionFindingText::holes));
  }

  private static Description oldLeaders(Finding<OldLeader> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (OldLeader leader : finding.evidence()) {
      lines.add(
          "broker %d: %s"
              .formatted(leader.broker(), Words.few(Words.byTopic(leader.partitions()))));
    }
    List<Integer> brokers = finding.evidence().stream().map(OldLeader::broker).toList();
    return new Description(
        "truncated at startup",
        "Another replica was elected while these were down, so their disks may have the only copy of acknowledged records. Keep them down until their disks are read and collected: %s. If a disk is gone, declare its broker lost."
            .formatted(
                all.offline().anyInPod(brokers)
                    ? PodText.HOLD_AND_READ
                    : "with --log-dirs or --broker-shell, or after r in the console"),
        lines);
  }

  private static Description unclean(Finding<ExternalElection> finding, Findings all) {
    return describe(
        finding,
        all,
        "Kafka's tool, unclean.leader.election.enable or another user elected a replica that was not in sync."
            + TIMES);
  }

  private static Description dropped(Finding<ExternalElection> finding, Findings all) {
    return describe(
        finding,
        all,
        "Somebody made an unclean election, or a broker came back to lead without its last records."
            + (ElectionTraces.anyCurrentMetadataLog(all.searched())
                ? ""
                : " A running node's --metadata-log tells which, and when."));
  }

  private static Description describe(
      Finding<ExternalElection> finding, Findings all, String explanation) {
    List<ExternalElection> elections = new ArrayList<>(finding.evidence());
    elections.sort(Comparator.comparingLong(ExternalElection::lostAtLeast).reversed());
    List<String> lines = new ArrayList<>();
    boolean exact = true;
    for (ExternalElection election : elections) {
      boolean anyLater =
          all.history().elections(election.id()).stream()
              .anyMatch(other -> other.divergence().epoch() > election.epoch());
      Instant day = all.health().cluster().takenAt();
      lines.add(election.id() + ": " + ExternalElectionText.election(election, day, anyLater));
      exact &= election.exact();
    }
    long lost = ExternalElection.lostTogether(elections);
    // Offsets that several elections have dropped may have held other records each time.
    exact &= lost == elections.stream().mapToLong(ExternalElection::lostAtLeast).sum();
    String effect = (exact ? "" : "at least ") + Words.count(lost, "offset") + " dropped";
    if (lost == 0) {
      effect = exact ? "no loss" : "loss unknown";
    }
    Set<Integer> returned = new TreeSet<>();
    for (ExternalElection election : elections) {
      if (election.tails().isEmpty()) {
        returned.addAll(election.unread());
      }
    }
    returned.retainAll(all.health().liveBrokers());
    for (ElectionTraces.Searched searched : all.searched()) {
      if (searched.source() == ElectionTraces.Source.LOG && searched.current()) {
        returned.remove(searched.node());
      }
    }
    String hint =
        returned.isEmpty()
            ? ""
            : " For %s, --broker-log ID=server.log may tell how much was truncated."
                .formatted(Words.brokers(returned));
    return new Description(effect, explanation + hint, lines);
  }

  private static Description destroyed(Finding<TopicPartition> finding, Findings all) {
    List<TopicPartition> unproven =
        finding.evidence().stream().filter(id -> !ElectionCheck.hadCommits(id, all)).toList();
    String doubt =
        unproven.isEmpty()
            ? ""
            : "%s may always have been empty: no log that was read for its election had a record. "
                .formatted(Words.few(unproven.stream().map(TopicPartition::toString).toList()));
    return new Description(
        unproven.isEmpty() ? "their commits are lost" : "commits may be lost",
        doubt + ExternalElectionText.COMMITS_DESTROYED,
        Words.byTopic(finding.evidence()));
  }

  private static Description remoteReads(Finding<TopicPartition> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (TopicPartition id : finding.evidence()) {
      for (RepairHistory.Election election :
          all.history().elections(all.health().partition(id).orElseThrow())) {
        if (!election.divergence().branches().isEmpty()) {
          lines.add("%s: offset %d".formatted(id, election.divergence().lowest()));
        }
      }
    }
    return new Description(
        "later reads may skip", WarningText.staleRemoteReads(finding.evidence()), lines);
  }

  private static Description strays(Finding<Stray> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (Stray stray : finding.evidence()) {
      lines.add("broker %d: %s".formatted(stray.broker(), stray.folder()));
    }
    return new Description(
        "records not served",
        "These folders may have the only copy of their records. A broker sets its logs aside when it starts under another ID, or when the controllers have lost their metadata. Do not rename them by hand: retention can then delete them. Save them with kafka-recovery save --whole-logs. Once they are saved or not needed, move them out of the log directory.",
        lines);
  }

  private static Description newDisks(Finding<NewDisk> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (NewDisk disk : finding.evidence()) {
      lines.add(
          "%s: broker %d, at %s%s"
              .formatted(
                  disk.id(),
                  disk.broker(),
                  Words.time(disk.at(), all.health().cluster().takenAt()),
                  disk.logged() ? " by its log" : "Z"));
    }
    return new Description(
        "loss unknown",
        "The only in-sync replica returned with another log directory, and these began again at offset 0. Any earlier records are missing, unless the old disk has been put back since. If the old disk exists, save them with kafka-recovery save --whole-logs.",
        lines);
  }

  private static List<String> flaws(List<FlawedReplica> flaws, Findings all) {
    List<String> lines = new ArrayList<>();
    for (FlawedReplica flaw : flaws) {
      boolean leads = all.health().partition(flaw.id()).orElseThrow().leader() == flaw.broker();
      lines.add(
          "%s: broker %d %shas %s"
              .formatted(flaw.id(), flaw.broker(), leads ? "LEADS, and " : "", flaw(flaw)));
    }
    return lines;
  }

  private static String flaw(FlawedReplica flaw) {
    if (flaw.assumed().isPresent()) {
      return "OTHER RECORDS THAN ANOTHER REPLICA, from offset %d. Nothing shows which of them is right, so copy the folders of all replicas first"
          .formatted(flaw.from());
    }
    return flaw.ownEpoch().isPresent()
        ? "RECORDS THAT IT FAILED TO TRUNCATE, from offset " + flaw.from()
        : HistoryText.hole(new SavedRange.Offsets(flaw.from(), flaw.to()));
  }

  private static Description holes(Finding<FlawedReplicaCheck.UnsavedHole> finding, Findings all) {
    return new Description(
        "consumers may miss records",
        "No in-sync replica has these records any more. Unless retention, a purge or the cleaner has removed them, a flawed replica has passed its hole on. Save them from a stopped broker's disk with --verify-leaders, and restore them. A start of that broker or a move of its replicas can remove the last copy.",
        flaws(finding.evidence().stream().map(FlawedReplicaCheck.UnsavedHole::flaw).toList(), all));
  }

  /** Returns a warning about the partitions whose every in-sync replica has a flaw of its own. */
  private static String withoutIntactReplica(Finding<FlawedReplica> finding, Findings all) {
    Map<TopicPartition, Set<Integer>> flawed = new TreeMap<>();
    for (FlawedReplica flaw : finding.evidence()) {
      flawed.computeIfAbsent(flaw.id(), any -> new HashSet<>()).add(flaw.broker());
    }
    flawed
        .entrySet()
        .removeIf(entry ->
            !entry
                .getValue()
                .containsAll(all.health().partition(entry.getKey()).orElseThrow().isr()));
    if (flawed.isEmpty()) {
      return "";
    }
    return "NO IN-SYNC REPLICA OF %s IS INTACT, so removing one can lose records. First stop a follower, and save its disk with --verify-leaders. Choose a broker that the controller quorum can spare; its partitions reject acks=all writes while they are below the minimum ISR. Go on only after that save. "
        .formatted(Words.partitions(flawed.keySet()));
  }

  private static Description flawed(Finding<FlawedReplica> finding, Findings all) {
    return new Description(
        "records missing if it leads",
        withoutIntactReplica(finding, all)
            + "Kafka can count these replicas as in sync, and never copies the missing records to them. Its leader rebalance can make one the leader at any time, so do this at once. Keep the stopped brokers' volumes. Copy each flawed replica's folder, and reassign the partition to its other live replicas with kafka-reassign-partitions.sh. Add a replica only afterwards, since a new replica copies its leader's holes. Until then the partition has fewer copies, and before Kafka 3.7 acks=all writes fail if they are fewer than the minimum ISR. Restore after the replacement, or those records come twice.",
        flaws(finding.evidence(), all));
  }
}
