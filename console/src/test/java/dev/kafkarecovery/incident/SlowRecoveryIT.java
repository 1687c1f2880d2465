package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Scenario;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Recovers the scenario {@code slow-recovery} over SSH, while broker 3 loads its logs. Broker 4 is
 * started when a step says so, unless it is lost.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class SlowRecoveryIT {
  @TempDir private Path folder;

  @ParameterizedTest(name = "electing [{0}], broker 4 lost: {1}")
  @CsvSource({"'', false", "warehouse.moves, false", "warehouse.events warehouse.moves, true"})
  void every_record_is_there_once_and_broker_3_is_never_stopped(String elected, boolean lost)
      throws Exception {
    Prerequisite.OPENSSH.require();
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.SLOW_RECOVERY, Progress.silent())) {
      lab.line().setSpeed(LineSpeed.of(4, 10));
      Optional<Long> process = lab.pid(3);
      VerbOperator operator = new VerbOperator(folder, lab, lost ? Set.of(4) : Set.of());
      String shell = "--broker-shell '%s'".formatted(lab.line().access().brokerShell());
      JsonNode steps = new ObjectMapper().readTree(operator.check(shell).out()).get("steps");
      System.out.println(steps.toPrettyString());
      assertThat(steps.findValuesAsText("action"))
          .containsSubsequence("ELECT", "WAIT", "ELECT")
          .doesNotContain("STOP_STARTING");
      List<String> topics = List.of(elected.split(" ", -1));
      for (String command : steps.findValuesAsText("command")) {
        if (topics.stream().anyMatch(topic -> command.contains("--topic=" + topic + " "))) {
          Tool.Run run = operator.run(command + " --yes --output json");
          assertThat(run.status()).as(run.err()).isZero();
          assertThat(new ObjectMapper().readTree(run.out()).get("steps").findValuesAsText("action"))
              .contains("WAIT")
              .doesNotContain("STOP_STARTING");
        }
      }
      lab.releaseBroker(3);

      NetSum sum = operator.follow(shell).sum();

      assertThat(lab.pid(3)).isEqualTo(process);
      long truncated = 0;
      Map<TopicPartition, Long> ends = new HashMap<>();
      for (Expected.ExpectedPartition partition : lab.expected().partitions()) {
        Expected.Waiting waiting = partition.waiting();
        ends.put(
            new TopicPartition(partition.topic(), partition.partition()),
            waiting.logEndOffsets().get(waiting.lastInSync()));
        truncated += topics.contains(partition.topic()) ? waiting.lostByElectingNow() : 0;
        if (lost && waiting.lastInSync() == 4) {
          Map<Integer, Long> left = new HashMap<>(waiting.logEndOffsets());
          truncated += left.remove(4) - left.values().stream().max(Long::compare).orElse(0L);
        }
      }
      Committed.read(lab, ends.keySet())
          .forEach((id, values) ->
              assertThat(values)
                  .as("%s", id)
                  .doesNotHaveDuplicates()
                  .hasSize(ends.get(id).intValue()));
      sum.assertNoLoss();
      assertThat(sum.upperBound()).isFalse();
      assertThat(sum.putBack()).isEqualTo(truncated);
      assertThat(sum.leftOut()).isZero();
    }
  }
}
