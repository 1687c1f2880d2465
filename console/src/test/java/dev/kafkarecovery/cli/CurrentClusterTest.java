package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.output.ExitStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Which cluster a command works on. */
final class CurrentClusterTest {
  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void configure() throws IOException {
    rig = new Rig(folder);
    rig.variables.put("BARE", "");
    rig.variables.put("XDG_CONFIG_HOME", folder.toString());
    Files.writeString(
        Files.createDirectories(folder.resolve("kafka-recovery-console"))
            .resolve("config.properties"),
        "cluster.prod.bootstrap-server=p:1\ncluster.prod.broker-shell=ssh {host}\ncluster.test.bootstrap-server=t:1\ncluster.AbC123.theme=light\n");
  }

  private List<String> settings(String... arguments) {
    UncleanRecoveryCommand command = new UncleanRecoveryCommand(rig.environment());
    CommandLine line =
        CommandModels.released(command)
            .setDefaultValueProvider(new ConfigFile(rig.variables, arguments));
    var unused = line.parseArgs(arguments);
    return Stream.of("--cluster", "--bootstrap-server", "--broker-shell")
        .map(name -> "" + line.getCommandSpec().findOption(name).<Object>getValue())
        .toList();
  }

  @Test
  void the_option_goes_before_the_variable_and_that_before_the_file() {
    assertThat(rig.run(ClustersCommand::new, "--use=prod").status()).isZero();
    assertThat(settings()).containsExactly("prod", "p:1", "[ssh {host}]");

    rig.variables.put(ConfigFile.VARIABLE, "test");
    assertThat(settings()).containsExactly("test", "t:1", "[]");
    assertThat(settings("--cluster=prod")).startsWith("prod", "p:1");
  }

  @Test
  void a_typed_address_takes_nothing_from_the_current_cluster() {
    rig.variables.put(ConfigFile.VARIABLE, "prod");
    assertThat(settings("--bootstrap-server=other:1")).containsExactly("null", "other:1", "[]");
    assertThat(settings("--kubernetes=kafka")).containsExactly("null", "null", "[]");
  }

  @Test
  void only_clusters_with_an_address_can_be_chosen() {
    rig.variables.put(ConfigFile.VARIABLE, "gone");
    assertThat(rig.run(ClustersCommand::new, "--names").out().lines())
        .containsExactly("prod", "test");
    assertThat(rig.run(ClustersCommand::new, "--use=AbC123").status()).isEqualTo(2);
    assertThat(rig.recovery("--show-replica-info").status()).isEqualTo(2);
  }

  @Test
  void a_current_cluster_that_is_gone_does_not_stop_a_command_with_an_address() {
    rig.variables.remove("BARE");
    Rig.Run without = rig.run(SalvageCommand::new, "segments");
    rig.variables.put(ConfigFile.VARIABLE, "gone");

    assertThat(without.status()).as(without.err()).isNotEqualTo(ExitStatus.USAGE);
    assertThat(rig.run(SalvageCommand::new, "segments")).isEqualTo(without);
  }
}
