package dev.kafkarecovery.host.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.store.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs a reader's script on a made-up /proc, with limits of 6 and 50 rounds and no real sleep. */
final class ReaderLifetimeTest {
  @ParameterizedTest
  @CsvSource({"2384, 0, 6", "2384, 20, 25", "2385, 0, 50", "2385, 20, 69"})
  void a_reader_stays_while_kafka_is_down_or_it_is_in_use_but_not_for_ever(
      String listening, int usedUntil, String seconds, @TempDir Path proc) throws Exception {
    Files.writeString(
        Files.createDirectory(proc.resolve("net")).resolve("tcp"),
        "0: 00000000:%s 00000000:0000 0A\n".formatted(listening));
    Files.createSymbolicLink(Files.createDirectory(proc.resolve("1")).resolve("root"), proc);
    if (usedUntil > 0) {
      Files.createSymbolicLink(proc.resolve("2"), Path.of("1"));
    }
    PodSpec onDefaultPort = new PodSpec(Json.parse("{}").orElseThrow());
    JsonNode variable =
        Json.parse(onDefaultPort.helper(/* stranded= */ false).readOnly())
            .orElseThrow()
            .at("/env/0");
    String script =
        NodePod.Helper.WHILE_NEEDED
            .replace("/proc/", "./")
            .replace("-ef /", "-ef .")
            .replace("600", "6")
            .replace("86400", "50");
    ProcessBuilder shell =
        new ProcessBuilder(
                "sh",
                "-c",
                "t=0; sleep() { t=$((t+1)); [ $t != %d ] || rm 2; }; %s; printf $t"
                    .formatted(usedUntil, script))
            .directory(proc.toFile());
    shell.environment().put(variable.path("name").asText(), variable.path("value").asText());

    assertThat(shell.start().getInputStream()).hasContent(seconds);
  }
}
