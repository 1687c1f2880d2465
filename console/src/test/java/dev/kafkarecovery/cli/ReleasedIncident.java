package dev.kafkarecovery.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.SettingKey;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Puts the fake cluster into the state that a release's repair journals describe. It reads them as
 * plain JSON, so that a fault in the product's reader cannot cancel out.
 */
final class ReleasedIncident {
  /** Soon after the incident: elections are evidence for 14 days. */
  static final Clock CLOCK = Clock.fixed(Instant.parse("2026-12-25T20:00:00Z"), ZoneOffset.UTC);

  private static final String STATE = "state/kafka-recovery-console/";
  private static final Set<Integer> LIVE = Set.of(1, 2);
  private static final TopicPartition ORDERS = new TopicPartition("orders.events", 2);

  /** The moves of the killed run that Kafka completed before the next check. */
  private static final Set<String> COPIED =
      Set.of(
          "accounts.balances-2",
          "clicks.history-2",
          "payments.transfers-2",
          "payments.transfers-3");

  private final FakeCluster fake;
  private final FakeRepairs kafka;
  private final Path folder;
  private final Map<TopicPartition, JsonNode> elections = new TreeMap<>();
  private final Map<String, List<Integer>> targets = new HashMap<>();
  private final List<String> moved = new ArrayList<>(COPIED);
  private String clusterId = "";

  ReleasedIncident(FakeCluster fake, Path folder) {
    this.fake = fake;
    this.kafka = fake.repairs();
    this.folder = folder;
  }

  private String relocated(String text) {
    return text.replace("/var/lib/recovery/journals/", folder + "/" + STATE)
        .replace("/var/lib/recovery/", folder + "/repair/");
  }

  /** Installs the journals up to the one of this process ID. */
  void replay(String last) throws IOException {
    for (Path file : files("repair")) {
      Files.writeString(file, relocated(Files.readString(file)));
    }
    kafka.defaultMinIsr = OptionalInt.of(2);
    kafka.committed("analytics-1", ORDERS, 0);
    kafka.committed("audit-3", ORDERS, 0);
    Files.createDirectories(folder.resolve(STATE));
    for (Path journal : files("repair/journals")) {
      String text = relocated(Files.readString(journal));
      Files.writeString(folder.resolve(STATE + journal.getFileName()), text);
      new ObjectMapper()
          .readerFor(JsonNode.class)
          .<JsonNode>readValues(text)
          .forEachRemaining(this::line);
      if (journal.toString().endsWith("-" + last + ".jsonl")) {
        break;
      }
    }
    List<PartitionState> states =
        elections.entrySet().stream().map(one -> state(one.getKey(), one.getValue())).toList();
    fake.load(
        new ClusterSnapshot(
            clusterId, CLOCK.instant(), List.of(), states.size(), states, List.of()));
  }

  private List<Path> files(String name) throws IOException {
    try (Stream<Path> files = Files.list(folder.resolve(name))) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private void line(JsonNode line) {
    clusterId = line.path("clusterId").asText(clusterId);
    if (line.path("event").asText().equals("election-sent")) {
      line.get("partitions").forEach(one -> elections.put(id(one), one));
    }
    line.path("events").forEach(one -> event(one.path("event")));
  }

  private void event(JsonNode event) {
    String group = event.path("group").asText();
    switch (event.path("type").asText()) {
      case "commit-seen" -> kafka.committed(group, id(event), event.get("offset").asLong());
      case "commit-closed" ->
          kafka.committed(
              group, id(event), elections.get(id(event)).at("/basis/endOffset").asLong());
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

  private PartitionState state(TopicPartition id, JsonNode election) {
    JsonNode basis = election.get("basis");
    List<Integer> target = targets.get(id.toString());
    Partitions partition = Partitions.partition(id.topic(), id.partition());
    List<Integer> before = brokers(basis.get("replicas"));
    boolean done = target != null && moved.contains(id.toString());
    List<Integer> replicas = done ? target : before;
    List<Integer> isr = replicas.stream().filter(LIVE::contains).toList();
    if (target != null && !done) {
      replicas = Stream.concat(target.stream(), before.stream()).distinct().toList();
      partition.reassigning(without(target, before), without(before, target));
    }
    for (int broker : replicas) {
      if (LIVE.contains(broker)) {
        partition.alive(broker, basis.get("lastEpoch") + ":" + basis.get("endOffset"));
      } else {
        partition.dead(broker);
      }
    }
    PartitionState built = partition.build();
    return new PartitionState(
        id,
        basis.get("topicId").asText(),
        OptionalInt.of(election.get("leader").asInt()),
        /* leaderHidden= */ false,
        basis.get("leaderEpoch").asInt() + 1,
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
    if (line.contains("GIVEN=transactions")) {
      kafka.transaction("hanging", ORDERS, "CompleteAbort");
      kafka.transaction("ongoing", ORDERS, "Ongoing");
    }
    if (line.contains("GIVEN=stuck")) {
      kafka.open.add(
          new OpenTransaction(
              ORDERS,
              7,
              3,
              0,
              17,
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
