package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.RandomHistory.done;
import static dev.kafkarecovery.incident.RandomHistory.kafka;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.incident.RandomChecks.Recovery;
import dev.kafkarecovery.incident.RandomHistory.Exit;
import dev.kafkarecovery.incident.RandomLogs.DiskLog;
import dev.kafkarecovery.incident.RandomLogs.Entry;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.file.UnfinishedRun;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.LocalDisks;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.election.AssignmentOrder;
import dev.kafkarecovery.operation.election.ExecutionListener;
import dev.kafkarecovery.operation.election.PlanExecutor;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;

/** Recovers a cluster from random incidents, sometimes with a failure in the middle. */
final class RandomRecovery implements AutoCloseable {
  private static final long LONGEST_RUN_SECONDS = 90;
  private static final Duration READ_LIMIT = Duration.ofSeconds(3);

  /** Small parts, so that there is a middle in which something can happen. */
  private static final ExecutionSettings SETTINGS =
      new ExecutionSettings(3, READ_LIMIT, Duration.ofSeconds(12), 15);

  /** What goes wrong in the middle of a recovery. */
  enum Disturbance {
    NONE,
    BROKER_KILLED,
    BROKER_FROZEN,
    BROKER_BACK,
    CONTROLLER_KILLED,
    CONTROLLER_FROZEN,
    INTERRUPTED,
    RECOVERY_KILLED
  }

  private final Set<TopicPartition> orderReported = new TreeSet<>();
  private final Lab lab;
  private final KafkaCluster cluster;
  private final RandomHistory history;
  private int warnedDrops;

  RandomRecovery(Lab lab, boolean tiered) {
    this.lab = lab;
    cluster = LabCluster.open(lab.bootstrapServers());
    history = new RandomHistory(lab, cluster, tiered);
  }

  /** What happened to the brokers in the last incident, and when. */
  String steps() {
    return history.of("");
  }

  @Override
  public void close() {
    history.close();
    cluster.close();
  }

  boolean reusable() {
    return history.reusable();
  }

