package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Incident;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.ControllerRule;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Releases in which the protocol differs: the oldest one, and ZooKeeper in the controller's place.
 * {@code -Drecovery.releases=3.4.1,3.5.2-zookeeper} names others.
 */
final class KafkaReleasesIT {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** In the first the leader moves each time that a broker stops, in the second never. */
  private static final Map<Integer, List<Integer>> REPLICAS =
      Map.of(0, List.of(1, 2, 3), 1, List.of(3, 1, 2));

  /** Brokers stop one after the other, with 10, 15 and 20 records. The last one stays away. */
  private static final class LastInSyncIsDead implements Incident {
    @Override
    public LabSpec fit(LabSpec wanted) {
      // As in a cluster that was upgraded from 2.7: its topics have no ids.
      return wanted.kafkaVersion().endsWith("zookeeper")
          ? wanted.withBrokers(3).withBrokerConfig(Map.of("inter.broker.protocol.version", "2.7"))
          : wanted.withBrokers(3);
    }

    @Override
    public void bringAbout(Lab lab, Progress progress) throws Exception {
      lab.admin().createTopics(List.of(new NewTopic("orders", REPLICAS))).all().get();
      write(lab, 10);
      lab.stopBroker(1);
      write(lab, 5);
      lab.stopBroker(2);
      write(lab, 5);
      lab.killBroker(3);
      lab.startBroker(1);
      lab.startBroker(2);
      lab.awaitServing(1);
      lab.awaitServing(2);
      lab.awaitFenced(3);
    }

    private static void write(Lab lab, int records) throws Exception {
      for (int partition : REPLICAS.keySet()) {
        LabCluster.write(lab, new TopicPartition("orders", partition), records, 9);
      }
    }
  }

  static Stream<String> releases() {
    String usual =
        Boolean.getBoolean("recovery.long") ? "3.3.2,3.9.2-zookeeper" : "3.9.2-zookeeper";
    return Stream.of(System.getProperty("recovery.releases", usual).split(","));
  }

  @ParameterizedTest
  @MethodSource("releases")
  void newest_log_is_elected_though_the_controller_would_take_another(String release)
      throws Exception {
    LabSpec spec = LabSpec.defaults().withKafkaVersion(release).withOneJvm(true);
    try (Lab lab = Lab.start(spec, new LastInSyncIsDead(), line -> {});
        KafkaCluster cluster = LabCluster.open(lab.bootstrapServers())) {
      ClusterSnapshot seen = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
      assertThat(seen.gaps()).isEmpty();
      assertThat(seen.partitions()).hasSameSizeAs(REPLICAS.keySet());
      for (PartitionState partition : seen.partitions()) {
        assertThat(partition.log(1).map(ReplicaLog::endOffset)).hasValue(10L);
        assertThat(partition.log(2).map(ReplicaLog::endOffset)).hasValue(15L);
        assertThat(DataLoss.of(partition, 1, Set.of()).lost()).hasValue(5);
        assertThat(ControllerRule.choice(partition)).hasValue(1);
        assertThat(RecoveryPlanner.SNAPSHOT_ONLY.decide(partition).leader()).hasValue(2);
      }

      Map<TopicPartition, Integer> leaders =
          seen.partitions().stream().collect(Collectors.toMap(PartitionState::id, any -> 2));
      RecoveryReport report = LabCluster.elect(cluster, seen, leaders, ExecutionSettings.DEFAULT);
      assertThat(report.results())
          .extracting(ElectionResult::code)
          .containsOnly(ResultCode.ELECTED);
      assertThat(report.orders()).as("those that were not put back").isEmpty();
      lab.admin()
          .describeTopics(List.of("orders"))
          .allTopicNames()
          .get()
          .get("orders")
          .partitions()
          .forEach(now -> {
            assertThat(now.leader().id()).isEqualTo(2);
            assertThat(now.replicas())
                .extracting(Node::id)
                .isEqualTo(REPLICAS.get(now.partition()));
          });
    }
  }
}
