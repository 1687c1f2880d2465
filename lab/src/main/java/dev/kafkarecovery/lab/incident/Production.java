package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.ProductionTopics.ASSIGNMENTS;
import static dev.kafkarecovery.lab.incident.ProductionTopics.COMPACTED;
import static dev.kafkarecovery.lab.incident.ProductionTopics.OFFLOADED_EARLY;
import static dev.kafkarecovery.lab.incident.ProductionTopics.OFFLOADED_LATE;

import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.TieredStorage;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * A cluster with production settings: broker 1 is stopped, 2 crashes, then 3 and 4 die under load.
 * Brokers 1 and 2 return. Broker 2 has to crash, because after a clean stop it would stay in the
 * ELR and be elected on its return.
 */
final class Production extends IncidentScript {

  static final Set<Integer> DEAD = Set.of(3, 4);

  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final String MIN_ISR = "min.insync.replicas";
  private static final String LOCAL_RETENTION = "local.retention.ms";

  private final ProductionTraffic traffic;

  Production(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 6, ProductionTopics.plans(partitions));
    traffic = new ProductionTraffic(lab.bootstrapServers());
  }

  static LabSpec fit(LabSpec wanted) {
    Map<String, String> config = new HashMap<>(wanted.brokerConfig());
    config.putIfAbsent("default.replication.factor", "3");
    config.putIfAbsent(MIN_ISR, "2");
    config.putIfAbsent("transaction.state.log.num.partitions", "4");
    config.putIfAbsent("log.cleaner.backoff.ms", "500");
    return wanted
        .withBrokerConfig(config)
        .withLogDirsPerBroker(Math.max(2, wanted.logDirsPerBroker()))
        .withRacks(Math.max(2, wanted.racks()))
        .withTieredStorage(true);
  }

  @Override
  Expected play() {
    try (traffic) {
      say("Creating topics, writing and offloading the first records ...");
      createTopics();
      write(Phase.ALL);
      offload(List.of(OFFLOADED_EARLY));

      say("Stopping broker 1, writing and offloading more ...");
      stop(1);
      write(Phase.NO1);
      offload(List.of(OFFLOADED_EARLY, OFFLOADED_LATE));
      awaitCompaction();

      say("Killing broker 2, writing where two replicas are left ...");
      kill(2);
      lab.awaitFenced(2);
      write(Phase.NO12);

      say("Killing brokers 3 and 4 while producers write ...");
      traffic.writeDuring(() -> DEAD.stream().sorted().forEach(this::kill));
    }
    // Where their logs end depends on the moment of the crash.
    plans.forEach(plan -> DEAD.forEach(history(plan.partition())::forget));
    AcknowledgedRecord.store(lab.dir(), traffic.acknowledged());

    say("Starting brokers 1 and 2 ...");
    start(1, 2);

    say("Checking the incident ...");
    return check(ProductionTopics.internal());
  }

  private void createTopics() {
    // With an ELR, the controller's cluster-wide value overrides server.properties.
    topics.configureCluster(MIN_ISR, "2");
    topics.createInternal(ProductionTopics.OFFSETS, ASSIGNMENTS);
    topics.createInternal(ProductionTopics.TRANSACTIONS, ASSIGNMENTS);
    topics.configure(ProductionTopics.TRANSACTIONS, MIN_ISR, "2");
    // Broker 2 sees every upload, so no remote segment is forgotten if it is elected. It comes
    // first of the survivors because topic IDs decide whether a partition gets any records at all.
    topics.reassign(
        Map.of(
            new TopicPartition(TieredStorage.METADATA_TOPIC, 0), List.of(3, 2, 1),
            new TopicPartition(TieredStorage.METADATA_TOPIC, 1), List.of(4, 2, 1)));
    create(plans, ProductionTopics::config);
  }

  @Override
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    traffic.write(phase, records);
  }

  /** Leaves no local record of these topics on running brokers. Later records stay local. */
  private void offload(List<String> tiered) {
    tiered.forEach(topic -> topics.configure(topic, LOCAL_RETENTION, "1"));
    for (Plan plan : plans) {
      TopicPartition id = plan.partition();
      for (int broker : plan.replicas()) {
        if (tiered.contains(id.topic()) && lab.isRunning(broker)) {
          Await.until(
              "broker " + broker + " to offload " + id,
              LIMIT,
              () -> lab.replicaBatches(broker, id.topic(), id.partition()).isEmpty());
        }
      }
    }
    tiered.forEach(topic -> topics.configure(topic, LOCAL_RETENTION, "-2"));
  }

  private void awaitCompaction() {
    long end = lab.replicaLog(2, COMPACTED, 0).orElseThrow().logEndOffset();
    Await.until(
        COMPACTED + " to be compacted",
        LIMIT,
        () ->
            lab.replicaBatches(2, COMPACTED, 0).stream().mapToLong(LogBatch::records).sum() < end);
  }
}
