package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.BatchCheck;
import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.fake.FakeTopics;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.DiskFolder;
import dev.kafkarecovery.node.disk.MetadataLogWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** Sets up a fake cluster from the state lines of a scenario. */
final class ScenarioState {
  private final OperationRig rig;
  private final FakeCluster cluster;
  private final FakeRepairs kafka;
  private final Path folder;
  private final Map<TopicPartition, Map<String, Long>> commitsBeforeElection = new HashMap<>();

  ScenarioState(OperationRig rig, Path folder) {
    this.rig = rig;
    this.folder = folder;
    cluster = rig.cluster;
    kafka = cluster.repairs();
  }

  /** Applies one line. The README beside the scenarios lists the verbs. */
  void apply(String line) throws IOException {
    List<String> words = List.of(line.split(" +", -1));
    Map<String, String> options = new HashMap<>();
    for (String word : words) {
      String[] parts = word.split("=", 2);
      options.put(parts[0], parts.length > 1 ? parts[1] : "");
    }
    String name = words.size() > 1 ? words.get(1) : "";
    switch (words.get(0)) {
      case "partition" -> partition(id(name), words.subList(2, words.size()));
      case "commit" -> commit(name, id(words.get(2)), Long.parseLong(words.get(3)), options);
      case "transaction" -> transaction(name, id(words.get(2)), words.get(3), options);
      case "producer" -> producer(name, words.get(2), options);
      case "compacted" -> cluster.topicClient().config.put("cleanup.policy", "compact");
      case "key" -> key(id(name), words.get(2));
      case "kill-after-race" -> killAfterRace(name);
      case "cleaned" -> cluster.topicClient().clean(id(name), Long.parseLong(words.get(2)));
      case "saved-keys" -> savedKeys(words.subList(1, words.size()));
      case "kept-forever" -> cluster.topicClient().config.put("retention.ms", "-1");
      case "grow" -> kafka.grow(id(name), Long.parseLong(words.get(2)));
      case "lead" -> cluster.lead(id(name), OptionalInt.of(Integer.parseInt(words.get(2))));
      case "wait" -> rig.now = rig.now.plusSeconds(Long.parseLong(name));
      case "min-isr" -> kafka.defaultMinIsr = OptionalInt.of(Integer.parseInt(name));
      case "min-isr-unreadable" -> kafka.defaultMinIsr = OptionalInt.empty();
      case "before-3.7" -> kafka.capped = false;
      case "followers-catch-up" -> kafka.copies = true;
      case "active" -> kafka.active.add(name);
      case "stopped" -> kafka.active.remove(name);
      case "share" -> kafka.shares.add(name);
      case "unreadable-group" -> kafka.unchecked.put(name, "share");
      case "high-watermark-stuck" -> kafka.stalled.add(id(name));
      case "coordinator-unavailable" ->
          kafka.coordinatorFaults.put(id(name), CoordinatorFault.valueOf(words.get(2)));
      case "advertise" -> kafka.hosts.put(Integer.valueOf(name), words.get(2));
      case "leader-error" -> kafka.errors.put(id(name), words.get(2));
      case "cannot-create" -> kafka.missing.add(new MissingTopic(name, "factor", 3, 1));
      case "no-controller" ->
          kafka.gaps.add(new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", "timed out"));
      case "voters" -> voters(words.subList(1, words.size()));
      case "bootstrap" ->
          kafka.bootstrapClusters.add(
              new BootstrapClusters.Described(
                  List.of("b" + name + ":9092"), FakeCluster.ID, List.of(Integer.valueOf(name))));
      case "zookeeper" -> cluster.controllers(Controllers.ZOOKEEPER);
      case "silent" -> cluster.silence(Integer.parseInt(name));
      case "rebuilt" -> rebuilt(Integer.parseInt(name));
      case "tiered" -> kafka.tieredTopics = Set.of(name);
      case "deleted-before-upload" -> deletedBeforeUpload(id(name), options);
      case "corrupt" -> corrupt(id(name), options);
      case "hole" -> hole(options);
      case "disk" -> disk(id(name), options);
      case "stray" -> stray(id(name), options);
      case "metadata-log" -> metadataLog(words.subList(1, words.size()));
      case "log" -> log(name, line.substring(line.indexOf(words.get(2), 5 + name.length())));
      case "epoch" -> {
        int epoch = Integer.parseInt(words.get(2));
        cluster.change(id(name), state -> inEpoch(state, epoch));
        cluster.topicClient().leaderEpoch = cluster.state(id(name)).offline() ? epoch + 1 : epoch;
      }

      case "kill-after-reassignment" -> kafka.step = this::killAfterReassignment;
      default -> throw new IllegalArgumentException("unknown line: " + line);
    }
  }

  private static TopicPartition id(String text) {
    return TopicPartition.parse(text).orElseThrow();
  }

  private static int number(Map<String, String> options, String name, int otherwise) {
    return options.containsKey(name) ? Integer.parseInt(options.get(name)) : otherwise;
  }

  private static List<Integer> brokers(String list) {
    return Stream.of(list.split(",", -1)).map(Integer::valueOf).toList();
  }

  private void partition(TopicPartition id, List<String> settings) {
    Partitions partition = Partitions.partition(id.topic(), id.partition());
    List<Integer> adding = List.of();
    List<Integer> removing = List.of();
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      switch (parts[0]) {
        case "leader" -> partition.leader(Integer.parseInt(parts[1]));
        case "isr" -> partition.isr(brokers(parts[1]).toArray(Integer[]::new));
        case "adding" -> adding = brokers(parts[1]);
        case "removing" -> removing = brokers(parts[1]);
        default -> replica(partition, Integer.parseInt(parts[0]), parts[1].replace(',', ' '));
      }
    }
    cluster.put(partition.reassigning(adding, removing));
    cluster.topicClient().create(id, partition.build().topicId(), 100);
  }

