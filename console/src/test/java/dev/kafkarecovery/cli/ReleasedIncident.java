package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.store.SnapshotFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Puts the fake cluster into the state that a release's repair journals describe. It reads them as
 * plain JSON, so that a fault in the product's reader cannot cancel out.
 */
final class ReleasedIncident {
  /** Where a release may have an incident, each of another cluster. */
  static final List<String> HOMES = List.of("repair/", "already-elected/", "quorum/", "");

  static final String STATE = "state/kafka-recovery-console/";
  private static final TopicPartition ORDERS = new TopicPartition("orders.events", 2);
  private static final Pattern SEALED =
      Pattern.compile("(.*,\"after\":\")(\\w{8})\",\"sum\":\"(\\w{8})\"}");

  /**
   * What the journals of an incident do not say.
   *
   * @param copied the moves of a killed run that Kafka completed before the next check
   * @param minIsrOfThree the topics that need three replicas in sync
   */
  private record Facts(
      Set<Integer> live, List<String> groups, Set<String> copied, Set<String> minIsrOfThree) {}

  private static final Map<String, Facts> INCIDENTS =
      Map.of(
          "abb2cce/repair",
          new Facts(
              Set.of(1, 2),
              List.of("analytics-1", "audit-3"),
              Set.of(
                  "accounts.balances-2",
                  "clicks.history-2",
                  "payments.transfers-2",
                  "payments.transfers-3"),
              Set.of()),
          "61192cae",
          new Facts(Set.of(1, 2, 4), List.of(), Set.of(), Set.of()),
          "61192cae/repair",
          new Facts(Set.of(1, 2), List.of("analytics-1", "audit-3"), Set.of(), Set.of()),
          "61192cae/already-elected",
          new Facts(Set.of(1, 2, 4), List.of(), Set.of(), Set.of()),
          "61192cae/quorum",
          new Facts(Set.of(1), List.of(), Set.of(), Set.of()),
          "654577f0",
          new Facts(Set.of(1, 2, 4), List.of(), Set.of(), Set.of()),
          "654577f0/repair",
          new Facts(
              Set.of(1, 2),
              List.of("analytics-1", "audit-3"),
              Set.of(
                  "accounts.balances-2",
                  "accounts.balances-3",
                  "clicks.history-0",
                  "clicks.history-1",
                  "clicks.history-2",
                  "clicks.history-3",
                  "metrics.archive-0",
                  "metrics.archive-1",
                  "metrics.archive-3",
                  "payments.transfers-2",
                  "payments.transfers-3"),
              Set.of("clicks.history", "metrics.archive")));

  /** A partition that has a leader, before any move. */
  private record Led(
      String topicId,
      int leader,
      int leaderEpoch,
      List<Integer> replicas,
      int lastEpoch,
      long end) {}

  private final FakeCluster fake;
  private final FakeRepairs kafka;
  private final Path folder;
  private final String last;

  /** The folder of this incident's files: one of {@link #HOMES}. */
  private final String home;

  private final Facts facts;
  private final Clock clock;
  private final Map<TopicPartition, PartitionState> earlier = new TreeMap<>();
  private final Map<TopicPartition, Led> led = new TreeMap<>();
  private final Map<String, List<Integer>> targets = new HashMap<>();
  private final List<String> moved = new ArrayList<>();
  private String clusterId = "";

  /**
   * Chooses the incident that has this journal.
   *
   * @param folder a copy of the release
   * @param last the process ID of the last journal to install
   */
  ReleasedIncident(FakeCluster fake, Path release, Path folder, String last) throws IOException {
    this.fake = fake;
    this.kafka = fake.repairs();
    this.folder = folder;
    this.last = last;
    clock = clock(release);
    home = homeOf(release, last);
    // The incidents of 9fa87056 are the scenarios and steps of 61192cae.
    String scenarios = release.endsWith("9fa87056") ? "61192cae" : release.getFileName().toString();
    facts = Objects.requireNonNull(INCIDENTS.get(Path.of(scenarios, home).toString()));
    moved.addAll(facts.copied());
  }

  /**
   * Gives a released text the paths that its incident has in the test.
   *
   * @param root the copy of the release with a slash, or empty for relative paths
   */
  static String relocated(String text, String root, String home) {
    return text.replace("/var/lib/recovery/journals/", root + STATE)
        .replace("/var/lib/recovery/", root + home);
  }

  /** Soon after the incidents: elections are evidence for 14 days. */
  static Clock clock(Path release) {
    String now =
        switch (release.getFileName().toString()) {
          case "9fa87056" -> "2026-12-31T00:00:00Z";
          case "61192cae" -> "2026-12-29T01:00:00Z";
          default -> "2026-12-26T13:00:00Z";
        };
    return Clock.fixed(Instant.parse(now), ZoneOffset.UTC);
  }

