package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.incident.Scenario;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The scenarios that the other modules' tests start. Producing them here saves their disks while
 * the compiler leaves a core free, so the specification must stay that of those tests.
 */
final class ScenariosIT {
  static List<Scenario> scenarios() {
    return List.of(Scenario.DIVERGED, Scenario.PRODUCTION);
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void a_stock_client_sees_the_expected_partitions_offline(Scenario scenario) {
    try (Lab lab = Lab.start(LabSpec.defaults().withOneJvm(true), scenario, Progress.silent())) {
      List<TopicPartition> expected =
          lab.expected().partitions().stream()
              .map(partition -> new TopicPartition(partition.topic(), partition.partition()))
              .toList();

      assertThat(new Topics(lab.admin()).describe().orElseThrow().entrySet())
          .filteredOn(
              entry -> entry.getValue().leader() == null || entry.getValue().leader().id() < 0)
          .map(entry -> entry.getKey())
          .isNotEmpty()
          .containsExactlyInAnyOrderElementsOf(expected);
    }
  }
}
