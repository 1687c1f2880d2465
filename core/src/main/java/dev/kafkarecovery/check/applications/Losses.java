package dev.kafkarecovery.check.applications;

import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.salvage.RecordStatus;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Which topics have lost records, and what has become of those. */
final class Losses {
  /** The topic has these records, or is right without them. */
  private static final Set<RecordStatus> SETTLED =
      Set.of(
          RecordStatus.RESTORED,
          RecordStatus.REMOVED_SINCE,
          RecordStatus.RESENT,
          RecordStatus.ABORTED,
          RecordStatus.ABANDONED,
          RecordStatus.NEWER_VALUE);

  private final CheckInput evidence;
  private final SortedMap<String, List<PartitionHealth>> diverged = new TreeMap<>();
  private final Set<String> open = new TreeSet<>();
  private @Nullable Map<String, RecordTotals> results;

  Losses(CheckInput evidence) {
    this.evidence = evidence;
    for (PartitionHealth partition : evidence.health().partitions().values()) {
      if (partition.offline()) {
        open.add(partition.id().topic());
      } else if (evidence.history().diverged(partition)) {
        diverged.computeIfAbsent(partition.id().topic(), any -> new ArrayList<>()).add(partition);
      }
    }
    evidence.offline().unsaved().open().forEach(tail -> open.add(tail.id().topic()));
    evidence.incident().unrestored().forEach(saved -> open.addAll(saved.topics()));
  }

  /** The topics that have lost records or may yet, without Kafka's own. */
  Set<String> topics() {
    Set<String> topics = new TreeSet<>(diverged.keySet());
    topics.addAll(open);
    topics.removeIf(topic -> new TopicPartition(topic, 0).internal());
    return topics;
  }

  /** The partitions of a topic that an election has cut. */
  List<PartitionHealth> diverged(String topic) {
    return diverged.getOrDefault(topic, List.of());
  }

  /** Whether an election, a salvage or a restore is still to come for this topic. */
  boolean open(String topic) {
    return open.contains(topic);
  }

  /** Whether some of its lost records are not back, or it is unknown whether all are. */
  boolean missing(String topic) {
    return !accountedFor(topic, Set.of());
  }

  /**
   * Whether a disk or a log shows an election by others, and nothing tells which partitions it
   * concerned.
   */
  boolean mayBeIncomplete() {
    List<ExternalElection> found = evidence.incident().externalElections();
    boolean listed =
        found.stream().anyMatch(election -> election.elected().isPresent())
            || ElectionTraces.anyCurrentMetadataLog(evidence.searched());
    return !found.isEmpty() && !listed;
  }

  /**
   * Whether such an election may have cut this topic unseen, because a replica that is down was not
   * compared.
   */
  boolean unexamined(String topic) {
    for (PartitionHealth partition :
        mayBeIncomplete() ? evidence.health().topic(topic) : List.<PartitionHealth>of()) {
      if (partition.down().stream()
          .anyMatch(broker -> !evidence.incident().salvage().collected(partition.id(), broker))) {
        return true;
      }
    }
    return false;
  }

  /** Whether a log that was not read may hold more, perhaps of another history. */
  boolean uncounted(String topic) {
    return result(topic).filter(net -> !net.unknown()).isEmpty();
  }

  /**
   * Whether all that it lacks has equal records in the topic, as after a source sent them again.
   */
  boolean possiblyResent(String topic) {
    return missing(topic) && accountedFor(topic, Set.of(RecordStatus.POSSIBLY_RESENT));
  }

  /** Whether naming the topic in a restore would bring all its lost records back. */
  boolean onlyWithheld(String topic) {
    return missing(topic)
        && accountedFor(topic, Set.of(RecordStatus.APPLICATION_STATE))
        && directory(topic).isPresent();
  }

  /** Whether any lost record was left out because its key has been written since. */
  boolean overtaken(String topic) {
    return result(topic)
        .filter(net -> net.salvaged().containsKey(RecordStatus.NEWER_VALUE))
        .isPresent();
  }

  Optional<Path> directory(String topic) {
    return diverged(topic).stream()
        .flatMap(partition -> evidence.incident().salvage().withheldIn(partition.id()).stream())
        .findFirst();
  }

  /** The first offset that differs from the lost history. */
  long divergence(PartitionHealth partition) {
    return elections(partition).stream().mapToLong(Divergence::lowest).min().orElseThrow();
  }

  /** Those that may have removed records. */
  List<Divergence> elections(PartitionHealth partition) {
    return evidence.history().elections(partition).stream()
        .map(RepairHistory.Election::divergence)
        .filter(divergence -> !divergence.branches().isEmpty())
        .toList();
  }

  private boolean accountedFor(String topic, Set<RecordStatus> alsoAccepted) {
    if (diverged(topic).isEmpty()) {
      return true;
    }
    Optional<RecordTotals> net = result(topic);
    if (net.isEmpty() || !net.get().nothingMissing()) {
      return false;
    }
    return net.get().salvaged().keySet().stream()
        .allMatch(status -> SETTLED.contains(status) || alsoAccepted.contains(status));
  }

  private Optional<RecordTotals> result(String topic) {
    if (results == null) {
      results = new HashMap<>();
      for (IncidentReport.Topic reported :
          evidence.incident().report().map(IncidentReport::topics).orElse(List.of())) {
        results.put(reported.topic(), RecordTotals.of(List.of(reported)));
      }
    }
    return Optional.ofNullable(results.get(topic));
  }
}
