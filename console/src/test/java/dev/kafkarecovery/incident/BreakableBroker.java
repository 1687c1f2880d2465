package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Broker 2 of a small lab, in a process that the test starts itself, so that it can run as another
 * user or in a mount namespace. It has two log directories and, as Kafka does by default, its
 * metadata log in the first. It has the only copy of one topic, and shares another with broker 1.
 */
final class BreakableBroker implements AutoCloseable {
  static final int ID = 2;

  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final List<String> PLAIN = List.of(PrintedRemedy.ENV);
  private static final List<TopicPartition> PARTITIONS =
      Stream.of("only", "shared")
          .flatMap(topic -> IntStream.range(0, 4).mapToObj(n -> new TopicPartition(topic, n)))
          .toList();

  private final Lab lab;
  private final Path folder;
  private final List<String> command = new ArrayList<>();
  private final Map<TopicPartition, Map<Long, String>> acknowledged = new HashMap<>();
  private Optional<Process> process = Optional.empty();
  private List<String> host = PLAIN;
  private List<String> user = List.of();

  /**
   * @param folder takes what processes print
   */
  BreakableBroker(String release, Path folder) throws Exception {
    this.folder = folder;
    lab =
        Lab.start(
            LabSpec.defaults().withKafkaVersion(release).withBrokers(2).withLogDirsPerBroker(2),
            Progress.silent());
    Topics topics = new Topics(lab.admin());
    topics.create("only", Stream.generate(() -> List.of(ID)).limit(4).toList(), Map.of());
    topics.create("shared", Stream.generate(() -> List.of(1, ID)).limit(4).toList(), Map.of());
    write();
    Path line = Path.of("/proc", lab.pid(ID).orElseThrow().toString(), "cmdline");
    command.addAll(List.of(Files.readString(line).split("\0")));
    lab.stopBroker(ID);
    sh("mv metadata/__cluster_metadata-0 logs-1 && sed -i /^metadata.log.dir=/d server.properties");
    start();
    write();
  }

  Lab lab() {
    return lab;
  }

  /** Has server.properties, server.log, logs-1 and logs-2. */
  Path home() {
    return lab.logDirs(ID).get(0).getParent();
  }

  /** The words before all that runs on its host from now on; none for this machine as it is. */
  void host(String... words) {
    host = Stream.concat(PLAIN.stream(), Stream.of(words)).toList();
  }

  /** The words before its own command from now on. */
  void user(String... words) {
    user = List.of(words);
  }

  /** Runs a script in its home, and returns what it prints. */
  String sh(String script) throws Exception {
    List<String> words = new ArrayList<>(host);
    words.addAll(List.of("sh", "-ec", "cd \"$0\"; " + script, home().toString()));
    Tool.Run run = PrintedRemedy.run(folder, words);
    assertThat(run.status()).as("%s%n%s", script, run.err()).isZero();
    return run.out().strip();
  }

  String log() {
    return "--broker-log=%d=%s".formatted(ID, home().resolve("server.log"));
  }

  String disk() {
    return lab.logDirs(ID).stream()
        .map(path -> ID + "=" + path)
        .collect(Collectors.joining(",", "--log-dirs=", ""));
  }

  String cluster() {
    return "--bootstrap-server=" + lab.address(1);
  }

  PrintedRemedy ask(String... sources) throws Exception {
    return PrintedRemedy.of(folder, host, sources);
  }

  private Process launch() throws Exception {
    Process started =
        new ProcessBuilder(Stream.of(host, user, command).flatMap(List::stream).toList())
            .directory(home().toFile())
            .redirectInput(new File("/dev/null"))
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("output").toFile()))
            .start();
    process = Optional.of(started);
    Runtime.getRuntime().addShutdownHook(new Thread(started::destroyForcibly));
    return started;
  }

  /** Starts it, and waits until it has given up. */
  void failToStart() throws Exception {
    Process started = launch();
    assertThat(started.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).as("it ends").isTrue();
    assertThat(started.exitValue()).isNotZero();
  }

  /** Starts it, and waits until it is in sync everywhere. */
  void start() throws Exception {
    Path log = home().resolve("server.log");
    int before = Tool.text(log).length();
    Process started = launch();
    Await.until(
        "the broker's start",
        LIMIT,
        () -> !started.isAlive() || Tool.text(log).indexOf("Kafka Server started", before) >= 0);
    assertThat(started.isAlive()).as("it runs").isTrue();
    new Topics(lab.admin())
        .await(
            "the broker to be in sync",
            PARTITIONS,
            info -> info.leader() != null && Topics.inSync(info).contains(ID));
  }

  void stop() throws InterruptedException {
    if (process.isPresent()) {
      process.get().destroy();
      if (!process.get().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        process.get().destroyForcibly().waitFor();
      }
    }
  }

  private StockClients clients() {
    return new StockClients(lab, lab.brokerIds(), LIMIT);
  }

  void write() throws InterruptedException {
    clients()
        .write(PARTITIONS, 5)
        .forEach((id, first) -> {
          Map<Long, String> records = acknowledged.computeIfAbsent(id, any -> new HashMap<>());
          for (long offset = first; offset < first + 5; offset++) {
            assertThat(records.put(offset, "new")).as("a reused offset of %s", id).isNull();
          }
        });
  }

  void assertAllRecordsAreRead() {
    assertThat(clients().read(PARTITIONS.stream().collect(Collectors.toMap(id -> id, id -> 0L))))
        .isEqualTo(acknowledged);
  }

  @Override
  public void close() {
    process.ifPresent(one -> one.destroyForcibly().onExit().join());
    lab.close();
  }
}
