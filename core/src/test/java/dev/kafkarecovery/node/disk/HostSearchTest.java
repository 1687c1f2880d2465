package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.host.ShellCommand;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.host.Shells;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostSearchTest {
  @Test
  void configuration_files_name_directories(@TempDir Path folder) throws IOException {
    Files.writeString(
        folder.resolve("a.properties"), "log.dir=/unused\nlog.dirs = /d/1, /d/2,relative\n");
    Files.writeString(folder.resolve("b.properties"), "log.dir=/d/3\n");
    Files.writeString(folder.resolve("c.properties"), "broken=\\u12\n");
    try (ShellHost host = new ShellHost(ShellCommand.parse(Shells.PLAIN))) {
      assertThat(HostSearch.configured(host, List.of(folder + "/*.properties", folder + "/none")))
          .containsExactlyInAnyOrder("/d/1", "/d/2", "/d/3");
    }
  }

  @Test
  void in_a_pod_only_a_configuration_with_a_directory_on_a_claim_counts(@TempDir Path pod)
      throws IOException {
    Path claim = Files.createDirectory(pod.resolve("claim"));
    Path sample =
        Files.writeString(pod.resolve("server.properties"), "broker.id=0\nlog.dirs=" + pod);
    Path real =
        Files.writeString(
            pod.resolve("kafka.properties"), "node.id=0\nlog.dirs=" + claim.resolve("logs"));
    BrokerSite.Hints both =
        new BrokerSite.Hints(
            List.of(sample, real), /* overridden= */ false, List.of(), /* running= */ false);
    try (ShellHost host = new ShellHost(ShellCommand.parse(Shells.PLAIN))) {
      assertThat(HostSearch.onVolumes(both, host, Set.of(claim)).configFiles())
          .containsExactly(real);
    }
  }
}
