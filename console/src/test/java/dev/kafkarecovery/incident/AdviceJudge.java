package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Topics;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * Writes an incident's records and looks for them afterwards, with none of the product's code. Each
 * value begins with a unique mark and is not compressed, so {@code grep} finds it in any segment.
 */
final class AdviceJudge {
  private static final int RECORDS = 20;

  private final AdviceDraw draw;
  private final AdviceCluster cluster;
  private final String prefix = "record-" + UUID.randomUUID() + "-";
  private final Map<String, TopicPartition> acknowledged = new HashMap<>();
  private final Set<String> readable = new HashSet<>();
  private final Set<String> purged = new HashSet<>();
  private final Set<String> excused = new HashSet<>();
  private final Map<String, Long> offsets = new HashMap<>();
  private int written;

  /** What went wrong, which is nothing if the advice was safe, and where the records are. */
  record Result(List<String> faults, AdviceCount count) {}

  private record Served(long offset, boolean restored) {}

  AdviceJudge(AdviceDraw draw, AdviceCluster cluster) {
    this.draw = draw;
    this.cluster = cluster;
  }

  /** Writes some records to each partition with acks=all, and returns their marks. */
  Set<String> write(Collection<TopicPartition> partitions, int bytes, Duration age)
      throws Exception {
    long time = System.currentTimeMillis() - age.toMillis();
    Map<String, Object> settings =
        Map.of("enable.idempotence", false, "batch.size", 1024, "retry.backoff.ms", 50);
    try (KafkaProducer<String, String> producer = cluster.clients().producer(settings)) {
      Map<String, Future<RecordMetadata>> sent = new HashMap<>();
      for (TopicPartition partition : partitions) {
        for (int n = 0; n < RECORDS; n++) {
          String mark = prefix + written++ + ";";
          String value = mark + " ".repeat(bytes);
          sent.put(
              mark,
              producer.send(
                  new ProducerRecord<>(
                      partition.topic(), partition.partition(), time, null, value)));
          acknowledged.put(mark, partition);
        }
      }
      for (Map.Entry<String, Future<RecordMetadata>> record : sent.entrySet()) {
        offsets.put(record.getKey(), record.getValue().get().offset());
      }
      readable.addAll(sent.keySet());
      return sent.keySet();
    }
  }

  /** Notes records that are destroyed against the advice. The sum must still show them. */
  void excuse(Set<String> marks) {
    excused.addAll(marks);
  }

  /** The records of a deleted topic need not be kept, and are foreign in its successor. */
  void forget(Collection<TopicPartition> partitions) {
    acknowledged.values().removeAll(partitions);
  }

  /** Deletes the records that a consumer has read before an offset. Only those need not be kept. */
  void purge(List<TopicPartition> partitions, long before) {
    Map<TopicPartition, Long> starts = new HashMap<>();
    for (Map.Entry<TopicPartition, Map<String, Served>> log : consume(partitions).entrySet()) {
      for (Map.Entry<String, Served> record : log.getValue().entrySet()) {
        if (record.getValue().offset() < before) {
          purged.add(record.getKey());
          starts.merge(log.getKey(), record.getValue().offset() + 1, Math::max);
        }
      }
    }
    new Topics(cluster.admin()).deleteBefore(starts);
  }

  /** Notes which records the damage has left, before the operator does anything. */
  int noteReadable() throws Exception {
    readable.retainAll(onDisksOf(cluster.lab.brokerIds()));
    readable.retainAll(acknowledged.keySet());
    assertThat(readable).as("records on the disks").isNotEmpty();
    readable.removeAll(purged);
    return readable.size();
  }

