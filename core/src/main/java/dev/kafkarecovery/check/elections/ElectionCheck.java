package dev.kafkarecovery.check.elections;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.UnsavedRecords;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reports the elections that others made, and the partitions that were led again from nothing. */
public final class ElectionCheck implements Check {

  public static final FindingKind<OldLeader> OLD_LEADERS_UNREAD =
      new FindingKind<>(
          "OLD_LEADERS_UNREAD", Severity.PENDING, Stage.UNSAVED_RECORDS, OldLeader::broker);
  public static final FindingKind<ExternalElection> UNCLEAN_ELECTIONS =
      new FindingKind<>("UNCLEAN_ELECTIONS", Severity.NOTICE, Stage.NOTICES, ExternalElection::id);
  public static final FindingKind<ExternalElection> COMMITTED_RECORDS_DROPPED =
      new FindingKind<>(
          "COMMITTED_RECORDS_DROPPED", Severity.NOTICE, Stage.NOTICES, ExternalElection::id);
  public static final FindingKind<TopicPartition> COMMITS_DESTROYED =
      new FindingKind<>("COMMITS_DESTROYED", Severity.NOTICE, Stage.NOTICES, id -> id);

  public static final FindingKind<TopicPartition> REMOTE_READS_MAY_SKIP =
      new FindingKind<>("REMOTE_READS_MAY_SKIP", Severity.NOTICE, Stage.NOTICES, id -> id);

  /** A stopped broker that was in sync before somebody's election, and whose disk was not read. */
  public record OldLeader(int broker, List<TopicPartition> partitions) {}

  @Override
  public void run(CheckInput evidence, FindingList found) {
    ClusterHealth health = evidence.health();
    Instant since = health.cluster().takenAt().minus(RepairHistory.EVIDENCE);
    List<ExternalElection> recorded = new ArrayList<>();
    List<ExternalElection> dropped = new ArrayList<>();
    for (ExternalElection election : evidence.incident().externalElections()) {
      if (election.foundAt().isAfter(since)
          && health
              .partition(election.id())
              .filter(now -> now.topicId().equals(election.topicId()))
              .isPresent()) {
        (election.elected().isPresent() ? recorded : dropped).add(election);
      }
    }
    found.add(
        OLD_LEADERS_UNREAD,
        oldLeaders(Stream.concat(recorded.stream(), dropped.stream()).toList(), evidence),
        FindingAction.READ_DISKS);
    found.add(UNCLEAN_ELECTIONS, recorded, FindingAction.REPORT);
    found.add(COMMITTED_RECORDS_DROPPED, dropped, FindingAction.REPORT);
    found.add(COMMITS_DESTROYED, destroyed(evidence, since), FindingAction.SET_OFFSETS);
    found.add(REMOTE_READS_MAY_SKIP, truncatedAndTiered(evidence), FindingAction.REPORT);
    List<Searched> metadataLogs =
        evidence.searched().stream()
            .filter(source -> source.source() == Source.METADATA_LOG)
            .toList();
    boolean named =
        metadataLogs.stream().anyMatch(source -> source.node() == ElectionTraces.NO_NODE);
    if (named && !ElectionTraces.anyCurrentMetadataLog(metadataLogs)) {
      String problem = metadataLogs.get(0).problem();
      found.unknown(
          "The --metadata-log does not show all elections: %s. Name a running node's, or a new copy."
              .formatted(
                  problem.isEmpty() ? "leaders have changed since its last record" : problem));
    }
  }

  /**
   * Whether a tiered partition has lost a log that was not read, and its remote segments were not
   * listed.
   */
  public static boolean segmentsUnlisted(Findings findings) {
    Set<String> tiered = findings.health().tieredTopics();
    if (tiered.isEmpty()
        || findings.incident().continuedBy(findings.health().cluster()).isEmpty()) {
      return false;
    }
    Map<TopicPartition, Outage> outages = findings.incident().outages();
    for (TopicPartition id : findings.history().withUnreadLogs()) {
      OptionalInt elected =
          Optional.ofNullable(outages.get(id)).map(Outage::leader).orElse(OptionalInt.empty());
      // A list that was made for another candidate does not show what the elected one lacks.
      boolean listed =
          findings
              .incident()
              .salvage()
              .segments(id)
              .map(IncidentEvent.Segments::nextLeader)
              .filter(candidate ->
                  candidate.isEmpty() || elected.isEmpty() || candidate.equals(elected))
              .isPresent();
      if (tiered.contains(id.topic()) && !listed) {
        return true;
      }
    }
    return false;
  }

  /** Whether nothing has looked for all elections, and no run of ours explains the incident. */
  public static boolean unsearched(Findings findings) {
    return !allElectionsSeen(findings) && (!anyByUs(findings) || anyByOthers(findings));
  }

  /** Whether a run has sent an election. A leader that returned with less has a divergence too. */
  private static boolean anyByUs(Findings findings) {
    return findings.history().anyJournalled()
        && findings.health().partitions().values().stream()
            .anyMatch(partition -> !findings.incident().ownElections(partition).isEmpty());
  }

  /**
   * Whether this incident has an election by others, and a source that could show the rest was not
   * read.
   */
  public static boolean mayHideElections(Findings findings) {
    return unsearched(findings)
        && findings.history().external().any()
        && findings.incident().continuedBy(findings.health().cluster()).isPresent()
        && !zooKeeperLogsRead(findings);
  }

