package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No argument of a user's shell command is printed or stored. */
final class ShellSecretsTest {
  private static final String SECRET = "zq7xw9kj";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
    rig.fake.put(partition("orders", 0).alive(1, "0:7").dead(3).isr(3));
    rig.file("refuse", "echo \"cannot use $* $PASS\" >&2; exit 1");
  }

  private String nextCommand(String... options) {
    Rig.Run run = rig.run(RepairCommand::new, options);
    assertThat(run.toString()).doesNotContain(SECRET);
    return run.tree().findValue("command").asText();
  }

  /** The arguments that a shell gives to a printed command, one on each line. */
  private static String arguments(String command, Map<String, String> variables) throws Exception {
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + command);
    builder.environment().putAll(variables);
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "sh @refuse -pw zq7xw9kj {id}",
        "sh @refuse -pzq7xw9kj",
        "sh @refuse --login=ops:zq7xw9kj",
        "PASS=zq7xw9kj sh @refuse",
        "'login zq7xw9kj'"
      })
  void failing_command_shows_no_secret(String command) {
    for (String option : new String[] {"--broker-shell", "--broker-log-command"}) {
      Rig.Run run =
          rig.recovery(
              "--all-offline-partitions",
              "--show-replica-info",
              "--save-snapshot=@snapshot",
              "--overwrite",
              "--broker-log=3=/server.log",
              option + "=3=" + command);
      assertThat(run.out() + run.err()).contains("***").doesNotContain(SECRET);
    }
    assertThat(rig.files()).allSatisfy(file -> assertThat(rig.read(file)).doesNotContain(SECRET));
  }

  @Test
  void next_command_runs_only_once_the_variable_is_set() throws Exception {
    String shell = "env PIN=" + SECRET;
    String next = nextCommand("check", "--output=json", "--broker-shell", shell);
    assertThat(arguments(next, Map.of())).isEmpty();
    assertThat(arguments(next, Map.of("BROKER_SHELL", shell)))
        .contains("--broker-shell\n" + shell + "\n");
  }

  @Test
  void command_without_arguments_is_repeated() throws Exception {
    String next =
        nextCommand("check", "--output=json", "--broker-shell=3=env", "--connect-via=env");
    assertThat(arguments(next, Map.of()))
        .contains("--broker-shell\n3=env\n", "--connect-via\nenv\n");
  }

  @Test
  void configured_command_is_left_to_the_configuration() {
    rig.file(
        "config/kafka-recovery-console/config.properties",
        "broker-shell=env A=%1$s\nconnect-via=env A=%1$s".formatted(SECRET));
    assertThat(nextCommand("check", "--output=json"))
        .doesNotContain("--broker-shell", "--connect-via");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--broker-shell|login|-p|zq7xw9kj",
        "--broker-shell|login|zq7xw9kj",
        "--broker-shel|login zq7xw9kj",
        "--broker-shel=login zq7xw9kj",
        "--journal|--connect-via=login zq7xw9kj"
      })
  void mistyped_option_shows_no_secret(String arguments) {
    Rig.Run run = rig.recovery(arguments.split("\\|", -1));
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).doesNotContain(SECRET);
  }

  @Test
  void shell_that_was_saved_for_the_cluster_id_is_used_and_left_to_the_configuration() {
    rig.file("login", "echo saved-shell-ran >&2; exit 1");
    rig.file(
        "config/kafka-recovery-console/config.properties",
        "cluster.%s.broker-shell=sh @login %s".formatted(FakeCluster.ID, SECRET));
    assertThat(nextCommand("check", "--output=json")).doesNotContain("--broker-shell");
    assertThat(rig.run(RepairCommand::new, "check").out()).contains("saved-shell-ran");

    assertThat(rig.run(SalvageCommand::new, "collect", "@saved").err())
        .contains("broker 3")
        .doesNotContain("--log-dirs", SECRET);
  }
}
