package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Leadership;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.RecordedElections;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.StorageTraces.NewDisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.disk.MetadataDecoder.PartitionFields;
import dev.kafkarecovery.node.disk.MetadataDecoder.PartitionKey;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Finds the unclean elections and the replaced disks in a KRaft metadata log, by following each
 * partition's changes.
 */
public final class MetadataElections {

  /** In offsets. An idle controller writes 170,000 a day, which take 12 MB. */
  private static final long LOCAL_HISTORY = 3_000_000;

  private static final long REMOTE_HISTORY = 400_000;
  private static final int NO_LEADER = -1;

  private static final class Partition {
    List<Integer> isr = List.of();
    List<Integer> elr = List.of();
    List<Integer> lastKnownElr = List.of();
    int leader;
    int epoch;
    boolean recovering;
    Optional<Leadership> lastLeader = Optional.empty();
    Optional<Instant> offlineSince = Optional.empty();
    final List<Elected> elections = new ArrayList<>(0);

    void updateInSync(PartitionFields fields) {
      isr = fields.isr.orElse(isr);
      elr = fields.elr.orElse(elr);
      lastKnownElr = fields.lastKnownElr.orElse(lastKnownElr);
      recovering = fields.recovering.orElse(recovering);
    }

    List<Integer> lastInSync() {
      return ElectionTraces.lastInSync(isr, elr, lastKnownElr);
    }
  }

  private final Map<Uuid, String> names = new HashMap<>();
  private final Map<PartitionKey, Partition> partitions = new HashMap<>();
  private final RecordedElections elections = new RecordedElections();
  private final Set<TopicPartition> outages = new HashSet<>();
  private final Map<Integer, Set<Uuid>> logDirs = new HashMap<>();
  private final List<NewDisk> newDisks = new ArrayList<>();
  private final Map<Integer, Long> firstInSync = new HashMap<>();
  private long first = RecordBatch.NO_TIMESTAMP;
  private long last = RecordBatch.NO_TIMESTAMP;

  private MetadataElections() {}

  /** The metadata log that is this directory, or is in it. Blocks while the disk hangs. */
  public static Optional<Path> folder(Host host, Path directory) {
    DiskFile given = new DiskFile(host, directory);
    DiskFile inside = given.resolve(MetadataFolder.NAME);
    if (inside.exists()) {
      return Optional.of(inside.path());
    }
    boolean isLog =
        given.name().equals(MetadataFolder.NAME)
            ? given.exists()
            : given.resolve(MetadataFolder.QUORUM_STATE).exists();
    return isLog ? Optional.of(directory) : Optional.empty();
  }

  /**
   * Searches a metadata log, as far as it is intact. Blocks while the disk hangs.
   *
   * @param cluster the partitions as they were before the search began
   */
  public static ElectionTraces read(
      Host host, Path folder, int node, Collection<PartitionHealth> cluster) {
    MetadataElections found = new MetadataElections();
    long history = host.remote() ? REMOTE_HISTORY : LOCAL_HISTORY;
    MetadataLogScan.Result scan =
        MetadataLogScan.replay(new DiskFile(host, folder), history, found::take);
    String problem = scan.content().why().map(Observed.Unknown::detail).orElse("");
    Map<String, Uuid> ids = new HashMap<>();
    found.names.keySet().forEach(id -> ids.put(id.toString(), id));
    if (problem.isEmpty()
        && !cluster.isEmpty()
        && cluster.stream().noneMatch(partition -> ids.containsKey(partition.topicId()))) {
      return ElectionTraces.of(
          Searched.failed(
              Source.METADATA_LOG,
              node,
              ids.isEmpty()
                  ? "no topic can be read in it"
                  : "it has none of this cluster's topics"));
    }
    boolean behind = false;
    for (PartitionHealth partition : cluster) {
      Partition logged =
          found.partitions.get(
              new PartitionKey(
                  ids.getOrDefault(partition.topicId(), Uuid.ZERO_UUID),
                  partition.id().partition()));
      behind |= partition.leaderEpoch() > (logged == null ? 0 : logged.epoch);
    }
    boolean sinceCreation = scan.snapshotOffset() == 0 && problem.isEmpty() && !behind;
    Optional<Time> until = behind ? time(found.last).or(() -> time(0)) : Optional.empty();
    Searched searched = new Searched(Source.METADATA_LOG, node, time(found.first), until, problem);
    Map<Integer, Instant> covered = new HashMap<>();
    if (searched.current()) {
      // A snapshot has no timestamps, and is as old as the first record after it.
      found.firstInSync.forEach(
          (broker, at) -> covered.put(broker, Instant.ofEpochMilli(Math.max(at, found.first))));
    }
    return new ElectionTraces(
        found.elections.toList(),
        List.of(),
        List.of(searched),
        found.outages,
        new StorageTraces(found.newDisks, ids.keySet(), sinceCreation, List.of(), Set.of()),
        covered);
  }