  /** Which of {@link #HOMES} has the journal of this process. */
  static String homeOf(Path release, String last) throws IOException {
    for (String incident : HOMES) {
      if (Files.exists(release.resolve(incident + "journals"))
          && journals(release, incident).stream().anyMatch(journal -> isOf(last, journal))) {
        return incident;
      }
    }
    throw new AssertionError("no journal ends in " + last);
  }

  private static boolean isOf(String process, Path journal) {
    return journal.toString().endsWith("-" + process + ".jsonl");
  }

  /** Installs the journals, and gives the cluster the state after the last. */
  void replay() throws IOException {
    loadEarlierState();
    kafka.defaultMinIsr = OptionalInt.of(2);
    facts.minIsrOfThree().forEach(topic -> kafka.settings.put(SettingKey.minIsr(topic), "3"));
    facts.groups().forEach(group -> kafka.committed(group, ORDERS, 0));
    List<Path> journals = new ArrayList<>(journals(folder, home));
    // A restore writes two journals with the same process ID.
    while (!isOf(last, journals.get(journals.size() - 1))) {
      journals.remove(journals.size() - 1);
    }
    for (Path journal : journals) {
      install(journal);
      new ObjectMapper()
          .readerFor(JsonNode.class)
          .<JsonNode>readValues(Files.readString(journal))
          .forEachRemaining(this::line);
    }
    List<PartitionState> states =
        led.entrySet().stream().map(one -> state(one.getKey(), one.getValue())).toList();
    fake.load(
        Snapshots.of(clusterId, clock.instant(), List.of(), states.size(), states, List.of()));
  }

  /** The partitions that no journal has elected so far. */
  private void loadEarlierState() {
    Path file = folder.resolve(home + "snapshot-before-journals.json");
    if (!Files.exists(file)) {
      return;
    }
    ClusterSnapshot snapshot = SnapshotFile.read(file);
    ReleaseCase.loadWhole(fake, snapshot);
    for (PartitionState state : snapshot.partitions()) {
      earlier.put(state.id(), state);
      if (!state.offline()) {
        int leader = state.leader().orElseThrow();
        ReplicaLog log = state.log(leader).orElseThrow();
        led.put(
            state.id(),
            new Led(
                state.topicId(),
                leader,
                state.leaderEpoch(),
                state.assignment(),
                log.lastEpoch(),
                log.endOffset()));
      }
    }
  }

  /** Copies a journal into the state folder. New paths need new checksums, in the released form. */
  private void install(Path journal) throws IOException {
    Map<String, String> renewed = new HashMap<>();
    List<String> lines = new ArrayList<>();
    for (String released : Files.readAllLines(journal)) {
      Matcher sealed = SEALED.matcher(released);
      if (!sealed.matches()) {
        lines.add(relocated(released, folder + "/", home));
        continue;
      }
      String after = sealed.group(2);
      assertThat(checksum(sealed.group(1) + after + "\"")).isEqualTo(sealed.group(3));
      String open =
          relocated(sealed.group(1), folder + "/", home)
              + renewed.getOrDefault(after, after)
              + "\"";
      renewed.put(sealed.group(3), checksum(open));
      lines.add(open + ",\"sum\":\"" + checksum(open) + "\"}");
    }
    Files.write(folder.resolve(STATE + journal.getFileName()), lines);
    Path end = journal.resolveSibling("." + journal.getFileName() + ".end");
    if (Files.exists(end)) {
      Files.writeString(
          folder.resolve(STATE + end.getFileName()), renewed.get(Files.readString(end)));
    }
  }

  private static String checksum(String text) {
    CRC32 checksum = new CRC32();
    checksum.update(text.getBytes(StandardCharsets.UTF_8));
    return "%08x".formatted(checksum.getValue());
  }

