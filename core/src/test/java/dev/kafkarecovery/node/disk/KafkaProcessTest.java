package dev.kafkarecovery.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterPaths;
import dev.kafkarecovery.host.BrokerShells;
import dev.kafkarecovery.host.Shells;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Finds the files of nodes from processes that only have Kafka's command line. */
@EnabledOnOs(OS.LINUX)
final class KafkaProcessTest {
  private static final String CLUSTER = "cHJvY2Vzcy10ZXN0LWNsdQ";
  private static final String SECRET = "hunter2";

  /** No real node on this machine listens on a port this low. Nothing connects to it. */
  private static final int PORT = 7;

  @TempDir private Path temporary;
  private Path folder;
  private final List<Process> processes = new ArrayList<>();
  private final BrokerShells shells = Shells.of(Shells.PLAIN);
  private ClusterPaths remembered = ClusterPaths.NONE;

  @BeforeEach
  void resolveFolder() throws IOException {
    folder = temporary.toRealPath();
  }

  @AfterEach
  void end() throws InterruptedException {
    stopProcesses();
    shells.close();
  }

  private void stopProcesses() throws InterruptedException {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
  }

  private Path directory(String name, int node, String cluster) throws IOException {
    Path directory = folder.resolve(name);
    Files.createDirectories(directory.resolve("orders-0"));
    Files.writeString(
        directory.resolve("meta.properties"),
        "version=1\nnode.id=%d\ncluster.id=%s\n".formatted(node, cluster));
    return directory;
  }

  private Path file(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private Path config(String name, int node, int port, Path directory) throws IOException {
    return file(
        name,
        "process.roles=broker\nnode.id=%d\nlisteners=A://:%d\nlog.dirs=%s\nssl.key.password=%s\n"
            .formatted(node, port, directory, SECRET));
  }

  /** Returns once the process runs, and has opened the file if one is named. */
  private void start(String openFile, Object... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("sh", "-c", "exec 4<'%s'; echo; read line".formatted(openFile), "java"));
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    Process process = new ProcessBuilder(command).directory(folder.toFile()).start();
    processes.add(process);
    assertThat(process.getInputStream().read()).isEqualTo('\n');
  }

  /** The disks of a new run, which knows what the earlier ones remembered. */
  private BrokerDisks run() {
    BrokerDisks disks =
        new BrokerDisks(
            List.of(), BrokerDisks.WrongIdentity.DIAGNOSED, shells, List.of(), Optional.empty());
    disks.knownPaths().expect(List.of(PORT));
    disks.knownPaths().resume(remembered);
    disks.knownPaths().onChange(paths -> remembered = paths);
    return disks;
  }

  private static BrokerSite site(BrokerDisks disks, int node) {
    return disks.site(new Broker(node, "", 0, "", Broker.State.FENCED)).join();
  }

  @Test
  void process_of_another_cluster_does_not_replace_a_named_directory() throws IOException {
    Path other = directory("other/data", 903, "b3RoZXItY2x1c3Rlci1pZA");
    start("/dev/null", "kafka.Kafka", config("other/k.properties", 903, PORT, other));
    Path own = directory("data", 903, CLUSTER);
    BrokerDisks disks =
        new BrokerDisks(
            List.of("903=" + own),
            BrokerDisks.WrongIdentity.DIAGNOSED,
            shells,
            List.of(),
            Optional.empty());
    disks.knownPaths().expect(List.of(PORT));

    assertThat(NodeLayout.of(site(disks, 903), 903, List.of()).directories()).containsExactly(own);
  }

  @Test
  void relative_paths_lead_to_the_directories_and_the_log_and_no_secret_is_kept()
      throws IOException {
    Path data = directory("data", 903, CLUSTER);
    Path config = config("etc/k.properties", 903, PORT, data);
    Path log = file("out/server.log", "");
    start(
        "/dev/null",
        "-Dtrust.password=" + SECRET,
        "-Dkafka.logs.dir=etc/../out",
        "kafka.Kafka",
        "etc/k.properties",
        "--override",
        "ssl.keystore.password=" + SECRET);

    BrokerSite site = site(run(), 903);

    assertThat(site.directories()).containsExactly(data);
    assertThat(site.hints().logFiles()).containsExactly(log);
    assertThat(remembered)
        .isEqualTo(
            new ClusterPaths(
                CLUSTER,
                List.of(
                    new ClusterPaths.Node(
                        903,
                        List.of(data.toString()),
                        Optional.of(config.toString()),
                        /* overridden= */ false,
                        Optional.of(log.toString())))));
  }

