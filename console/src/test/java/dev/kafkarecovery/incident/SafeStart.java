package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Expects the verdict that a broker can start with nothing saved. */
final class SafeStart {
  private SafeStart() {}

  /** Runs a check with the disks of all stopped brokers. */
  static void assertFor(int broker, RepairTools tools) throws Exception {
    Tool.Run run = tools.start("check", "--log-dirs=" + stoppedDisks(tools.lab())).await();
    JsonNode document = new ObjectMapper().readTree(run.out());
    Map<Integer, String> verdicts = new HashMap<>();
    for (JsonNode stopped : document.path("stoppedBrokers")) {
      verdicts.put(stopped.get("broker").asInt(), stopped.get("verdict").asText());
    }
    assertThat(verdicts).as("%s%s", run.out(), run.err()).containsEntry(broker, "SAFE");
    // Another stopped broker may have to wait for this one, or be saved.
    if (verdicts.size() == 1) {
      assertThat(run.out()).doesNotContain("UNSAVED_RECORDS", "kafka-recovery save");
    }
    try (Stream<Path> files = Files.walk(tools.folder())) {
      assertThat(files.map(file -> file.getFileName().toString()))
          .as("saved segments")
          .noneMatch(name -> name.matches("\\d+.*\\.log"));
    }
  }

  private static String stoppedDisks(Lab lab) {
    List<String> disks = new ArrayList<>();
    for (int broker : lab.brokerIds()) {
      if (!lab.isRunning(broker)) {
        lab.logDirs(broker).forEach(directory -> disks.add(broker + "=" + directory));
        if (Files.exists(lab.metadataLog(broker))) {
          disks.add(broker + "=" + lab.metadataLog(broker).getParent());
        }
      }
    }
    return String.join(",", disks);
  }
}
