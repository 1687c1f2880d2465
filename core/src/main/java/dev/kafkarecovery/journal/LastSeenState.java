package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.DiskProofs;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.SeenLogs;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.LeaderChoices;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What this process and earlier ones have seen of replicas and brokers. It adds that to each
 * snapshot, and collects what the journal lacks. Thread-safe.
 */
public final class LastSeenState {
  /** The journalled time of an unchanged log is at most this much too early. */
  private static final Duration CONFIRM = Duration.ofMinutes(1);

  /** What the journal lacks. */
  public record News(List<IncidentEvent> events, List<ResumeEvent> memory) {}

  private final IncidentLog log;
  private final List<IncidentEvent> brokers = new ArrayList<>();
  private final List<ResumeEvent> logs = new ArrayList<>();

  /** When all logs of offline partitions were last read on each broker. */
  private final Map<Integer, Instant> read = new HashMap<>();

  private DiskProofs proofs = new DiskProofs();
  private ElectionSources disks = ElectionSources.NONE;
  private @Nullable ResumedState past;
  private @Nullable Uptimes uptimes;
  private @Nullable Map<TopicPartition, PartitionReading> lastReadings;
  private final List<IncidentEvent> readings = new ArrayList<>();

  /** Whether anything was seen to be wrong. Of a healthy cluster nothing is journalled. */
  private boolean eventful;

  LastSeenState(IncidentLog log) {
    this.log = log;
  }

  private ResumedState past() {
    if (past == null) {
      past = log.resumedState();
    }
    return past;
  }

  /** Takes in a snapshot, and gives it with what was last seen. */
  public synchronized ClusterSnapshot withLastSeen(ClusterSnapshot snapshot) {
    ClusterSnapshot described = brokers(snapshot);
    if (snapshot.partitions().isEmpty()) {
      return described;
    }
    ClusterSnapshot recalled =
        past().logs().withLastSeen(described, seen -> logs.add(new ResumeEvent.Logs(seen)));
    addReadings(recalled.partitions());
    return log.flawedReplicas().mark(recalled);
  }

  private void addReadings(Collection<PartitionState> partitions) {
    for (PartitionState partition : partitions) {
      PartitionReading reading = PartitionReading.ofOffline(partition, disks).orElse(null);
      if (reading != null) {
        if (lastReadings == null) {
          lastReadings = log.recentReadings();
        }
        if (!reading.equals(lastReadings.get(reading.id()))) {
          lastReadings.put(reading.id(), reading);
          readings.add(new IncidentEvent.Read(reading));
        }
      }
    }
  }

  /** Returns the readings that the journal lacks, including those of these partitions. */
  public synchronized List<IncidentEvent> takeReadings(Collection<PartitionState> partitions) {
    addReadings(partitions);
    List<IncidentEvent> news = List.copyOf(readings);
    readings.clear();
    return news;
  }

  public synchronized boolean hasNewEvidence() {
    return !readings.isEmpty() || proofs.hasNews();
  }

  /** The same for a snapshot of these targets. */
  public synchronized ClusterSnapshot withLastSeen(ClusterSnapshot snapshot, Targets targets) {
    ClusterSnapshot recalled = withLastSeen(snapshot);
    if (targets.listed().isEmpty() && !snapshot.partitions().isEmpty()) {
      confirm(snapshot);
    }
    return recalled;
  }

  /** Gives the disks the journalled proofs, and makes their new ones part of the news. */
  public synchronized void share(DiskProofs ofDisks, ElectionSources sources) {
    disks = sources;
    proofs = ofDisks;
    recall(ofDisks, clusterId -> log);
  }

  /** Gives the disks the journalled proofs of whichever cluster ID they turn out to have. */
  public static void recall(DiskProofs ofDisks, Function<String, IncidentLog> logs) {
    ofDisks.directories().recallFrom(id -> logs.apply(id).lastSeen().diskProofs());
    ofDisks.metadataGaps().recallFrom(id -> logs.apply(id).lastSeen().metadataGaps());
    Map<String, IncidentLog> opened = new ConcurrentHashMap<>();
    ofDisks.recallFlawsFrom(id -> opened.computeIfAbsent(id, logs).flawedReplicas().known());
  }

