package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.fake.Replication.Entry;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/**
 * One partition on the brokers 1 to 3, under a KRaft controller without ELR and with a minimum ISR
 * of 1. Each record has a batch of its own, and a value that only its restored copies share.
 */
final class SimulatedPartition {
  static final TopicPartition ID = new TopicPartition("pay", 0);
  static final String TOPIC_ID = Partitions.partition(ID.topic(), 0).build().topicId();
  static final List<Integer> BROKERS = List.of(1, 2, 3);
  static final int NO_LEADER = -1;

  /** A record as a leader appended it. */
  record Written(String value, boolean restored, MemoryRecords batch, Instant at) {}

  /** A record of the metadata log, in the notation of {@link MetadataLogWriter#change}. */
  record Change(Instant at, String fields) {}

  /** Earlier than the last boot of any host, so that no disk rules out a power cut. */
  static final Instant CREATED = Instant.parse("2020-03-02T08:00:00Z");

  volatile Instant now = CREATED;

  int leader = 3;
  int epoch;
  final Set<Integer> live = new TreeSet<>(BROKERS);
  final Set<Integer> isr = new TreeSet<>(BROKERS);
  final List<Change> changes = new ArrayList<>();

  /** Every record that any leader appended, oldest first. */
  final Map<Entry, Written> written = new LinkedHashMap<>();

  /** The values that were below a high watermark at some time. */
  final Set<String> committed = new HashSet<>();

  /** The values that retention has deleted, or would have if they had stayed in the log. */
  final Set<String> expired = new HashSet<>();

  private final Map<Integer, Replication.Log> logs = new HashMap<>();
  private final Map<Integer, Long> highWatermarks = new HashMap<>();
  private int values;

  SimulatedPartition() {
    BROKERS.forEach(broker -> logs.put(broker, new Replication.Log()));
    log(leader).begin(epoch);
  }

  Replication.Log log(int broker) {
    return logs.get(broker);
  }

  boolean offline() {
    return leader == NO_LEADER;
  }

  List<Integer> stopped() {
    return BROKERS.stream().filter(broker -> !live.contains(broker)).toList();
  }

  List<Integer> inSyncFollowers() {
    return isr.stream().filter(broker -> broker != leader).toList();
  }

  /**
   * Whether a live follower lacks the leader's first records, as one does whose log was emptied.
   */
  boolean anyFollowerSkipped() {
    return live.stream().anyMatch(broker -> log(broker).start() > log(leader).start());
  }

  long highWatermark(int broker) {
    return Math.min(highWatermarks.getOrDefault(broker, 0L), log(broker).end());
  }

  List<Written> records(int broker) {
    return log(broker).records().stream().map(written::get).toList();
  }

