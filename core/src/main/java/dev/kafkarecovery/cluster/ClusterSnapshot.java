package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Everything that was observed of a cluster at one moment. All decisions follow from it alone, so a
 * saved snapshot can be reviewed like a live cluster.
 *
 * @param brokers by id; also those that only a replica list or a supplied disk names
 * @param totalPartitions partitions of the cluster, or of the topics that were asked for
 * @param partitions the partitions that were asked for, sorted
 * @param gaps what could not be seen
 * @param quorum set if no controller of a KRaft cluster responds
 * @param extras set if it was read from a file of version 1
 * @param controllers set in ZooKeeper mode, and if a KRaft quorum has a leader. It is not saved
 */
public record ClusterSnapshot(
    String clusterId,
    Instant takenAt,
    List<Broker> brokers,
    int totalPartitions,
    List<PartitionState> partitions,
    List<MissingEvidence> gaps,
    Optional<Quorum> quorum,
    Optional<SnapshotExtras> extras,
    Optional<Controllers> controllers) {
  public ClusterSnapshot {
    brokers = List.copyOf(brokers);
    partitions = List.copyOf(partitions);
    gaps = List.copyOf(gaps);
  }

  public ClusterSnapshot(
      String clusterId,
      Instant takenAt,
      List<Broker> brokers,
      int totalPartitions,
      List<PartitionState> partitions,
      List<MissingEvidence> gaps,
      Optional<Quorum> quorum,
      Optional<SnapshotExtras> extras) {
    this(
        clusterId,
        takenAt,
        brokers,
        totalPartitions,
        partitions,
        gaps,
        quorum,
        extras,
        Optional.empty());
  }

  /** True if a bootstrap address answered but no advertised one did, as behind a port-forward. */
  public boolean bootstrapOnly() {
    return brokers.stream().anyMatch(Broker::live) && brokers.stream().noneMatch(Broker::serving);
  }

  /**
   * The brokers that are down. Without a controller to fence them, they stay live in the metadata.
   */
  public List<Broker> down() {
    boolean frozen = has(MissingEvidence.Kind.CONTROLLER) && !bootstrapOnly();
    return brokers.stream().filter(broker -> frozen ? !broker.serving() : !broker.live()).toList();
  }

  /** The brokers that ZooKeeper still lists, although they do not answer while others do. */
  public List<Broker> silentInZooKeeper() {
    if (controllers.filter(Controllers::zooKeeper).isEmpty() || bootstrapOnly()) {
      return List.of();
    }
    return brokers.stream().filter(broker -> broker.live() && !broker.serving()).toList();
  }

  public ClusterSnapshot withControllers(Optional<Controllers> active) {
    return new ClusterSnapshot(
        clusterId, takenAt, brokers, totalPartitions, partitions, gaps, quorum, extras, active);
  }

  public Optional<Broker> broker(int id) {
    return brokers.stream().filter(broker -> broker.id() == id).findFirst();
  }

  public List<MissingEvidence> gaps(MissingEvidence.Kind kind) {
    return gaps.stream().filter(gap -> gap.kind() == kind).toList();
  }

  public boolean has(MissingEvidence.Kind kind) {
    return gaps.stream().anyMatch(gap -> gap.kind() == kind);
  }

  public ClusterSnapshot only(Predicate<PartitionState> wanted) {
    return with(partitions.stream().filter(wanted).toList());
  }

  public ClusterSnapshot with(List<PartitionState> others) {
    return new ClusterSnapshot(
        clusterId, takenAt, brokers, totalPartitions, others, gaps, quorum, extras, controllers);
  }

  /** Whether there may be more offline partitions than are seen. */
  public boolean mayHidePartitions() {
    return has(MissingEvidence.Kind.CONTROLLER)
        || bootstrapOnly()
        || has(MissingEvidence.Kind.HIDDEN_TOPICS);
  }

  public ClusterSnapshot withBrokers(List<Broker> others) {
    return new ClusterSnapshot(
        clusterId, takenAt, others, totalPartitions, partitions, gaps, quorum, extras, controllers);
  }

  /** Whether a broker serves, and was not silent when it was asked about its logs. */
  public boolean responds(Broker broker) {
    return broker.serving()
        && (gaps.stream()
                .noneMatch(gap ->
                    gap.kind() == MissingEvidence.Kind.BROKER_LOGS
                        && gap.subject().equals(String.valueOf(broker.id())))
            || partitions.stream()
                .flatMap(partition -> partition.replica(broker.id()).stream())
                .anyMatch(replica -> replica.online() && !replica.silent()));
  }

  public Set<Integer> liveIds() {
    return brokers.stream().filter(Broker::live).map(Broker::id).collect(Collectors.toSet());
  }

  /** The live brokers without those that are {@link #down}. */
  public Set<Integer> upIds() {
    Set<Integer> up = new TreeSet<>(liveIds());
    down().forEach(broker -> up.remove(broker.id()));
    return up;
  }
}
