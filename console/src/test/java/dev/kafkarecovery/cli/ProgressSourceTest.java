package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Finding, saving and failing sources of log recovery progress, with an exporter on loopback. */
@Execution(ExecutionMode.CONCURRENT)
final class ProgressSourceTest {
  private static final String CONFIG = "config/kafka-recovery-console/config.properties";
  @TempDir private Path folder;
  private Rig rig;
  private HttpServer exporter;
  private String address;
  private volatile int status = 200;
  private volatile String page =
      "kafka_server_kafkaserver_brokerstate 2\nkafka_log_logmanager_remaininglogstorecover{dir=\"/d\"} 50\n";

  @BeforeEach
  void start() throws IOException {
    rig = new Rig(folder);
    rig.fake.put(partition("foo", 0).alive(1, "5:90").dead(3).isr(3));
    exporter = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    exporter.setExecutor(task -> new Thread(task).start());
    exporter.createContext(
        "/metrics",
        exchange -> {
          exchange.sendResponseHeaders(status, 0);
          exchange.getResponseBody().write(page.getBytes(StandardCharsets.UTF_8));
          exchange.close();
        });
    exporter.start();
    address = "127.0.0.1:" + exporter.getAddress().getPort();
  }

  @AfterEach
  void stop() {
    exporter.stop(0);
  }

  private String url() {
    return "3=http://" + address + "/metrics";
  }

