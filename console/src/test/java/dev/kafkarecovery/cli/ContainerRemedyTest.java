package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.node.disk.KafkaFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Remedies for a disk that is read through a container which ends with its shell. */
final class ContainerRemedyTest {
  private static final String UNSHARE = "unshare -rmpuf --mount-proc";

  @TempDir private Path folder;
  private StoppedDisk broker;

  @BeforeEach
  void stop() throws Exception {
    broker = new StoppedDisk(folder);
    assumeTrue(broker.sh(UNSHARE + " true") == 0);
    broker.put(partition("orders", 0).alive(2, "0:130").dead(3).isr(3)).fill(0, 150);
    Files.createDirectory(broker.file("notes"));
    Files.writeString(
        folder.resolve("container"),
        """
        hostname "$(cat /proc/sys/kernel/random/uuid)"
        mount --bind "%1$s" "%1$s" && exec "$@"
        """
            .formatted(broker.disk.directory));
  }

  private String container() {
    return UNSHARE + " sh " + folder.resolve("container");
  }

  private JsonNode advice() {
    return broker.advice("--broker-shell=3=" + container());
  }

  private int applyInNewContainer(JsonNode advice) throws Exception {
    Files.writeString(folder.resolve("remedy"), advice.get("remedy").get("script").asText());
    return broker.sh(container() + " sh <remedy");
  }

  @Test
  void script_runs_in_a_new_container_and_keeps_the_folder_on_the_volume() throws Exception {
    assertThat(applyInNewContainer(advice())).isZero();

    assertThat(KafkaFiles.setAsideIn(broker.disk.directory))
        .isDirectoryRecursivelyContaining("glob:**/notes");
    assertThat(advice().get("verdict").asText()).isEqualTo("SAFE");
  }

  @Test
  void volume_of_root_goes_to_the_user_that_the_image_has_logged() throws Exception {
    Files.delete(broker.file("notes"));
    Files.setPosixFilePermissions(
        broker.disk.directory, PosixFilePermissions.fromString("rwxrwxr-x"));
    Path log =
        Files.writeString(
            folder.resolve("server.log"),
            """
            ===> User
            uid=1234(appuser) gid=1234(appuser)
            [2026-03-02 04:11:09,020] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)
            java.nio.file.AccessDeniedException: /data/.lock
            """);

    assertThat(
            broker
                .advice("--broker-shell=3=" + container(), "--broker-log=3=" + log)
                .at("/remedy/script")
                .asText())
        .contains("chown -hR 1234 ", "chown -h 1234 ");
  }

  @Test
  void script_refuses_a_disk_with_another_identity() throws Exception {
    JsonNode advice = advice();
    Files.writeString(broker.file("meta.properties"), "version=1\nnode.id=4\n");

    assertThat(applyInNewContainer(advice)).isEqualTo(1);
    assertThat(broker.file("notes")).exists();
  }
}
