package dev.kafkarecovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What metadata logs and the logs of brokers and controllers show of unclean elections, whoever
 * made them.
 *
 * @param truncations also those after clean elections, which remove only uncommitted records
 * @param outages partitions that got a leader again after they had none, even if cleanly
 * @param coveredSince when a current metadata log first shows each broker in sync. It has every
 *     later election that went without that broker
 */
public record ElectionTraces(
    List<Elected> elections,
    List<Truncated> truncations,
    List<Searched> searched,
    Set<TopicPartition> outages,
    StorageTraces storage,
    Map<Integer, Instant> coveredSince) {

  public static final ElectionTraces NONE =
      new ElectionTraces(List.of(), List.of(), List.of(), Set.of(), StorageTraces.NONE);

  /** In place of a node: a folder that the operator named. */
  public static final int NO_NODE = -1;

  /** Creates the traces of a source that rules out no election. */
  public ElectionTraces(
      List<Elected> elections,
      List<Truncated> truncations,
      List<Searched> searched,
      Set<TopicPartition> outages,
      StorageTraces storage) {
    this(elections, truncations, searched, outages, storage, Map.of());
  }

  /** Where a trace is. */
  public enum Source {
    METADATA_LOG,
    LOG,
    DISK
  }

  /**
   * A time by a node's clock.
   *
   * @param zoned false if the log names no time zone, and the time is read as if it were in UTC
   */
  public record Time(Instant instant, boolean zoned) {
    /** The latest moment that this can be. No time zone is more than 12 hours behind UTC. */
    public Instant latest() {
      return zoned ? instant : instant.plus(Duration.ofHours(12));
    }
  }

  /**
   * A controller elected a replica that was not in sync.
   *
   * @param topicId empty if the source does not name it
   * @param epoch the last leader epoch before the election
   * @param lastInSync empty if the source does not name them
   * @param rejoined the other replicas that were seen to join the ISR afterwards
   * @param lastLeader before the election; empty if the source does not name it
   */
  public record Elected(
      TopicPartition id,
      String topicId,
      int epoch,
      int leader,
      List<Integer> lastInSync,
      List<Integer> rejoined,
      Optional<Instant> offlineSince,
      Optional<Time> at,
      Source source,
      Optional<Leadership> lastLeader) {

    /** Whether a broker's start made Kafka elect the last known leader, which nobody chose. */
    public boolean returned() {
      return lastInSync.contains(leader);
    }

    public Elected asReturn() {
      return new Elected(
          id, topicId, epoch, leader, List.of(leader), rejoined, offlineSince, at, source);
    }

    /** Creates the election of a source that does not name the last leader. */
    public Elected(
        TopicPartition id,
        String topicId,
        int epoch,
        int leader,
        List<Integer> lastInSync,
        List<Integer> rejoined,
        Optional<Instant> offlineSince,
        Optional<Time> at,
        Source source) {
      this(
          id,
          topicId,
          epoch,
          leader,
          lastInSync,
          rejoined,
          offlineSince,
          at,
          source,
          Optional.empty());
    }
  }

  /** A broker, and the last epoch in which it led a partition. */
  public record Leadership(int broker, int epoch) {}

  /**
   * A follower removed the end of its log.
   *
   * @param topicId empty if the log does not name it
   * @param epoch the last one that it shared with the leader; {@link ReplicaLog#NO_EPOCH} if
   *     unknown
   * @param to the log reached at least to this offset
   * @param committed its high watermark, if that was beyond {@code from}; else {@code from}
   */
  public record Truncated(
      TopicPartition id,
      String topicId,
      int broker,
      int epoch,
      long from,
      long to,
      long committed,
      Optional<Time> at) {}

  /**
   * One source, and how far it reaches.
   *
   * @param until present if leaders have changed since its last record
   * @param problem why it was not read, or not to its end; empty if it was
   */
  public record Searched(
      Source source, int node, Optional<Time> since, Optional<Time> until, String problem) {

    public static Searched failed(Source source, int node, String problem) {
      return new Searched(source, node, Optional.empty(), Optional.empty(), problem);
    }

    public boolean sameSource(Searched other) {
      return source == other.source && node == other.node;
    }

    /** Whether it covers the time up to now. */
    public boolean current() {
      return problem.isEmpty() && until.isEmpty();
    }
  }

  /** Whether one of these sources shows every unclean election within its reach. */
  public static boolean anyCurrentMetadataLog(List<Searched> sources) {
    return sources.stream()
        .anyMatch(source -> source.source() == Source.METADATA_LOG && source.current());
  }

  public static ElectionTraces of(Searched only) {
    return new ElectionTraces(List.of(), List.of(), List.of(only), Set.of(), StorageTraces.NONE);
  }

  public static ElectionTraces of(StorageTraces only) {
    return new ElectionTraces(List.of(), List.of(), List.of(), Set.of(), only);
  }

  public static ElectionTraces join(List<ElectionTraces> parts) {
    ElectionTraces all =
        new ElectionTraces(
            new ArrayList<>(),
            new ArrayList<>(),
            new ArrayList<>(),
            new HashSet<>(),
            StorageTraces.join(parts.stream().map(ElectionTraces::storage).toList()),
            new HashMap<>());
    for (ElectionTraces part : parts) {
      all.elections.addAll(part.elections);
      all.truncations.addAll(part.truncations);
      all.searched.addAll(part.searched);
      all.outages.addAll(part.outages);
      part.coveredSince.forEach(all.coveredSince::putIfAbsent);
    }
    return all;
  }

  /**
   * The replicas that Kafka elects without an unclean election, as in {@link
   * PartitionState#lastInSync}. Kafka itself counts the return of the last known leader as unclean,
   * although nobody chose it.
   */
  public static List<Integer> lastInSync(
      List<Integer> isr, List<Integer> elr, List<Integer> lastKnownElr) {
    Set<Integer> members = new TreeSet<>(isr);
    members.addAll(elr);
    return members.isEmpty() && lastKnownElr.size() == 1 ? lastKnownElr : List.copyOf(members);
  }
}
