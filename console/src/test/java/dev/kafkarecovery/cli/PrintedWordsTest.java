package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names and paths on their way from a printed command, through a shell, into a tool. */
final class PrintedWordsTest {
  private static final List<String> NAMES =
      List.of(
          "grüße",
          "注文 😀",
          "it's \"$HOME\" `id` \\n %s !1 *",
          "ü 'a' \"b\" \\n %s",
          "a\tb\033[2J\u202e",
          "two\nlines\n",
          "nul\0",
          "\ufdd0n",
          "--yes",
          "-h",
          "");

  @TempDir private Path folder;

  private String shell(String shell, String script, Map<String, String> variables)
      throws IOException {
    Files.writeString(folder.resolve("script"), script);
    ProcessBuilder builder = new ProcessBuilder(shell, "script").directory(folder.toFile());
    builder.environment().keySet().removeIf(name -> name.matches("LC_.*|LANG|XDG_.*"));
    builder.environment().putAll(variables);
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"bash", "sh"})
  void printed_command_settles_any_group(String shell) throws IOException {
    OperationRig rig = new OperationRig(folder);
    rig.cluster.put(partition("orders", 0).dead(3).alive(1, "0:100").isr(3));
    NAMES.forEach(name -> rig.cluster.repairs().unchecked.put(name, "share"));
    rig.recover();
    rig.tools.ascii = true;
    String printed = command(rig);
    String arguments =
        shell(
            shell,
            printed.replace("bin/kafka-recovery repair", "printf '%s\\0'"),
            Map.of("LC_ALL", "C"));
    Rig.Run run = rig.tools.run(RepairCommand::new, (arguments + "--yes").split("\0", -1));
    assertThat(run.status()).as("%s", run).isZero();
    assertThat(rig.tools.run(RepairCommand::new, "check", "--output=json").out())
        .as("%s", run)
        .doesNotContain("GROUPS_UNCHECKED");
  }

  private static String command(OperationRig rig) {
    return rig.tools
        .run(RepairCommand::new, "check")
        .out()
        .lines()
        .filter(line -> line.contains("--group"))
        .map(line -> line.substring(line.indexOf("bin/kafka-recovery repair")))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void a_pipe_is_not_named_again() {
    assertThat(Words.clientProperties(Path.of("/dev/fd/63"))).startsWith("\"${COMMAND_CONFIG:?");
    assertThat(Words.clientProperties(Path.of("/dev/shm/client"))).isEqualTo("/dev/shm/client");
  }

  @Test
  void path_that_starts_with_a_dash_is_no_option() {
    assertThat(Words.path(Path.of("-saved"))).isEqualTo("./-saved");
  }

  /** The second locale is not installed. Java's home directory is not the shell's. */
  @ParameterizedTest
  @ValueSource(strings = {"LC_ALL=C", "LANG=xx_XX.UTF-8"})
  void launcher_opens_a_typed_path_and_prints_a_command_that_opens_another(String locale)
      throws IOException {
    String script =
        """
        mkdir -p lib grüße
        cp -R "$CHECKOUT/bin" . && touch lib/console-1.jar
        cp "$CHECKOUT/console/src/test/resources/releases/0f21550/snapshot.json" grüße/
        export %s HOME=$PWD/other KAFKA_RECOVERY_OPTS=-Duser.home=$PWD
        bin/kafka-unclean-recovery.sh --snapshot grüße/snapshot.json --all-offline-partitions \\
          --manual-recovery-output-file "$PWD/grüße/der plän" >out
        printed=$(sed -n 's/ --bootstrap-server.*//; s/.*--path-to-json-file //p' out)
        eval "grep -q designatedLeader $printed" && echo found
        [[ $LC_ALL != C ]] || LC_ALL=C grep -c '[^ -~]' out
        """
            .formatted(locale);
    String output =
        shell(
            "bash",
            script,
            Map.of(
                "CHECKOUT", System.getProperty("recovery.home"),
                "JAVA_HOME", System.getProperty("java.home"),
                "KAFKA_RECOVERY_CLASSPATH", System.getProperty("java.class.path")));
    assertThat(output).endsWith(locale.equals("LC_ALL=C") ? "found\n0\n" : "found\n");
  }
}
