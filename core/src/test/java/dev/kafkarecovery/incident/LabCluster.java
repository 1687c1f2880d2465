package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.election.ExecutionListener;
import dev.kafkarecovery.operation.election.PlanExecutor;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryReport;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** What the tests do with a lab's cluster. */
final class LabCluster {
  private LabCluster() {}

  static KafkaCluster open(String bootstrapServers) {
    Properties properties = new Properties();
    properties.setProperty("bootstrap.servers", bootstrapServers);
    return KafkaCluster.open(properties, Optional.empty(), Clock.systemUTC());
  }

  /** Elects these leaders on the evidence of a snapshot; others of its partitions are left. */
  static RecoveryReport elect(
      KafkaCluster cluster,
      ClusterSnapshot seen,
      Map<TopicPartition, Integer> leaders,
      ExecutionSettings settings) {
    List<PlannedElection> elections =
        seen.partitions().stream()
            .filter(partition -> leaders.containsKey(partition.id()))
            .map(partition ->
                PlannedElection.of(partition, leaders.get(partition.id()), Set.of(), ""))
            .toList();
    return new PlanExecutor(
            cluster,
            Clock.systemUTC(),
            Journal.NONE,
            settings,
            Optional.empty(),
            new RecoveryPlan(Optional.of(seen.clusterId()), Optional.empty(), Set.of(), elections),
            ExecutionListener.NONE,
            () -> false)
        .run(Optional.of(seen));
  }

  /** Each record is acknowledged by all before the next one. */
  static void write(Lab lab, TopicPartition id, int records, int bytes) throws Exception {
    Map<String, Object> properties =
        Map.of(
            ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
            lab.bootstrapServers(),
            ProducerConfig.ACKS_CONFIG,
            "all",
            ProducerConfig.MAX_REQUEST_SIZE_CONFIG,
            2_000_000);
    try (KafkaProducer<byte[], byte[]> producer =
        new KafkaProducer<>(properties, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int n = 0; n < records; n++) {
        producer
            .send(new ProducerRecord<>(id.topic(), id.partition(), null, new byte[bytes]))
            .get();
      }
    }
  }
}