  private Rig.Run waitFor(String... more) {
    return rig.recovery(
        Stream.concat(
                Stream.of(
                    "--all-offline-partitions", "--automated-recovery", "--yes", "--wait=1ms"),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private void console(Consumer<HeadlessConsole> user) {
    rig.terminal = true;
    rig.variables.put("TERM", "xterm");
    Rig.Run run =
        rig.run(environment ->
            new ConsoleCommand(
                environment,
                setup -> {
                  HeadlessConsole console = new HeadlessConsole(setup);
                  try {
                    user.accept(console);
                  } finally {
                    console.stopWatching();
                  }
                  return 0;
                }));
    assertThat(run.status()).as(run.err()).isZero();
    rig.terminal = false;
  }

  private static void await(HeadlessConsole console, String text) {
    Await.until(text, Duration.ofSeconds(30), () -> console.press().contains(text));
  }

  @ParameterizedTest
  @CsvSource({
    "500, a 1, HTTP 500",
    "404, a 1, HTTP 404",
    "401, a 1, HTTP 401",
    "200, jvm_threads 9, - pattern:",
    "200, kafka_server_kafkaserver_brokerstate 2, - pattern:"
  })
  void exporter_error_is_shown_and_the_wait_goes_on(int code, String body, String shown) {
    status = code;
    page = body;
    Rig.Run run = waitFor("--metrics-url", url());
    assertThat(run.out() + run.err())
        .contains(shown, "Waiting at most")
        .doesNotContain("broker 3: down");
  }

  @Test
  void tls_error_is_not_hidden_by_a_source_that_lists_other_brokers() throws IOException {
    try (ServerSocket plain = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      new Thread(
              () -> {
                try (Socket client = plain.accept()) {
                  client
                      .getOutputStream()
                      .write("HTTP/1.0 400 Bad Request\r\n\r\n".getBytes(StandardCharsets.UTF_8));
                  client.getInputStream().readAllBytes();
                } catch (IOException e) {
                  // The client hangs up after the failed handshake.
                }
              })
          .start();
      Rig.Run run =
          waitFor(
              "--jmx-tls",
              "--jmx=3=127.0.0.1:" + plain.getLocalPort(),
              "--metrics-url=9=http://" + address);
      assertThat(run.out() + run.err())
          .contains("TLS handshake failed", "broker 3: state unknown", "Waiting at most");
    }
  }

  @Test
  void closed_port_does_not_show_that_the_process_has_ended() {
    exporter.stop(0);
    Rig.Run run = waitFor("--metrics-url", url());
    assertThat(run.out() + run.err())
        .contains("broker 3: down", "refuses connections", "Waiting at most");
  }

  @ParameterizedTest
  @CsvSource({
    "3, INFO Loading logs from log dirs [/d], 0, broker 3: recovering, true",
    "3, INFO Loading logs from log dirs [/d], 600, broker 3: state unknown, true",
    "3, ERROR Exiting Kafka due to fatal exception, 0, broker 3: will not start, false",
    "9, INFO Loading logs from log dirs [/d], 0, broker 3: down or starting, false"
  })
  void wait_with_yes_reads_the_log_first(
      int broker, String line, int silentSeconds, String shown, boolean waits) throws IOException {
    Path log = Files.writeString(folder.resolve("server.log"), line + "\n");
    Files.setLastModifiedTime(log, FileTime.from(Instant.now().minusSeconds(silentSeconds)));

    Rig.Run run = waitFor("--broker-log=%d=%s".formatted(broker, log));

    assertThat(run.out()).contains(shown);
    assertThat(run.err().contains("Waiting at most")).as(run.err()).isEqualTo(waits);
  }

  @Test
  void one_key_finds_the_gauges_and_later_runs_use_the_saved_source() {
    console(console -> {
      assertThat(console.press()).contains("progress needs a source: p");
      assertThat(console.press("p")).contains("9999", "9404");
      assertThat(console.press("^u", "3=" + address, "enter")).contains("Save it for this cluster");
      console.press("y");
      await(console, "recovering logs");
    });
    assertThat(rig.read(CONFIG)).startsWith("cluster.").endsWith(".metrics-url=" + url() + "\n");
    console(console -> await(console, "recovering logs"));
    assertThat(waitFor("--dry-run").out()).contains("broker 3: recovering");
    assertThat(waitFor("--dry-run", "--metrics-url=3=http://" + address + "/other").err())
        .contains("HTTP 404");
  }

  @Test
  void source_that_fails_or_is_ambiguous_is_not_saved() {
    status = 500;
    console(console -> {
      assertThat(console.press("p", "^u", address, "enter"))
          .contains("would have the same address");
      assertThat(console.press("^u", "3=99999", "enter")).contains("ports go from");
      assertThat(console.press("^u", url(), "enter"))
          .contains("HTTP 500")
          .doesNotContain("Save it");
      status = 200;
      console.press("enter", "n");
      await(console, "recovering logs");
    });
    assertThat(rig.files()).doesNotContain(CONFIG);
  }

  @Test
  void console_shows_the_error_of_its_source() {
    status = 500;
    rig.file(CONFIG, "metrics-url=" + url());
    console(console -> {
      await(console, "HTTP 500");
      assertThat(console.press()).contains("state unknown");
      assertThat(console.press("d")).contains(address);
    });
  }

  @Test
  void source_of_another_cluster_is_not_used() {
    rig.file(CONFIG, "cluster.other.metrics-url=" + url());
    assertThat(waitFor().err()).contains("--wait needs --jmx");
    assertThat(rig.nothingSent()).isTrue();
  }

  @Test
  void help_and_report_name_the_options() {
    assertThat(rig.recovery("--show-replica-info").out())
        .contains("progress needs a source: add --jmx");
    assertThat(rig.recovery("--help").out())
        .contains(
            "--jmx=",
            "--metrics-url=",
            "--addon=",
            "--recovery-duration-ms",
            "--recovery-election-attempts");
    assertThat(rig.run(environment -> new ConsoleCommand(environment, setup -> 0), "--help").out())
        .contains("--jmx=", "--metrics-url=");
  }

  @Test
  void broker_whose_disk_shows_that_it_is_down_needs_no_source() throws IOException {
    DiskFolder disk = new DiskFolder(folder.resolve("disk"), 3, FakeCluster.ID);
    disk.log(rig.fake.state(new TopicPartition("foo", 0))).fill(5, 100);
    console(console -> {
      console.press("p", "^u", "env A=b", "enter", "n");
      console.press("r", "^u", "3=" + disk.directory, "enter", "f");
      await(console, "its disk shows no fault");
      assertThat(console.press("escape")).contains("Partitions").doesNotContain("needs a source");
    });
  }

  private Path diskWithForeignFolder(int broker, String topic) throws IOException {
    DiskFolder disk = new DiskFolder(folder.resolve("disk-" + broker), broker, FakeCluster.ID);
    disk.log(rig.fake.state(new TopicPartition(topic, 0))).fill(5, 100);
    Files.createDirectory(disk.directory.resolve("old copy"));
    return disk.directory;
  }

  @Test
  void shell_that_is_typed_finds_the_causes_and_each_fix_is_copied_alone() throws Exception {
    rig.fake.put(partition("bar", 0).alive(1, "5:90").dead(4).isr(4));
    List<Path> disks = List.of(diskWithForeignFolder(3, "foo"), diskWithForeignFolder(4, "bar"));
    List<String> scripts = new ArrayList<>();
    console(console -> {
      assertThat(console.press("p", "^u", "env A=b", "enter")).contains("Save it for this cluster");
      console.press("n", "r", "^u", "3=%s,4=%s".formatted(disks.get(0), disks.get(1)), "enter");
      await(console, "Fix broker 3");
      await(console, "Fix broker 4");
      console.press("f", "y");
      scripts.add(console.clipboard());
      console.press("y");
      scripts.add(console.clipboard());
      assertThat(console.press("Y"))
          .contains(disks.get(0).toString())
          .doesNotContain(disks.get(1).toString(), "#");
    });
    for (int n = 0; n < 2; n++) {
      assertThat(disks.get(n).resolve("old copy")).exists();
      assertThat(new ProcessBuilder("sh", "-ec", scripts.get(n)).start().waitFor())
          .as(scripts.get(n))
          .isZero();
      assertThat(disks.get(n).resolve("old copy")).doesNotExist();
    }
  }

  @Test
  void plan_that_rests_on_a_disk_is_not_called_stale_where_that_is_unread() {
    String plan = folder.resolve("plan.json").toString();
    rig.fake.put(partition("foo", 0).alive(1, "5:90").onDisk(3, "5:97").isr(3));
    assertThat(
            rig.recovery("--all-offline-partitions", "--manual-recovery-output-file", plan)
                .status())
        .isZero();
    rig.fake.put(partition("foo", 0).alive(1, "5:90").dead(3).isr(3));
    console(console -> {
      assertThat(console.press("i", "^u", plan, "enter"))
          .contains("By the plan")
          .doesNotContain("no longer");
      assertThat(console.press("c")).contains("By the plan");
    });
  }
}
