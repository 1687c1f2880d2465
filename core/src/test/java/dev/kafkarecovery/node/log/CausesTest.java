package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Causes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each entry of {@link Causes} has its sample log, and its section of the manual. */
final class CausesTest {

  private static final Path MANUAL = Path.of("../docs/reference/causes.md");

  static Stream<Cause> withSigns() {
    return Causes.ALL.stream().filter(cause -> !cause.keywords().isEmpty());
  }

  @ParameterizedTest
  @MethodSource("withSigns")
  void sample_log_gives_its_cause_and_no_other(Cause cause) throws IOException {
    assertThat(faults(Logs.sample(cause.code())))
        .extracting(StartFault::cause)
        .containsExactly(cause.code());
  }

  @Test
  void manual_is_generated_from_the_entries() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # Causes of a failed start

            What [keeps a broker from starting](../incident/down-brokers.md), in the order in which it is repaired. This page is [generated](../../CONTRIBUTING.md).
            """);
    Causes.ALL.forEach(cause -> page.append(section(cause)));
    if (Boolean.getBoolean("golden.update")) {
      Files.writeString(MANUAL, page);
    }

    assertThat(MANUAL).hasContent(page.toString());
  }

  private static String section(Cause cause) {
    StartFault fault = cause.fault("");
    List<String> points = new ArrayList<>();
    if (!cause.keywords().isEmpty()) {
      points.add(
          "Log: "
              + cause.keywords().stream()
                  .map(word -> "`" + word.replace("`", "") + "`")
                  .collect(Collectors.joining(", ")));
    }
    points.add(
        cause.remedy().isEmpty()
            ? "Advice: " + String.join(" ", fault.advice())
            : "Remedy, from the disk: " + cause.remedy());
    if (!fault.warning().isEmpty()) {
      points.add(fault.warning());
    }
    return "\n## %s: %s\n\n- %s\n"
        .formatted(cause.code(), fault.clause(), String.join("\n- ", points));
  }

  @Test
  void missing_voters_are_a_fault_only_of_a_controller_that_was_in_a_quorum() throws IOException {
    String log = Logs.sample("no-voters");

    assertThat(faults(log)).extracting(Causes::needsController).containsExactly(false);
    for (String ordinary :
        List.of(
            log.replace("ControllerServer", "BrokerServer"),
            log.replace("epoch=1", "epoch=0"),
            Logs.sample("no-zookeeper"))) {
      assertThat(faults(ordinary)).extracting(Causes::needsController).containsExactly(true);
    }
  }

  private static List<StartFault> faults(String text) {
    List<BrokerRun> runs = Logs.only(text).runs();
    return runs.get(runs.size() - 1).faults();
  }
}
