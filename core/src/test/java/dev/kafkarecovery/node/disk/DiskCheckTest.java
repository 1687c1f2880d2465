package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCheckTest {
  @TempDir private Path folder;

  private static List<StartFault> faults(Path... directories) throws IOException {
    return LocalDisks.faults(LocalDisks.read(3, List.of(directories)));
  }

  private Path directory(String meta) throws IOException {
    Path directory = Files.createDirectory(folder.resolve("logs"));
    Files.writeString(directory.resolve("meta.properties"), meta);
    return directory;
  }

  @Test
  void only_files_that_kafka_takes_for_a_segments_need_an_offset() throws IOException {
    Path logs = directory("version=1\nnode.id=3\ncluster.id=c\n");
    Path log = Files.createDirectory(logs.resolve("orders-0"));
    String base = "00000000000000000007";
    for (String name :
        List.of(
            base + ".log", base + ".log.swap", "notes.txt", "dump.log", "._" + base + ".index")) {
      Files.createFile(log.resolve(name));
    }

    assertThat(faults(logs))
        .extracting(StartFault::path)
        .containsExactly(log + "/._" + base + ".index", log + "/dump.log");
  }

  @Test
  void kraft_needs_the_cluster_id() throws IOException {
    assertThat(faults(directory("version=1\nnode.id=3\n")))
        .extracting(StartFault::cause)
        .containsExactly("meta-properties");
  }

  @Test
  void broker_with_zookeeper_writes_a_missing_meta_properties_itself() throws IOException {
    Path added = Files.createDirectory(folder.resolve("added"));

    assertThat(faults(directory("version=0\nbroker.id=3\n"), added)).isEmpty();
  }

  @Test
  void segments_from_the_recovery_point_on_can_be_cut_at_any_offset() throws IOException {
    Path directory = directory("version=1\nnode.id=3\ncluster.id=c\n");
    Files.writeString(directory.resolve("recovery-point-offset-checkpoint"), "0\n1\nt 0 25\n");
    Files.createDirectory(directory.resolve("t-0"));
    for (int base : List.of(10, 20, 30)) {
      Files.write(directory.resolve("t-0/%020d.log".formatted(base)), new byte[base]);
    }
    var segments =
        LocalDisks.read(3, List.of(directory))
            .check()
            .unflushed()
            .get(0)
            .get(new TopicPartition("t", 0));
    assertThat(segments).isEqualTo(Map.of(20L, 20L, 30L, 30L));
    assertThat(segments.headMap(0L)).isEmpty();
  }
}
