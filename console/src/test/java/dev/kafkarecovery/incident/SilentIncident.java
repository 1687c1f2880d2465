package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.ClusterContract.RECOVERY;
import static dev.kafkarecovery.incident.ClusterContract.id;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.ReplicaLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.jspecify.annotations.Nullable;

/** One incident of {@link RandomSilenceIT}: read, lose brokers, review, elect. */
final class SilentIncident {
  /** A row of a review: partition, leader, the leader that it replaces, and the counted loss. */
  private static final Pattern ROW =
      Pattern.compile(
          "(?m)^(\\S+)-(\\d+) +(\\d+)(?: \\(override\\))?(?: \\(was (\\d+)\\))?"
              + "  +(?:(?:up to |at least )?([\\d,]+) )?");

  /** A planned election that is refused because of its loss, and the loss that is counted now. */
  private static final Pattern REFUSED =
      Pattern.compile("(?m)^(\\S+)-(\\d+): .* now: (?:(?:up to )?([\\d,]+) )?");

  private enum Fault {
    FREEZE,
    KILL,
    RESTART
  }

  private record Election(TopicPartition id, int leader) {}

  /** A replica's files before the election. */
  private record Stored(ReplicaLog end, List<LogBatch> batches) {}

  /** Reviewed losses that are greater than the readable logs show. */
  int recalled;

  /** Elected leaders that differ from the plan. */
  int replaced;

  /** Partitions that stayed offline because their planned leader was silent. */
  int held;

  private final Lab lab;
  private final Random random;
  private final List<TopicPartition> partitions;
  private final Path folder;
  private final Path plan;
  private final List<Integer> dead;
  private final Set<Integer> answering = new TreeSet<>();
  private final Map<Integer, Fault> silent = new TreeMap<>();

  /** The brokers whose logs the next run can know of. */
  private final Set<Integer> read = new TreeSet<>();

  private final Map<TopicPartition, Map<Integer, Stored>> files = new HashMap<>();
  private final Map<TopicPartition, Integer> planned = new HashMap<>();
  private final Map<Election, Long> stated = new HashMap<>();
  private final List<String> steps = new ArrayList<>();
  private Path state;

  SilentIncident(Lab lab, long seed, List<TopicPartition> partitions, Path folder) {
    this.lab = lab;
    // The first values of Random are alike for consecutive seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
    this.partitions = List.copyOf(partitions);
    this.folder = folder;
    state = folder;
    plan = folder.resolve("plan.json");
    lab.brokerIds().stream().filter(lab::isRunning).forEach(answering::add);
    dead = lab.brokerIds().stream().filter(id -> !answering.contains(id)).toList();
  }

  void run() throws Exception {
    readFiles();
    boolean byPlan = random.nextInt(5) < 2;
    boolean plans = byPlan || random.nextInt(3) > 0;
    if (!plans || random.nextBoolean()) {
      show(random.nextInt(3) == 0);
    }
    boolean planNeedsDisks = plans && random.nextInt(3) == 0;
    if (plans) {
      plan(planNeedsDisks);
    }
    do {
      fail(Fault.values()[random.nextInt(Fault.values().length)]);
    } while (answering.size() > 1 && random.nextInt(3) == 0);
    if (random.nextBoolean()) {
      awaitFenced();
    }
    if (random.nextInt(4) == 0) {
      show(/* disks= */ false);
    }
    if (byPlan && random.nextBoolean()) {
      steps.add("hand the plan to a colleague");
      state = Files.createDirectory(folder.resolve("colleague"));
    }
    review(byPlan);
    // A broker that has just frozen is still live for the controller.
    boolean late = answering.size() > 1 && random.nextBoolean();
    if (late) {
      fail(Fault.FREEZE);
    } else {
      awaitFenced();
    }
    elect(byPlan, !late && !(byPlan && planNeedsDisks));
  }

