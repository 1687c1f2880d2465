package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.incident.Scenario;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Saves the dead brokers' disks of {@code production} before or after the elections, and restores.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RestoreProductionIT {
  @TempDir private Path folder;

  @ParameterizedTest
  @CsvSource({"4.4.0, false", "3.9.2, true"})
  void every_acknowledged_record_is_back(String release, boolean disksComeLate) throws Exception {
    try (Lab lab =
        Lab.start(
            LabSpec.defaults().withKafkaVersion(release).withOneJvm(true),
            Scenario.PRODUCTION,
            Progress.silent())) {
      String cluster = "--bootstrap-server=" + lab.bootstrapServers();
      String disks =
          Stream.of(3, 4)
              .flatMap(broker -> lab.logDirs(broker).stream())
              .map(Path::toString)
              .collect(Collectors.joining(",", "--log-dirs=", ""));
      String salvage = folder.resolve("salvage").toString();
      Tool.Run elected =
          Tool.run(
              folder,
              ClusterContract.RECOVERY,
              cluster,
              disksComeLate ? "--lost-brokers=3,4" : disks,
              "--salvage-dir=" + salvage,
              "--all-offline-partitions",
              "--automated-recovery",
              "--yes");
      assertThat(elected.status()).as(elected.err()).isZero();
      Topics topics = new Topics(lab.admin());
      topics.reassign(
          topics.describe().orElseThrow().keySet().stream()
              .collect(Collectors.toMap(id -> id, id -> List.of(1, 2))));
      if (disksComeLate) {
        Tool.Run collected = Tool.run(folder, "kafka-salvage", "collect", salvage, cluster, disks);
        assertThat(collected.out())
            .as(collected.err())
            .contains("Broker 3: the volume can be released");
      }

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
}
