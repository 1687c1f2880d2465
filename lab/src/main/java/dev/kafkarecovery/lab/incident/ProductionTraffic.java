package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.ProductionTopics.COMPACTED;
import static dev.kafkarecovery.lab.incident.ProductionTopics.COMPRESSED;
import static dev.kafkarecovery.lab.incident.ProductionTopics.ORDERS;
import static dev.kafkarecovery.lab.incident.ProductionTopics.TRANSACTIONAL;

import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.AcknowledgedRecord.Transaction;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** The applications of the scenario {@code production}: producers and consumer groups. */
final class ProductionTraffic implements AutoCloseable {

  private static final int PER_TRANSACTION = 5;

  /** The offsets that the two transactions of a phase take in a partition, with their markers. */
  static final int TRANSACTION_OFFSETS = 2 * (PER_TRANSACTION + 1);

  /** By the partition of {@code __consumer_offsets} that holds the group. */
  private static final List<String> GROUPS = List.of("billing", "shipping", "analytics", "audit");

  private final Collection<AcknowledgedRecord> acknowledged = new ConcurrentLinkedQueue<>();
  private final String servers;
  private final Writer writer;
  private final RecordingProducer plain;
  private final RecordingProducer compressing;

  ProductionTraffic(String servers) {
    this.servers = servers;
    writer = new Writer(servers);
    plain = new RecordingProducer(servers, Map.of(), acknowledged);
    compressing = new RecordingProducer(servers, Map.of("compression.type", "zstd"), acknowledged);
  }

  /** Fills so many offsets of each partition; then the groups commit all orders so far. */
  void write(Phase phase, Map<TopicPartition, Integer> offsets) {
    offsets.forEach((partition, count) -> {
      switch (partition.topic()) {
        case TRANSACTIONAL -> {}
        case COMPRESSED -> compressing.send(partition, count);
        case COMPACTED -> {
          plain.send(partition, count - 1);
          plain.sendTombstone(partition);
        }
        default -> plain.send(partition, count);
      }
    });
    plain.awaitAcknowledged();
    compressing.awaitAcknowledged();

    List<TopicPartition> transfers =
        offsets.keySet().stream().filter(one -> one.topic().equals(TRANSACTIONAL)).toList();
    // Coordinators 0 and 1 work while only broker 1 is down, so that their live replicas differ.
    int coordinator = phase == Phase.NO1 ? 0 : 2;
    transact(Topics.nameIn(coordinator, 4, "payouts"), transfers, Transaction.COMMITTED);
    transact(Topics.nameIn(coordinator + 1, 4, "refunds"), transfers, Transaction.ABORTED);

    Map<TopicPartition, Long> ends =
        acknowledged.stream()
            .filter(record -> record.topic().equals(ORDERS))
            .collect(
                Collectors.toMap(
                    AcknowledgedRecord::topicPartition, record -> record.offset() + 1, Math::max));
    for (int n = 0; n < GROUPS.size(); n++) {
      if (ProductionTopics.writable(n, phase)) {
        writer.commit(Topics.nameIn(n, GROUPS.size(), GROUPS.get(n)), ends);
      }
    }
  }

  private void transact(String id, List<TopicPartition> partitions, Transaction end) {
    try (RecordingProducer producer =
        new RecordingProducer(servers, Map.of("transactional.id", id), acknowledged)) {
      producer.transact(partitions, PER_TRANSACTION, end);
    }
    if (end != Transaction.OPEN) {
      writer.awaitEnd(id);
    }
  }

  /** Runs the crash while a transaction is open and both producers write without a pause. */
  void writeDuring(Runnable crash) {
    transact(Topics.nameIn(2, 4, "payouts"), stillWritable(TRANSACTIONAL), Transaction.OPEN);
    int before = acknowledged.size();
    CompletableFuture<Void> crashed =
        CompletableFuture.runAsync(() -> {
          Await.until(
              "the producers to write",
              Duration.ofSeconds(60),
              () -> acknowledged.size() > before + 200);
          crash.run();
        });
    while (!crashed.isDone()) {
      stillWritable(ORDERS).forEach(partition -> plain.send(partition, 1));
      stillWritable(COMPRESSED).forEach(partition -> compressing.send(partition, 1));
      LockSupport.parkNanos(Duration.ofMillis(2).toNanos());
    }
    crashed.join();
  }

  private static List<TopicPartition> stillWritable(String topic) {
    return List.of(new TopicPartition(topic, 2), new TopicPartition(topic, 3));
  }

  /** Sorted by topic, partition and offset. Complete once the producers are closed. */
  List<AcknowledgedRecord> acknowledged() {
    return acknowledged.stream()
        .sorted(
            Comparator.comparing(AcknowledgedRecord::topic)
                .thenComparingInt(AcknowledgedRecord::partition)
                .thenComparingLong(AcknowledgedRecord::offset))
        .toList();
  }

  @Override
  public void close() {
    plain.close();
    compressing.close();
  }
}
