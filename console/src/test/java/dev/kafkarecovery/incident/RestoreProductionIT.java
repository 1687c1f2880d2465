package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.ToolResult;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.incident.Scenario;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Saves the dead brokers' disks of {@code production} after the elections, and restores. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RestoreProductionIT {
  @TempDir private Path folder;

  /** No run of ours sees the outage, and the old leaders' disks are intact. */
  @ParameterizedTest
  @ValueSource(strings = {"4.4.0", "3.9.2"})
  void every_acknowledged_record_is_back_after_kafkas_own_elections(String release)
      throws Exception {
    try (Lab lab = start(release)) {
      ToolResult elected =
          lab.runKafkaTool(
              "org.apache.kafka.tools.LeaderElectionCommand",
              "--bootstrap-server",
              lab.bootstrapServers(),
              "--election-type",
              "UNCLEAN",
              "--all-topic-partitions");
      Topics topics = new Topics(lab.admin());
      topics.await(
          "leaders after " + elected,
          topics.describe().orElseThrow().keySet(),
          info -> info.leader() != null);
      String cluster = "--bootstrap-server=" + lab.bootstrapServers();
      String salvage = folder.resolve("salvage").toString();
      RepairTools tools = new RepairTools(folder, lab);

      JsonNode findings =
          tools.run(1, "check", disks(lab), "--metadata-log=" + lab.metadataLog(1)).get("findings");
      Set<String> found = new HashSet<>();
      for (JsonNode finding : findings) {
        if (finding.get("kind").asText().equals("UNCLEAN_ELECTIONS")) {
          finding.get("subjects").forEach(subject -> found.add(subject.asText()));
        }
      }
      assertThat(found)
          .containsExactlyInAnyOrderElementsOf(
              lab.expected().partitions().stream()
                  .map(one -> one.topic() + "-" + one.partition())
                  .toList());

      List<String> named =
          RemoteObjects.named(
              Tool.run(folder, "kafka-salvage", "segments", cluster, disks(lab)).out());
      Path copies = RemoteObjects.copy(lab, named, folder.resolve("segments"));
      Tool.Run collected =
          Tool.run(
              folder,
              "kafka-salvage",
              "collect",
              salvage,
              cluster,
              disks(lab),
              "--segments=" + copies);
      assertThat(collected.status()).as(collected.out() + collected.err()).isZero();
      tools.run(0, "replicas", "--lost-brokers=3,4", "--lower-replication-factor");
      tools.run(0, "offsets", "--uncertain=rewind");
      tools.run(0, "transactions");

      RestoredProduction.restoreAndCheck(lab, folder);
      assertThat(tools.check(0))
          .doesNotContain("NOT_RESTORED", "UNSAVED_RECORDS", "OLD_LEADERS_UNREAD");
    }
  }

  @Test
  void every_acknowledged_record_is_back_when_the_disks_come_late() throws Exception {
    try (Lab lab = start("3.9.2")) {
      String cluster = "--bootstrap-server=" + lab.bootstrapServers();
      String disks = disks(lab);
      String salvage = folder.resolve("salvage").toString();
      Tool.Run elected =
          Tool.run(
              folder,
              ClusterContract.RECOVERY,
              cluster,
              "--lost-brokers=3,4",
              "--salvage-dir=" + salvage,
              "--all-offline-partitions",
              "--automated-recovery",
              "--yes");
      assertThat(elected.status()).as(elected.err()).isZero();
      Topics topics = new Topics(lab.admin());
      topics.reassign(
          topics.describe().orElseThrow().keySet().stream()
              .collect(Collectors.toMap(id -> id, id -> List.of(1, 2))));

      Tool.Run collected = Tool.run(folder, "kafka-salvage", "collect", salvage, cluster, disks);
      assertThat(collected.out())
          .as(collected.err())
          .contains("Broker 3: the volume can be released");

      // The copies come after the elections, and without the disks.
      List<String> named =
          RemoteObjects.named(Tool.run(folder, "kafka-salvage", "segments", cluster).out());
      Path copies = RemoteObjects.copy(lab, named, folder.resolve("segments"));
      Tool.Run joined =
          Tool.run(folder, "kafka-salvage", "collect", salvage, cluster, "--segments=" + copies);
      assertThat(joined.status()).as(joined.out() + joined.err()).isZero();
      RestoredProduction.restoreAndCheck(lab, folder);
    }
  }

  private static Lab start(String release) {
    return Lab.start(
        LabSpec.defaults().withKafkaVersion(release).withOneJvm(true),
        Scenario.PRODUCTION,
        Progress.silent());
  }

  private static String disks(Lab lab) {
    return Stream.of(3, 4)
        .flatMap(broker -> lab.logDirs(broker).stream())
        .map(Path::toString)
        .collect(Collectors.joining(",", "--log-dirs=", ""));
  }
}