  private static void replica(Partitions partition, int broker, String log) {
    String[] parts = log.split("/", 2);
    if (log.equals("dead")) {
      partition.dead(broker);
    } else if (parts.length == 1) {
      partition.alive(broker, log);
    } else if (parts[0].equals("disk")) {
      partition.onDisk(broker, parts[1]);
    } else {
      partition.alive(broker, Long.parseLong(parts[0]), parts[1]);
    }
  }

  private void commit(String group, TopicPartition id, long offset, Map<String, String> options) {
    int epoch = number(options, "epoch", -1);
    kafka.committed(group, id, offset, epoch < 0 ? OptionalInt.empty() : OptionalInt.of(epoch));
    if (options.containsKey("seen-before-election")) {
      commitsBeforeElection.computeIfAbsent(id, any -> new HashMap<>()).put(group, offset);
      cluster.commit(
          new AffectedClients(commitsBeforeElection, Map.of(), /* complete= */ true, Map.of()));
    }
  }

  private void transaction(
      String name, TopicPartition id, String state, Map<String, String> options) {
    long now = rig.now.toEpochMilli();
    Coordinated coordinated =
        new Coordinated(
            name,
            state,
            3,
            now - 1_000L * number(options, "age", 0),
            3_600_000,
            state.startsWith("Complete") ? Set.of() : Set.of(id),
            options.containsKey("stuck"));
    long lastWrite = now - 1_000L * number(options, "idle", 0);
    kafka.open.add(
        new OpenTransaction(
            id, name.hashCode(), 3, 0, 17, 0, lastWrite, Observed.known(Optional.of(coordinated))));
    kafka.lastWriteMs.put(id, now);
  }

  private void producer(String name, String state, Map<String, String> options) {
    Coordinated coordinated =
        new Coordinated(
            name, state, number(options, "epoch", 3), 1, 1, Set.of(), options.containsKey("stuck"));
    kafka.epochs.add(
        new ProducerEpochs(name.hashCode(), coordinated, number(options, "partition-epoch", 3)));
  }

  private void key(TopicPartition id, String key) {
    byte[] value = "{\"discoverTimestamp\":1}".getBytes(StandardCharsets.UTF_8);
    SimpleRecord record = new SimpleRecord(key.getBytes(StandardCharsets.UTF_8), value);
    cluster
        .topicClient()
        .put(
            id,
            MemoryRecords.withRecords(
                cluster.topicClient().logEnd(id), Compression.NONE, 0, record));
  }

  private void savedKeys(List<String> records) {
    new RestoreRig(rig).lose(RestoreRig.plain(0, 10, String.join(" ", records)));
  }

