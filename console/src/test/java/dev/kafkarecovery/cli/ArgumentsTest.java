package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.ProgressOptions;
import dev.kafkarecovery.kafka.KafkaCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Options, the files that they name, and the configuration file. */
final class ArgumentsTest {
  private static final String CONFIG = "config/kafka-recovery-console/config.properties";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
    rig.fake.put(partition("a", 0).dead(1).alive(2, "0:100").isr(1));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--all-offline-partitions|at least one of --show-replica-info",
        "--automated-recovery --yes|specify the partitions: --all-offline-partitions",
        "--all-offline-partitions --path-to-json-file x --show-replica-info|mutually exclusive",
        "--all-offline-partitions --automated-recovery --manual-recovery-output-file"
            + " @x|are mutually exclusive",
        "--all-offline-partitions --automated-recovery|no terminal for the"
            + " confirmation: add --yes",
        "--all-offline-partitions --automated-recovery --yes --read-only|--read-only refuses",
        "--restore-order @j --yes --read-only|--read-only refuses",
        "--restore-order @j --show-replica-info|--restore-order cannot be combined with"
            + " other actions",
        "--restore-order @none --yes|none cannot be read: it does not exist",
        "--restore-order @broken.json --yes|broken.json is not a journal",
        "--show-replica-info --recovery-duration-ms 0|--recovery-duration-ms must be at least 1",
        "--show-replica-info --recovery-duration-ms soon|--recovery-duration-ms",
        "--all-offline-partitions --automated-recovery --yes --recovery-election-attempts -1|--recovery-election-attempts",
        "--all-offline-partitions --automated-recovery --yes --max-loss -1|--max-loss",
        "--all-offline-partitions --automated-recovery --yes --lost-brokers one|--lost-brokers",
        "--all-offline-partitions --automated-recovery --yes --wait 10m|--wait needs --jmx, --metrics-url or --addon",
        "--all-offline-partitions --automated-recovery --yes --wait soon|write 90s, 10m",
        "--all-offline-partitions --automated-recovery --yes --jmx nonsense:|--jmx",
        "--all-offline-partitions --automated-recovery --yes --journal @no/j|the"
            + " directory no does not exist",
        "--show-replica-info --wait 10m|--wait needs --automated-recovery",
        "--show-replica-info --output xml|--output",
        "--show-replica-info --frobnicate|--frobnicate",
        "--show-replica-info extra|extra",
        "--snapshot @s --automated-recovery --all-offline-partitions|elections need a"
            + " live cluster",
        "--snapshot @s --show-replica-info|s cannot be read: it does not exist",
        "--show-replica-info --path-to-json-file @none.json|none.json cannot be read",
        "--show-replica-info --path-to-json-file @broken.json|broken.json, line 2, column 1: not JSON",
        "--all-offline-partitions --manual-recovery-output-file @broken.json|--overwrite replaces it",
        "--all-offline-partitions --manual-recovery-output-file @no/plan|the directory"
            + " no does not exist",
        "--show-replica-info --bootstrap-server host|must be host:port",
        "--show-replica-info --bootstrap-server a:1,,b:2|must be host:port",
        "--show-replica-info --bootstrap-server a:65536|not between 1 and 65535",
        "--show-replica-info --command-config @none|--command-config: none does not exist",
      })
  void wrong_option_or_file_gives_one_clear_sentence_and_status_2(String line, String sentence) {
    rig.file("broken.json", "{\"partitions\":[{\"topic\":\"a\",\"partition\":0}\n{}]}");
    Rig.Run run = rig.recovery(line.split(" "));
    assertThat(run.status()).as(run.err()).isEqualTo(2);
    assertThat(run.err().lines()).last().asString().contains(sentence);
    assertThat(rig.nothingSent()).isTrue();
  }

  @Test
  void without_an_address_the_option_is_named() {
    rig.variables.put("BARE", "");
    Rig.Run run = rig.recovery("--show-replica-info");
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .startsWith("--bootstrap-server is required")
        .contains("--kubernetes")
        .hasLineCount(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "sasl.mechanism=PLAIN~security.protocol=SASL_SSL~sasl.jaas.config=org.Login required password=\"hunter2\"|2",
        "ssl.key.password=hunter2\\u00zz|2",
        "security.protocol=SSL~ssl.keystore.password=hunter2~ssl.keystore.location=/none|2",
        "sasl.password=hunter2|1",
      })
  void no_secret_of_a_file_or_variable_shows_up(String properties, int status) {
    rig.file("client.properties", properties.replace('~', '\n'));
    rig.file("password", "hunter2\n");
    rig.variables.put(ProgressOptions.PASSWORD_VARIABLE, "hunter2");
    rig.clusters = KafkaCluster::open;
    for (String more : new String[] {"--jmx=1", "--jmx=1=127.0.0.1:1", "--verbose"}) {
      Rig.Run run =
          rig.recovery(
              "--bootstrap-server",
              "127.0.0.1:1",
              "--command-config",
              "@client.properties",
              "--progress-user=ops",
              "--progress-password-file=@password",
              "--recovery-duration-ms=100",
              "--show-replica-info",
              more);
      assertThat(run.status()).as(run.err()).isEqualTo(status);
      assertThat(run.out() + run.err()).isNotEmpty().doesNotContain("hunter2");
    }
  }

  /** {@code --command-config <(vault ...)} is empty the second time. */
  @Test
  void client_properties_may_be_a_pipe_that_can_be_read_once() {
    rig.file("client.properties", "client.id=me");
    ConnectionOptions options =
        CommandLine.populateCommand(
            new ConnectionOptions(),
            "--bootstrap-server=b:1",
            "--command-config=" + folder.resolve("client.properties"));
    options.properties().clear();
    rig.file("client.properties", "");
    assertThat(options.properties()).containsEntry("client.id", "me");
  }

  @Test
  void settings_of_the_configuration_are_defaults_of_options() {
    rig.file(
        CONFIG,
        """
        bootstrap-server=all:1
        journal=@all.jsonl
        cluster.prod.eu.bootstrap-server=prod:2
        cluster.prod.eu.command-config=@prod.properties
        """);
    rig.file("prod.properties", "client.id=me");
    rig.variables.put("BARE", "");
    assertThat(rig.recovery("--show-replica-info").status()).isZero();
    assertThat(rig.client).containsEntry("bootstrap.servers", "all:1").hasSize(1);
    assertThat(
            rig.recovery(
                    "--cluster=prod.eu",
                    "--all-offline-partitions",
                    "--automated-recovery",
                    "--yes")
                .status())
        .isZero();
    assertThat(rig.client)
        .containsEntry("bootstrap.servers", "prod:2")
        .containsEntry("client.id", "me");
    assertThat(rig.files()).contains("all.jsonl");
    rig.recovery("--cluster", "prod.eu", "--bootstrap-server", "typed:3", "--show-replica-info");
    assertThat(rig.client).containsEntry("bootstrap.servers", "typed:3");
  }

  @Test
  void option_given_again_does_not_switch_off_what_the_configuration_switches_on() {
    rig.file(CONFIG, "read-only=true");
    String[] line = {"--all-offline-partitions", "--automated-recovery", "--yes"};
    assertThat(rig.recovery(line).err()).contains("--read-only refuses");
    assertThat(rig.recovery(line[0], line[1], line[2], "--read-only").err())
        .contains("--read-only refuses");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "colour=red||unknown setting colour; valid settings are addon,",
        "cluster.prod.colour=red||unknown setting cluster.prod.colour",
        "cluster.prod.theme=dark|--cluster test|has no cluster test; configured clusters: prod",
        "theme=\\u00zz||malformed",
      })
  void mistake_in_the_configuration_is_named_with_its_file(
      String text, String options, String sentence) {
    rig.variables.put("BARE", "");
    rig.file(CONFIG, text);
    Rig.Run run =
        rig.recovery(("--show-replica-info " + (options == null ? "" : options)).split(" "));
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err().lines()).singleElement().asString().contains(CONFIG, sentence);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--help", "-h", "--version"})
  void help_works_with_a_broken_configuration(String option) {
    rig.variables.put("BARE", "");
    rig.file(CONFIG, "colour=red");
    Rig.Run run = rig.recovery(option);
    assertThat(run.status()).isZero();
    assertThat(run.err()).isEmpty();
    assertThat(run.out()).contains(option.equals("--version") ? "Kafka Recovery" : "Exit status");
  }
}