  /** The batches of a replica from this offset on; none if that is outside its log. */
  ByteBuffer bytes(int broker, long offset) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (Entry entry : log(broker).records()) {
      if (offset >= log(broker).start() && entry.offset() >= offset) {
        bytes.writeBytes(Utils.toArray(written.get(entry).batch().buffer()));
      }
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /** The leader appends new records, which no follower has fetched yet. */
  void produce(int count) {
    for (int n = 0; n < count; n++) {
      SimpleRecord record = new SimpleRecord(now.toEpochMilli(), Utils.utf8("v" + values++));
      append(
          MemoryRecords.withRecords(log(leader).end(), Compression.NONE, epoch, record),
          /* restored= */ false);
    }
  }

  /** Appends a restore's batch with {@code acks=all}, and returns its first offset. */
  long restore(RecordBatch batch) {
    long first = log(leader).end();
    for (Record record : batch) {
      append(
          MemoryRecords.withIdempotentRecords(
              log(leader).end(),
              Compression.NONE,
              batch.producerId(),
              batch.producerEpoch(),
              record.sequence(),
              epoch,
              new SimpleRecord(record)),
          /* restored= */ true);
    }
    replicate();
    return first;
  }

  private void append(MemoryRecords batch, boolean restored) {
    String value = Utils.utf8(batch.records().iterator().next().value());
    written.put(new Entry(log(leader).end(), epoch), new Written(value, restored, batch, now));
    log(leader).append(epoch);
  }

  /** The ISR fetches the leader's whole log, which commits it. */
  void replicate() {
    inSyncFollowers().forEach(broker -> fetch(broker, Long.MAX_VALUE));
    highWatermarks.put(leader, log(leader).end());
    records(leader).forEach(record -> committed.add(record.value()));
  }

  /** A follower truncates, and fetches at most so many records. */
  void fetch(int broker, long most) {
    log(broker).follow(log(leader), most);
    highWatermarks.put(broker, log(broker).end());
  }

  /** Every live replica catches up and joins the ISR. */
  void catchUp() {
    if (isr.addAll(live)) {
      change("");
    }
    replicate();
  }

  void leaveIsr(int follower) {
    if (isr.remove(follower)) {
      change("");
    }
  }

  /** Elects a live replica, uncleanly if it is outside the ISR. The other live ones follow it. */
  void elect(int broker) {
    boolean unclean = !isr.contains(broker);
    if (unclean) {
      isr.clear();
      isr.add(broker);
    }
    leader = broker;
    log(broker).begin(++epoch);
    change(" leader=" + broker + (unclean ? " recovering=1" : ""));
    if (unclean) {
      change(" recovering=0");
    }
    catchUp();
  }

  /** Fences a broker. The last member of the ISR stays in it. */
  void stop(int broker) {
    live.remove(broker);
    if (broker != leader) {
      leaveIsr(broker);
    } else if (isr.size() > 1) {
      isr.remove(broker);
      elect(isr.iterator().next());
    } else {
      leader = NO_LEADER;
      epoch++;
      change(" leader=" + NO_LEADER);
    }
  }

  /** Starts a broker. It leads if it was the last in sync, and truncates if another one leads. */
  void start(int broker) {
    live.add(broker);
    log(broker).restart();
    if (!offline()) {
      fetch(broker, 0);
    } else if (isr.contains(broker)) {
      elect(broker);
    }
  }

  /** Takes at most so many records of its own epoch from the leader's log, and returns them. */
  Set<Entry> loseUnflushed(int most) {
    Replication.Log log = log(leader);
    Set<Entry> taken = log.records();
    log.truncate(Math.max(log.epochStarts().get(epoch), log.end() - most));
    if (!log.epochStarts().containsKey(epoch)) {
      // The epoch cache was flushed when the epoch began.
      log.begin(epoch);
    }
    taken.removeAll(log.records());
    return taken;
  }

  /** Retention moves the log start of the ISR to an offset within the leader's log. */
  void deleteBefore(long offset) {
    Instant newest = records(leader).get((int) (offset - 1 - log(leader).start())).at();
    written.forEach((entry, record) -> {
      if (entry.offset() < offset || record.at().isBefore(newest)) {
        expired.add(record.value());
      }
    });
    log(leader).deleteBefore(offset);
    replicate();
  }

  private void change(String more) {
    changes.add(
        new Change(
            now,
            "isr=" + isr.stream().map(String::valueOf).collect(Collectors.joining(",")) + more));
  }

  /** The leader epoch and the logs; {@link RecordSumPropertyTest#LEGEND} has the notation. */
  @Override
  public String toString() {
    StringBuilder text = new StringBuilder("e" + epoch);
    for (int broker : BROKERS) {
      Map<Integer, Long> ends = new TreeMap<>();
      log(broker).records().forEach(entry -> ends.put(entry.epoch(), entry.offset() + 1));
      StringJoiner log = new StringJoiner(" ", "[", "]");
      if (log(broker).start() > 0) {
        log.add(log(broker).start() + "..");
      }
      ends.forEach((of, end) -> log.add(of + ":" + end));
      text.append("  ")
          .append(broker)
          .append(broker == leader ? "*" : live.contains(broker) ? "" : "x")
          .append(log);
    }
    return text.toString();
  }
}
