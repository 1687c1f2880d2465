package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SshServerTest {
  @TempDir private Path folder;

  @BeforeEach
  void needs_openssh() {
    Prerequisite.OPENSSH.require();
  }

  @Test
  void the_stored_commands_give_a_shell() throws Exception {
    Path dir = Files.createDirectory(folder.resolve("a lab"));
    LabLayout.lay(LabSpec.defaults(), dir, Path.of("/jars"));
    try (Lab lab = Lab.attach(dir)) {
      SshAccess access = lab.ssh();
      String key = Files.readString(dir.resolve("ssh/client_key.pub"));

      assertThat(LabFile.load(dir).lines())
          .containsEntry("broker.shell", access.brokerShell())
          .containsEntry("connect.via", access.connectVia());
      String shell = access.brokerShell().replace("{host}", "127.0.0.1");
      assertThat(sh(shell + " printenv SSH_CONNECTION").stdout()).isNotBlank();
      assertThat(sh(shell + " printenv HOME").stdout()).isEqualTo(dir.resolve("ssh") + "\n");
      assertThat(sh(access.connectVia() + " exit 7").status()).isEqualTo(7);
      assertThat(lab.ssh()).isEqualTo(access);
      assertThat(dir.resolve("ssh/client_key.pub")).hasContent(key);
    }
  }

  @Test
  void the_key_of_another_lab_is_refused() throws Exception {
    SshAccess one = SshServer.lay(Files.createDirectory(folder.resolve("one")));
    SshAccess other = SshServer.lay(Files.createDirectory(folder.resolve("other")));
    Files.write(
        one.config().resolveSibling("client_key.pub"),
        Files.readAllBytes(other.config().resolveSibling("client_key.pub")));

    assertThat(sh(one.connectVia() + " true").status()).isEqualTo(255);
  }

  @Test
  void a_folder_that_openssh_would_expand_is_refused() throws Exception {
    Path dir = Files.createDirectory(folder.resolve("100%h"));

    assertThatThrownBy(() -> SshServer.lay(dir)).isInstanceOf(LabException.Usage.class);
    assertThat(dir).isEmptyDirectory();
  }

  private ToolResult sh(String line) {
    return Command.run(new ProcessBuilder("sh", "-c", line), folder, Duration.ofSeconds(30));
  }
}
