package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.ONLY3;

import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code power-cut}: all brokers were killed at once while they were in sync. Broker 3
 * is loading its logs and the others are down. The controller is back, since no broker loads
 * without one.
 */
final class PowerCut extends IncidentScript {

  /** Broker 4 has one anyway. */
  static final Set<Integer> OWN_JVMS = Set.of(1, 2, 3);

  private static final String SEGMENTED = "warehouse.events";
  private static final String NO_LIVE_REPLICA = "no_live_replica";

  PowerCut(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 3, plans(partitions));
  }

  static LabSpec fit(LabSpec wanted) {
    if (wanted.secured()) {
      throw new LabException.Usage(
          "The scenario power-cut cannot be combined with --secured: no broker serves to add users.");
    }
    Map<String, String> config = new HashMap<>(wanted.brokerConfig());
    // Broker 3 may be slowed before its old session has ended, and then cannot register in time.
    config.putIfAbsent("initial.broker.registration.timeout.ms", "3600000");
    return SlowRecovery.fit(wanted.withBrokerConfig(config)).withOneJvm(false);
  }

  private static List<Plan> plans(int partitions) {
    List<Plan> plans = new ArrayList<>();
    for (int n = 0; n < 4; n++) {
      Integer[] replicas = {1 + n, 1 + (n + 1) % 4, 1 + (n + 2) % 4};
      Plan.add(plans, "orders.events", Map.of(ALL, 100), NO_LIVE_REPLICA, null, replicas);
    }
    int segments = Math.max(2, SlowRecovery.SEGMENTS / (partitions - plans.size()));
    while (plans.size() < partitions) {
      Plan.add(plans, SEGMENTED, Map.of(ONLY3, segments), Plan.SINGLE, null, 3);
    }
    return plans;
  }

  @Override
  Expected play() {
    say("Creating topics and writing to all brokers ...");
    create(plans, topic -> topic.equals(SEGMENTED) ? SlowRecovery.TINY_SEGMENTS : Map.of());
    write(ALL);

    say("Filling broker 3 with segments ...");
    write(ONLY3);

    say("Killing all brokers ...");
    lab.brokerIds().forEach(lab::killBroker);
    return new Expected(plans.stream().map(PowerCut::offline).toList());
  }

  private static Expected.ExpectedPartition offline(Plan plan) {
    TopicPartition id = plan.partition();
    return new Expected.ExpectedPartition(
        id.topic(), id.partition(), null, Map.of(), Map.of(), plan.kind(), null);
  }

  @Override
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    if (phase == ONLY3) {
      writer.writeOneByOne(records);
    } else {
      writer.write(records);
    }
  }
}
