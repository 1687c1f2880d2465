package dev.kafkarecovery.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartFault.Cause;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DiskCheckTest {
  @TempDir private Path folder;

  private static List<StartFault> faults(Path... directories) {
    return DiskCheck.of(new BrokerSite(Host.local(), List.of(directories), ""), 3, "").faults();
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
        .containsExactly(Cause.META_PROPERTIES);
  }

  @Test
  void broker_with_zookeeper_writes_a_missing_meta_properties_itself() throws IOException {
    Path added = Files.createDirectory(folder.resolve("added"));

    assertThat(faults(directory("version=0\nbroker.id=3\n"), added)).isEmpty();
  }
}
