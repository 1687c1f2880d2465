package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** No broker answers, and one recovers its logs in places that no option names. */
@EnabledOnOs(OS.LINUX)
final class RunningBrokerTest {
  /**
   * No real node on this machine listens on a port this low. Nothing connects to it. Another run on
   * this machine needs another port, or neither process is taken for the broker.
   */
  private static final long PORT = 10 + ProcessHandle.current().pid() % 1_000;

  private static final String ADDRESS = "b1:" + PORT;

  private static final String SHELL = "env HOST={host}";

  @TempDir private Path folder;
  private Rig rig;
  private Process process;
  private FileChannel lock;

  @BeforeEach
  void startBroker() throws IOException {
    rig = new Rig(folder);
    rig.fake.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, "no broker answers");
        });
    DiskFolder disk = new DiskFolder(folder.resolve("data"), 903, FakeCluster.ID);
    // A broker that starts on an empty disk is to be stopped.
    disk.log(Partitions.partition("orders", 0).dead(903).build()).fill(0, 10);
    Path data = disk.directory;
    lock =
        FileChannel.open(
            data.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    assertThat(lock.lock().isValid()).isTrue();
    Path logs = Files.createDirectory(folder.resolve("out"));
    Files.writeString(
        logs.resolve("server.log"),
        "[2026-11-30 04:04:00,000] INFO Loading logs from log dirs [%s]\n".formatted(data));
    Path config =
        Files.writeString(
            folder.resolve("k.properties"),
            "process.roles=broker\nnode.id=903\nlisteners=A://:" + PORT + "\nlog.dirs=" + data);
    process =
        new ProcessBuilder(
                "sh",
                "-c",
                "echo; read line",
                "-Dkafka.logs.dir=" + logs,
                "kafka.Kafka",
                config.toString())
            .start();
    assertThat(process.getInputStream().read()).isEqualTo('\n');
  }

  @AfterEach
  void stopBroker() throws IOException, InterruptedException {
    process.destroyForcibly().waitFor();
    lock.close();
  }

  private void console(Consumer<HeadlessConsole> user, String... options) {
    rig.terminal = true;
    rig.variables.put("TERM", "xterm");
    List<String> arguments = new ArrayList<>(List.of("--bootstrap-server", ADDRESS));
    arguments.addAll(List.of(options));
    Rig.Run run =
        rig.run(
            environment ->
                new ConsoleCommand(
                    environment,
                    setup -> {
                      HeadlessConsole console = new HeadlessConsole(setup);
                      try {
                        user.accept(console);
                      } finally {
                        console.stopWatching();
                      }
                      return 0;
                    }),
            arguments.toArray(String[]::new));
    assertThat(run.status()).as(run.err()).isZero();
  }

  private static void await(HeadlessConsole console, String text) {
    try {
      Await.until(text, Duration.ofSeconds(30), () -> console.press().contains(text));
    } catch (LabException e) {
      throw new AssertionError(console.press(), e);
    }
  }

  private List<String> remembered() {
    return rig.files().stream().filter(name -> name.contains("/paths/")).toList();
  }

  @Test
  void typed_shell_finds_it_and_the_next_console_finds_it_without_its_process() throws Exception {
    console(console -> {
      console.press("p", "^u", SHELL, "enter", "n");
      await(console, "for broker 903");
    });
    assertThat(remembered()).hasSize(1);
    stopBroker();

    console(console -> await(console, "│ 903"), "--broker-shell", SHELL);
  }

  @Test
  void read_only_console_remembers_nothing_and_notices_that_the_start_has_ended() {
    console(
        console -> {
          await(console, "for broker 903");
          assertThatCode(this::stopBroker).doesNotThrowAnyException();
          await(console, "state unknown");
          assertThat(console.press()).doesNotContain("recovering");
        },
        "--read-only",
        "--broker-shell",
        SHELL);

    assertThat(remembered()).isEmpty();
  }

  @Test
  void typed_shell_that_fails_gives_its_reason() {
    console(console ->
        assertThat(console.press("p", "^u", "ls /no-such-{host}", "enter")).contains("Host b1"));
  }
}
