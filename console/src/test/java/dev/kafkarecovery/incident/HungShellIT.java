package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A login that hangs does not notice that its input has ended. */
final class HungShellIT {
  @Test
  void no_shell_outlives_a_tool_that_is_terminated(@TempDir Path folder) throws Exception {
    Path pids = folder.resolve("pids");
    Path login =
        Files.writeString(folder.resolve("login"), "echo $$ >> %s; exec sleep 60".formatted(pids));
    Tool.Running tool =
        Tool.start(
            folder,
            ClusterContract.RECOVERY,
            "--show-replica-info",
            "--bootstrap-server=far.invalid:9092",
            "--connect-via=sh " + login);
    Await.until("a login", Duration.ofSeconds(60), () -> Tool.text(pids).endsWith("\n"));
    tool.process().destroy();
    assertThat(tool.await().status()).isEqualTo(143);
    // An orphan stays a zombie where nothing collects it, and has no command then.
    assertThat(
            Tool.text(pids)
                .lines()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .flatMap(process -> process.info().command().stream()))
        .isEmpty();
  }
}
