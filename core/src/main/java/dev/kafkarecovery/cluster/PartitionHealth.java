package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalInt;

/**
 * A partition as its producers and consumers find it.
 *
 * @param leader -1 if there is none
 * @param down replicas whose broker or log directory is offline
 * @param minIsr the leader's {@code min.insync.replicas}; empty if it was not read
 * @param capped whether the leader caps that at the replica count, as Kafka does from 3.7
 * @param error with which the leader refuses every client; empty if it does not
 */
public record PartitionHealth(
    TopicPartition id,
    String topicId,
    int leader,
    int leaderEpoch,
    List<Integer> replicas,
    List<Integer> isr,
    List<Integer> down,
    Reassignment reassignment,
    OptionalInt minIsr,
    boolean capped,
    Service service,
    String error) {

  /** What the leader answered. */
  public enum Service {
    OFFLINE,
    /** The leader was not asked, or did not answer as the leader. */
    UNKNOWN,
    READABLE,
    /** The last stable offset is before the log end, so a transaction may be open. */
    UNSTABLE,
    /** The high watermark is stuck before the log end, or before the leader's epoch. */
    STALLED
  }

  public boolean offline() {
    return service == Service.OFFLINE;
  }

  /** Whether this broker leads it, and no other is in sync. */
  public boolean ledAloneBy(int broker) {
    return !offline() && isr.equals(List.of(broker));
  }

  public boolean served() {
    return service != Service.OFFLINE && service != Service.UNKNOWN;
  }

  /** Whether its last records are, or may be, out of a reader's reach. */
  public boolean mayHideRecords() {
    return !served() || service == Service.STALLED;
  }

  /** Whether {@code acks=all} writes are known to be refused by its leader. */
  public boolean belowMinIsr() {
    return !offline() && minIsr.isPresent() && !satisfies(minIsr.getAsInt());
  }

  /** Whether the ISR is large enough for this value of {@code min.insync.replicas}. */
  public boolean satisfies(int minimum) {
    return isr.size() >= (capped ? Math.min(minimum, replicas.size()) : minimum);
  }

  /**
   * Whether its high watermark is behind and can be advanced, once the minimum ISR is met. Before
   * Kafka 3.7 the minimum does not hold it back.
   */
  public boolean watermarkStuck() {
    return service == Service.STALLED && capped && underReplicated() && !reassignment.inFlight();
  }

  /**
   * Whether even all its replicas are too few for this minimum, as they can be before Kafka 3.7.
   */
  public boolean neverSatisfies(int minimum) {
    return !capped && replicas.size() < minimum;
  }

  public boolean underReplicated() {
    return isr.size() < replicas.size();
  }

  /** The replicas that have to catch up with the leader. */
  public List<Integer> copying() {
    if (offline() || !underReplicated()) {
      return reassignment.adding();
    }
    return replicas.stream().filter(id -> !isr.contains(id) && !down.contains(id)).toList();
  }

  /** The live replicas outside the ISR, except those that a reassignment adds or removes. */
  public List<Integer> outOfSync() {
    if (offline() || !underReplicated()) {
      return List.of();
    }
    List<Integer> behind = target();
    behind.removeAll(isr);
    behind.removeAll(down);
    behind.removeAll(reassignment.adding());
    return behind;
  }

  /**
   * Whether a reassignment waits only for this replica, which it keeps, and removes none that is in
   * sync.
   */
  public boolean heldUpBy(int broker) {
    return reassignment.inFlight()
        && outOfSync().equals(List.of(broker))
        && isr.size() == target().size() - 1
        && Collections.disjoint(isr, reassignment.removing());
  }

  /** The replicas once the reassignment in flight, if any, has completed. */
  public List<Integer> target() {
    List<Integer> target = new ArrayList<>(replicas);
    target.removeAll(reassignment.removing());
    return target;
  }

  public PartitionHealth with(Reassignment inFlight) {
    return new PartitionHealth(
        id,
        topicId,
        leader,
        leaderEpoch,
        replicas,
        isr,
        down,
        inFlight,
        minIsr,
        capped,
        service,
        error);
  }

  public PartitionHealth answered(OptionalInt minimum, boolean caps, Service answer) {
    return new PartitionHealth(
        id,
        topicId,
        leader,
        leaderEpoch,
        replicas,
        isr,
        down,
        reassignment,
        minimum,
        caps,
        answer,
        error);
  }

  public PartitionHealth refusing(String kafkaError) {
    return new PartitionHealth(
        id,
        topicId,
        leader,
        leaderEpoch,
        replicas,
        isr,
        down,
        reassignment,
        minIsr,
        capped,
        service,
        kafkaError);
  }
}
