package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Observations;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.Truncation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the disks of stopped brokers hold that the leaders lack.
 *
 * @param brokers whose disks were supplied
 * @param removals each partition with its leader and the disks that it is compared with
 * @param unsaved the replicas among them that no salvage directory of this incident holds
 * @param saved how many more such a directory holds
 * @param unreadable logs on the disks that cannot be read
 * @param unlisted why a broker may have more directories than were read
 * @param unread why a broker's volume is kept although all that was read of it may be saved
 * @param withHoles brokers of whose logs damaged parts could not be saved
 * @param undecided offline partitions for which it is not known what a disk will truncate
 * @param alone how many partitions have no live replica, so that nothing truncates their logs
 * @param offloaded whether some truncated records are only in tiered storage
 */
public record SaveProposal(
    ClusterSnapshot snapshot,
    Set<Integer> brokers,
    List<Removal> removals,
    List<Tail> unsaved,
    int saved,
    List<Unreadable> unreadable,
    Map<Integer, String> unlisted,
    Map<Integer, String> unread,
    Set<Integer> withHoles,
    List<TopicPartition> undecided,
    int alone,
    boolean offloaded) {
  /**
   * The end of a log that its broker would truncate.
   *
   * @param from empty if the truncation offset is unknown
   * @param atStart whether a start endangers it, and not only an election
   */
  public record Tail(TopicPartition id, int broker, OptionalLong from, long to, boolean atStart) {}

  /** A replica whose log says why it cannot be read. */
  public record Unreadable(TopicPartition id, Replica replica) {}

  /** Whether a broker's disk is still needed. */
  public enum Volume {
    RUNNING,
    UNSAVED,
    /** Some of its logs are damaged, unreadable, of deleted topics, or further copies. */
    UNVERIFIED,
    /** It may hold the only copy of a partition that is still offline. */
    OFFLINE_PARTITIONS,
    /** Its records are safe, but the controller quorum needs its metadata log. */
    VOTER,
    /** Every record from the leaders' log start on is in their logs or in a salvage directory. */
    RELEASABLE
  }

  /** Those of the brokers that are live, and so have truncated their logs. */
  public List<Integer> running() {
    return brokers.stream()
        .filter(
            id -> snapshot.broker(id).filter(Broker::live).isPresent() && !hasFailedDirectory(id))
        .toList();
  }

  private boolean hasFailedDirectory(int broker) {
    return snapshot.partitions().stream()
        .flatMap(partition -> partition.replica(broker).stream())
        .anyMatch(replica -> replica.state() == Replica.State.LOG_DIR_OFFLINE);
  }

  /** Whether every log on the disks could be found, read and compared. */
  public boolean whole() {
    return !snapshot.has(MissingEvidence.Kind.TOPIC)
        && snapshot.gaps(MissingEvidence.Kind.LOG_DIRS).stream().allMatch(this::ofOtherLiveBroker)
        && unreadable.isEmpty()
        && unlisted.isEmpty()
        && undecided.isEmpty();
  }

  /** A console keeps the disk of a broker that has returned, and no save needs it. */
  public boolean ofOtherLiveBroker(MissingEvidence gap) {
    return gap.isDiskOfLiveBroker() && !brokers.contains(Integer.valueOf(gap.subject()));
  }

  public Volume volume(int broker, DiskContents disk) {
    if (running().contains(broker) || hasFailedDirectory(broker)) {
      return Volume.RUNNING;
    }
    if (unsaved.stream().anyMatch(tail -> tail.broker() == broker)) {
      return Volume.UNSAVED;
    }
    if (snapshot.partitions().stream().anyMatch(PartitionState::offline)) {
      return Volume.OFFLINE_PARTITIONS;
    }
    boolean uncertain =
        snapshot.has(MissingEvidence.Kind.TOPIC)
            || snapshot.has(MissingEvidence.Kind.CONTROLLER)
            || damaged(snapshot, broker)
            || !undecided.isEmpty()
            || leavesSomeOf(broker)
            || unread.containsKey(broker)
            || withHoles.contains(broker)
            || disk.folders().values().stream().anyMatch(count -> count > 1)
            || !snapshot.partitions().stream()
                .filter(partition -> partition.log(broker).isPresent())
                .map(PartitionState::id)
                .collect(Collectors.toSet())
                .containsAll(disk.folders().keySet());
    if (uncertain) {
      return Volume.UNVERIFIED;
    }
    if (disk.locked()) {
      return Volume.RUNNING;
    }
    boolean votes =
        snapshot.controllers().filter(quorum -> quorum.voters().containsKey(broker)).isPresent();
    return votes ? Volume.VOTER : Volume.RELEASABLE;
  }

  /** Whether a log of this broker is unsaved, unreadable, or in a directory that was not read. */
  boolean leavesSomeOf(int broker) {
    return unlisted.containsKey(broker)
        || unsaved.stream().anyMatch(tail -> tail.broker() == broker)
        || unreadable.stream().anyMatch(log -> log.replica().broker() == broker);
  }

  /**
   * Returns the brokers because of which a save is incomplete; all if the cause is no broker's own.
   */
  public Set<Integer> incomplete() {
    Set<Integer> some = new TreeSet<>(brokers);
    some.removeIf(id -> !leavesSomeOf(id) && !damaged(snapshot, id) && !running().contains(id));
    return some.isEmpty() || !undecided.isEmpty() || snapshot.has(MissingEvidence.Kind.TOPIC)
        ? brokers
        : some;
  }

  static boolean damaged(ClusterSnapshot seen, int broker) {
    return seen.gaps().stream()
        .anyMatch(gap ->
            gap.kind() == MissingEvidence.Kind.LOG_DIRS
                && gap.subject().equals(String.valueOf(broker)));
  }

  /**
   * All or nothing: there is nothing to collect yet if only elections, which save what they
   * truncate, endanger the logs, and their brokers are not lost.
   */
  public SaveProposal ifDue(Set<Integer> lost) {
    boolean due = unsaved.stream().anyMatch(tail -> tail.atStart() || lost.contains(tail.broker()));
    return due ? this : with(removals, List.of());
  }

  /** How many of the unsaved logs belong to offline partitions. */
  public long offlineLogs() {
    Set<TopicPartition> offline =
        snapshot.partitions().stream()
            .filter(PartitionState::offline)
            .map(PartitionState::id)
            .collect(Collectors.toSet());
    return unsaved.stream().filter(tail -> offline.contains(tail.id())).count();
  }

  /** The same without the replicas that are saved already. */
  public SaveProposal onlyUnsaved() {
    Map<TopicPartition, Set<Integer>> wanted =
        unsaved.stream()
            .collect(
                Collectors.groupingBy(
                    Tail::id, Collectors.mapping(Tail::broker, Collectors.toSet())));
    List<Removal> rest = new ArrayList<>();
    for (Removal removal : removals) {
      PartitionState partition = removal.partition();
      Set<Integer> disks = wanted.getOrDefault(partition.id(), Set.of());
      List<Replica> replicas = new ArrayList<>(partition.replicas());
      replicas.removeIf(replica ->
          !disks.contains(replica.broker()) && replica.broker() != removal.election().leader());
      Map<Integer, Long> differences = new HashMap<>(removal.differences());
      differences.keySet().retainAll(disks);
      rest.add(new Removal(partition.withReplicas(replicas), removal.election(), differences));
    }
    return with(rest, unsaved);
  }

  /** Returns this proposal with one more reason to keep every volume. */
  public SaveProposal keepingVolumes(String why) {
    Map<Integer, String> reasons = new HashMap<>(unread);
    brokers.forEach(broker -> reasons.putIfAbsent(broker, why));
    return new SaveProposal(
        snapshot,
        brokers,
        removals,
        unsaved,
        saved,
        unreadable,
        unlisted,
        reasons,
        withHoles,
        undecided,
        alone,
        offloaded);
  }

  /**
   * Returns the verification to offer before a broker's volume is given up; empty if it is still
   * needed, or shares no record that is unverified.
   */
  public Optional<LeaderVerification> beforeRelease(
      int broker, DiskContents disk, Observations journalled) {
    Volume volume = volume(broker, disk);
    LeaderVerification verification = new LeaderVerification(snapshot, Set.of(broker), journalled);
    boolean dispensable = volume == Volume.RELEASABLE || volume == Volume.VOTER;
    return dispensable && !verification.partitions().isEmpty()
        ? Optional.of(verification)
        : Optional.empty();
  }

  SaveProposal with(List<Removal> compared, List<Tail> tails) {
    return new SaveProposal(
        snapshot,
        brokers,
        compared,
        tails,
        saved,
        unreadable,
        unlisted,
        unread,
        withHoles,
        undecided,
        alone,
        offloaded);
  }

  /**
   * The partitions of which a disk has records from before the leader's log start, which the save
   * leaves out.
   */
  public List<TopicPartition> olderRecords(int broker) {
    Map<TopicPartition, Long> savedFrom = new HashMap<>();
    for (Removal removal : removals) {
      savedFrom.put(
          removal.partition().id(), removal.differences().getOrDefault(broker, Long.MAX_VALUE));
    }
    List<TopicPartition> older = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      Optional<ReplicaLog> disk = partition.log(broker).filter(log -> !log.empty());
      Optional<ReplicaLog> kept = partition.log(partition.leader().orElse(-1));
      if (disk.isPresent() && kept.isPresent()) {
        long truncation = Truncation.offset(kept.get(), disk.get()).orElse(0);
        long first = Math.min(truncation, savedFrom.getOrDefault(partition.id(), truncation));
        if (disk.get().startOffset() < Math.min(kept.get().startOffset(), first)) {
          older.add(partition.id());
        }
      }
    }
    return List.copyOf(older);
  }

  /** Copies on several disks count once. A log counts whole if its truncation offset is unknown. */
  public long unsavedOffsets() {
    Map<TopicPartition, PartitionState> partitions = new HashMap<>();
    snapshot().partitions().forEach(partition -> partitions.put(partition.id(), partition));
    List<LogTail> tails = new ArrayList<>();
    for (Tail tail : unsaved()) {
      PartitionState partition = Objects.requireNonNull(partitions.get(tail.id()));
      Replica replica = partition.replica(tail.broker()).orElseThrow();
      if (replica.log() instanceof Observed.Known<ReplicaLog> log) {
        long start = log.value().localStartOffset().orElse(log.value().startOffset());
        tails.add(LogTail.of(partition, replica, Math.max(start, tail.from().orElse(0))));
      }
    }
    return LogTail.offsets(tails);
  }
}