  /**
   * Whether a current metadata log or the controller's log was searched in this incident. A stopped
   * broker's copy of the metadata log may end between two elections.
   */
  private static boolean allElectionsSeen(Findings findings) {
    return ElectionTraces.anyCurrentMetadataLog(findings.searched())
        || ElectionTraces.anyCurrentMetadataLog(findings.incident().searched())
        || findings.incident().externalElections().stream()
            .flatMap(election -> election.elected().stream())
            .anyMatch(elected -> elected.source() == Source.LOG);
  }

  /** Whether this incident has an election by others in a partition that no run of ours elected. */
  private static boolean anyByOthers(Findings findings) {
    return findings.incident().externalElections().stream()
        .flatMap(election -> findings.health().partition(election.id()).stream())
        .anyMatch(partition -> findings.incident().ownElections(partition).isEmpty());
  }

  /**
   * Whether a cluster with ZooKeeper has no more sources to ask for. It has no metadata log, and
   * before Kafka 3.2 its controller does not log which elections were unclean.
   */
  private static boolean zooKeeperLogsRead(Findings findings) {
    return findings.health().cluster().controllers().filter(Controllers::zooKeeper).isPresent()
        && findings.searched().stream()
            .filter(source -> source.source() == Source.LOG && source.current())
            .map(Searched::node)
            .toList()
            .containsAll(findings.health().liveBrokers());
  }

  /** The tails that a clean election may have left too, so that they are no finding. */
  public static List<ExternalElection> unproven(Findings findings) {
    Instant since = findings.health().cluster().takenAt().minus(Duration.ofDays(1));
    return findings.history().external().all().stream()
        .filter(election -> !election.proven() && election.foundAt().isAfter(since))
        .toList();
  }

  private static List<OldLeader> oldLeaders(List<ExternalElection> elections, CheckInput evidence) {
    Set<Integer> settled = new HashSet<>(evidence.health().liveBrokers());
    settled.addAll(evidence.offline().lost());
    Map<Integer, UnsavedRecords.Doubt> doubted =
        new HashMap<>(evidence.offline().unsaved().doubted());
    doubted.values().removeIf(doubt -> !doubt.endangered());
    evidence.searched().stream()
        .filter(source -> source.source() == Source.DISK && !doubted.containsKey(source.node()))
        .forEach(disk -> settled.add(disk.node()));
    Map<Integer, List<TopicPartition>> brokers = new TreeMap<>();
    for (ExternalElection election : elections) {
      List<Integer> unread = election.unread();
      unread.removeIf(election::followedBy);
      for (ExternalElection.Tail tail : election.tails()) {
        if (!doubted.containsKey(tail.broker())) {
          unread.remove(Integer.valueOf(tail.broker()));
        }
      }
      unread.removeIf(broker ->
          settled.contains(broker)
              || evidence.incident().salvage().collected(election.id(), broker));
      if (!evidence.health().partition(election.id()).orElseThrow().offline()) {
        unread.forEach(
            broker -> brokers.computeIfAbsent(broker, any -> new ArrayList<>()).add(election.id()));
      }
    }
    List<OldLeader> leaders = new ArrayList<>();
    brokers.forEach(
        (broker, ids) -> leaders.add(new OldLeader(broker, ids.stream().distinct().toList())));
    return leaders;
  }

  /**
   * Returns the partitions with a leader and a known or suspected election in which any of these
   * brokers is down.
   */
  public static List<TopicPartition> electedAmong(Collection<Integer> brokers, Findings findings) {
    List<TopicPartition> elected = new ArrayList<>();
    for (PartitionHealth led : findings.health().where(partition -> !partition.offline())) {
      boolean anyElection =
          !findings.history().elections(led).isEmpty()
              || findings.incident().observations().hints().suspected(led.id());
      if (!Collections.disjoint(led.down(), brokers) && anyElection) {
        elected.add(led.id());
      }
    }
    return elected;
  }

  /** Whether an election of an emptied offsets partition is known to have cut a log. */
  public static boolean hadCommits(TopicPartition id, Findings findings) {
    return findings.history().elections(id).stream()
        .flatMap(election -> election.divergence().branches().stream())
        .anyMatch(branch -> branch.to().isPresent());
  }

  /** The partitions of {@code __consumer_offsets} that an election left without any record. */
  private static List<TopicPartition> destroyed(CheckInput evidence, Instant since) {
    List<TopicPartition> ids = new ArrayList<>();
    for (PartitionHealth partition : evidence.health().topic(ClusterHealth.OFFSETS)) {
      boolean emptied =
          evidence.history().elections(partition).stream()
              .anyMatch(election ->
                  election.at().isAfter(since)
                      && election.divergence().leaderEnd() == 0
                      && !election.divergence().branches().isEmpty());
      if (emptied && !partition.offline()) {
        ids.add(partition.id());
      }
    }
    return ids;
  }

  private static List<TopicPartition> truncatedAndTiered(CheckInput evidence) {
    Set<String> tiered = evidence.health().tieredTopics();
    return evidence
        .health()
        .where(partition ->
            tiered.contains(partition.id().topic()) && evidence.history().diverged(partition))
        .stream()
        .map(PartitionHealth::id)
        .toList();
  }
}
