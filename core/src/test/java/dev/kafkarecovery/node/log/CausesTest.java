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
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each entry of {@link Causes} has its sample log, and its entry in the manual. */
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

            Give the tool a broker's log, and it names the cause and prints the advice for it:

            ```sh
            bin/kafka-recovery brokers --broker-log server.log
            ```

            A start script or a JVM that fails writes only to standard error, so look in `journalctl` or `kubectl logs --previous` too. A log shows only the first fault. [With the disk](../incident/down-brokers.md), the tool finds the others, and says whether a start is safe.

            **Do not delete `meta.properties`, segment files or the volume, and do not format a directory.** The disk may hold the only copy of records.

            This page is generated from the code. Each cause has the `code` that it has in JSON.

            ## Causes that make a start harmful

            **Do not let the broker start or restart before these are repaired.** A fault of the storage is dangerous because, from Kafka 4.0, a recovery that meets an I/O error empties the segment and deletes those after it.

            """);
    List<String> onDisk = new ArrayList<>();
    List<String> others = new ArrayList<>();
    for (Cause cause : Causes.ALL) {
      StartFault fault = cause.fault("");
      String entry = "- `%s`: %s.".formatted(cause.code(), fault.clause());
      if (cause.is(Cause.Trait.HARMFUL_START)) {
        page.append(entry).append(repair(cause)).append(ownWarning(fault)).append('\n');
      } else if (cause.probe().isPresent()) {
        onDisk.add(entry + repair(cause) + ownWarning(fault));
      } else {
        others.add(entry + ownWarning(fault));
      }
    }
    page.append(section("Causes that the disk shows", onDisk))
        .append(section("Other causes", others));
    if (Boolean.getBoolean("golden.update")) {
      Files.writeString(MANUAL, page);
    }

    assertThat(MANUAL).hasContent(page.toString());
  }

  private static String section(String heading, List<String> entries) {
    return "\n## %s\n\n%s\n".formatted(heading, String.join("\n", entries));
  }

  private static String repair(Cause cause) {
    String remedy = cause.remedy();
    return remedy.isEmpty()
        ? " " + String.join(" ", cause.fault("").advice())
        : " Remedy: " + remedy;
  }

  /** The warnings that causes share stand once, at the top of the page. */
  private static String ownWarning(StartFault fault) {
    long causes =
        Causes.ALL.stream()
            .filter(cause -> cause.fault("").warning().equals(fault.warning()))
            .count();
    return causes == 1 ? " " + fault.warning() : "";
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
