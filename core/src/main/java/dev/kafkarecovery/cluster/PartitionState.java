package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * A partition as the cluster's metadata and the brokers of its replicas describe it.
 *
 * @param topicId Kafka's topic id in its usual text form
 * @param leader empty if nobody leads
 * @param leaderHidden there is a leader, but not on the listener through which we came
 * @param replicas in assignment order; during a reassignment the new ones come first
 * @param isr in-sync replicas; the last one stays in it when its broker dies
 * @param elr eligible leader replicas (KIP-966); unknown on clusters without them
 * @param lastKnownElr the last known eligible leaders (KIP-966)
 * @param reassignment the reassignment in flight, if there is one
 */
public record PartitionState(
    TopicPartition id,
    String topicId,
    OptionalInt leader,
    boolean leaderHidden,
    int leaderEpoch,
    List<Replica> replicas,
    List<Integer> isr,
    Observed<List<Integer>> elr,
    List<Integer> lastKnownElr,
    Observed<Reassignment> reassignment) {
  public PartitionState {
    replicas = List.copyOf(replicas);
    isr = List.copyOf(isr);
    lastKnownElr = List.copyOf(lastKnownElr);
  }

  /** True if nobody leads. The ISR says nothing about that: it may name a dead broker. */
  public boolean offline() {
    return leader.isEmpty() && !leaderHidden;
  }

  /** The brokers of the replicas in assignment order. */
  public List<Integer> assignment() {
    Integer[] brokers = new Integer[replicas.size()];
    for (int i = 0; i < brokers.length; i++) {
      brokers[i] = replicas.get(i).broker();
    }
    return List.of(brokers);
  }

  public Optional<Replica> replica(int broker) {
    for (Replica replica : replicas) {
      if (replica.broker() == broker) {
        return Optional.of(replica);
      }
    }
    return Optional.empty();
  }

  /** What the log of this broker's replica holds; empty if it is unknown, or not a replica. */
  public Optional<ReplicaLog> log(int broker) {
    return replica(broker).flatMap(replica -> replica.log().asOptional());
  }

  /** True for a member of the ISR or the ELR: it had every committed record. */
  public boolean inSync(int broker) {
    return isr.contains(broker) || elr.asOptional().orElse(List.of()).contains(broker);
  }

  /**
   * The replicas that had every committed record: the ISR and the ELR, or where both are empty the
   * single last known leader. A broker that was killed leaves the ELR when it registers again, and
   * is elected once it serves all the same
   * (docs/contributing/kafka-facts.md#eligible-leader-replicas).
   */
  public List<Integer> lastInSync() {
    List<Integer> eligible = elr.asOptional().orElse(List.of());
    if (eligible.isEmpty() && !isr.isEmpty()) {
      return isr;
    }
    if (isr.isEmpty() && eligible.size() == 1) {
      return eligible;
    }
    List<Integer> members = new ArrayList<>(isr);
    eligible.stream().filter(broker -> !members.contains(broker)).forEach(members::add);
    return members.isEmpty() && lastKnownElr.size() == 1 ? lastKnownElr : members;
  }

  /** Whether it is offline, and this broker was its last leader. */
  public boolean ledLastBy(int broker) {
    // Once the ISR is empty, the last known ELR is the last leader.
    boolean byElr = isr.isEmpty() && !lastKnownElr.isEmpty();
    return offline() && (byElr ? lastKnownElr : lastInSync()).equals(List.of(broker));
  }

  /** Whether this broker is among {@link #lastInSync}, or was the last leader. */
  public boolean wasInSync(int broker) {
    return lastInSync().contains(broker) || ledLastBy(broker);
  }

  /** The same right after the controller elected this broker. */
  public PartitionState ledBy(int broker) {
    return new PartitionState(
        id,
        topicId,
        OptionalInt.of(broker),
        /* leaderHidden= */ false,
        leaderEpoch + 1,
        replicas,
        List.of(broker),
        elr.map(any -> List.of()),
        List.of(),
        reassignment);
  }

  public PartitionState withReplicas(List<Replica> newReplicas) {
    return new PartitionState(
        id,
        topicId,
        leader,
        leaderHidden,
        leaderEpoch,
        newReplicas,
        isr,
        elr,
        lastKnownElr,
        reassignment);
  }

  public PartitionState withReassignment(Observed<Reassignment> newReassignment) {
    return new PartitionState(
        id,
        topicId,
        leader,
        leaderHidden,
        leaderEpoch,
        replicas,
        isr,
        elr,
        lastKnownElr,
        newReassignment);
  }

  /** The brokers of the replicas that meet a condition, in assignment order. */
  public List<Integer> brokers(Predicate<Replica> condition) {
    List<Integer> brokers = new ArrayList<>(replicas.size());
    for (Replica replica : replicas) {
      if (condition.test(replica)) {
        brokers.add(replica.broker());
      }
    }
    return Collections.unmodifiableList(brokers);
  }

  /** The same, after a damaged batch was found on a broker's disk. */
  public PartitionState damagedAt(int broker, long offset) {
    LogFlaw flaw =
        LogFlaw.onwards(
            offset, LogFlaw.Kind.DAMAGE, "%s is damaged at offset %d".formatted(id, offset));
    return mapReplicas(replica ->
        replica.broker() == broker && replica.onDisk() ? replica.withFlaw(flaw) : replica);
  }

  public PartitionState mapReplicas(UnaryOperator<Replica> change) {
    List<Replica> changed = new ArrayList<>(replicas);
    changed.replaceAll(change);
    return withReplicas(changed);
  }

  /**
   * Whether a partition that was offline at both epochs had no leader in between. Gaining and
   * losing one takes two epochs; with ZooKeeper, adding a replica takes one.
   */
  public static boolean sameOutage(int earlierEpoch, int laterEpoch) {
    return laterEpoch == earlierEpoch || laterEpoch == earlierEpoch + 1;
  }

  /** Whether any of its logs is known only as it was last seen. */
  public boolean remembers() {
    for (Replica replica : replicas) {
      if (replica.lastSeen().isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Whether a log that was read has offsets only in tiered storage. */
  public boolean offloaded() {
    for (Replica replica : replicas) {
      if (replica.log() instanceof Observed.Known<ReplicaLog> log
          && log.value().localStartOffset().isPresent()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the partition with a new, empty replica in first place. */
  public PartitionState withEmptyReplica(int broker) {
    ReplicaLog empty = new ReplicaLog(0, 0, List.of(), 0, OptionalLong.empty());
    List<Replica> all = new ArrayList<>(replicas);
    all.add(0, new Replica(broker, Replica.State.ONLINE, Observed.known(empty)));
    return withReplicas(all);
  }

  /**
   * Whether its online replicas cannot reach the minimum ISR; false if that is not given for its
   * topic.
   */
  public boolean tooFewOnline(Map<String, Integer> minIsr) {
    return brokers(Replica::online).size()
        < Math.min(replicas().size(), minIsr.getOrDefault(id().topic(), 0));
  }

  /**
   * Whether a partition may have had a leader between two readings without one. With ZooKeeper, a
   * reordering takes one epoch.
   */
  public static boolean hadLeaderBetween(int earlierEpoch, int laterEpoch) {
    return laterEpoch > earlierEpoch + 1;
  }
}
