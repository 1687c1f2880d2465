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

  /** The commands that print each node's verdict, also while no broker answers. */
  static final List<String> WITH_VERDICTS =
      List.of(
          "kafka-recovery check",
          "kafka-recovery partitions",
          "kafka-unclean-recovery.sh --topic t0 --partition 0 --show-replica-info",
          "kafka-recovery elect --all-offline-partitions --dry-run");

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
  private boolean declaredLost;
  private boolean answers = true;

  DrawnIncident(int seed, Path folder) throws IOException {
    this.seed = seed;
    this.folder = folder;
    random = new Random(new SplittableRandom(seed).nextLong());
    rig = new OperationRig(folder);
    rig.tools.clusters =
        (client, addOns, read, clock) -> {
          read.check(FakeCluster.ID);
          return rig.cluster;
        };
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

  private void drawJournals() throws IOException {
    switch (seed % KINDS_OF_JOURNAL) {
      case 0, 1 -> run("kafka-recovery check");
      case 2 -> run("kafka-recovery save @saved");
      case 3 -> {
        declaredLost = true;
        run(
            "kafka-unclean-recovery.sh --topic t0 --partition 0 --automated-recovery --yes --lost-brokers 3");
      }
      case 4 -> {
        // Only the journal still knows of these records: the disk was replaced by an older copy.
        Partitions cut = partition("cut", 0).alive(2, "0:100 2:200").dead(3).leader(2).isr(2);
        rig.cluster.put(cut);
        DiskFolder.Log log = disks.get(3).log(cut.build()).fill(0, 150);
        run("kafka-recovery check");
        for (Path file : files(log.folder)) {
          Files.delete(file);
        }
        disks.get(3).log(cut.build()).fill(0, 100);
      }
      default -> {}
    }
    for (Path file : files(folder.resolve("state"))) {
      journals.put(file, Files.readAllBytes(file));
    }
  }

  boolean lost(int broker) {
    return declaredLost && broker == 3;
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
        for (Path file : files(disks.get(3).directory)) {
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

  /** Those that can run in this state, besides {@link #WITH_VERDICTS}. */
  List<String> otherCommands() {
    List<String> commands = new ArrayList<>();
    if (answers) {
      commands.add("kafka-recovery apply --topic t0 --partition 0 --designated-leader 2 --dry-run");
      commands.add("kafka-recovery report");
      commands.add(
          "kafka-repair %s --dry-run"
              .formatted(List.of("offsets", "transactions", "min-isr").get(seed % 3)));
      commands.add("kafka-recovery save segments");
      commands.add("kafka-recovery brokers");
    }
    if (answers && !given.isEmpty()) {
      commands.add("kafka-recovery save @more --dry-run");
    }
    if (answers && rig.tools.files().stream().anyMatch(name -> name.matches("saved/.*\\.log"))) {
      commands.add("kafka-recovery restore @saved --into-source-topic --dry-run");
    }
    return commands;
  }

  /** Gives all that it printed. */
  String run(String command) throws IOException {
    String[] words = command.split(" ", 2);
    Rig.Run run =
        rig.tools.program(words[0], OperationRig.with(words[1].split(" ", -1), sources()));
    return run.out() + run.err();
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
    return given.stream()
        .map(id -> "--log-dirs=" + id + "=" + disks.get(id).directory)
        .toArray(String[]::new);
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
