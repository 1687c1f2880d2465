package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.tui.screen.HeadlessConsole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A fake cluster, disks and journals, drawn from a seed. Every run begins with the same journals.
 */
final class DrawnIncident {
  static final Set<Integer> STOPPED = Set.of(3, 4);

  enum Source {
    DISK,
    SEGMENTS,
    JOURNALS,
    BROKER,
    CONTROLLER,
    CLUSTER
  }

  private static final int KINDS_OF_JOURNAL = 6;

  private final int seed;
  private final Path folder;
  private final OperationRig rig;
  private final Random random;
  private final Map<Integer, DiskFolder> disks = new TreeMap<>();
  private final Set<Integer> given = new TreeSet<>(STOPPED);
  private final Map<Path, byte[]> journals = new HashMap<>();
  private final List<String> logs = new ArrayList<>();
  private boolean answers = true;

  DrawnIncident(int seed, Path folder) throws IOException {
    this.seed = seed;
    this.folder = folder;
    random = new Random(new SplittableRandom(seed).nextLong());
    rig = new OperationRig(folder);
    rig.tools.checkDisks();
    if (seed % 8 == 7) {
      drawServingCluster();
      return;
    }
    for (int broker : STOPPED) {
      disks.put(
          broker,
          new DiskFolder(folder.resolve("host" + broker + "/disk"), broker, FakeCluster.ID));
    }
    put(partition("served", 0).alive(1, "0:100").alive(2, "0:100").leader(1).isr(1, 2), 100, 100);
    // The first seeds have each kind of journal beside a start that the disks show to be safe.
    boolean plain = seed < KINDS_OF_JOURNAL;
    if (plain) {
      put(partition("t0", 0).alive(2, "0:100").isr(3), 150, 0);
    }
    for (int topic = random.nextInt(3); !plain && topic >= 0; topic--) {
      drawPartition(partition("t" + topic, 0));
    }
    if (random.nextInt(3) == 0) {
      rig.cluster.repairs().committed("billing", new TopicPartition("served", 0), 140);
    }
    drawJournals();
    // Later runs begin journals of their own.
    rig.now = rig.now.plusSeconds(1);
    if (plain) {
      return;
    }
    if (random.nextInt(3) == 0) {
      put(partition("theirs", 0).alive(2, "0:100 2:200").leader(2).isr(2), 150, 0);
      drawElectionByOthers();
    }
    if (random.nextInt(4) == 0) {
      logs.add("--broker-log=3=@missing.log");
    }
    for (int broker = 3; broker <= 4; broker++) {
      if (random.nextInt(3) == 0) {
        withoutDisk(broker);
      }
    }
    int fault = seed % 11;
    if (fault < 4) {
      fail(List.of(Source.JOURNALS, Source.BROKER, Source.CONTROLLER, Source.CLUSTER).get(fault));
    }
  }

  /** Every broker serves, so that only a source can stand before the all-clear. */
  private void drawServingCluster() throws IOException {
    given.clear();
    put(partition("t0", 0).alive(1, "0:100").alive(2, "0:100").leader(2).isr(1, 2));
    if (seed % 16 == 15) {
      logs.add("--broker-log=1=@missing.log");
    }
  }

  /** Only the log of a live broker tells of it, and that lies beside its disk, behind a shell. */
  private void drawElectionByOthers() throws IOException {
    TopicPartition id = new TopicPartition("theirs", 0);
    rig.cluster.change(id, state -> ScenarioState.inEpoch(state, 2));
    rig.cluster.repairs().committed("readers", id, 150);
    var unused = new DiskFolder(folder.resolve("host1/disk"), 1, FakeCluster.ID);
    rig.tools.file(
        "host1/server.log",
        "[2026-11-29 11:58:00,000] INFO [QuorumController id=1] UNCLEAN partition change for theirs-0 with topic ID %s: isr: [3] -> [2], leader: -1 -> 2, leaderRecoveryState: RECOVERED -> RECOVERING, leaderEpoch: 1 -> 2, partitionEpoch: 3 -> 4%n"
            .formatted(rig.cluster.state(id).topicId()));
    logs.addAll(List.of("--broker-shell=1=env", "--log-dirs=1=@host1/disk"));
  }

  private void drawPartition(Partitions partition) throws IOException {
    int end = 50 + 50 * random.nextInt(3);
    switch (random.nextInt(7)) {
      case 0, 1 -> put(partition.alive(2, "0:100 2:200").leader(2).isr(2), end, 0);
      case 2, 3 -> put(partition.alive(2, "0:100").isr(3), end, 0);
      case 4 -> put(partition.alive(1, "0:100").isr(3, 4), end, 150);
      case 5 -> put(partition.isr(4), end, 100);
      default -> put(partition.alive(1, "0:100").alive(2, "0:" + end).elr(1), 0, 0);
    }
  }

  /** With logs of these lengths on the disks of brokers 3 and 4; 0 for no replica. */
  private void put(Partitions partition, int... ends) throws IOException {
    for (int i = 0; i < ends.length; i++) {
      if (ends[i] > 0) {
        partition.onDisk(3 + i, "0:" + ends[i]);
        disks.get(3 + i).log(partition.build()).fill(0, ends[i]);
      }
    }
    rig.cluster.put(partition);
    rig.cluster.topicClient().create(partition.build().id(), partition.build().topicId(), 100);
  }

