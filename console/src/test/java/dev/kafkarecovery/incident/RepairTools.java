package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cli.JsonDocument;
import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command-line tools on one lab, with their state in one folder. */
record RepairTools(Path folder, Lab lab) {
  String lostBrokers() {
    return lab.brokerIds().stream()
        .filter(id -> !lab.isRunning(id))
        .map(String::valueOf)
        .collect(Collectors.joining(",", "--lost-brokers=", ""));
  }

  void elect(String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(
        List.of(
            "--bootstrap-server=" + lab.bootstrapServers(),
            "--all-offline-partitions",
            "--automated-recovery",
            "--yes"));
    Tool.Run run = Tool.run(folder, ClusterContract.RECOVERY, arguments.toArray(String[]::new));
    assertThat(run.status()).as(run.err() + run.out()).isZero();
    assertThat(run.err() + run.out()).as("the next command").contains("bin/kafka-recovery ");
  }

  Tool.Running start(String... command) throws IOException {
    List<String> arguments = new ArrayList<>(List.of(command));
    if (!arguments.contains("--bootstrap-server")) {
      arguments.add("--bootstrap-server=" + lab.bootstrapServers());
    }
    arguments.addAll(List.of("--output=json", "--yes"));
    return Tool.start(folder, "kafka-repair", arguments.toArray(String[]::new));
  }

  JsonNode run(int status, String... command) throws Exception {
    Tool.Run run = start(command).await();
    assertThat(run.status())
        .as("%s: %s%s", List.of(command), run.err(), run.out())
        .isEqualTo(status);
    return new ObjectMapper().readTree(run.out());
  }

  /** The kinds of findings of a check that must end with this status. */
  List<String> check(int status) throws Exception {
    return run(status, "check").get("findings").findValuesAsText("kind");
  }

  /** The topics whose loss a check calls unknown for this cause. */
  List<String> unknownTopics(String cause) throws Exception {
    Tool.Run run =
        Tool.run(
            folder,
            "kafka-recovery",
            "check",
            "--bootstrap-server=" + lab.bootstrapServers(),
            "--output=json");
    return JsonDocument.unknownTopics(new ObjectMapper().readTree(run.out()), cause);
  }

  static String[] transactions(List<String> fenced) {
    return Stream.concat(Stream.of("transactions"), fenced.stream().map(id -> "--fence=" + id))
        .toArray(String[]::new);
  }
}