  private static List<Path> journals(Path folder, String incident) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(incident + "journals"))) {
      return files.filter(file -> file.toString().endsWith(".jsonl")).sorted().toList();
    }
  }

  private void line(JsonNode line) {
    clusterId = line.path("clusterId").asText(clusterId);
    if (line.path("event").asText().equals("election-sent")) {
      line.get("partitions").forEach(one -> led.put(id(one), elected(one)));
    }
    line.path("events").forEach(one -> event(one.path("event")));
  }

  private Led elected(JsonNode election) {
    int leader = election.get("leader").asInt();
    JsonNode basis = election.get("basis");
    if (basis == null) {
      PartitionState emptied = earlier.get(id(election));
      return new Led(emptied.topicId(), leader, emptied.leaderEpoch() + 1, List.of(leader), 0, 0);
    }
    return new Led(
        basis.get("topicId").asText(),
        leader,
        basis.get("leaderEpoch").asInt() + 1,
        brokers(basis.get("replicas")),
        basis.get("lastEpoch").asInt(),
        basis.get("endOffset").asLong());
  }

  private void event(JsonNode event) {
    String group = event.path("group").asText();
    switch (event.path("type").asText()) {
      case "commit-seen" -> kafka.committed(group, id(event), event.get("offset").asLong());
      case "commit-closed" -> kafka.committed(group, id(event), led.get(id(event)).end());
      case "setting" ->
          kafka.settings.put(
              key(event), event.get("values").get(event.get("values").size() - 1).asText());
      case "setting-closed" -> kafka.settings.remove(key(event));
      case "moving" -> targets.put(id(event).toString(), brokers(event.get("to")));
      case "result" -> {
        if (event.at("/result/status").asText().equals("DONE")) {
          moved.add(event.at("/result/subject").asText());
        }
      }
      default -> {}
    }
  }

  private PartitionState state(TopicPartition id, Led election) {
    List<Integer> target = targets.get(id.toString());
    Partitions partition = Partitions.partition(id.topic(), id.partition());
    List<Integer> before = election.replicas();
    boolean done = target != null && moved.contains(id.toString());
    List<Integer> replicas = done ? target : before;
    List<Integer> isr = replicas.stream().filter(facts.live()::contains).toList();
    if (target != null && !done) {
      replicas = Stream.concat(target.stream(), before.stream()).distinct().toList();
      partition.reassigning(without(target, before), without(before, target));
    }
    for (int broker : replicas) {
      if (facts.live().contains(broker)) {
        partition.alive(broker, election.lastEpoch() + ":" + election.end());
      } else {
        partition.dead(broker);
      }
    }
    PartitionState built = partition.build();
    return new PartitionState(
        id,
        election.topicId(),
        OptionalInt.of(election.leader()),
        /* leaderHidden= */ false,
        election.leaderEpoch(),
        built.replicas(),
        isr,
        built.elr(),
        List.of(),
        built.reassignment());
  }

  /** Adds the problems that the released incident did not have. */
  void complicate(String line) {
    if (line.contains("GIVEN=copying")) {
      kafka.copies = true;
    }
    if (line.contains("GIVEN=stalled")) {
      kafka.defaultMinIsr = OptionalInt.of(1);
      kafka.stalled.add(ORDERS);
    }
    if (line.contains("GIVEN=uncertain")) {
      kafka.defaultMinIsr = OptionalInt.of(1);
      kafka.grow(ORDERS, 130);
      kafka.committed("late", ORDERS, 120);
    }
    if (line.contains("GIVEN=overtaken")) {
      led.keySet().forEach(id -> kafka.grow(id, 180));
    }
    if (line.contains("GIVEN=transactions")) {
      kafka.transaction("hanging", ORDERS, "CompleteAbort");
      kafka.transaction("ongoing", ORDERS, "Ongoing");
    }
    if (line.contains("GIVEN=killed-run")) {
      fake.change(
          ORDERS,
          state ->
              state.withReplicas(
                  Stream.of(2, 1, 3).map(broker -> state.replica(broker).orElseThrow()).toList()));
    }
    if (line.contains("GIVEN=unreadable-commits")) {
      fake.put(Partitions.partition("logs", 0).alive(1, 20, "0:50 1:90").leader(1).isr(1));
      TopicPartition logs = new TopicPartition("logs", 0);
      kafka.committed("expired", logs, 5);
      kafka.committed("corrupt", logs, 30);
      kafka.corrupt.put(1, new BatchCheck(logs, 30, /* corrupt= */ true, OptionalLong.of(37)));
      kafka.committed("old-epoch", logs, 60, OptionalInt.of(0));
    }
    if (line.contains("GIVEN=failed-follower")) {
      fake.put(Partitions.partition("logs", 0).alive(1, "0:10").alive(2, "0:3").leader(1).isr(1));
      kafka.step = () -> kafka.copies = !fake.orders().isEmpty();
    }
    if (line.contains("GIVEN=set-back")) {
      kafka.epochs.add(
          new ProducerEpochs(
              7,
              new OpenTransaction.Coordinated(
                  "payouts", "CompleteCommit", 2, 1, 1, Set.of(), /* stuck= */ false),
              9));
    }
    if (line.contains("GIVEN=stuck")) {
      kafka.open.add(
          new OpenTransaction(
              ORDERS,
              7,
              3,
              0,
              17,
              0,
              1,
              Observed.known(
                  Optional.of(
                      new OpenTransaction.Coordinated(
                          "stuck", "PrepareCommit", 3, 1, 60_000, Set.of(), /* stuck= */ true)))));
    }
  }

  private static List<Integer> without(List<Integer> all, List<Integer> others) {
    return all.stream().filter(one -> !others.contains(one)).toList();
  }

  private static TopicPartition id(JsonNode node) {
    return new TopicPartition(node.at("/id/topic").asText(), node.at("/id/partition").asInt());
  }

  private static SettingKey key(JsonNode event) {
    return new SettingKey(
        SettingKey.Scope.valueOf(event.at("/key/scope").asText()),
        event.at("/key/name").asText(),
        event.at("/key/key").asText());
  }

  private static List<Integer> brokers(JsonNode list) {
    return list.valueStream().map(JsonNode::asInt).toList();
  }
}