  private void killAfterRace(String record) {
    FakeTopics leader = cluster.topicClient();
    leader.script.add((id, batch) -> {
      leader.put(id, RestoreRig.plain(leader.leaderEpoch, leader.end(id), record));
      leader.write(id, batch);
      throw new IllegalStateException("killed");
    });
  }

  private void corrupt(TopicPartition id, Map<String, String> options) {
    kafka.corrupt.put(
        number(options, "broker", 1),
        new BatchCheck(
            id,
            number(options, "offset", 0),
            /* corrupt= */ true,
            OptionalLong.of(number(options, "next", 0))));
  }

  private void hole(Map<String, String> options) {
    cluster.logs((id, broker, offset, bytes) -> {
      boolean skipped =
          broker == number(options, "broker", -1) && offset == number(options, "offset", 0);
      return Observed.known(
          new LogChunk(
              RestoreRig.plain(0, skipped ? offset + 1 : offset, "a").buffer(), 0, Long.MAX_VALUE));
    });
  }

  private void voters(List<String> voters) {
    List<Controllers.Member> members = new ArrayList<>();
    List<Controllers.Member> observers = new ArrayList<>();
    for (String voter : voters) {
      String[] parts = voter.split("=", 2);
      int id = Integer.parseInt(parts[0]);
      members.add(new Controllers.Member(id, "old", "", 0, /* following= */ parts.length == 1));
      if (voter.endsWith("=observes")) {
        observers.add(new Controllers.Member(id, "new", "", 0, /* following= */ true));
      }
    }
    cluster.controllers(
        new Controllers(/* zooKeeper= */ false, members.get(0).id(), 1_000, members, observers));
  }

  private void rebuilt(int node) {
    new IncidentLog(Journals.store(null, rig.tools.environment()), FakeCluster.ID)
        .record(List.of(new IncidentEvent.VoterRebuilt(node)));
  }

  private void deletedBeforeUpload(TopicPartition id, Map<String, String> options) {
    var follower =
        new TieredReplicas.Affected(
            id, number(options, "broker", 2), TieredReplicas.UploadOffset.STALE, 10, 30);
    kafka.tieredReplicas = new TieredReplicas(List.of(follower), List.of(), List.of());
  }

  private void disk(TopicPartition id, Map<String, String> options) throws IOException {
    new DiskFolder(folder.resolve("disk"), number(options, "broker", 3), FakeCluster.ID)
        .log(
            options.containsKey("unknown-topic")
                ? Partitions.partition(id.topic(), id.partition()).dead(3).build()
                : cluster.state(id))
        .fill(0, number(options, "end", 0));
    rig.tools.checkDisks();
  }

  private void stray(TopicPartition id, Map<String, String> options) throws IOException {
    disk(id, options);
    Path log = folder.resolve("disk").resolve(id.toString());
    Files.move(log, log.resolveSibling(id + "." + "0".repeat(32) + "-stray"));
  }

  private void metadataLog(List<String> events) throws IOException {
    try (MetadataLogWriter log = new MetadataLogWriter(folder.resolve("metadata"))) {
      for (String event : events) {
        String[] parts = event.split(":", 2);
        switch (parts[0]) {
          case "create" -> log.create(parts[1], 1);
          case "register" -> log.register(3, parts[1]);
          default -> log.change(parts[0], 0, parts[1]);
        }
      }
    }
  }

  private void log(String node, String text) throws IOException {
    String line =
        Pattern.compile("ID-OF-([\\w.-]+)")
            .matcher(text)
            .replaceAll(found -> cluster.state(id(found.group(1))).topicId());
    Files.writeString(
        folder.resolve(node + ".log"),
        "[2026-11-29 11:58:00,000] " + line + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  static PartitionState inEpoch(PartitionState state, int epoch) {
    return new PartitionState(
        state.id(),
        state.topicId(),
        state.leader(),
        false,
        epoch,
        state.replicas(),
        state.isr(),
        state.elr(),
        state.lastKnownElr(),
        state.reassignment());
  }

  private void killAfterReassignment() {
    if (!cluster.orders().isEmpty()) {
      kafka.step = () -> {};
      throw new FakeRepairs.Killed();
    }
  }
}
