package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.HoleSearch;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Tests the flaws that a verification has found in followers again, with one fetch from each
 * replica, since a follower copies its leader's holes.
 */
public record FlawedReplicaCheck(RecoveryContext context) {
  public static final FindingKind<FlawedReplica> REPLICAS_FLAWED =
      new FindingKind<>("REPLICAS_FLAWED", Severity.PENDING, Stage.BROKERS, FlawedReplica::id);

  private enum Records {
    SERVED,
    /** The log begins right after them, as it would without its first segments. */
    DELETED,
    /** Retention has passed them. */
    EXPIRED,
    MISSING,
    UNKNOWN
  }

  /** Adds the finding, and returns the history with the flaws that have spread or ended. */
  public IncidentHistory run(IncidentHistory history, ClusterHealth health, FindingList found)
      throws InterruptedException {
    Set<Integer> answering = new HashSet<>(health.liveBrokers());
    answering.removeAll(health.silent());
    List<FlawedReplica> known = history.observations().hints().flawed().all();
    Set<FlawedReplica> replaceable = new LinkedHashSet<>();
    Set<IncidentEvent> news = new LinkedHashSet<>();
    for (FlawedReplica flaw : known) {
      PartitionHealth partition = health.partition(flaw.id()).orElse(null);
      if (partition == null || !partition.topicId().equals(flaw.topicId())) {
        // A topic that this user cannot see may still exist.
        if (!health.cluster().mayHidePartitions()) {
          news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ true));
        }
        continue;
      }
      Map<Integer, Records> replicas = readReplicas(flaw, partition, answering);
      List<Integer> lacking = lacking(flaw, replicas);
      boolean removed = removedEverywhere(flaw, partition, replicas);
      for (int broker : removed ? List.<Integer>of() : lacking) {
        if (!lacking.containsAll(partition.isr())) {
          replaceable.add(flaw.on(broker));
        }
        if (!known.contains(flaw.on(broker))) {
          news.add(new IncidentEvent.ReplicaFlawed(flaw.on(broker), /* ended= */ false));
        }
      }
      // Until every live replica is read, one may have copied the flaw.
      boolean allRead =
          !partition.offline()
              && replicas.entrySet().stream()
                  .noneMatch(
                      replica ->
                          replica.getValue() == Records.UNKNOWN
                              && !partition.down().contains(replica.getKey()));
      boolean replaced = replicas.getOrDefault(flaw.broker(), Records.SERVED) == Records.SERVED;
      if (removed || (replaced && allRead)) {
        news.add(new IncidentEvent.ReplicaFlawed(flaw, /* ended= */ true));
      }
    }
    found.add(REPLICAS_FLAWED, List.copyOf(replaceable), FindingAction.REPLACE_REPLICAS);
    return context.withEvents(history, List.copyOf(news), found::notJournalled);
  }

  private static List<Integer> lacking(FlawedReplica flaw, Map<Integer, Records> replicas) {
    List<Integer> brokers = new ArrayList<>();
    replicas.forEach(
        (broker, records) -> {
          // Retention reaches replicas at different times.
          boolean mayBeRetention =
              broker != flaw.broker() && replicas.containsValue(Records.SERVED);
          boolean beginsLater = records == Records.DELETED || records == Records.EXPIRED;
          if (records == Records.MISSING || (beginsLater && !mayBeRetention)) {
            brokers.add(broker);
          }
        });
    return brokers;
  }

  private Map<Integer, Records> readReplicas(
      FlawedReplica flaw, PartitionHealth partition, Set<Integer> answering)
      throws InterruptedException {
    Map<Integer, Records> replicas = new TreeMap<>();
    for (int broker : partition.replicas()) {
      // A replica outside the ISR may be a new one that has not copied those offsets yet.
      replicas.put(
          broker,
          partition.isr().contains(broker)
              ? read(flaw, broker, flaw.from(), answering)
              : Records.UNKNOWN);
    }
    return replicas;
  }

  /**
   * Whether retention or the cleaner has removed the records from the leader, which did not lose
   * them otherwise.
   */
  private static boolean removedEverywhere(
      FlawedReplica flaw, PartitionHealth partition, Map<Integer, Records> replicas) {
    Records leader = replicas.getOrDefault(partition.leader(), Records.UNKNOWN);
    boolean removed = leader == Records.DELETED || (leader == Records.MISSING && flaw.compacted());
    return leader == Records.EXPIRED || (removed && partition.leaderEpoch() == flaw.leaderEpoch());
  }

  /** Reads the first batch at a flaw. A broker that does not respond is not asked again. */
  private Records read(FlawedReplica flaw, int broker, long offset, Set<Integer> answering)
      throws InterruptedException {
    if (!answering.contains(broker)) {
      return Records.UNKNOWN;
    }
    Observed<LogChunk> answer =
        context
            .cluster()
            .readLog(
                flaw.id(), flaw.topicId(), broker, offset, 1, context.settings().readTimeout());
    if (answer.isUnknown(Observed.Reason.NOT_RESPONDING)) {
      answering.remove(broker);
    }
    LogChunk chunk = answer.asOptional().orElse(null);
    if (chunk == null) {
      return answer.equals(LogChunk.CORRUPT) ? Records.MISSING : Records.UNKNOWN;
    }
    if (chunk.startOffset() > flaw.to()) {
      return Records.EXPIRED;
    }
    if (chunk.startOffset() > offset) {
      // A corrupt batch is gone with its segment, but a hole can reach beyond the log start.
      if (flaw.to() == Long.MAX_VALUE) {
        return Records.SERVED;
      }
      return chunk.startOffset() < flaw.to()
          ? read(flaw, broker, chunk.startOffset(), answering)
          : Records.DELETED;
    }
    return HoleSearch.beginsBefore(chunk, flaw.to()) ? Records.SERVED : Records.MISSING;
  }
}
