package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The scenarios {@code will-not-start} and {@code power-cut}. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
class DownBrokersIT {

  @ParameterizedTest
  @EnumSource
  void the_last_in_sync_broker_has_failed_to_start(Damage cause) {
    Incident incident = Scenario.WILL_NOT_START.incident().because(cause);
    try (Lab lab = Lab.start(LabSpec.defaults(), incident, Progress.silent())) {
      assertThat(lab.brokerIds()).filteredOn(lab::isRunning).containsExactly(1, 2, 4);
      assertThat(log(lab)).contains("kafka:type=kafka.Log4jController", signOf(cause));

      Map<TopicPartition, TopicPartitionInfo> all =
          new Topics(lab.admin()).describe().orElseThrow();
      assertThat(partitions(lab))
          .hasSize(8)
          .allSatisfy(id -> {
            assertThat(all.get(id).leader()).isNull();
            // If it registered before it failed, it has left the ELR for the last known ELR.
            Set<Integer> lastInSync = Topics.inSync(all.get(id));
            lastInSync.addAll(Topics.ids(all.get(id).lastKnownElr()));
            assertThat(lastInSync).isEqualTo(Set.of(3));
          });
      assertThat(lab.replicaLog(3, "orders.events", 0).map(ReplicaLog::logEndOffset))
          .hasValue(150L);
    }
  }

  /** Kafka's own words. */
  private static String signOf(Damage cause) {
    return switch (cause) {
      case CHECKPOINT -> "Error while reading checkpoint file";
      case FOREIGN_FOLDER -> "is not in the form of topic-partition";
      case CLUSTER_ID -> "Invalid cluster.id";
      case NODE_ID -> "Stored node id 33";
      case META_PROPERTIES -> "No `meta.properties` found in";
      case PARTITION_METADATA -> "partition metadata file";
    };
  }

  @Test
  void after_a_power_cut_no_broker_serves_and_no_record_is_lost() {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.POWER_CUT, Progress.silent())) {
      assertThat(lab.brokerIds()).filteredOn(lab::isRunning).containsExactly(3);
      Await.until(
          "a loaded log", Duration.ofSeconds(90), () -> log(lab).contains("Completed load of"));
      assertThat(lab.isSlowed(3)).isTrue();
      assertThat(log(lab))
          .contains("Loading logs from log dirs", "Recovering unflushed segment")
          .doesNotContain("Kafka Server started");

      lab.releaseBroker(3);
      List.of(1, 2, 4).forEach(lab::startBroker);
      lab.brokerIds().forEach(lab::awaitServing);

      assertThat(partitions(lab)).hasSize(84);
      new Topics(lab.admin()).await("all leaders", partitions(lab), info -> info.leader() != null);
      for (int n = 0; n < 4; n++) {
        assertThat(lab.replicaLog(1 + n, "orders.events", n).map(ReplicaLog::logEndOffset))
            .hasValue(100L);
      }
      assertThat(lab.replicaLog(3, "warehouse.events", 0).map(ReplicaLog::logEndOffset))
          .hasValue(40L);
    }
  }

  private static String log(Lab lab) {
    return Folders.textFrom(lab.serverLog(3), 0);
  }

  private static List<TopicPartition> partitions(Lab lab) {
    return lab.expected().partitions().stream()
        .map(one -> new TopicPartition(one.topic(), one.partition()))
        .toList();
  }
}