  static long elapsed(long since) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since);
  }

  /** Brings an incident about and recovers from it; adds what is not as it was said. */
  String incident(long seed, List<String> wrong) throws Exception {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    // Its own draws, so that the repair does not change the incident of a seed.
    Random ofRepair = new Random(new SplittableRandom(~seed).nextLong());
    RandomApplications applications = new RandomApplications(lab, seed);
    Map<TopicPartition, PartitionState> before;
    try {
      before =
          history.next(
              seed, random, () -> applications.start(lab.admin(), ofRepair), applications::work);
    } finally {
      applications.stop();
      lab.closeClient();
    }
    Path journal = lab.dir().resolve("journal-" + seed);
    Disturbance what = Disturbance.values()[Math.max(0, random.nextInt(15) - 7)];
    orderReported.clear();
    warnedDrops = 0;
    String shapes = shapes(before);
    if (what != Disturbance.NONE) {
      check(recover(what, journal, random), wrong);
    }
    Recovery calm = recover(Disturbance.NONE, journal, random);
    check(calm, wrong);
    // With an ELR a reassignment cannot be cancelled now, only replaced
    // (docs/contributing/kafka-facts.md).
    Map<TopicPartition, List<Integer>> replaced = new TreeMap<>();
    for (PartitionState partition : calm.before().values()) {
      if (calm.results().get(partition.id()) == ResultCode.REASSIGNMENT) {
        List<Integer> replicas = new ArrayList<>(partition.assignment());
        replicas.removeAll(partition.reassignment().asOptional().orElseThrow().adding());
        replaced.put(partition.id(), replicas);
      }
    }
    if (!replaced.isEmpty()) {
      history.say("", "reassignments replaced: " + cluster.assign(replaced));
      history.awaitSettled();
      check(recover(Disturbance.NONE, journal, random), wrong);
    }
    var after = checkOrders(before, journal, wrong);
    long left = after.values().stream().filter(PartitionState::offline).count();
    long offline = before.values().stream().filter(PartitionState::offline).count();
    Path state = lab.dir().resolve("state-" + seed);
    RandomForeignElections foreign = new RandomForeignElections(lab, history);
    String found = foreign.judge(wrong);
    // Its own draw, like the repair's.
    boolean byOthers = new SplittableRandom(seed * 31 + 7).nextBoolean();
    BrokerDisks disks = byOthers ? foreign.disks() : BrokerDisks.none();
    String repaired;
    try (KafkaCluster withDisks = foreign.open(disks)) {
      Optional<ElectionSources> sources =
          byOthers
              ? Optional.of(
                  foreign.sources(EnumSet.allOf(RandomForeignElections.Evidence.class), disks))
              : Optional.empty();
      repaired =
          new RandomRepair(
                  lab, byOthers ? withDisks : cluster, history, applications, state, sources)
              .run(ofRepair);
    }
    return "%d partitions, %d offline, %d elected, %s, %d warned drops, %s, %s, %s%s"
        .formatted(
            before.size(),
            offline,
            offline - left,
            shapes,
            warnedDrops,
            what,
            found,
            byOthers ? "the rest elected by Kafka's tool, " : "",
            repaired);
  }

  /** Counts the candidates that lack local records, to show that the settings took effect. */
  private String shapes(Map<TopicPartition, PartitionState> partitions) throws Exception {
    List<TopicPartition> thinned = new ArrayList<>();
    history
        .logs
        .read(history.partitions, Set.of())
        .forEach((id, logs) ->
            logs.forEach((broker, log) -> {
              if (partitions.get(id).offline()
                  && history.up.contains(broker)
                  && log.localRecords() < log.entries().size()) {
                thinned.add(id);
              }
            }));
    long offloaded =
        thinned.stream().filter(id -> history.hasSetting(id, "remote.storage.enable")).count();
    return "%d offloaded and %d compacted candidates"
        .formatted(offloaded, thinned.size() - offloaded);
  }

  /** Expects a settled cluster, and leaves one. */
  private Recovery recover(Disturbance what, Path journal, Random random) throws Exception {
    Set<Integer> dead = new TreeSet<>(RandomHistory.BROKERS);
    dead.removeIf(lab::isRunning);
    BrokerDisks disks =
        LocalDisks.open(
            dead.stream().flatMap(id -> lab.logDirs(id).stream()).map(Path::toString).toList());
    Properties client = new Properties();
    client.put("bootstrap.servers", lab.bootstrapServers());
    try (KafkaCluster withDisks =
        KafkaCluster.open(client, Optional.empty(), disks, Clock.systemUTC())) {
      return recover(what, journal, random, withDisks, dead);
    }
  }

  private Recovery recover(
      Disturbance what, Path journal, Random random, KafkaCluster withDisks, Set<Integer> dead)
      throws Exception {
    Set<Integer> up = new TreeSet<>(history.up);
    ClusterSnapshot live = offline(cluster);
    ClusterSnapshot full = offline(withDisks);
    var logs = files(live.partitions());
    var deleted = deletedFromTieredLogs();
    boolean useDisks = random.nextBoolean();
    ClusterSnapshot snapshot = useDisks ? full : live;
    boolean byHand = what == Disturbance.NONE && random.nextInt(3) == 0;
    List<PlannedElection> elections = elections(snapshot, byHand, random);
    AtomicInteger moment = new AtomicInteger(1 + random.nextInt(12));
    history.say(
        "",
        "recovery%s%s, %s"
            .formatted(byHand ? " by hand" : "", useDisks ? " with disks" : "", what));
    Set<Integer> disturbed = new TreeSet<>();
    Map<TopicPartition, ResultCode> results = new TreeMap<>();
    if (what == Disturbance.RECOVERY_KILLED) {
      killInTheMiddle(journal, moment.get());
    } else {
      // It is asked before each request.
      BooleanSupplier stop =
          () -> {
            if (moment.decrementAndGet() == 0) {
              disturb(what, random, disturbed);
            }
            return false;
          };
      RecoveryReport report =
          CompletableFuture.supplyAsync(
                  () -> run(useDisks ? withDisks : cluster, snapshot, elections, journal, stop),
                  task -> new Thread(task, "recovery").start())
              .get(LONGEST_RUN_SECONDS, TimeUnit.SECONDS);
      report.results().forEach(result -> results.put(result.id(), result.code()));
      report.orders().forEach(result -> orderReported.add(result.id()));
    }
    if (what == Disturbance.BROKER_FROZEN && random.nextBoolean()) {
      history.bringBack(disturbed);
    }
    var after = history.awaitSettled();
    Recovery run =
        new Recovery(
            live.partitions().stream().collect(toMap(PartitionState::id, one -> one)),
            logs,
            full.partitions().stream().collect(toMap(PartitionState::id, one -> one)),
            dead,
            up,
            what,
            disturbed,
            byHand,
            elections.stream().collect(toMap(PlannedElection::id, one -> one)),
            results,
            after,
            files(after.values()));
    for (PartitionState partition : live.partitions()) {
      boolean elected = results.get(partition.id()) == ResultCode.ELECTED && disturbed.isEmpty();
      history.noteElection(
          partition,
          elected
              ? OptionalInt.of(run.planned().get(partition.id()).leader())
              : OptionalInt.empty());
    }
    deleted.forEach((id, gone) -> allowForRemoteDeletions(run, id, gone));
    return run;
  }

  /**
   * Takes two kinds of the elected log's own records out of the comparison of figures: those
   * deleted before the election, and offloaded ones that Kafka dropped after the product warned of
   * it, with and without disks.
   */
  private void allowForRemoteDeletions(Recovery run, TopicPartition id, Predicate<Entry> deleted) {
    int leader = run.after().get(id).leader().orElse(-1);
    DiskLog elected = run.logsBefore().get(id).get(leader);
    if (elected == null || !run.before().containsKey(id)) {
      return;
    }
    long atRisk =
        Math.min(
            Impact.offloadedAtRisk(run.before().get(id), leader).orElse(0),
            Impact.offloadedAtRisk(run.withDisks().get(id), leader).orElse(0));
    Predicate<Entry> warned = entry -> entry.offset() < elected.start() + atRisk;
    Map<Integer, DiskLog> after = run.logsAfter().get(id);
    long start = after.get(leader).start();
    long dropped =
        elected.entries().stream()
            .filter(entry -> entry.offset() < start)
            .filter(warned.and(deleted.negate()))
            .count();
    if (dropped > 0) {
      warnedDrops++;
      history.say(
          "", "%s: Kafka dropped %d of %d offloaded records".formatted(id, dropped, atRisk));
    }
    after.replaceAll((broker, log) ->
        history.up.contains(broker) ? log.withDeleted(elected, deleted.or(warned)) : log);
  }

  /** What a user deleted, or an earlier unclean leader removed from remote storage. */
  private Map<TopicPartition, Predicate<Entry>> deletedFromTieredLogs() {
    List<Integer> readable = new ArrayList<>(RandomHistory.BROKERS);
    readable.removeAll(history.frozen);
    Map<TopicPartition, Predicate<Entry>> deleted = new TreeMap<>();
    for (TopicPartition id : history.partitions) {
      if (history.hasSetting(id, "remote.storage.enable")) {
        Set<Entry> stored = history.logs.stored(id, readable);
        long before = history.deletedBefore.getOrDefault(id, 0L);
        deleted.put(id, entry -> entry.offset() < before || !stored.contains(entry));
      }
    }
    return deleted;
  }

  private ClusterSnapshot offline(KafkaCluster from) throws InterruptedException {
    return from.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(15))
        .only(one -> history.partitions.contains(one.id()));
  }

  /** What the files hold, once they are as the brokers say: some are written a moment later. */
  private Map<TopicPartition, Map<Integer, DiskLog>> files(Collection<PartitionState> partitions)
      throws Exception {
    for (int attempt = 1; ; attempt++) {
      var logs = history.logs.read(history.partitions, history.up);
      if (attempt == 5
          || partitions.stream()
              .allMatch(one ->
                  RandomChecks.misread(one, logs.get(one.id()), history.up, Set.of()).isEmpty())) {
        return logs;
      }
      TimeUnit.MILLISECONDS.sleep(200);
    }
  }

  /** What the automated recovery elects, or what an operator could. */
  private static List<PlannedElection> elections(
      ClusterSnapshot snapshot, boolean byHand, Random random) {
    List<PlannedElection> elections = new ArrayList<>();
    for (Decision decision : Advised.decide(Set.of(), snapshot)) {
      PartitionState partition = decision.partition();
      List<Integer> known = new ArrayList<>(partition.assignment());
      known.removeIf(broker ->
          partition.log(broker).isEmpty() || !partition.replica(broker).orElseThrow().online());
      if ((decision.leader().isPresent() && decision.kind() != Decision.Kind.AWAIT_BROKER)) {
        int leader =
            byHand ? known.get(random.nextInt(known.size())) : decision.leader().getAsInt();
        elections.add(PlannedElection.of(partition, leader, Set.of(), ""));
      }
    }
    return elections;
  }

  private static RecoveryReport run(
      KafkaCluster cluster,
      ClusterSnapshot snapshot,
      List<PlannedElection> elections,
      Path file,
      BooleanSupplier stop) {
    Clock clock = Clock.systemUTC();
    RecoveryPlan plan =
        new RecoveryPlan(Optional.of(snapshot.clusterId()), Optional.empty(), Set.of(), elections);
    ExecutionListener nobody = ExecutionListener.NONE;
    try (FileJournal journal = FileJournal.open(file, clock)) {
      return new PlanExecutor(
              cluster, clock, journal, SETTINGS, Optional.empty(), plan, nobody, stop)
          .run(Optional.of(snapshot));
    }
  }

  /** A recovery in a process of its own, which can be killed. */
  public static void main(String... args) throws Exception {
    try (KafkaCluster cluster = LabCluster.open(args[0])) {
      ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, READ_LIMIT);
      var elections = elections(snapshot, false, new Random());
      run(cluster, snapshot, elections, Path.of(args[1]), () -> false);
    }
  }

  private void killInTheMiddle(Path journal, int lines) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classes = System.getProperty("java.class.path");
    String name = getClass().getName();
    String servers = lab.bootstrapServers();
    Process process =
        new ProcessBuilder(
                java,
                "-Xmx128m",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classes,
                name,
                servers,
                journal.toString())
            .redirectOutput(Redirect.DISCARD)
            .redirectError(Redirect.DISCARD)
            .start();
    long from = System.nanoTime();
    while (process.isAlive()
        && (!Files.exists(journal) || Files.readString(journal).lines().count() < lines)) {
      assertThat(elapsed(from)).as("a recovery that hangs").isLessThan(LONGEST_RUN_SECONDS);
      TimeUnit.MILLISECONDS.sleep(2);
    }
    process.destroyForcibly().waitFor();
  }

  private void disturb(Disturbance what, Random random, Set<Integer> disturbed) {
    List<Integer> up = List.copyOf(history.up);
    switch (what) {
      case BROKER_KILLED, BROKER_FROZEN -> {
        if (up.size() > 1) {
          disturbed.add(up.get(random.nextInt(up.size())));
          Exit exit = what == Disturbance.BROKER_KILLED ? Exit.KILLED : Exit.FROZEN;
          disturbed.forEach(broker -> history.takeDown(broker, exit));
        }
      }
      case BROKER_BACK -> {
        history.frozen.stream().limit(1).forEach(disturbed::add);
        history.bringBack(disturbed);
      }
      case CONTROLLER_KILLED -> {
        lab.killBroker(Lab.CONTROLLER_ID);
        lab.startBroker(Lab.CONTROLLER_ID);
      }
      case CONTROLLER_FROZEN -> {
        lab.suspendBroker(Lab.CONTROLLER_ID);
        CompletableFuture.delayedExecutor(random.nextInt(8_000), TimeUnit.MILLISECONDS)
            .execute(() -> lab.resumeBroker(Lab.CONTROLLER_ID));
      }
      case INTERRUPTED -> Thread.currentThread().interrupt();
      case NONE, RECOVERY_KILLED -> {}
    }
  }

  /** Adds what is not as planned, partition by partition. */
  private void check(Recovery run, List<String> differences) {
    Set<TopicPartition> led = new TreeSet<>(run.after().keySet());
    led.removeIf(id -> run.after().get(id).offline());
    var wanted = led.stream().collect(toMap(id -> kafka(id), id -> OffsetSpec.earliest()));
    var answers = history.admin.listOffsets(wanted, new ListOffsetsOptions().timeoutMs(30_000));
    for (TopicPartition id : new TreeSet<>(run.before().keySet())) {
      List<String> wrong = RandomChecks.check(run, id);
      if (led.contains(id) && !done(answers.partitionResult(kafka(id)))) {
        wrong.add("its leader does not answer");
      }
      if (!wrong.isEmpty()) {
        String text = id + ": " + wrong + "\n" + history.of(id);
        differences.add(
            Stream.of(
                    run.withDisks(),
                    run.logsBefore(),
                    run.planned(),
                    run.results(),
                    run.after(),
                    run.logsAfter())
                .map(about -> "\n  " + about.get(id))
                .collect(joining("", text, "\n")));
      }
    }
  }

  /** Puts back the orders that a disturbed recovery left; adds those that are wrong unreported. */
  private Map<TopicPartition, PartitionState> checkOrders(
      Map<TopicPartition, PartitionState> before, Path journal, List<String> differences)
      throws Exception {
    for (UnfinishedRun left : JournalReader.unfinished(journal)) {
      AssignmentOrder orders = new AssignmentOrder(cluster, Journal.NONE, SETTINGS);
      orders.remember(left.orders());
      orders.restore(Set.of()).stream()
          .filter(result -> !result.success())
          .forEach(result -> orderReported.add(result.id()));
    }
    var now = history.awaitSettled();
    Set<TopicPartition> unreported = new TreeSet<>(now.keySet());
    unreported.removeAll(orderReported);
    unreported.removeAll(history.reassigned);
    unreported.removeIf(id -> registered(now.get(id)).equals(registered(before.get(id))));
    unreported.forEach(
        id -> differences.add("%s: now %s%n%s%n".formatted(id, now.get(id), history.of(id))));
    return now;
  }

  /** The controller accepts no order that names an unregistered broker. */
  private List<Integer> registered(PartitionState partition) {
    return partition.assignment().stream()
        .filter(id -> !history.unregistered.contains(id))
        .toList();
  }
}
