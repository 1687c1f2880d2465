package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.FakeTopics;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.host.Tunnel;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.tui.screen.ConsoleProgram;
import dev.kafkarecovery.tui.screen.ConsoleSettings;
import dev.kafkarecovery.tui.terminal.Role;
import java.io.File;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** A line of a release's table; releases/README.md describes the format. */
record ReleaseCase(Path release, String line) {
  /** As in the commands that the released checks print. Nothing connects to it. */
  private static final String SERVERS = "127.0.0.1:24999,127.0.0.1:17235";

  /** The folders of a release to which no journal or configuration refers. */
  private static final Set<String> RECORDED_OUTPUT = Set.of("help", "verbs");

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
      case "kafka-repair" -> RepairCommand::new;
      case "kafka-recovery-clusters" -> ClustersCommand::new;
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
    RecoveryContext context = setup.contexts().apply(setup.cluster().orElse(null), id);
    ConsoleSettings.Profile profile = setup.settings().profiles().apply(id);
    out.printf(
        "%s %s read-only=%s name=%s own theme=%s lost=%s selected=%x%n",
        setup.settings(),
        setup.traits(),
        context.readOnly().isPresent(),
        profile.name(),
        profile.theme().isPresent(),
        setup.lostBrokers(),
        setup.theme().style(Role.SELECTED).foreground().orElse(0));
    setup
        .snapshot()
        .ifPresent(saved -> out.println("saved partitions=" + saved.cluster().partitions().size()));
    context.salvageDirectory().ifPresent(folder -> out.println("salvage=" + folder));
    context
        .salvage()
        .ifPresent(target -> out.println("electWithoutSalvage=" + target.bestEffort()));
    try (FileJournal journal = context.log().journals().get();
        RecoveryWatch watch = setup.progress().apply(known -> {}).orElse(null)) {
      out.printf("journal=%s progress=%s%n", journal.file(), watch != null);
    }
    return 0;
  }

  void runOnRealCluster(Path folder, String servers) throws Exception {
    Rig rig = new Rig(folder);
    rig.clusters = KafkaCluster::open;
    copyTo(folder);
    check(run(rig, folder, servers, 0), folder, "");
  }

  void runOnFakeCluster(Path folder, int metricsPort) throws Exception {
    Rig rig = new Rig(folder, ReleasedIncident.clock(release));
    copyTo(folder);
    Files.createDirectories(folder.resolve(ReleasedIncident.STATE));
    List<TopicPartition> partitions = prepare(rig, folder);
    List<String> effects = new ArrayList<>();
    rig.clusters =
        (client, addOns, disks, clock) -> {
          client.forEach((key, value) -> effects.add("client " + key + "=" + value));
          addOns.ifPresent(all ->
              all.client().forEach((key, value) -> effects.add("add-on " + key + "=" + value)));
          if (line.contains("--broker-shell ")) {
            locate(disks, rig.fake);
          }
          effects.add("disks=" + disks.brokers());
          effects.add("tunnel=" + Tunnel.of(client).isPresent());
          return rig.fake;
        };
    Rig.Run run = run(rig, folder, SERVERS, metricsPort);
    Map<TopicPartition, Integer> elected = new TreeMap<>();
    rig.fake
        .elections()
        .forEach(ids -> ids.forEach(id -> elected.put(id, rig.fake.state(id).leader().orElse(-1))));
    Map<String, Integer> produced = new TreeMap<>();
    for (TopicPartition id : partitions) {
      rig.fake
          .topicClient()
          .produced(id)
          .forEach(any -> produced.merge(id.topic(), 1, Integer::sum));
    }
    FakeRepairs kafka = rig.fake.repairs();
    check(
        run,
        folder,
        "%s %d election requests elected=%s orders=%s produced=%s sent=%s settings=%d commits=%s"
            .formatted(
                effects,
                rig.fake.elections().size(),
                elected,
                rig.fake.orders(),
                produced,
                kafka.sent.stream().sorted().toList(),
                kafka.settings.size(),
                kafka.commits.entrySet().stream()
                    .flatMap(group ->
                        group.getValue().values().stream()
                            .map(commit -> group.getKey() + "@" + commit.offset()))
                    .toList()));
  }

  /** A real cluster does this when it is read. */
  private static void locate(BrokerDisks disks, FakeCluster fake) {
    List<Broker> brokers = fake.snapshot(Targets.ALL_OFFLINE, Duration.ZERO).brokers();
    assertThatCode(() -> disks.locate(brokers, DiskWait.of(Duration.ofSeconds(30))))
        .doesNotThrowAnyException();
  }

  private Optional<String> variable(String name) {
    return Stream.of(line.split(" ", -1))
        .filter(word -> word.startsWith(name + "="))
        .map(word -> word.substring(name.length() + 1))
        .findFirst();
  }

  /** Gives the partitions that can be produced to. */
  private List<TopicPartition> prepare(Rig rig, Path folder) throws Exception {
    Optional<String> after = variable("AFTER");
    if (after.isPresent()) {
      ReleasedIncident incident = new ReleasedIncident(rig.fake, release, folder, after.get());
      incident.replay();
      incident.complicate(line);
    } else {
      prepareElections(rig);
    }
    FakeTopics topics = rig.fake.topicClient();
    variable("SETTING")
        .map(setting -> setting.split("=", 2))
        .ifPresent(setting -> topics.config.put(setting[0], setting[1]));
    topics.logStart = line.contains("GIVEN=expired") ? 2_000 : 0;
    List<TopicPartition> partitions = new ArrayList<>();
    for (TopicPartition id : rig.fake.repairs().health(Duration.ZERO).partitions().keySet()) {
      PartitionState state = rig.fake.state(id);
      // The snapshots lack the partitions below theirs.
      IntStream.range(0, id.partition())
          .mapToObj(number -> new TopicPartition(id.topic(), number))
          .filter(lower -> !partitions.contains(lower))
          .forEach(lower -> topics.create(lower, state.topicId(), 0));
      partitions.add(id);
      topics.create(
          id,
          state.topicId(),
          Math.max(
              topics.logStart,
              state.log(state.leader().orElse(-1)).map(ReplicaLog::endOffset).orElse(0L)));
    }
    return partitions;
  }

  /** Adds intact partitions on broker 4 for those that the snapshot only counts. */
  static void loadWhole(FakeCluster fake, ClusterSnapshot snapshot) {
    fake.load(snapshot);
    for (int number = snapshot.partitions().size(); number < snapshot.totalPartitions(); number++) {
      fake.put(partition("intact-" + number, 0).alive(4, "0:1").leader(4).isr(4));
    }
  }

  private void addSmallTopics(FakeCluster fake) {
    fake.put(partition("lost", 0).dead(4).isr(4), partition("clean", 0).alive(1, "0:5").isr(1));
    for (int number = 0; number < 4; number++) {
      Partitions one = partition("accounts.balances", number);
      fake.put(
          line.contains("GIVEN=killed-run")
              ? one.alive(3, "0:9").alive(2, "0:8").alive(1, "0:7").dead(4).isr(3).leader(3)
              : one.dead(4).alive(1, "0:7").alive(2, "0:8").alive(3, "0:9").isr(4));
    }
  }

  private void prepareElections(Rig rig) {
    Optional<String> state = variable("STATE");
    if (state.isPresent()) {
      loadWhole(rig.fake, SnapshotFile.read(release.resolve(state.get())));
    } else {
      rig.fake.load(SnapshotFile.read(release.resolve("snapshot.json")));
      addSmallTopics(rig.fake);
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

  /** Serves the batches that the release saved from this replica, or else empty records. */
  private Observed<LogChunk> savedLog(PartitionState state, int broker, long offset) {
    ReplicaLog log = state.log(broker).orElseThrow();
    Path saved = release.resolve("salvage/broker-" + broker + "/" + state.id());
    if (!Files.exists(saved)) {
      SimpleRecord[] records = new SimpleRecord[(int) (log.endOffset() - offset)];
      Arrays.fill(records, new SimpleRecord(new byte[0]));
      return Observed.known(
          new LogChunk(
              MemoryRecords.withRecords(offset, Compression.NONE, log.lastEpoch(), records)
                  .buffer(),
              log.startOffset(),
              log.endOffset()));
    }
    try (Stream<Path> files = Files.list(saved)) {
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

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  /** Copies what the case can reach. Copying a whole release takes longer than most cases. */
  private void copyTo(Path folder) throws IOException {
    Optional<String> after = variable("AFTER");
    Optional<String> replayed =
        after.isPresent()
            ? Optional.of(ReleasedIncident.homeOf(release, after.get()))
            : Optional.empty();
    for (File entry : Objects.requireNonNull(release.toFile().listFiles())) {
      if (reaches(entry.getName(), replayed)) {
        try (Stream<Path> tree = Files.walk(entry.toPath())) {
          for (Path file : tree.toList()) {
            Files.copy(file, folder.resolve(release.relativize(file)));
          }
        }
      }
    }
  }

  /**
   * Whether the case names an entry of the release, or reads a file that may name it.
   *
   * @param replayed the home of the incident whose journals the case installs
   */
  private boolean reaches(String entry, Optional<String> replayed) {
    if (ReleasedIncident.HOMES.contains(entry + "/")) {
      return line.contains(entry + "/") || replayed.equals(Optional.of(entry + "/"));
    }
    boolean readsPaths = replayed.equals(Optional.of("")) || line.contains("CONFIG");
    return line.contains(entry) || (readsPaths && !RECORDED_OUTPUT.contains(entry));
  }

  private Rig.Run run(Rig rig, Path folder, String servers, int metricsPort) throws IOException {
    Map<Path, byte[]> before = new TreeMap<>();
    for (Path file : files(folder)) {
      before.put(file, Files.readAllBytes(file));
    }
    before.keySet().removeIf(file -> file.endsWith("restore.lock"));
    String typed =
        columns()
            .get(0)
            .replace("$B", "--bootstrap-server " + servers)
            .replace("$PORT", "" + metricsPort)
            .replace(" ./", " @");
    Deque<String> words = new ArrayDeque<>();
    for (String word : typed.split(" ", -1)) {
      words.add(word.replace("$_", " ").replace(" ./", " @").replace("=./", "=" + folder + "/"));
    }
    rig.variables.putAll(Map.of("BARE", "", "TERM", "xterm", "HOME", folder.toString()));
    while (words.element().contains("=")) {
      String[] variable = words.remove().split("=", 2);
      rig.variables.put(variable[0], variable[1]);
    }
    if (rig.variables.containsKey("CONFIG")) {
      rig.file(
          "config/kafka-recovery-console/config.properties",
          onThisMachine(rig.read(rig.variables.get("CONFIG"))));
    }
    rig.terminal = words.element().equals("kafka-recovery-console");
    Rig.Run run = rig.program(words.remove(), words.toArray(String[]::new));
    if (!words.contains("--overwrite")) {
      for (Path file : before.keySet()) {
        assertThat(Arrays.mismatch(before.get(file), Files.readAllBytes(file)))
            .as("%s is at most appended to", file)
            .isIn(-1, before.get(file).length);
      }
    }
    return run;
  }

  /** Replaces SSH by a local shell, and broker 3's log by its copy. Broker 4's was not kept. */
  private static String onThisMachine(String config) {
    return config
        .replace("ssh -F /var/lib/recovery/ssh/config ", "env SSH_HOST=")
        .replace("/var/lib/kafka/broker-3/server.log", "@broker-3-server.log")
        .replaceAll(".*broker-log=4=.*", "")
        .replace("/var/lib/recovery/", "@");
  }

  List<String> columns() {
    return List.of(line.split(" \\| ", -1));
  }

  private void check(Rig.Run run, Path folder, String effects) throws IOException {
    String all = (run.out() + run.err() + effects).replaceAll("\\s+", " ");
    assertThat(run.status()).as("%s: %s", line, all).isEqualTo(Integer.parseInt(columns().get(1)));
    for (String expected : columns().subList(2, columns().size())) {
      if (expected.startsWith("=")) {
        String[] parts = expected.substring(1).split(" except ", 2);
        String[] files = parts[0].split(" in ", 2);
        ReleasedJson.assertSame(
            notCollected(),
            parts.length == 1 ? List.of() : List.of(parts[1].split(",", -1)),
            read(folder, files[0]),
            files.length == 1 ? run.out() : read(folder, files[1]));
      } else if (expected.startsWith("figures ")) {
        assertThat(figures(run.out()))
            .isNotEmpty()
            .isEqualTo(figures(read(folder, expected.substring("figures ".length()))));
      } else if (expected.startsWith("quorum-step ")) {
        ReleasedJson.assertExpressible(
            QuorumCommand.Document.class,
            read(folder, expected.substring("quorum-step ".length())));
      } else if (expected.startsWith("fields ")) {
        ReleasedJson.assertHasFields(
            read(folder, expected.substring("fields ".length())), run.out());
      } else if (expected.startsWith("numbers ")) {
        assertThat(run.out().split("\\D+", -1))
            .containsSubsequence(
                read(folder, expected.substring("numbers ".length())).split("\\D+", -1));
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

  private List<String> notCollected() throws IOException {
    Path list = release.resolve("not-collected.txt");
    return Files.exists(list) && !line.contains("--snapshot ")
        ? Files.readAllLines(list)
        : List.of();
  }

  private static String read(Path folder, String name) throws IOException {
    String text = Files.readString(folder.resolve(name)).replace(folder + "/", "");
    String home = name.substring(0, name.indexOf('/') + 1);
    return ReleasedIncident.relocated(text, "", ReleasedIncident.HOMES.contains(home) ? home : "");
  }

  /** The numbers in each table row of a Markdown text. */
  private static List<String> figures(String markdown) {
    return markdown
        .lines()
        .filter(row -> row.startsWith("|"))
        .map(row -> row.replaceAll("\\D+", " ").strip())
        .filter(numbers -> !numbers.isEmpty())
        .sorted()
        .toList();
  }

  @Override
  public String toString() {
    return release.getFileName() + ": " + line;
  }
}
