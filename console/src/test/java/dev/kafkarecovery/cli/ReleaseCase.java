package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.screen.ConsoleProgram;
import dev.kafkarecovery.screen.ConsoleSettings;
import dev.kafkarecovery.terminal.Role;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** A line of a release's table; releases/README.md describes the format. */
record ReleaseCase(Path release, String line) {
  static List<Path> releases() throws IOException {
    try (Stream<Path> folders = Files.list(Path.of("src/test/resources/releases"))) {
      return folders.filter(Files::isDirectory).sorted().toList();
    }
  }

  static List<ReleaseCase> read(String table) throws IOException {
    List<ReleaseCase> cases = new ArrayList<>();
    for (Path release : releases()) {
      Files.readAllLines(release.resolve(table))
          .forEach(line -> cases.add(new ReleaseCase(release, line)));
    }
    return cases;
  }

  static Function<Environment, Callable<Integer>> command(String tool) {
    return switch (tool) {
      case "kafka-unclean-recovery.sh" -> UncleanRecoveryCommand::new;
      case "kafka-elect-leaders.sh" -> ElectLeadersCommand::new;
      case "kafka-salvage" -> SalvageCommand::new;
      case "kafka-recovery-console" ->
          environment ->
              new ConsoleCommand(environment, setup -> describe(setup, environment.out()));
      default -> throw new AssertionError(tool);
    };
  }

  /** Stands in for the screens: prints what they would be given. */
  private static int describe(ConsoleProgram.Setup setup, PrintStream out)
      throws InterruptedException {
    String id =
        setup.cluster().isPresent()
            ? setup.cluster().get().snapshot(Targets.ALL_OFFLINE, Duration.ZERO).clusterId()
            : "";
    ConsoleSettings.Profile profile = setup.settings().profiles().apply(id);
    out.printf(
        "%s %s read-only=%s name=%s own theme=%s lost=%s selected=%x%n",
        setup.settings(),
        setup.traits(),
        setup.readOnly().or(profile::readOnly).isPresent(),
        profile.name(),
        profile.theme().isPresent(),
        setup.lostBrokers(),
        setup.theme().style(Role.SELECTED).foreground().orElse(0));
    setup
        .snapshot()
        .ifPresent(saved -> out.println("saved partitions=" + saved.partitions().size()));
    setup.salvage().apply(id).ifPresent(folder -> out.println("salvage=" + folder));
    try (FileJournal journal = setup.journals().get();
        RecoveryWatch watch = setup.progress().apply(known -> {}).orElse(null)) {
      out.printf("journal=%s progress=%s%n", journal.file(), watch != null);
    }
    return 0;
  }

  void runOnRealCluster(Path folder, String servers) throws Exception {
    Rig rig = new Rig(folder);
    rig.clusters = KafkaCluster::open;
    check(run(rig, folder, servers, 0), "");
  }

  void runOnFakeCluster(Path folder, int metricsPort) throws Exception {
    Rig rig = new Rig(folder);
    prepare(rig);
    List<String> effects = new ArrayList<>();
    rig.clusters =
        (client, addOns, disks, clock) -> {
          client.forEach((key, value) -> effects.add("client " + key + "=" + value));
          addOns.ifPresent(
              all ->
                  all.client().forEach((key, value) -> effects.add("add-on " + key + "=" + value)));
          effects.add("disks=" + disks.brokers());
          return rig.fake;
        };
    Rig.Run run = run(rig, folder, "127.0.0.1:9092", metricsPort);
    Map<TopicPartition, Integer> elected = new TreeMap<>();
    rig.fake
        .elections()
        .forEach(ids -> ids.forEach(id -> elected.put(id, rig.fake.state(id).leader().orElse(-1))));
    check(
        run,
        "%s %d election requests elected=%s orders=%s"
            .formatted(effects, rig.fake.elections().size(), elected, rig.fake.orders()));
  }

