package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.ThemeFile;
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
}
