package dev.kafkarecovery.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.cli.RecoveryLab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What released versions of the lab offered, on real clusters. */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
class ReleasedLabIT {

  /** The third release has the example of the second. */
  @ParameterizedTest
  @ValueSource(strings = {"d4ff8ef", "0f21550", "654577f0"})
  void documented_example_runs(String release, @TempDir Path dir) throws Exception {
    ReleasedExample.Result result = new ReleasedExample(release, List.of("lab.*")).run(dir);
    assertThat(result.expected().partitions()).hasSize(Scenario.LOST_ISR.defaultPartitions());
    assertThat(result.tool().stdout()).contains("orders.events");
  }

  @Test
  void slow_recovery_runs_on_a_started_lab_and_says_what_waiting_keeps() {
    try (Lab lab = Lab.start(Scenario.SLOW_RECOVERY.fit(LabSpec.defaults()), Progress.silent())) {
      Expected expected = Scenario.SLOW_RECOVERY.run(lab, Progress.silent(), 24);
      assertThat(lab.isSlowed(3)).isTrue();
      assertThat(first(expected, "billing.invoices").waiting().heals()).isTrue();
      Expected.Waiting archive = first(expected, "orders.archive").waiting();
      assertThat(archive.lastInSync()).isEqualTo(4);
      assertThat(archive.logEndOffsets()).containsEntry(3, 130L).containsEntry(4, 170L);
      assertThat(archive.lostByElectingNow()).isEqualTo(70);
    }
  }

  @Test
  void diverged_says_where_logs_start_and_are_cut() {
    LabSpec spec = Scenario.DIVERGED.fit(LabSpec.defaults().withOneJvm(true));
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      Expected.Diverged trail =
          first(Scenario.DIVERGED.run(lab, Progress.silent()), "audit.trail").diverged();
      assertThat(trail.logStartOffsets()).isEqualTo(Map.of(1, 110L, 2, 0L, 3, 0L));
      assertThat(trail.cutTo())
          .containsEntry(1, Map.of(2, 0L, 3, 0L))
          .containsEntry(2, Map.of(1, 110L, 3, 100L));
    }
  }

  @Test
  void console_command_replaces_the_console(@TempDir Path dir) throws Exception {
    Path script =
        Files.writeString(dir.resolve("console"), "#!/bin/sh\necho \"$@\" > \"$0.out\"\nexit 7\n");
    assertThat(script.toFile().setExecutable(true)).isTrue();
    assertThat(RecoveryLab.execute(System.err, "--scenario=none", "--console-command=" + script))
        .isEqualTo(7);
    assertThat(dir.resolve("console.out"))
        .content()
        .startsWith("--bootstrap-server 127.0.0.1:")
        .contains("--broker-shell env");
  }

  @Test
  void another_terminal_finds_the_lab_of_an_open_console(@TempDir Path dir) throws Exception {
    Path launcher = Path.of(System.getProperty("recovery.home"), "bin", "recovery-lab");
    Path script =
        Files.writeString(
            dir.resolve("console"), "#!/bin/sh\nexec '%s' broker kill 4\n".formatted(launcher));
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Path temporary = Files.createDirectory(dir.resolve("tmp"));
    ProcessBuilder lab =
        new ProcessBuilder(launcher.toString(), "--scenario=none", "--console-command=" + script)
            .redirectErrorStream(true)
            .redirectOutput(dir.resolve("out").toFile());
    lab.environment().put("TMPDIR", temporary.toString());

    assertThat(lab.start().waitFor()).as(() -> contentOf(dir.resolve("out").toFile())).isZero();
    assertThat(temporary).isEmptyDirectory();
  }

  @Test
  void a_console_leaves_a_running_lab_in_its_folder_alone(@TempDir Path dir) throws Exception {
    Path launcher = Path.of(System.getProperty("recovery.home"), "bin", "recovery-lab");
    LabSpec spec =
        LabSpec.defaults().withOneJvm(true).withDir(dir.resolve("kafka-recovery-lab-console"));
    try (Lab running = Lab.start(spec, Progress.silent())) {
      ProcessBuilder console =
          new ProcessBuilder(launcher.toString(), "--scenario=none", "--console-command=true");
      console.environment().put("TMPDIR", dir.toString());

      assertThat(console.start().waitFor()).isEqualTo(2);
      assertThat(running.isRunning()).isTrue();
    }
  }

  private static ExpectedPartition first(Expected expected, String topic) {
    return expected.partitions().stream()
        .filter(one -> one.topic().equals(topic))
        .findFirst()
        .orElseThrow();
  }
}