  private void prepare(Rig rig) {
    ClusterSnapshot snapshot = SnapshotFile.read(release.resolve("snapshot.json"));
    rig.fake.load(snapshot);
    rig.fake.put(partition("lost", 0).dead(4).isr(4), partition("clean", 0).alive(1, "0:5").isr(1));
    for (int number = 0; number < 4; number++) {
      Partitions one = partition("accounts.balances", number);
      rig.fake.put(
          line.contains("GIVEN=killed-run")
              ? one.alive(3, "0:9").alive(2, "0:8").alive(1, "0:7").dead(4).isr(3).leader(3)
              : one.dead(4).alive(1, "0:7").alive(2, "0:8").alive(3, "0:9").isr(4));
    }
    rig.fake.logs((id, broker, offset, size) -> savedLog(rig.fake.state(id), broker, offset));
    if (line.contains("GIVEN=frozen-broker")) {
      rig.fake.freeze(1);
    }
    if (line.contains("GIVEN=interrupt")) {
      AtomicInteger snapshots = new AtomicInteger();
      rig.fake.before(
          FakeCluster.Call.SNAPSHOT,
          () -> {
            if (snapshots.incrementAndGet() == 3) {
              rig.stop.received("INT", 2);
            }
          });
    }
  }

  /** Serves the batches that the release saved from this replica. */
  private Observed<LogChunk> savedLog(PartitionState state, int broker, long offset) {
    ReplicaLog log = state.log(broker).orElseThrow();
    try (Stream<Path> files =
        Files.list(release.resolve("salvage/broker-" + broker + "/" + state.id()))) {
      ByteBuffer bytes =
          ByteBuffer.wrap(Files.readAllBytes(files.sorted().findFirst().orElseThrow()));
      for (RecordBatch batch : MemoryRecords.readableRecords(bytes.duplicate()).batches()) {
        if (batch.lastOffset() < offset) {
          bytes.position(bytes.position() + batch.sizeInBytes());
        }
      }
      return Observed.known(new LogChunk(bytes.slice(), log.startOffset(), log.endOffset()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Rig.Run run(Rig rig, Path folder, String servers, int metricsPort) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.walk(release)) {
      files = all.filter(Files::isRegularFile).map(release::relativize).toList();
    }
    for (Path file : files) {
      Files.createDirectories(folder.resolve(file).getParent());
      Files.copy(release.resolve(file), folder.resolve(file));
    }
    String typed =
        columns()
            .get(0)
            .replace("$B", "--bootstrap-server " + servers)
            .replace("$PORT", "" + metricsPort)
            .replace(" ./", " @");
    Deque<String> words = new ArrayDeque<>(List.of(typed.split(" ", -1)));
    rig.variables.putAll(Map.of("BARE", "", "TERM", "xterm", "HOME", folder.toString()));
    while (words.element().contains("=")) {
      String[] variable = words.remove().split("=", 2);
      rig.variables.put(variable[0], variable[1]);
    }
    if (rig.variables.containsKey("CONFIG")) {
      rig.file(
          "config/kafka-recovery-console/config.properties", rig.read(rig.variables.get("CONFIG")));
    }
    rig.terminal = words.element().equals("kafka-recovery-console");
    Rig.Run run = rig.run(command(words.remove()), words.toArray(String[]::new));
    if (!words.contains("--overwrite")) {
      for (Path file : files) {
        assertThat(Files.mismatch(release.resolve(file), folder.resolve(file)))
            .as("%s is at most appended to", file)
            .isIn(-1L, Files.size(release.resolve(file)));
      }
    }
    return run;
  }

  List<String> columns() {
    return List.of(line.split(" \\| ", -1));
  }

  private void check(Rig.Run run, String effects) throws IOException {
    String all = (run.out() + run.err() + effects).replaceAll("\\s+", " ");
    assertThat(run.status()).as("%s: %s", line, all).isEqualTo(Integer.parseInt(columns().get(1)));
    for (String expected : columns().subList(2, columns().size())) {
      if (expected.startsWith("=")) {
        ReleasedJson.assertSame(release.resolve(expected.substring(1)), run.out());
      } else if (expected.startsWith("schema ")) {
        ReleasedJson.assertValid(
            release.resolve(expected.substring("schema ".length())), run.out());
      } else if (expected.startsWith("!")) {
        assertThat(all).as(line).doesNotContain(expected.substring(1));
      } else {
        assertThat(all).as(line).contains(expected);
      }
    }
  }

  @Override
  public String toString() {
    return release.getFileName() + ": " + line;
  }
}