  private void readFiles() throws Exception {
    for (TopicPartition id : partitions) {
      Map<Integer, Stored> replicas = new TreeMap<>();
      for (int broker : lab.brokerIds()) {
        lab.replicaLog(broker, id.topic(), id.partition())
            .map(end -> new Stored(end, lab.replicaBatches(broker, id.topic(), id.partition())))
            .ifPresent(stored -> replicas.put(broker, stored));
      }
      files.put(id, replicas);
    }
    Files.writeString(
        folder.resolve("input.json"),
        partitions.stream()
            .map(id ->
                "{\"topic\":\"%s\",\"partitions\":[%d]}".formatted(id.topic(), id.partition()))
            .collect(Collectors.joining(",", "{\"partitions\":[", "]}")));
  }

  private void show(boolean disks) throws Exception {
    steps.add(disks ? "show with disks" : "show");
    for (JsonNode partition :
        look(disks, "--show-replica-info", "--output=json").json().get("partitions")) {
      for (JsonNode replica : partition.get("replicas")) {
        int broker = replica.get("broker").asInt();
        Stored stored = files.get(id(partition)).get(broker);
        if (answering.contains(broker)) {
          assertThat(replica.path("logEndOffset").asLong(-1))
              .as("%s", partition)
              .isEqualTo(stored.end().logEndOffset());
        } else if (silent.containsKey(broker)) {
          assertThat(replica.has("logEndOffset")).as("%s", partition).isFalse();
        }
      }
    }
  }

  private void plan(boolean disks) throws Exception {
    steps.add(disks ? "plan with disks" : "plan");
    Tool.Run run = look(disks, "--manual-recovery-output-file=" + plan);
    assertThat(run.status()).as(run.err()).isZero();
    for (JsonNode one : new ObjectMapper().readTree(plan.toFile()).get("partitions")) {
      int leader = one.get("designatedLeader").asInt();
      planned.put(id(one), leader);
      judge(new Election(id(one), leader), one.at("/basis/loss/lost").asLong(), one.toString());
    }
    assertThat(planned).containsOnlyKeys(partitions);
  }