  private static Optional<Time> time(long timestamp) {
    return timestamp < 0
        ? Optional.empty()
        : Optional.of(new Time(Instant.ofEpochMilli(timestamp), /* zoned= */ true));
  }

  private void take(MetadataDecoder record, long timestamp) {
    first = first < 0 ? timestamp : first;
    last = timestamp;
    switch (record.type()) {
      case MetadataDecoder.TOPIC -> {
        MetadataDecoder.Topic topic = record.topic();
        names.put(topic.id(), topic.name());
      }
      case MetadataDecoder.REGISTER_BROKER ->
          record.registration().ifPresent(registration -> register(registration, timestamp));
      case MetadataDecoder.PARTITION -> create(record.partitionWithTags());
      case MetadataDecoder.PARTITION_CHANGE -> change(record.partitionChange(), timestamp);
      default -> {}
    }
  }

  private void register(MetadataDecoder.Registration registration, long timestamp) {
    int broker = registration.broker();
    elections.registered(broker, time(timestamp));
    Set<Uuid> directories = registration.directories();
    Set<Uuid> before = logDirs.put(broker, directories);
    boolean replaced =
        before != null && !before.containsAll(directories) && !directories.containsAll(before);
    if (!replaced) {
      return;
    }
    Instant time = Instant.ofEpochMilli(timestamp);
    partitions.forEach((key, partition) -> {
      if (partition.lastInSync().equals(List.of(broker))) {
        newDisks.add(new NewDisk(id(key), key.topicId().toString(), broker, partition.epoch, time));
      }
    });
  }

  private TopicPartition id(PartitionKey key) {
    return new TopicPartition(names.getOrDefault(key.topicId(), ""), key.partition());
  }

  private void create(PartitionFields fields) {
    Partition partition = new Partition();
    partition.updateInSync(fields);
    partition.leader = fields.leader.orElseThrow();
    partition.epoch = fields.leaderEpoch.orElseThrow();
    partitions.put(fields.key, partition);
    // The ISR of an offline partition keeps its dead leader.
    if (partition.leader != NO_LEADER) {
      partition.isr.forEach(broker -> firstInSync.putIfAbsent(broker, last));
    }
  }

  private void change(PartitionFields fields, long timestamp) {
    PartitionKey key = fields.key;
    Partition partition = partitions.get(key);
    if (partition == null) {
      return;
    }
    List<Integer> inSync = partition.lastInSync();
    List<Integer> lastKnownElr = partition.lastKnownElr;
    partition.updateInSync(fields);
    noteReturns(partition);
    for (Integer broker : partition.isr) {
      if (!inSync.contains(broker)) {
        firstInSync.putIfAbsent(broker, timestamp);
      }
    }
    if (fields.leader.isEmpty()) {
      return;
    }
    int leader = fields.leader.get();
    if (partition.leader != NO_LEADER) {
      partition.lastLeader = Optional.of(new Leadership(partition.leader, partition.epoch));
    }
    TopicPartition id = id(key);
    if (partition.leader == NO_LEADER && leader != NO_LEADER) {
      outages.add(id);
    }
    // A reassignment can complete by adding a replica to the ISR and electing it in one change, so
    // the ISR alone does not tell.
    boolean backAfterCrash = partition.leader == NO_LEADER && fields.recovering.orElse(false);
    if (leader != NO_LEADER
        && partition.recovering
        && (backAfterCrash || !inSync.contains(leader))) {

      Elected elected =
          new Elected(
              id,
              key.topicId().toString(),
              partition.epoch,
              leader,
              inSync,
              new ArrayList<>(0),
              partition.offlineSince,
              time(timestamp),
              Source.METADATA_LOG,
              partition.lastLeader);
      if (elected.returned()) {
        elections.add(elected.asReturn(), List.of());
      } else {
        partition.elections.add(elected);
        elections.add(elected, lastKnownElr);
      }
    }
    if (leader != partition.leader) {
      partition.offlineSince =
          leader == NO_LEADER ? time(timestamp).map(Time::instant) : Optional.empty();
    }
    partition.leader = leader;
    partition.epoch++;
  }

  /** A replica that joins the ISR has truncated whatever the leader lacks. */
  private static void noteReturns(Partition partition) {
    for (Elected earlier : partition.isr.size() > 1 ? partition.elections : List.<Elected>of()) {
      for (Integer broker : partition.isr) {
        if (broker != earlier.leader() && !earlier.rejoined().contains(broker)) {
          earlier.rejoined().add(broker);
        }
      }
    }
  }
}
