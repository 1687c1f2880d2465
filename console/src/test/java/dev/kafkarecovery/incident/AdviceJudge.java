package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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

  private final AdviceCluster cluster;
  private final String prefix = "record-" + UUID.randomUUID() + "-";
  private final Map<String, TopicPartition> acknowledged = new HashMap<>();
  private final Set<String> readable = new HashSet<>();
  private int written;

  AdviceJudge(AdviceCluster cluster) {
    this.cluster = cluster;
  }

  /** Writes some records to each partition with acks=all. */
  void write(Collection<TopicPartition> partitions, int bytes) throws Exception {
    Map<String, Object> settings =
        Map.of("enable.idempotence", false, "batch.size", 1024, "retry.backoff.ms", 50);
    try (KafkaProducer<String, String> producer = cluster.clients().producer(settings)) {
      List<Future<RecordMetadata>> sent = new ArrayList<>();
      for (TopicPartition partition : partitions) {
        for (int n = 0; n < RECORDS; n++) {
          String mark = prefix + written++ + ";";
          String value = mark + " ".repeat(bytes);
          sent.add(
              producer.send(
                  new ProducerRecord<>(partition.topic(), partition.partition(), null, value)));
          acknowledged.put(mark, partition);
        }
      }
      for (Future<RecordMetadata> record : sent) {
        record.get();
      }
    }
  }

  /** The records of a deleted topic need not be kept, and are foreign in its successor. */
  void forget(Collection<TopicPartition> partitions) {
    acknowledged.values().removeAll(partitions);
  }

  /** Notes which records the damage has left, before the operator does anything. */
  int noteReadable() throws Exception {
    readable.addAll(onBrokersDisks());
    readable.retainAll(acknowledged.keySet());
    assertThat(readable).as("records on the disks").isNotEmpty();
    return readable.size();
  }

  /** What went wrong; nothing if the advice was safe. */
  List<String> faults(List<TopicPartition> partitions, Collection<Path> salvage) throws Exception {
    List<TopicPartition> led = new ArrayList<>();
    cluster.await("the partitions' states", () -> findLed(partitions, led));
    Map<TopicPartition, Set<String>> served = consume(led);
    List<String> faults = new ArrayList<>();
    for (TopicPartition partition : led) {
      Set<String> foreign = new HashSet<>(served.get(partition));
      foreign.removeIf(mark -> partition.equals(acknowledged.get(mark)));
      if (!foreign.isEmpty()) {
        faults.add("%s serves %d foreign records".formatted(partition, foreign.size()));
      }
    }
    Set<String> saved = marksIn(List.of(), salvage);
    Set<String> onDisk = onBrokersDisks();
    Map<String, Integer> lost = new TreeMap<>();
    for (String mark : readable) {
      TopicPartition partition = acknowledged.get(mark);
      boolean inTopic = served.getOrDefault(partition, Set.of()).contains(mark);
      boolean stillDown = !cluster.node.isAlive() || !led.contains(partition);
      boolean untouched = stillDown && onDisk.contains(mark);
      if (!inTopic && !saved.contains(mark) && !untouched) {
        lost.merge(partition.toString(), 1, Integer::sum);
      }
    }
    if (!lost.isEmpty()) {
      faults.add("records are neither in their topic nor in the salvage: " + lost);
    }
    return faults;
  }

  private boolean findLed(List<TopicPartition> partitions, List<TopicPartition> led)
      throws InterruptedException {
    Map<TopicPartition, TopicPartitionInfo> states = cluster.describe(partitions);
    for (Map.Entry<TopicPartition, TopicPartitionInfo> state : states.entrySet()) {
      if (state.getValue().leader() != null) {
        led.add(state.getKey());
      }
    }
    return !states.isEmpty();
  }

  private Map<TopicPartition, Set<String>> consume(List<TopicPartition> partitions) {
    Map<TopicPartition, Set<String>> served = new HashMap<>();
    try (KafkaConsumer<String, String> consumer = cluster.clients().consumer(Map.of())) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      for (TopicPartition partition : partitions) {
        served.put(partition, new HashSet<>());
      }
      Map<TopicPartition, Long> ends = new HashMap<>(consumer.endOffsets(partitions));
      long deadline = System.nanoTime() + AdviceCluster.LIMIT.toNanos();
      while (!ends.isEmpty() && System.nanoTime() - deadline < 0) {
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(50))) {
          served
              .get(new TopicPartition(record.topic(), record.partition()))
              .add(record.value().strip());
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

  private Set<String> onBrokersDisks() throws Exception {
    List<Path> healthy = new ArrayList<>();
    for (int broker : cluster.healthyBrokers()) {
      healthy.addAll(cluster.lab.logDirs(broker));
    }
    Set<String> marks = marksIn(List.of(), healthy);
    marks.addAll(marksIn(cluster.host.enter(), List.of(cluster.disks.volumes())));
    return marks;
  }

  /** Leaves out the backup copies, of which the product is not told. */
  private Set<String> marksIn(List<String> host, Collection<Path> folders) throws Exception {
    List<String> command = new ArrayList<>(host);
    command.addAll(
        List.of("grep", "-rahos", "--include=*.log", "--exclude-dir=" + AdviceDisks.BACKUP));
    command.add(prefix + "[0-9]*;");
    for (Path folder : folders) {
      command.add(folder.toString());
    }
    String found = AdviceTranscript.runUnrecorded(command, Map.of("LC_ALL", "C")).out();
    return new HashSet<>(found.lines().toList());
  }
}
