package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.ThemeFile;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A number sign after a value, and lines that ran together. */
final class ConfigCommentsTest {
  private static final String CONFIG = "config/kafka-recovery-console/config.properties";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "salvage-dir=@saved # the large disk",
        "salvage-dir=@saved\t#large",
        "salvage-dir=\"@saved\" # \"large\"",
        "salvage-dir=# none yet",
        "cluster.x.name=prod # the main one",
        "cluster.x.progress-user ops # since May",
        "salvage-dir=@saved theme=light",
        "salvage-dir=@saved\\\n  cluster.x.read-only=true"
      })
  void ambiguous_value_is_refused_with_its_line_and_key(String line) {
    rig.file(CONFIG, "# a comment \\\n\n" + line);
    Rig.Run run = rig.run(UncleanRecoveryCommand::new, "--show-replica-info");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains(CONFIG, "line 3", line.split("[= ]", -1)[0], "quotes");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "journal|\"/a #1\"|/a #1",
        "journal|/a \\#1|/a #1",
        "journal|/a#1|/a#1",
        "journal|/mnt/theme=dark|/mnt/theme=dark",
        "journal|@disk #1|@disk #1",
        "name|Payments #2|Payments #2"
      })
  void number_sign_that_is_meant_stays(String setting, String written, String value) {
    rig.file("disk #1", "");
    rig.file(CONFIG, "cluster.x." + setting + "=" + written);
    assertThat(new ConfigFile(rig.variables).byCluster(setting))
        .containsEntry("x", value.replace("@", folder + "/"));
  }

  @Test
  void saved_value_reads_back() {
    new ConfigFile(rig.variables).save("a #1", "progress-user", "ops # 2");
    assertThat(new ConfigFile(rig.variables).byCluster("progress-user"))
        .containsEntry("a #1", "ops # 2");
  }

  @Test
  void comment_after_a_colour_is_dropped() {
    rig.file("a.properties", "palette.red = #ff0000 # warm\nloss.fg=red #loud\nloss.style=# none");
    rig.file("b.properties", "loss.fg=#ff0000");
    assertThat(ThemeFile.find(folder, "a").style(Role.LOSS))
        .isEqualTo(ThemeFile.find(folder, "b").style(Role.LOSS));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kubectl logs -l name=kafka-{id}",
        "logs {id} token=abc",
        "logs {id} theme : dark",
        "logs {id} --metrics-url x",
        "ssh {host} 'a \"b\" journal=c' # d"
      })
  void saved_command_reads_back(String command) {
    new ConfigFile(rig.variables).save("x", "broker-log-command", command);
    assertThat(new ConfigFile(rig.variables).byCluster("broker-log-command"))
        .containsEntry("x", command);
  }

  @Test
  void label_selector_saved_by_an_earlier_release_is_accepted() {
    rig.file(CONFIG, "cluster.x.broker-log-command=kubectl logs -l name=kafka-{id}");
    assertThat(new ConfigFile(rig.variables).byCluster("broker-log-command"))
        .containsEntry("x", "kubectl logs -l name=kafka-{id}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "broker-log|3=/a|4=/b|4=/b; 3=/a|false",
        "broker-shell|ssh {host}|4=env|ssh {host}; 4=env|false",
        "broker-shell|4=env|ssh {host}|ssh {host}; 4=env|false",
        "broker-log|3=/a|3=/a|3=/a|false",
        "broker-log|3=/a|3=/b|3=/b|true",
        "broker-log|/a|3=/b|3=/b|true",
        "broker-log|3=/a # old|4=/b|4=/b|true",
        "read-only|maybe|true|true|true"
      })
  void repeated_key_is_combined_or_reported(
      String setting, String first, String second, String value, boolean reported) {
    rig.file(CONFIG, "cluster.x.%1$s=%2$s\ncluster.x.%1$s=%3$s".formatted(setting, first, second));
    assertThat(new ConfigFile(rig.variables).byCluster(setting)).containsEntry("x", value);
    Rig.Run run = rig.recovery("--show-replica-info");
    assertThat(run.status()).isZero();
    assertThat(run.err().contains(CONFIG + ", line 1")).isEqualTo(reported);
  }
}