  /** What earlier runs have shown about metadata logs, oldest first. */
  private synchronized List<MetadataGap> metadataGaps() {
    return past().metadataGaps();
  }

  /** What earlier runs have shown about log directories, oldest first. */
  private synchronized List<DiskProof> diskProofs() {
    return past().proofs();
  }

  /** Takes in only the state of the brokers. */
  public synchronized ClusterSnapshot brokers(ClusterSnapshot snapshot) {
    if (uptimes == null) {
      uptimes = log.uptimes();
    }
    eventful |=
        !uptimes.allServing() || snapshot.partitions().stream().anyMatch(PartitionState::offline);
    ClusterSnapshot described =
        uptimes.withDowntimes(
            snapshot, change -> brokers.add(new IncidentEvent.BrokerSeen(change)));
    eventful |= !uptimes.allServing();
    return described;
  }

  private void confirm(ClusterSnapshot snapshot) {
    Map<Integer, Boolean> whole = new HashMap<>();
    for (PartitionState partition : snapshot.partitions()) {
      for (Replica replica : partition.replicas()) {
        whole.merge(replica.broker(), replica.log().isKnown(), Boolean::logicalAnd);
      }
    }
    whole.forEach((broker, all) -> {
      if (all) {
        read.put(broker, snapshot.takenAt());
      }
      Instant latest = read.getOrDefault(broker, Instant.MIN);
      Instant journalled = past().readAt().getOrDefault(broker, Instant.MIN);
      if (latest.isAfter(all ? journalled.plus(CONFIRM) : journalled)) {
        past().readAt().put(broker, latest);
        logs.add(new ResumeEvent.Unchanged(broker, latest));
      }
    });
  }

  /** Takes in the logs that a plan rests on. */
  public synchronized void learn(RecoveryPlan plan) {
    for (SeenLogs seen : plan.seen()) {
      if (past().logs().learn(seen)) {
        logs.add(new ResumeEvent.Logs(seen));
      }
    }
  }

  /** What earlier runs chose, approved or reviewed for the offline partitions of this snapshot. */
  public synchronized LeaderChoices choices(ClusterSnapshot snapshot, IncidentHistory history) {
    LeaderChoices choices = new LeaderChoices();
    for (PartitionState partition : snapshot.partitions()) {
      Optional<ResumedState.Chosen> chosen =
          Optional.ofNullable(past().choices().get(partition.id()));
      chosen.ifPresent(earlier -> choices.resume(earlier.choice(), partition, past().logs()));
      // An approval is newer than its review, which may be journalled later.
      Instant reviewed =
          chosen
              .filter(earlier -> earlier.choice().agreed().isPresent())
              .map(ResumedState.Chosen::at)
              .orElse(Instant.MIN);
      var decided = history.approved(partition, past().logs(), reviewed).orElse(null);
      if (decided != null && partition.offline()) {
        if (decided.overrides().isPresent()) {
          choices.override(partition, OptionalInt.of(decided.leader()));
        }
        choices.agree(partition, decided.leader(), LeaderChoice.Source.APPROVAL);
        if (!decided.note().isEmpty()) {
          choices.note(partition, decided.note());
        }
      }
    }
    var unused = choices.takeUnrecorded();
    return choices;
  }

  /** What could not be understood of the journalled logs and choices. */
  public synchronized List<String> unread() {
    return past == null ? List.of() : List.copyOf(past.unread());
  }

  public synchronized News takeNews() {
    for (DiskProof proof : proofs.directories().takeNews()) {
      List<DiskProof> earlier =
          diskProofs().stream().filter(old -> old.directory().equals(proof.directory())).toList();
      if (earlier.isEmpty() || !earlier.get(earlier.size() - 1).equals(proof)) {
        logs.add(new ResumeEvent.Proved(proof));
      }
    }
    proofs.metadataGaps().takeNews().forEach(gap -> logs.add(new ResumeEvent.Gap(gap)));
    List<IncidentEvent> events = new ArrayList<>(eventful ? brokers : List.of());
    events.addAll(takeReadings(List.of()));
    News news = new News(events, List.copyOf(logs));
    if (eventful) {
      brokers.clear();
    }
    logs.clear();
    return news;
  }
}