  /**
   * The older programs write them, since a verb would also journal the disks that some states leave
   * out.
   */
  private void drawJournals() throws IOException {
    switch (seed % KINDS_OF_JOURNAL) {
      case 0, 1 -> run("kafka-repair check");
      case 2 -> run("kafka-salvage collect @saved");
      case 3 -> {
        run(
            "kafka-unclean-recovery.sh --topic t0 --partition 0 --automated-recovery --yes --lost-brokers 3");
      }
      case 4 -> {
        // Only the journal still knows of these records: the disk was replaced by an older copy.
        Partitions cut = partition("cut", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2);
        rig.cluster.put(cut);
        DiskFolder.Log log = disks.get(3).log(cut.build()).fill(0, 150);
        run("kafka-repair check");
        for (Path file : files(log.folder)) {
          Files.delete(file);
        }
        disks.get(3).log(cut.build()).fill(0, 100);
      }
      default -> {}
    }
    for (Path file : files(folder.resolve("state"))) {
      journals.put(file, Files.readAllBytes(file));
      if (file.toString().endsWith(".jsonl")) {
        Files.write(folder.resolve("finished.jsonl"), journals.get(file));
      }
    }
  }

  /**
   * All sources in the long run. Otherwise half of them, which changes with each round of journals.
   */
  List<Source> sourcesToFail() {
    return Stream.of(Source.values())
        .filter(source ->
            Boolean.getBoolean("recovery.long")
                || source.ordinal() % 2 == seed / KINDS_OF_JOURNAL % 2)
        .toList();
  }

  /** The same state, in which this source cannot be read. */
  DrawnIncident without(Source source) throws IOException {
    DrawnIncident same = new DrawnIncident(seed, folder.resolveSibling(seed + "-" + source));
    same.fail(source);
    return same;
  }

  private void fail(Source source) throws IOException {
    switch (source) {
      case DISK -> withoutDisk(3 + random.nextInt(2));
      case SEGMENTS -> {
        for (Path file : files(folder.resolve("host3"))) {
          if (file.toString().endsWith(".log")) {
            Files.delete(file);
            Files.createSymbolicLink(file, file);
          }
        }
      }
      case JOURNALS ->
          journals.replaceAll(
              (file, bytes) -> new String(bytes, UTF_8).replace("\":", "\";").getBytes(UTF_8));
      case BROKER -> rig.cluster.freeze(2);
      case CONTROLLER -> rig.cluster.loseQuorumWith(4);
      case CLUSTER -> {
        answers = false;
        rig.cluster.before(
            FakeCluster.Call.SNAPSHOT,
            () -> {
              throw new ClusterException(ClusterException.Kind.CONNECTION, "no answer");
            });
      }
    }
  }

  private void withoutDisk(int broker) {
    given.remove(broker);
    Replica unread = partition("any", 0).dead(broker).build().replicas().get(0);
    for (TopicPartition id : rig.cluster.assignedTo(broker, Duration.ZERO)) {
      rig.cluster.change(
          id,
          state ->
              state.withReplicas(
                  state.replicas().stream()
                      .map(replica -> replica.broker() == broker ? unread : replica)
                      .toList()));
    }
  }

  /** The verbs that can run in this state, in forms that change nothing. */
  List<String> verbs() {
    List<String> verbs =
        new ArrayList<>(
            List.of(
                "check",
                "partitions",
                "partitions --topic t0 --partition 0",
                "brokers",
                "plan @plan.json --all-offline-partitions --overwrite",
                "elect --all-offline-partitions --dry-run --yes",
                "apply --topic t0 --partition 0 --designated-leader 2 --dry-run",
                "repair %s --dry-run"
                    .formatted(
                        List.of(
                                "offsets",
                                "transactions",
                                "min-isr",
                                "dismiss unsaved",
                                "replicas --recreate 1")
                            .get(seed % 5))));
    if (answers) {
      verbs.add("report");
      verbs.add("quorum");
    }
    verbs.add("save segments");
    if (Files.exists(folder.resolve("finished.jsonl"))) {
      verbs.add("repair order @finished.jsonl --dry-run");
    }
    if (!given.isEmpty()) {
      verbs.add("save @more --dry-run");
    }
    if (rig.tools.files().stream().anyMatch(name -> name.matches("saved/.*\\.log"))) {
      verbs.add("restore @saved --dry-run");
    }
    return verbs;
  }

  /** Runs a verb with JSON output. */
  Rig.Run ask(String verb) throws IOException {
    return run("kafka-recovery " + verb + " --output json");
  }

  private Rig.Run run(String command) throws IOException {
    String[] words = command.split(" ", 2);
    return rig.tools.program(words[0], OperationRig.with(words[1].split(" ", -1), sources()));
  }

  HeadlessConsole console() throws IOException {
    return rig.console(OperationRig.with(sources(), "--read-only"));
  }

  private String[] sources() throws IOException {
    for (Path file : files(folder.resolve("state"))) {
      Files.delete(file);
    }
    for (Map.Entry<Path, byte[]> journal : journals.entrySet()) {
      Files.write(journal.getKey(), journal.getValue());
    }
    List<String> options = new ArrayList<>(logs);
    given.forEach(id -> options.add("--log-dirs=" + id + "=" + disks.get(id).directory));
    return options.toArray(String[]::new);
  }

  private static List<Path> files(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(Files.createDirectories(directory))) {
      return all.filter(Files::isRegularFile).toList();
    }
  }

  @Override
  public String toString() {
    return "seed " + seed;
  }
}
