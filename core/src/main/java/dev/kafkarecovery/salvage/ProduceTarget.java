package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.legacy.SalvageV1;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SalvagedRecords.LeftOut;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * Where saved records are produced to, and what is there already. Each produced record has a header
 * with its position, so that it is found there whoever produced it, and is produced once.
 */
public final class ProduceTarget {
  /** The header with the {@link Position} that a record had. */
  static final String POSITION = "salvage.position";

  private static final Duration SILENCE = Duration.ofSeconds(30);
  private static final int BITS = 1 << 20;

  private final Optional<String> topic;
  private final Map<String, Integer> partitions;

  /** The offsets that were produced, in groups of {@link #BITS}. */
  private final Map<Position, BitSet> produced = new HashMap<>();

  /**
   * The keys in partitions of compacted topics, with the position that their newest value had when
   * it was produced from here; empty for a value that came since.
   */
  private final Map<TopicPartition, Map<ByteBuffer, Optional<Position>>> keys = new HashMap<>();

  /** From which offset a value in a partition is newer than the saved ones. */
  private final Map<TopicPartition, Long> newerFrom = new HashMap<>();

  /** The highest epoch that a target can have in common with the saved log. */
  private final Map<TopicPartition, Integer> sharedEpochs = new HashMap<>();

  private String clusterId = "";
  private Optional<Position> resumeAfter = Optional.empty();
  private final Set<String> compacted;
  private final Map<TopicPartition, String> closed = new TreeMap<>();

  /**
   * @param partitions how many each topic has
   * @param compacted the topics that keep the newest value of each key
   */
  ProduceTarget(Optional<String> topic, Map<String, Integer> partitions, Set<String> compacted) {
    this.topic = topic;
    this.partitions = Map.copyOf(partitions);
    this.compacted = Set.copyOf(compacted);
  }