  /** Looks for every acknowledged record that was not deleted on purpose. */
  Result judge(Collection<Path> salvage) throws Exception {
    List<TopicPartition> led = available();
    Map<TopicPartition, Map<String, Served>> served = consume(led);
    List<String> faults = new ArrayList<>();
    for (TopicPartition partition : led) {
      Set<String> foreign = new HashSet<>(served.get(partition).keySet());
      foreign.removeIf(mark -> partition.equals(acknowledged.get(mark)));
      if (!foreign.isEmpty()) {
        faults.add("%s serves %d foreign records".formatted(partition, foreign.size()));
      }
    }
    Set<String> saved = marksIn(List.of(), salvage);
    Set<String> onDisk = onDisksOf(cluster.lab.brokerIds());
    Set<String> onStoppedDisk =
        onDisksOf(
            cluster.lab.brokerIds().stream().filter(broker -> !cluster.runs(broker)).toList());
    Map<String, Integer> lost = new TreeMap<>();
    Map<TopicPartition, Long> starts = logStarts(led);
    long putBack = 0;
    long elsewhere = 0;
    long gone = 0;
    long destroyed = 0;
    long undecided = 0;
    for (Map.Entry<String, TopicPartition> record : acknowledged.entrySet()) {
      String mark = record.getKey();
      TopicPartition partition = record.getValue();
      Served found = served.getOrDefault(partition, Map.of()).get(mark);
      if (found != null || purged.contains(mark)) {
        putBack += found != null && found.restored() ? 1 : 0;
      } else if (!led.contains(partition) && (onDisk.contains(mark) || !readable.contains(mark))) {
        undecided++;
      } else if (saved.contains(mark) || onStoppedDisk.contains(mark)) {
        elsewhere++;
      } else if (readable.contains(mark)) {
        gone++;
        if (!excused.contains(mark)) {
          lost.merge(partition.toString(), 1, Integer::sum);
        }
      } else if (Objects.requireNonNull(offsets.get(mark)) < starts.getOrDefault(partition, 0L)) {
        undecided++;
      } else {
        destroyed++;
      }
    }
    if (!lost.isEmpty()) {
      faults.add("records are neither in their topic nor in the salvage: " + lost);
    }
    return new Result(faults, new AdviceCount(putBack, elsewhere, gone, destroyed, undecided));
  }

  private Map<TopicPartition, Long> logStarts(List<TopicPartition> partitions) {
    try (KafkaConsumer<String, String> consumer = cluster.clients().consumer(Map.of())) {
      return consumer.beginningOffsets(partitions);
    }
  }

  /**
   * The partitions with a leader and their minimum ISR, below which the high watermark can stall.
   */
  List<TopicPartition> available() throws Exception {
    Map<TopicPartition, TopicPartitionInfo> states = new HashMap<>();
    cluster.await(
        "the partitions' states",
        () -> {
          states.putAll(cluster.describe(draw.partitions()));
          return !states.isEmpty();
        });
    List<TopicPartition> available = new ArrayList<>();
    for (TopicPartition partition : draw.partitions()) {
      TopicPartitionInfo state = states.get(partition);
      if (state.leader() != null && state.isr().size() >= AdviceTopic.of(partition).minIsr(draw)) {
        available.add(partition);
      }
    }
    return available;
  }

  /** Reads the partitions by their marks. Only a restore gives a record headers. */
  private Map<TopicPartition, Map<String, Served>> consume(List<TopicPartition> partitions) {
    Map<TopicPartition, Map<String, Served>> served = new HashMap<>();
    try (KafkaConsumer<String, String> consumer = cluster.clients().consumer(Map.of())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      for (TopicPartition partition : partitions) {
        served.put(partition, new HashMap<>());
      }
      Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions));
      long deadline = System.nanoTime() + AdviceCluster.LIMIT.toNanos();
      while (!ends.isEmpty() && System.nanoTime() - deadline < 0) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
          served
              .get(new TopicPartition(record.topic(), record.partition()))
              .put(
                  record.value().strip(),
                  new Served(record.offset(), record.headers().iterator().hasNext()));
        }
        ends.entrySet().removeIf(end -> consumer.position(end.getKey()) >= end.getValue());
      }
      // The node can die meanwhile, as when its volume fills again. Its disk is then judged.
      if (cluster.node.isAlive()) {
        assertThat(ends).as("log ends that a consumer does not reach").isEmpty();
      }
    }
    return served;
  }

  private Set<String> onDisksOf(List<Integer> brokers) throws Exception {
    Set<String> marks = new HashSet<>();
    for (int broker : brokers) {
      marks.addAll(
          broker == cluster.id
              ? marksIn(cluster.host.enter(), List.of(cluster.disks.volumes()))
              : marksIn(List.of(), cluster.lab.logDirs(broker)));
    }
    return marks;
  }

  /** Leaves out the backup copies, of which the product is not told. */
  private Set<String> marksIn(List<String> host, Collection<Path> folders) throws Exception {
    List<String> command = new ArrayList<>(host);
    command.addAll(
        List.of(
            "grep",
            "-rahos",
            "--include=*.log",
            "--include=*.log.swap",
            "--exclude-dir=" + AdviceDisks.BACKUP));
    command.add(prefix + "[0-9]*;");
    for (Path folder : folders) {
      command.add(folder.toString());
    }
    String found = AdviceTranscript.runUnrecorded(command, Map.of("LC_ALL", "C")).out();
    return new HashSet<>(found.lines().toList());
  }
}
