package dev.kafkarecovery.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BootTest {
  @ParameterizedTest
  @CsvSource({
    "killed,                       9000, 1000, 9900, 9900, true",
    "rebooted,                       50, 1000, 9900, 9900, false",
    "rebooted with a clock behind,  400, 1000, 9900, 9900, false",
    "volume from another host,     9000, 9950, 9900, 9900, false",
    "copied with its times,        9000, 1000, 9900, 9990, false",
    "written in the future,        9000, 1000, 10500, 10500, false"
  })
  void power_cut_is_ruled_out_only_for_a_file_of_this_boot(
      String state, long uptime, long attached, long modified, long changed, boolean expected) {
    assertThat(Boot.of("id", 10_000, uptime, attached, modified, changed).wroteFile())
        .as(state)
        .isEqualTo(expected);
  }

  @Test
  void shell_sees_the_boot_that_is_seen_here(@TempDir Path folder) throws IOException {
    Path file = Files.createFile(folder.resolve("a 'file'"));
    try (ShellHost shell = new ShellHost(ShellCommand.parse(Shells.PLAIN))) {
      assertThat(shell.boot(file)).isEqualTo(Host.local().boot(file));
      assertThat(shell.boot(folder.resolve("none")).wroteFile()).isFalse();
    }
  }
}
