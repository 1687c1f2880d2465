package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The real launcher, with a log on its standard input and no cluster. */
final class PipedLogIT {
  private static final String FAILED =
      """
      [2026-03-02 04:11:03,000] INFO [BrokerServer id=3] Starting broker (kafka.server.BrokerServer)
      [2026-03-02 04:11:07,412] ERROR Exiting Kafka due to fatal exception during startup. (kafka.Kafka$)
      java.lang.OutOfMemoryError: Metaspace\
      """;

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cat log | \"$@\" --broker-log -",
        "gzip <log | \"$@\" --broker-log 3=/dev/stdin",
        "gzip log && \"$@\" --broker-log log.gz",
        "\"$@\" --broker-log-command '3=sh -c \"cat log >&2\"'"
      })
  void the_cause_is_named(String script) throws Exception {
    Files.writeString(folder.resolve("log"), FAILED);
    List<String> shell = List.of("sh", "-c", "cd \"$0\" && " + script, folder.toString());

    Tool.Run run =
        Tool.start(folder, shell, ClusterContract.RECOVERY, "--show-replica-info").await();

    assertThat(new PrintedRemedy(folder, List.of(), run.out()).causes())
        .as(run.err())
        .containsExactly("metaspace");
  }
}