  private Tool.Run look(boolean disks, String... action) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(action));
    read.addAll(answering);
    if (disks) {
      read.addAll(dead);
      arguments.add(
          dead.stream()
              .flatMap(broker -> lab.logDirs(broker).stream())
              .map(Path::toString)
              .collect(Collectors.joining(",", "--log-dirs=", "")));
    }
    return tool(/* byPlan= */ false, arguments);
  }

  private Tool.Run tool(boolean byPlan, List<String> action) throws Exception {
    List<String> arguments = new ArrayList<>(action);
    arguments.add("--bootstrap-server=" + lab.bootstrapServers());
    arguments.add("--path-to-json-file=" + (byPlan ? plan : folder.resolve("input.json")));
    if (!byPlan) {
      arguments.add("--recovery-duration-ms=5000");
    }
    return Tool.run(
        state, byPlan ? "kafka-elect-leaders.sh" : RECOVERY, arguments.toArray(String[]::new));
  }

  private Tool.Run change(boolean byPlan, String... options) throws Exception {
    List<String> arguments = new ArrayList<>(List.of(options));
    if (!byPlan) {
      arguments.add("--automated-recovery");
    }
    return tool(byPlan, arguments);
  }

  /** Hits a broker that answers; those with newer logs more often. */
  private void fail(Fault fault) {
    List<Integer> victims = new ArrayList<>(answering);
    partitions.forEach(id -> victims.add(newest(id, answering)));
    victims.retainAll(answering);
    int broker = victims.get(random.nextInt(victims.size()));
    steps.add(fault + " " + broker);
    if (fault == Fault.FREEZE) {
      lab.suspendBroker(broker);
    } else {
      lab.killBroker(broker);
    }
    answering.remove(broker);
    silent.put(broker, fault);
    if (fault == Fault.RESTART) {
      revive(Set.of(broker));
    }
  }

  private void revive(Set<Integer> brokers) {
    for (int broker : brokers) {
      if (silent.remove(broker) == Fault.FREEZE) {
        lab.resumeBroker(broker);
      } else {
        lab.startBroker(broker);
      }
    }
    brokers.forEach(lab::awaitServing);
    answering.addAll(brokers);
  }

  /** Leaves the cluster to the next incident. */
  void reviveAll() throws Exception {
    revive(Set.copyOf(silent.keySet()));
    awaitFenced();
  }

  /** Waits until each broker that answers counts exactly those as live. */
  private void awaitFenced() throws Exception {
    for (int broker : answering) {
      ClusterContract.soon(() -> assertThat(liveFor(broker)).isEqualTo(answering));
    }
  }

  private Set<Integer> liveFor(int broker) throws Exception {
    try (Admin admin = admin(broker)) {
      return admin.describeCluster().nodes().get().stream()
          .map(Node::id)
          .collect(Collectors.toSet());
    } catch (ExecutionException e) {
      // The client asked a frozen broker.
      return Set.of();
    }
  }

  private Admin admin(int broker) {
    return Admin.create(
        Map.<String, Object>of(
            "bootstrap.servers", lab.address(broker),
            "request.timeout.ms", "1000",
            "default.api.timeout.ms", "5000"));
  }

  private void review(boolean byPlan) throws Exception {
    steps.add(byPlan ? "review the plan" : "review");
    Tool.Run run = change(byPlan, "--dry-run");
    String text = run.out() + run.err();
    Set<TopicPartition> shown = new TreeSet<>();
    for (Matcher row = ROW.matcher(run.out()); row.find(); ) {
      TopicPartition id = new TopicPartition(row.group(1), Integer.parseInt(row.group(2)));
      int leader = Integer.parseInt(row.group(3));
      shown.add(id);
      assertThat(answering).as("%s in%n%s", id, text).contains(leader);
      Integer earlier = planned.getOrDefault(id, leader);
      if (earlier != leader) {
        assertThat(byPlan).as("%s left its plan in%n%s", id, text).isFalse();
        assertThat(row.group(4)).as("%s in%n%s", id, text).isEqualTo(earlier.toString());
      }
      Election election = new Election(id, leader);
      judge(election, count(row.group(5)), text);
      recalled += lost(election, read) > lost(election, answering) ? 1 : 0;
    }
    for (Matcher line = REFUSED.matcher(run.err()); line.find(); ) {
      TopicPartition id = new TopicPartition(line.group(1), Integer.parseInt(line.group(2)));
      shown.add(id);
      judge(new Election(id, planned.getOrDefault(id, -1)), count(line.group(3)), text);
    }
    assertThat(shown).as(text).containsAll(electable(byPlan));
  }

  private static long count(@Nullable String digits) {
    return digits == null ? 0 : Long.parseLong(digits.replace(",", ""));
  }

  private List<TopicPartition> electable(boolean byPlan) {
    return partitions.stream()
        .filter(id ->
            byPlan
                ? answering.contains(planned.get(id))
                : answering.stream().anyMatch(files.get(id)::containsKey))
        .toList();
  }

  /** No log changes while its partition is offline, so reading it again excuses nothing. */
  private void judge(Election election, long lost, String text) {
    assertThat(lost)
        .as("%s, after reading %s, in%n%s", election, read, text)
        .isGreaterThanOrEqualTo(lost(election, read))
        .isGreaterThanOrEqualTo(stated.getOrDefault(election, 0L));
    stated.put(election, lost);
  }

  /** Which of these brokers has the newest records; -1 if none has any. */
  private int newest(TopicPartition id, Collection<Integer> brokers) {
    Map<Integer, Stored> replicas = files.get(id);
    return brokers.stream()
        .filter(broker -> replicas.containsKey(broker) && !replicas.get(broker).batches().isEmpty())
        .max(
            Comparator.comparingInt(
                    (Integer broker) -> replicas.get(broker).end().lastWrittenEpoch())
                .thenComparingLong(broker -> replicas.get(broker).end().logEndOffset()))
        .orElse(-1);
  }

  /** The records in the newest of these brokers' files that the leader's history lacks. */
  private long lost(Election election, Collection<Integer> brokers) {
    Map<Integer, Stored> replicas = files.get(election.id());
    Stored newest = replicas.get(newest(election.id(), brokers));
    if (newest == null) {
      return 0;
    }
    Map<Integer, Long> reached = new HashMap<>();
    replicas
        .get(election.leader())
        .batches()
        .forEach(batch -> reached.put(batch.leaderEpoch(), batch.lastOffset()));
    return newest.batches().stream()
        .filter(batch -> batch.lastOffset() > reached.getOrDefault(batch.leaderEpoch(), -1L))
        .mapToLong(LogBatch::records)
        .sum();
  }

  /**
   * @param complete whether every leader that answers must be elected. A plan is refused where more
   *     logs are unknown than it accepted
   */
  private void elect(boolean byPlan, boolean complete) throws Exception {
    steps.add(byPlan ? "elect the plan" : "elect");
    Tool.Run run = change(byPlan, "--yes", "--output=json");
    JsonNode document = run.json();
    String text = document.get("results") + "\n" + run.err();
    Map<TopicPartition, Integer> elected = new TreeMap<>();
    for (JsonNode result : document.get("results")) {
      if (result.get("outcome").asText().equals("ELECTED")) {
        elected.put(id(result), result.get("leader").asInt());
      }
    }
    awaitFenced();
    for (TopicPartition id : partitions) {
      Integer leader = elected.get(id);
      ClusterContract.soon(() -> assertThat(leader(id)).as("%s: %s", id, text).isEqualTo(leader));
      Integer earlier = planned.get(id);
      if (leader == null) {
        held += byPlan && silent.containsKey(earlier) ? 1 : 0;
        assertThat(run.status()).as(text).isEqualTo(1);
        continue;
      }
      assertThat(answering).as("%s: %s", id, text).contains(leader);
      assertLogKept(id, leader);
      if (earlier != null && !earlier.equals(leader)) {
        replaced++;
        assertThat(byPlan).as("%s left its plan: %s", id, text).isFalse();
        assertThat(document.get("warnings"))
            .as("%s: %s", id, text)
            .anyMatch(warning -> names(warning.asText(), id, leader, earlier));
      }
    }
    if (complete) {
      assertThat(elected).as(text).containsOnlyKeys(electable(byPlan));
    }
    steps.add(elected.size() + " of " + partitions.size() + " elected");
  }

  /**
   * The leader has neither truncated its log nor fetched from another. It may have appended the
   * abort marker of a transaction that timed out while the partition was offline.
   */
  private void assertLogKept(TopicPartition id, int leader) {
    Stored before = files.get(id).get(leader);
    int lastOldEpoch =
        files.get(id).values().stream()
            .mapToInt(stored -> stored.end().lastWrittenEpoch())
            .max()
            .orElseThrow();
    ReplicaLog now = lab.replicaLog(leader, id.topic(), id.partition()).orElseThrow();
    boolean appended = now.lastWrittenEpoch() > lastOldEpoch;
    if (appended) {
      assertThat(lab.replicaBatches(leader, id.topic(), id.partition()))
          .as("%s on %d", id, leader)
          .filteredOn(batch -> batch.leaderEpoch() <= lastOldEpoch)
          .isEqualTo(before.batches());
    } else {
      assertThat(now).as("%s on %d", id, leader).isEqualTo(before.end());
    }
  }

  /** Whether it has the new leader, the old one, and {@code topic-1} or {@code topic: 0, 1}. */
  private static boolean names(String warning, TopicPartition id, int leader, int earlier) {
    return Pattern.compile(
            "\\b%d\\b\\D+\\b%d\\b.* %s(-|: (\\d+, )*)%d\\b"
                .formatted(leader, earlier, Pattern.quote(id.topic()), id.partition()))
        .matcher(warning)
        .find();
  }

  private @Nullable Integer leader(TopicPartition id) throws Exception {
    try (Admin admin = admin(answering.iterator().next())) {
      Node leader =
          admin
              .describeTopics(List.of(id.topic()))
              .allTopicNames()
              .get()
              .get(id.topic())
              .partitions()
              .get(id.partition())
              .leader();
      return leader == null || leader.isEmpty() ? null : leader.id();
    }
  }

  @Override
  public String toString() {
    return "%s; %d losses recalled, %d leaders replaced, %d held back"
        .formatted(String.join(", ", steps), recalled, replaced, held);
  }
}
