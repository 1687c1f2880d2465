package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds the last leader epoch that each two logs of a partition have in common, by looking up
 * epochs in either log, and where a leader's log ended before it wrote to it. Pure: it says what to
 * look up, and takes the answers.
 */
final class EpochSearch {
  /** An epoch to look up in the log of a broker's replica. */
  record Lookup(int broker, int epoch) {}

  /** Leadership can move several times right after an election, as when a reassignment ends. */
  private static final int RECENT_EPOCHS = 8;

  private final PartitionState partition;
  private final List<Integer> brokers;
  private final Map<Lookup, Optional<EpochEnd>> answers = new HashMap<>();
  private final Set<Integer> misstating = ConcurrentHashMap.newKeySet();

  /**
   * Of logs without records nothing is looked up: one that is elected forgets the epochs that it
   * had.
   */
  EpochSearch(PartitionState partition) {
    this.partition = partition;
    brokers =
        partition.replicas().stream()
            .filter(replica ->
                replica
                    .log()
                    .asOptional()
                    .filter(log -> !log.empty() && !log.legacyFormat())
                    .isPresent())
            .map(replica -> replica.broker())
            .toList();
  }

  void answer(Lookup lookup, Optional<EpochEnd> found) {
    answers.put(lookup, found);
  }

  /** Notes, on any thread, that a broker's batches have contradicted its answer. */
  void misstatedBy(int broker) {
    misstating.add(broker);
  }

  /** What has to be looked up next, at most one epoch for each replica; nothing at the end. */
  List<Lookup> next() {
    Map<Integer, Lookup> lookups = new TreeMap<>();
    beforeElection().ifPresent(lookup -> lookups.put(lookup.broker(), lookup));
    for (int i = 1; i < brokers.size(); i++) {
      for (int j = 0; j < i; j++) {
        next(brokers.get(i), brokers.get(j))
            .ifPresent(lookup -> lookups.putIfAbsent(lookup.broker(), lookup));
      }
    }
    return List.copyOf(lookups.values());
  }

  /** Walks back through the recent epochs of the leader's log. */
  private Optional<Lookup> beforeElection() {
    int leader = partition.leader().orElse(-1);
    if (!brokers.contains(leader)) {
      return Optional.empty();
    }
    ReplicaLog log = partition.log(leader).orElseThrow();
    int epoch = log.lastEpoch();
    while (epoch > Math.max(0, partition.leaderEpoch() - RECENT_EPOCHS)) {
      Lookup lookup = new Lookup(leader, epoch - 1);
      Optional<EpochEnd> found = answers.get(lookup);
      if (found == null) {
        return Optional.of(lookup);
      }
      epoch =
          found
              .filter(end -> end.endOffset() > log.startOffset())
              .map(end -> Math.min(end.epoch(), lookup.epoch()))
              .orElse(0);
    }
    return Optional.empty();
  }

  private Optional<Lookup> next(int one, int other) {
    int mine = partition.log(one).orElseThrow().lastEpoch();
    int theirs = partition.log(other).orElseThrow().lastEpoch();
    while (mine != theirs) {
      // The log that goes further is asked for its largest epoch not above that of the other.
      Lookup lookup = mine > theirs ? new Lookup(one, theirs) : new Lookup(other, mine);
      lookUpOnDisk(lookup);
      Optional<EpochEnd> found = answers.get(lookup);
      if (found == null) {
        return Optional.of(lookup);
      }
      if (found.isEmpty()) {
        // Its records were deleted meanwhile.
        return Optional.empty();
      }
      if (mine > theirs) {
        mine = found.get().epoch();
      } else {
        theirs = found.get().epoch();
      }
    }
    return Optional.empty();
  }

  /** Of a log on a disk all epochs are known. One below them is answered as by a broker. */
  private void lookUpOnDisk(Lookup lookup) {
    Replica replica = partition.replica(lookup.broker()).orElseThrow();
    if (replica.onDisk()) {
      ReplicaLog log = replica.log().asOptional().orElseThrow();
      EpochEnd below = new EpochEnd(lookup.epoch(), log.startOffset());
      answers.putIfAbsent(
          lookup,
          log.epochs().stream()
              .filter(end -> end.epoch() <= lookup.epoch())
              .findFirst()
              .or(() -> Optional.of(below)));
    }
  }

  /** Whether any epoch had to be looked up. */
  boolean needed() {
    // Looking for the next one uses what a disk answers.
    return !next().isEmpty() || !answers.isEmpty();
  }

  /**
   * The partition with the epochs that were found; if the search was broken off with those of the
   * leader alone: a part of them all could show a divergence that is too early.
   */
  PartitionState result() {
    if (!next().isEmpty()) {
      answers.keySet().removeIf(lookup -> lookup.broker() != partition.leader().orElse(-1));
    }
    return partition.withReplicas(
        partition.replicas().stream()
            .map(replica ->
                replica.withLog(replica.log().map(log -> withAnswers(replica.broker(), log))))
            .toList());
  }

  private ReplicaLog withAnswers(int broker, ReplicaLog log) {
    List<EpochEnd> epochs = new ArrayList<>(log.epochs());
    answers.forEach((lookup, found) -> {
      if (lookup.broker() == broker) {
        found.filter(end -> !epochs.contains(end)).ifPresent(epochs::add);
      }
    });
    epochs.sort(Comparator.comparingInt(EpochEnd::epoch).reversed());
    ReplicaLog known = log.withEpochs(epochs);
    return misstating.contains(broker) ? known.withEpochsLost() : known;
  }
}