  /**
   * Reads what is there since the records were removed.
   *
   * @param client client properties with {@code bootstrap.servers}
   * @param topic for all records; empty to put each back where it was
   * @param olderValues whether compacted topics get values of keys that have a newer one
   * @throws SalvageException if a topic does not exist or cannot be read
   */
  public static ProduceTarget read(
      Properties client, Salvage salvage, Optional<String> topic, boolean olderValues)
      throws InterruptedException {
    Set<String> topics = new HashSet<>();
    salvage.ranges().forEach(saved -> topics.add(topic.orElse(saved.range().partition().topic())));
    Properties config = new Properties();
    config.putAll(client);
    config.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "earliest");
    config.put(ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG, false);
    ByteArrayDeserializer bytes = new ByteArrayDeserializer();
    // Else it would wait for the end of open transactions.
    config.put(ConsumerConfig.ISOLATION_LEVEL_CONFIG, "read_uncommitted");
    try (Admin admin = Admin.create(client);
        Consumer<byte[], byte[]> consumer = new KafkaConsumer<>(config, bytes, bytes)) {
      String cluster = admin.describeCluster().clusterId().get();
      if (topic.isEmpty()
          && !salvage.clusterId().isEmpty()
          && !salvage.clusterId().equals(cluster)) {
        throw new SalvageException(
            ("the records are of the cluster %s, and this is %s: specify another topic"
                    + " with --to-topic")
                .formatted(salvage.clusterId(), cluster));
      }
      Map<String, TopicDescription> found = describe(admin, topics);
      if (topic.isEmpty() && salvage.clusterId().isEmpty()) {
        checkTopicIds(salvage, found);
      }
      Map<String, Config> settings = settings(admin, topics);
      Map<String, Integer> partitions = new HashMap<>();
      found.forEach((name, one) -> partitions.put(name, one.partitions().size()));
      ProduceTarget target =
          new ProduceTarget(topic, partitions, olderValues ? Set.of() : compacted(settings));
      target.clusterId = cluster;
      target.closed.putAll(closed(found, settings));
      Map<TopicPartition, Long> from = new TreeMap<>();
      for (SavedRange saved : salvage.ranges()) {
        TruncatedRange range = saved.range();
        TopicPartition into = target.of(range.partition());
        boolean source = into.equals(range.partition()) && hasTopic(found, range);
        // What came since is behind what the leader had, and what both had in common.
        long start = source ? Math.min(range.from(), range.leaderEnd().orElse(range.from())) : 0;
        target.newerFrom.merge(into, start, Math::min);
        if (source && range.leaderEnd().isEmpty() && target.compacted.contains(into.topic())) {
          try (RangeReader records = new RangeReader(salvage, saved)) {
            if (records.hasNext()) {
              target.newerAfterEpoch(into, records.next().position().leaderEpoch());
            }
          }
        }
        // If the end of the elected log is unknown, produced records can be at any offset.
        from.merge(into, range.leaderEnd().isPresent() ? start : 0, Math::min);
      }
      target.closed.keySet().retainAll(from.keySet());
      from.keySet().removeAll(target.closed.keySet());
      target.read(consumer, from);
      return target;
    } catch (ExecutionException | KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new SalvageException("the target topics cannot be read", cause);
    }
  }

  private static boolean hasTopic(Map<String, TopicDescription> topics, TruncatedRange range) {
    TopicDescription topic = topics.get(range.partition().topic());
    return topic != null && topic.topicId().toString().equals(range.topicId());
  }

  private static void checkTopicIds(Salvage salvage, Map<String, TopicDescription> topics) {
    for (SavedRange saved : salvage.ranges()) {
      if (!hasTopic(topics, saved.range())) {
        throw new SalvageException(
            ("the manifest has no cluster ID, and the topic %s here does not have the"
                    + " saved topic ID %s: check --bootstrap-server, or specify another topic"
                    + " with --to-topic")
                .formatted(saved.range().partition().topic(), saved.range().topicId()));
      }
    }
  }

  private static Map<String, TopicDescription> describe(Admin admin, Set<String> topics)
      throws ExecutionException, InterruptedException {
    Map<String, TopicDescription> found = new HashMap<>();
    for (var topic : admin.describeTopics(topics).topicNameValues().entrySet()) {
      try {
        found.put(topic.getKey(), topic.getValue().get());
      } catch (ExecutionException e) {
        if (e.getCause() instanceof UnknownTopicOrPartitionException) {
          throw new SalvageException(
              ("there is no topic '%s', or no DESCRIBE permission on it; create it, or"
                      + " choose others with --topic")
                  .formatted(topic.getKey()));
        }
        throw e;
      }
    }
    return found;
  }

  /** Partitions that take no records now, with the reason. */
  private static Map<TopicPartition, String> closed(
      Map<String, TopicDescription> topics, Map<String, Config> settings) {
    Map<TopicPartition, String> closed = new TreeMap<>();
    topics.forEach(
        (name, topic) -> {
          int needed =
              Integer.parseInt(
                  Optional.ofNullable(settings.get(name))
                      .map(config -> config.get(TopicConfig.MIN_IN_SYNC_REPLICAS_CONFIG).value())
                      .orElse("1"));
          for (var one : topic.partitions()) {
            if (one.leader() == null || one.isr().size() < needed) {
              closed.put(
                  new TopicPartition(name, one.partition()),
                  "%d of %d required in-sync replicas".formatted(one.isr().size(), needed));
            }
          }
        });
    return closed;
  }

  private static Map<String, Config> settings(Admin admin, Set<String> topics)
      throws ExecutionException, InterruptedException {
    Map<String, Config> settings = new HashMap<>();
    admin
        .describeConfigs(
            topics.stream()
                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                .toList())
        .all()
        .get()
        .forEach((resource, config) -> settings.put(resource.name(), config));
    return settings;
  }

  private static Set<String> compacted(Map<String, Config> settings) {
    Set<String> compacted = new HashSet<>();
    settings.forEach(
        (name, config) -> {
          if (config
              .get(TopicConfig.CLEANUP_POLICY_CONFIG)
              .value()
              .contains(TopicConfig.CLEANUP_POLICY_COMPACT)) {
            compacted.add(name);
          }
        });
    return compacted;
  }

  private void read(Consumer<byte[], byte[]> consumer, Map<TopicPartition, Long> from) {
    Map<org.apache.kafka.common.TopicPartition, Long> starts = new HashMap<>();
    from.forEach(
        (id, offset) ->
            starts.put(
                new org.apache.kafka.common.TopicPartition(id.topic(), id.partition()), offset));
    Map<org.apache.kafka.common.TopicPartition, Long> ends =
        new HashMap<>(consumer.endOffsets(starts.keySet()));
    ends.entrySet().removeIf(end -> end.getValue() == 0);
    consumer.assign(ends.keySet());
    ends.keySet().forEach(id -> consumer.seek(id, starts.getOrDefault(id, 0L)));
    long heard = System.nanoTime();
    while (!ends.isEmpty()) {
      int before = ends.size();
      var records = consumer.poll(Duration.ofMillis(100));
      records.forEach(this::add);
      for (var id : List.copyOf(ends.keySet())) {
        if (consumer.position(id) >= ends.getOrDefault(id, 0L)) {
          ends.remove(id);
          // Others may write there all the time.
          consumer.pause(Set.of(id));
        }
      }
      if (!records.isEmpty() || ends.size() < before) {
        heard = System.nanoTime();
      } else if (System.nanoTime() - heard > SILENCE.toNanos()) {
        throw new SalvageException(
            "%s is not responding: it needs a leader".formatted(ends.keySet().iterator().next()));
      }
    }
  }

  /**
   * The elected log may have ended before the saved one began. A record at a lower offset is newer
   * if its epoch is higher than that of the first saved record.
   */
  private void newerAfterEpoch(TopicPartition partition, int epoch) {
    sharedEpochs.merge(partition, epoch, Math::min);
  }

  void add(ConsumerRecord<byte[], byte[]> record) {
    Optional<Position> ours = Optional.empty();
    for (Position position : origins(record.headers())) {
      produced
          .computeIfAbsent(group(position), any -> new BitSet())
          .set((int) (position.offset() % BITS));
      ours = Optional.of(position);
    }
    TopicPartition partition = new TopicPartition(record.topic(), record.partition());
    if (record.key() != null
        && compacted.contains(record.topic())
        && (record.offset() >= newerFrom.getOrDefault(partition, 0L)
            || record.leaderEpoch().orElse(-1)
                > sharedEpochs.getOrDefault(partition, Integer.MAX_VALUE))) {
      Optional<Position> value = ours;
      keys.computeIfAbsent(partition, any -> new HashMap<>())
          .merge(
              ByteBuffer.wrap(record.key()),
              value,
              (before, now) ->
                  before.isEmpty() || now.isEmpty()
                      ? Optional.empty()
                      : before.get().compareTo(now.get()) > 0 ? before : now);
    }
  }

  /** The positions that a record had before any release produced it again, oldest first. */
  private static List<Position> origins(Headers headers) {
    List<Position> origins = new ArrayList<>();
    SalvageV1.position(name -> text(headers.lastHeader(name)))
        .flatMap(Position::tryParse)
        .ifPresent(origins::add);
    for (Header header : headers.headers(POSITION)) {
      text(header).flatMap(Position::tryParse).ifPresent(origins::add);
    }
    return origins;
  }

  private static Optional<String> text(@Nullable Header header) {
    return Optional.ofNullable(header).map(Header::value).map(Utils::utf8);
  }

  /** The cluster that is produced to. */
  public String clusterId() {
    return clusterId;
  }

  /** Leaves out the records up to and including this position. */
  public void resumeAfter(Position position) {
    resumeAfter = Optional.of(position);
  }

  private static Position group(Position position) {
    return new Position(position.partition(), position.leaderEpoch(), position.offset() / BITS);
  }

  /** Partitions that take no records now, because too few replicas are in sync. */
  public Map<TopicPartition, String> closed() {
    return closed;
  }

  /** Where the records of a partition go: to the partition of the same number. */
  TopicPartition of(TopicPartition source) {
    String name = topic.orElse(source.topic());
    return new TopicPartition(name, source.partition() % partitions.getOrDefault(name, 1));
  }

  /** Why a record is not produced; empty if it is. */
  Optional<LeftOut> leftOut(SalvagedRecord record) {
    Position position = record.position();
    if (resumeAfter.filter(last -> position.compareTo(last) <= 0).isPresent()) {
      return Optional.of(LeftOut.BEFORE_RESUME);
    }
    if (closed.containsKey(of(position.partition()))) {
      return Optional.of(LeftOut.CLOSED);
    }
    BitSet offsets = produced.get(group(position));
    if (offsets != null && offsets.get((int) (position.offset() % BITS))) {
      return Optional.of(LeftOut.PRODUCED);
    }
    Map<ByteBuffer, Optional<Position>> there =
        keys.getOrDefault(of(position.partition()), Map.of());
    return record
        .key()
        .map(there::get)
        .filter(newest -> newest.isEmpty() || newest.get().compareTo(position) > 0)
        .map(newer -> LeftOut.NEWER_VALUE);
  }
}