  @Test
  void log_is_the_file_that_the_process_has_open() throws IOException {
    Path log = file("else where/server.log", "");
    Path config = config("k.properties", 903, PORT, directory("data", 903, CLUSTER));
    start(log.toString(), "-Dkafka.logs.dir=" + folder, "kafka.Kafka", config);

    assertThat(site(run(), 903).hints().logFiles()).containsExactly(log);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void override_wins_and_the_file_confirms_nothing_later(boolean oneWord) throws Exception {
    Path data = directory("data", 903, CLUSTER);
    Path config = config("server.properties", 903, PORT, directory("old", 903, CLUSTER));
    if (oneWord) {
      start("/dev/null", "kafka.Kafka", config, "--override=log.dirs=" + data);
    } else {
      start("/dev/null", "kafka.Kafka", config, "--override", "log.dirs=" + data);
    }
    assertThat(site(run(), 903).directories()).containsExactly(data);

    stopProcesses();
    NodeLayout layout = NodeLayout.of(site(run(), 903), 903, List.of());

    assertThat(layout.directories()).containsExactly(data);
    assertThat(layout.configured()).isFalse();
    assertThat(layout.uncertainty()).isNotEmpty();
  }

  @Test
  void node_with_the_same_id_on_another_port_is_another_clusters() throws IOException {
    Path other = directory("other", 903, "b3RoZXItY2x1c3Rlci1pZA");
    start("/dev/null", "kafka.Kafka", config("other.properties", 903, PORT + 1, other));
    assertThat(site(run(), 903).directories()).isEmpty();

    Path own = directory("own", 903, CLUSTER);
    start("/dev/null", "kafka.Kafka", config("own.properties", 903, PORT, own));
    assertThat(site(run(), 903).directories()).containsExactly(own);
  }

  @Test
  void node_of_another_cluster_than_the_one_that_answered_is_ignored() throws IOException {
    Path other = directory("other", 903, "b3RoZXItY2x1c3Rlci1pZA");
    start("/dev/null", "kafka.Kafka", config("other.properties", 903, PORT, other));
    BrokerDisks disks = run();
    disks.check(CLUSTER);

    assertThat(site(disks, 903).directories()).isEmpty();
    assertThat(remembered).isEqualTo(ClusterPaths.NONE);
  }

  @Test
  void two_processes_that_claim_one_node_show_nothing() throws IOException {
    for (String name : List.of("a", "b")) {
      Path data = directory(name, 903, CLUSTER);
      start("/dev/null", "kafka.Kafka", config(name + ".properties", 903, PORT, data));
    }

    assertThat(site(run(), 903).directories()).isEmpty();
  }

  @Test
  void running_node_shows_where_a_stopped_one_is_but_does_not_lend_it_its_log() throws Exception {
    Path stopped = directory("data-904", 904, CLUSTER);
    Path config = config("etc/904.properties", 904, PORT + 1, stopped);
    start(
        file("out/server.log", "").toString(),
        "kafka.Kafka",
        config("etc/903.properties", 903, PORT, directory("data-903", 903, CLUSTER)));
    BrokerDisks disks = run();

    assertThat(disks.discover().get("").get()).contains(903, 904);
    BrokerSite site = site(disks, 904);
    assertThat(site.directories()).containsExactly(stopped);
    assertThat(site.hints().configFiles()).contains(config);
    assertThat(site.hints().logFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"903, " + CLUSTER + ", true", "904, " + CLUSTER + ", false", "903, other, false"})
  void remembered_paths_count_only_while_meta_properties_names_the_node_and_the_cluster(
      int node, String cluster, boolean found) throws Exception {
    Path data = directory("data", 903, CLUSTER);
    Path log = file("out/server.log", "");
    start(log.toString(), "kafka.Kafka", config("etc/k.properties", 903, PORT, data));
    assertThat(site(run(), 903).directories()).containsExactly(data);
    stopProcesses();
    var unused = directory("data", node, cluster);

    BrokerSite site = site(run(), 903);

    assertThat(site.directories()).isEqualTo(found ? List.of(data) : List.of());
    assertThat(site.hints().logFiles()).isEqualTo(found ? List.of(log) : List.of());
  }
}
