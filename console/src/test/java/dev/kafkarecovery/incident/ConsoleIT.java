package dev.kafkarecovery.incident;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.store.SnapshotFile;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console in a real terminal, over a saved snapshot. */
final class ConsoleIT {
  private static final String TITLE = "KAFKA RECOVERY";
  private static final String GROUP = "3 was last in sync";

  @TempDir private Path folder;
  private String command;

  @BeforeEach
  void save_a_snapshot() {
    FakeCluster fake = new FakeCluster(Clock.systemUTC());
    for (int i = 0; i < 40; i++) {
      fake.put(partition("orders", i).alive(1, "0:100").alive(2, "0:90").dead(3).isr(3));
    }
    Path file = folder.resolve("snapshot.json");
    SnapshotFile.write(file, fake.snapshot(Targets.ALL_OFFLINE, Duration.ZERO), false);
    command = Shell.CONSOLE + " --snapshot " + file;
  }

  private Shell shown() {
    return new Shell(folder).start(command).await(GROUP);
  }

  @Test
  void keys_paste_sizes_and_ctrl_z_work_and_the_terminal_comes_back() {
    try (Shell shell = shown()) {
      shell.paste("qqq").press("Tab").press("Enter").await("orders-0");
      shell.resize(50, 10).await("The window is too small");
      shell.resize(1, 1).resize(120, 40).await(GROUP);
      shell.press("C-z").await("Stopped");
      shell.asBefore();
      shell.type("clear; fg; echo ended=$?").press("Enter").await(GROUP).await("orders-0");
      shell.type("q").await("ended=0");
    }
  }

  @ParameterizedTest
  @CsvSource({"C-c,130", "TERM,143", "HUP,129", "KILL,137"})
  void whatever_ends_it_gives_the_terminal_back_and_shows_in_the_status(String how, int status) {
    try (Shell shell = shown()) {
      if (how.startsWith("C-")) {
        shell.press(how);
      } else {
        Shell.sh("kill -s %s %s".formatted(how, shell.java()));
      }
      shell.await("status=" + status);
      assertThat(shell.screen().contains("The console was killed.")).isEqualTo(status == 137);
      assertThat(shell.screen()).doesNotContain(TITLE);
    }
  }

  @Test
  void ctrl_c_while_it_connects_ends_it() {
    try (Shell shell = new Shell(folder)) {
      shell.start(Shell.CONSOLE + " --bootstrap-server 127.0.0.1:1").await(TITLE);
      shell.press("C-c").await("status=130");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "'%s > @out',needs a terminal",
    "'%s < /dev/null > @out',needs a terminal",
    "'TERM=dumb %s',TERM is dumb",
  })
  void without_a_usable_terminal_it_says_so_in_one_line_and_ends_with_2(String how, String said) {
    Path errors = folder.resolve("errors");
    try (Shell shell = new Shell(folder)) {
      shell.start(how.formatted(command).replace("@", folder + "/") + " 2> " + errors);
      shell.await("status=2");
      assertThat(errors).content().hasLineCount(1).contains(said).doesNotContain("\u001b");
      assertThat(Tool.text(folder.resolve("out"))).isEmpty();
    }
  }
}
