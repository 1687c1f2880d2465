package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cli.output.DebugLogFile;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code --debug-log} holds, and what it must not. */
@Isolated
final class DebugLogTest {
  private static final String SECRET = "zq7xw9kj";
  private static final String LOG = "--debug-log=@debug.log";

  @TempDir private Path folder;
  private Rig rig;

  @BeforeEach
  void set_up() {
    rig = new Rig(folder);
    rig.fake.put(partition("orders", 0).alive(1, "0:7").dead(3).isr(3));
  }

  @Test
  void election_is_logged_from_version_to_exit_status() throws IOException {
    Rig.Run run =
        rig.recovery(
            "--all-offline-partitions", "--automated-recovery", "--yes", "--lost-brokers=3", LOG);
    assertThat(run.status()).isZero();
    assertThat(rig.read("debug.log"))
        .containsSubsequence(
            "kafka-clients",
            "--lost-brokers=3",
            "ElectionOperation",
            "run-started",
            "ElectionOperation",
            "exit status 0");
    assertThat(
            PosixFilePermissions.toString(
                Files.getPosixFilePermissions(folder.resolve("debug.log"))))
        .isEqualTo("rw-------");
    assertThat(DebugLog.enabled()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kafka-recovery-console",
        "kafka-elect-leaders.sh --path-to-json-file=@none",
        "kafka-repair check",
        "kafka-salvage list @none",
        "kafka-salvage produce @none --to-topic=t"
      })
  void every_command_appends_to_it(String line) {
    rig.recovery("--show-replica-info", LOG);
    rig.variables.put("BARE", "");
    String[] words = (line + " " + LOG).split(" ", 2);
    rig.run(ReleaseCase.command(words[0]), words[1].split(" ", -1));
    assertThat(rig.read("debug.log"))
        .containsSubsequence("exit status 0", words[0].replace(".sh", ""), "exit status 2");
  }

  @Test
  void unexpected_exception_has_its_stack_trace_but_not_the_data_that_it_quotes() {
    rig.fake.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          try {
            var unused = Integer.parseInt(SECRET);
          } catch (NumberFormatException e) {
            throw new IllegalStateException(e);
          }
        });
    assertThat(rig.recovery("--show-replica-info", LOG).status()).isEqualTo(1);
    assertThat(rig.read("debug.log"))
        .containsSubsequence(
            "IllegalStateException", "DebugLogTest.java", "NumberFormatException", "parseInt")
        .doesNotContain(SECRET);
  }

  @Test
  void failed_requests_and_shells_are_logged_without_secrets() throws IOException {
    rig.clusters = KafkaCluster::open;
    rig.file("refuse", "echo \"cannot use $*\" >&2; exit 1");
    rig.file(
        "client",
        """
        security.protocol=SASL_PLAINTEXT
        sasl.mechanism=PLAIN
        sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="ops" password="%s1";
        """
            .formatted(SECRET));
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      String address = "127.0.0.1:" + notListening.getLocalPort();
      rig.recovery(
          "--show-replica-info",
          "--bootstrap-server",
          address,
          "--recovery-duration-ms=3000",
          "--command-config=@client",
          "--broker-shell=3=sh @refuse -pw " + SECRET + "2",
          LOG);
      assertThat(rig.read("debug.log"))
          .contains(" to " + address, "UNREACHABLE", "started sh", "cannot use")
          .doesNotContain(SECRET);
    }
  }

  @Test
  void records_are_not_logged() {
    rig.variables.put("BARE", "");
    Rig.Run run =
        rig.run(
            SalvageCommand::new,
            "print",
            "src/test/resources/releases/654577f0/salvage",
            "--limit=1",
            LOG);
    assertThat(run.tree().get("value").asText()).isNotEmpty();
    assertThat(rig.read("debug.log"))
        .contains("exit status 0")
        .doesNotContain(run.tree().get("value").asText());
  }

  @ParameterizedTest
  @ValueSource(strings = {"plan.json", "missing/debug.log", "."})
  void unusable_file_is_refused_before_anything_is_sent(String name) {
    rig.file("plan.json", "{}");
    Rig.Run run =
        rig.recovery(
            "--all-offline-partitions", "--automated-recovery", "--yes", "--debug-log=@" + name);
    assertThat(run.status()).isEqualTo(2);
    assertThat(run.err()).contains("debug log");
    assertThat(rig.nothingSent()).isTrue();
    assertThat(rig.read("plan.json")).isEqualTo("{}");
  }

  @Test
  void fault_that_the_console_outlives_is_logged() throws IOException {
    RestoreRig incident = new RestoreRig(Files.createDirectory(folder.resolve("console")));
    incident.leaveRecordsOnDisk();
    HeadlessConsole console = incident.rig.console("--log-dirs", "@disk");
    console.select("Save up to");
    console.press("c");
    incident.rig.cluster.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          throw new IllegalStateException("a bug");
        });
    DebugLogFile log = DebugLogFile.open(folder.resolve("debug.log"));
    try (log) {
      console.press("y");
    }
    assertThat(rig.read("debug.log"))
        .containsSubsequence(
            "the operation failed", "IllegalStateException: a bug", "DebugLogTest.java");
  }

  @Test
  void warning_of_kafka_has_the_key_in_place_of_the_value() {
    rig.clusters = KafkaCluster::open;
    rig.file(
        "client",
        "client.id=recovery\nsecurity.protocol=SSL\nssl.truststore.location=/" + SECRET + "3");
    rig.recovery(
        "--show-replica-info",
        "--bootstrap-server",
        "127.0.0.1:1",
        "--command-config=@client",
        LOG);
    assertThat(rig.read("debug.log"))
        .contains("kafka-unclean-recovery")
        .containsPattern("(WARN|ERROR).*<ssl.truststore.location>")
        .doesNotContain(SECRET);
  }

  @Test
  void a_verdict_is_logged_once_with_its_inputs() {
    rig.verb("partitions --lost-brokers=3", LOG);

    assertThat(rig.read("debug.log").lines().filter(line -> line.contains("verdict on node 3")))
        .singleElement()
        .asString()
        .contains("UNKNOWN", "DISK_NOT_READ", "live=[1]", "offline=[orders-0]", "lost=[3]");
  }
}
