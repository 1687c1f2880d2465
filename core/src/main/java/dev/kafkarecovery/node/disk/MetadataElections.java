package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.StorageTraces;
import dev.kafkarecovery.cluster.StorageTraces.NewDisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.nio.ByteBuffer;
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
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Finds the unclean elections and the replaced disks in a KRaft metadata log, by following each
 * partition's changes. The fields are read by position, as in {@link MetadataRecords}.
 */
public final class MetadataElections {

  /** In offsets. An idle controller writes 170,000 a day, which take 12 MB. */
  private static final long LOCAL_HISTORY = 3_000_000;

  private static final long REMOTE_HISTORY = 400_000;
  private static final int REGISTER_BROKER = 0;
  private static final int NO_LEADER = -1;
  private static final int SAME_LEADER = -2;
  private static final int RECOVERING = 1;

  private record Key(Uuid topicId, int partition) {}

  private static final class Partition {
    List<Integer> isr = List.of();
    List<Integer> elr = List.of();
    List<Integer> lastKnownElr = List.of();
    int leader;
    int epoch;
    boolean recovering;
    Optional<Instant> offlineSince = Optional.empty();
    final List<Elected> elections = new ArrayList<>(0);
  }

  private final Map<Uuid, String> names = new HashMap<>();
  private final Map<Key, Partition> partitions = new HashMap<>();
  private final List<Elected> elections = new ArrayList<>();
  private final Set<TopicPartition> outages = new HashSet<>();
  private final Map<Integer, Set<Uuid>> logDirs = new HashMap<>();
  private final List<NewDisk> newDisks = new ArrayList<>();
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
              new Key(
                  ids.getOrDefault(partition.topicId(), Uuid.ZERO_UUID),
                  partition.id().partition()));
      behind |= partition.leaderEpoch() > (logged == null ? 0 : logged.epoch);
    }
    boolean sinceCreation = scan.snapshotOffset() == 0 && problem.isEmpty() && !behind;
    Optional<Time> until = behind ? time(found.last).or(() -> time(0)) : Optional.empty();
    return new ElectionTraces(
        found.elections,
        List.of(),
        List.of(new Searched(Source.METADATA_LOG, node, time(found.first), until, problem)),
        found.outages,
        new StorageTraces(found.newDisks, ids.keySet(), sinceCreation, List.of(), Set.of()));
  }

  private static Optional<Time> time(long timestamp) {
    return timestamp < 0
        ? Optional.empty()
        : Optional.of(new Time(Instant.ofEpochMilli(timestamp), /* zoned= */ true));
  }

  private void take(int type, ByteBuffer value, long timestamp) {
    first = first < 0 ? timestamp : first;
    last = timestamp;
    int version = ByteUtils.readUnsignedVarint(value);
    if (type == MetadataRecords.TOPIC) {
      String name = MetadataRecords.string(value);
      names.put(MetadataRecords.uuid(value), name);
    } else if (type == REGISTER_BROKER && version >= 3) {
      int broker = value.getInt();
      register(broker, registeredDirectories(value), timestamp);
    } else if (type == MetadataRecords.PARTITION) {
      partitions.put(key(value), partition(version, value));
    } else if (type == MetadataRecords.PARTITION_CHANGE) {
      Key key = key(value);
      Partition partition = partitions.get(key);
      if (partition != null) {
        change(key, partition, tags(value), timestamp);
      }
    }
  }

  private void register(int broker, Set<Uuid> directories, long timestamp) {
    Set<Uuid> before = logDirs.put(broker, directories);
    boolean replaced =
        before != null && !before.containsAll(directories) && !directories.containsAll(before);
    if (!replaced) {
      return;
    }
    partitions.forEach(
        (key, partition) -> {
          List<Integer> inSync =
              ElectionTraces.lastInSync(partition.isr, partition.elr, partition.lastKnownElr);
          if (inSync.equals(List.of(broker))) {
            newDisks.add(
                new NewDisk(
                    id(key),
                    key.topicId().toString(),
                    broker,
                    partition.epoch,
                    Instant.ofEpochMilli(timestamp)));
          }
        });
  }

  /** Reads a broker's registration from behind its ID. */
  private static Set<Uuid> registeredDirectories(ByteBuffer value) {
    byte unusedMigrating = value.get();
    var unusedIncarnation = MetadataRecords.uuid(value);
    long unusedEpoch = value.getLong();
    for (int endpoints = MetadataRecords.length(value); endpoints > 0; endpoints--) {
      var unusedName = MetadataRecords.string(value);
      var unusedHost = MetadataRecords.string(value);
      int unusedPortAndProtocol = value.getInt();
      var unusedTags = tags(value);
    }
    for (int features = MetadataRecords.length(value); features > 0; features--) {
      var unusedName = MetadataRecords.string(value);
      int unusedVersions = value.getInt();
      var unusedTags = tags(value);
    }
    var unusedRack = MetadataRecords.string(value);
    short unusedFencedAndStopping = value.getShort();
    Set<Uuid> directories = new HashSet<>();
    ByteBuffer field = tags(value).get(0);
    if (field != null) {
      for (int left = MetadataRecords.length(field); left > 0; left--) {
        directories.add(MetadataRecords.uuid(field));
      }
    }
    return directories;
  }

  private TopicPartition id(Key key) {
    return new TopicPartition(names.getOrDefault(key.topicId(), ""), key.partition());
  }

  private static Partition partition(int version, ByteBuffer value) {
    Partition partition = new Partition();
    var unusedReplicas = MetadataRecords.brokers(value);
    partition.isr = MetadataRecords.brokers(value);
    var unusedRemoving = MetadataRecords.brokers(value);
    var unusedAdding = MetadataRecords.brokers(value);
    partition.leader = value.getInt();
    partition.epoch = value.getInt();
    int unusedPartitionEpoch = value.getInt();
    int directories = version >= 1 ? MetadataRecords.length(value) : 0;
    value.position(value.position() + directories * 2 * Long.BYTES);
    tags(value)
        .forEach(
            (tag, field) -> {
              switch (tag) {
                case 0 -> partition.recovering = field.get() == RECOVERING;
                case 1 -> partition.elr = MetadataRecords.brokers(field);
                case 2 -> partition.lastKnownElr = MetadataRecords.brokers(field);
                default -> {}
              }
            });
    return partition;
  }

  private void change(
      Key key, Partition partition, Map<Integer, ByteBuffer> fields, long timestamp) {
    List<Integer> inSync =
        ElectionTraces.lastInSync(partition.isr, partition.elr, partition.lastKnownElr);
    int leader = SAME_LEADER;
    for (Map.Entry<Integer, ByteBuffer> field : fields.entrySet()) {
      switch (field.getKey()) {
        case 0 -> partition.isr = MetadataRecords.brokers(field.getValue());
        case 1 -> leader = field.getValue().getInt();
        case 5 -> partition.recovering = field.getValue().get() == RECOVERING;
        case 6 -> partition.elr = MetadataRecords.brokers(field.getValue());
        case 7 -> partition.lastKnownElr = MetadataRecords.brokers(field.getValue());
        default -> {}
      }
    }
    noteReturns(partition);
    if (leader == SAME_LEADER) {
      return;
    }
    TopicPartition id = id(key);
    if (partition.leader == NO_LEADER && leader != NO_LEADER) {
      outages.add(id);
    }
    // A reassignment can complete by adding a replica to the ISR and electing it in one change, so
    // the ISR alone does not tell.
    if (leader != NO_LEADER && partition.recovering && !inSync.contains(leader)) {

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
              Source.METADATA_LOG);
      partition.elections.add(elected);
      elections.add(elected);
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

  private static Key key(ByteBuffer value) {
    int partition = value.getInt();
    return new Key(MetadataRecords.uuid(value), partition);
  }

  private static Map<Integer, ByteBuffer> tags(ByteBuffer value) {
    Map<Integer, ByteBuffer> fields = new HashMap<>();
    for (int left = ByteUtils.readUnsignedVarint(value); left > 0; left--) {
      int tag = ByteUtils.readUnsignedVarint(value);
      int size = ByteUtils.readUnsignedVarint(value);
      int start = value.position();
      value.position(start + size);
      fields.put(tag, value.slice(start, size));
    }
    return fields;
  }
}
