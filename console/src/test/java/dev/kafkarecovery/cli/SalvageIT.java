package dev.kafkarecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cli.Rig.Run;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Expected.ExpectedPartition;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.ReplicaLog;
import dev.kafkarecovery.lab.incident.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** What elections remove is saved and produced, also what only a dead broker has. */
final class SalvageIT {
  private static final String BACK = "back";

  @TempDir Path folder;

  private Rig rig() {
    Rig rig = new Rig(folder);
    rig.clusters = KafkaCluster::open;
    rig.variables.put("BARE", "");
    return rig;
  }

  private Run run(Function<Environment, Callable<Integer>> command, String arguments) {
    Run run = rig().run(command, arguments.split(" ", -1));
    assertThat(run.status()).as(run.err()).isZero();
    return run;
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void every_record_that_elections_remove_is_saved_and_produced_once() throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults().withOneJvm(true), Scenario.DIVERGED, line -> {})) {
      List<Integer> live = List.of(1, 2, 3);
      List<Set<String>> before = held(lab, live, SalvageIT::kept);
      String cluster = " --yes --bootstrap-server " + lab.bootstrapServers();
      run(
          UncleanRecoveryCommand::new,
          "--all-offline-partitions --automated-recovery --salvage-dir @saved" + cluster);
      awaitInSync(lab, live);
      List<Set<String>> after = held(lab, live, SalvageIT::kept);
      Set<String> removed = new TreeSet<>();
      for (int n = 0; n < before.size(); n++) {
        before.get(n).removeAll(after.get(n));
        removed.addAll(before.get(n));
      }
      assertThat(removed).hasSizeGreaterThan(500);

      assertThat(run(SalvageCommand::new, "list @saved --verify").out())
          .endsWith("All files are intact.\n");
      assertThat(run(SalvageCommand::new, "print @saved").out().lines())
          .hasSizeGreaterThanOrEqualTo(removed.size());
      lab.admin()
          .createTopics(
              List.of(new NewTopic(BACK, 2, (short) 3), new NewTopic("released", 1, (short) 3)))
          .all()
          .get();
      String produce = "produce @saved --with-aborted --to-topic " + BACK + cluster;
      Rig stopped = rig();
      stopped.stop.sending();
      stopped.stop.received("TERM", 15);
      Run nothing = stopped.run(SalvageCommand::new, produce.split(" ", -1));
      assertThat(nothing.status()).isEqualTo(143);
      assertThat(nothing.out()).contains("Produced 0 of ");
      assertThat(nothing.err()).contains("To continue, repeat the command");

      Run all = run(SalvageCommand::new, produce);
      Set<String> produced = new TreeSet<>();
      held(lab, live, BACK::equals).forEach(produced::addAll);
      assertThat(all.out()).contains("Produced %1$d of %1$d records".formatted(produced.size()));
      produced.removeIf(record -> !kept(record.replaceAll("-\\d+@.*", "")));
      assertThat(produced).isEqualTo(removed);

      produceWithoutClusterId(cluster);
      produceReleasedDirectories(lab);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void nothing_is_lost_where_the_disks_of_dead_brokers_are_read() throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults(), Scenario.LOST_ISR, line -> {})) {
      String cluster = " --bootstrap-server " + lab.bootstrapServers();
      String disks =
          " --log-dirs 3=%s,4=%s".formatted(lab.logDirs(3).get(0), lab.logDirs(4).get(0));
      Set<String> acknowledged = new TreeSet<>();
      held(lab, lab.brokerIds(), name -> !name.startsWith("__")).forEach(acknowledged::addAll);

      JsonNode seen =
          run(
                  UncleanRecoveryCommand::new,
                  "--all-offline-partitions --show-replica-info --output json" + disks + cluster)
              .json();
      assertThat(losses(seen)).isEqualTo(losses(lab)).hasSize(43);

      // The disks are found only after the elections.
      Run elected =
          rig()
              .run(
                  UncleanRecoveryCommand::new,
                  ("--all-offline-partitions --automated-recovery --salvage-dir @saved --yes"
                          + cluster)
                      .split(" ", -1));
      assertThat(elected.out()).contains("43 elected, 0 had a leader, 0 failed");
      // The first shell loses its connection.
      Path dropping =
          Files.writeString(
              folder.resolve("drop.sh"),
              "exec 4<&0; sh <&4 | { dd bs=1 count=60000 2>/dev/null; kill -9 $$; }");
      List<String> dropped =
          new ArrayList<>(List.of(("collect @saved" + disks + cluster).split(" ", -1)));
      dropped.add("--broker-shell=sh " + dropping);
      assertThat(rig().run(SalvageCommand::new, dropped.toArray(String[]::new)).status())
          .isNotZero();
      assertThat(
              run(SalvageCommand::new, "collect @saved --broker-shell=env" + disks + cluster).out())
          .contains("5 partitions have no other live replica")
          .endsWith(
              "All records that brokers 3 and 4 would truncate from these directories"
                  + " are saved.\n");
      lab.startBroker(3);
      lab.startBroker(4);
      awaitInSync(lab, lab.brokerIds());
      Run running = rig().run(SalvageCommand::new, ("collect @x" + disks + cluster).split(" ", -1));
      assertThat(running.status()).isEqualTo(2);
      assertThat(running.err()).contains("--log-dirs", "brokers 3 and 4 are running");

      String produce = "produce @saved --into-source-topic --yes" + cluster;
      assertThat(run(SalvageCommand::new, produce + " --dry-run").out())
          .contains("Dry run: 1,805 records", "Appends to clickstream.raw, ")
          // The disks differed in partitions without a leader, whose last leader then returned.
          .contains("Leave out: 155 not truncated on the leader");
      run(SalvageCommand::new, produce);
      assertThat(run(SalvageCommand::new, produce).out()).contains("no record is to be put back");
      Set<String> there = new TreeSet<>();
      held(lab, lab.brokerIds(), name -> !name.startsWith("__")).forEach(there::addAll);
      assertThat(there).isEqualTo(acknowledged);
    }
  }

  @Test
  void partitions_whose_brokers_are_all_lost_begin_anew_and_get_their_records_back()
      throws Exception {
    try (Lab lab = Lab.start(LabSpec.defaults().withOneJvm(true), Scenario.LOST_ISR, line -> {})) {
      Predicate<String> gone = Set.of("shipping.labels", "audit.trail")::contains;
      Set<String> acknowledged = new TreeSet<>();
      held(lab, List.of(3, 4), gone).forEach(acknowledged::addAll);
      String cluster = " --bootstrap-server " + lab.bootstrapServers();
      String disks = " --log-dirs %s,%s".formatted(lab.logDirs(3).get(0), lab.logDirs(4).get(0));
      collectDamagedLog(lab, cluster);
      String create =
          "--all-offline-partitions --create-empty-replicas --lost-brokers 3,4" + cluster;

      Rig asked = rig();
      asked.terminal = true;
      asked.input = "y\n";
      Run refused = asked.run(UncleanRecoveryCommand::new, create.split(" ", -1));
      assertThat(refused.err())
          .contains("ALL REPLICAS ARE LOST for 5 partitions", "type  empty 5 ", "nothing was sent");
      assertThat(run(UncleanRecoveryCommand::new, create + " --yes").out())
          .contains("shipping.labels-0: recreated empty on broker 2; lost: unknown (broker 3)\n");
      assertThat(partitions(lab).filter(one -> one.leader() == null))
          .as("the others, but for the internal ones, still wait")
          .hasSize(39);

      run(SalvageCommand::new, "collect @saved" + disks + cluster);
      for (String topic : List.of("shipping.labels", "audit.trail")) {
        run(
            SalvageCommand::new,
            "produce @saved --into-source-topic --yes --topic " + topic + cluster);
      }
      Set<String> there = new TreeSet<>();
      held(lab, List.of(1, 2), gone).forEach(there::addAll);
      assertThat(there).isEqualTo(acknowledged).hasSizeGreaterThan(700);
    }
  }

  /** What the tool says that is lost, of partitions that can be led. */
  private static Map<String, Long> losses(JsonNode seen) {
    Map<String, Long> losses = new TreeMap<>();
    for (JsonNode one : seen.get("partitions")) {
      if (one.has("newLeader")) {
        losses.put(
            one.get("topic").asText() + "-" + one.get("partition"),
            one.get("loss").get("lost").asLong());
        assertThat(one.get("loss").get("unseen")).as("%s", one).isEmpty();
      }
    }
    return losses;
  }

  /** The offsets that the newest log of all has and the right leader has not, by the files. */
  private static Map<String, Long> losses(Lab lab) {
    Map<String, Long> losses = new TreeMap<>();
    for (ExpectedPartition one : lab.expected().partitions()) {
      Integer leader = one.expectedLeader();
      if (leader != null) {
        int newest =
            lab.brokerIds().stream()
                .filter(id -> lab.replicaLog(id, one.topic(), one.partition()).isPresent())
                .max(
                    Comparator.comparing(id -> {
                      ReplicaLog log =
                          lab.replicaLog(id, one.topic(), one.partition()).orElseThrow();
                      return log.lastWrittenEpoch() * 1_000_000L + log.logEndOffset();
                    }))
                .orElseThrow();
        List<LogBatch> lost =
            new ArrayList<>(lab.replicaBatches(newest, one.topic(), one.partition()));
        lost.removeAll(lab.replicaBatches(leader, one.topic(), one.partition()));
        losses.put(
            one.topic() + "-" + one.partition(),
            lost.stream().mapToLong(batch -> batch.lastOffset() + 1 - batch.baseOffset()).sum());
      }
    }
    return losses;
  }

  /** From others compaction and DeleteRecords removed records as well. */
  private static boolean kept(String topic) {
    return !Set.of("accounts.balances", "audit.trail").contains(topic) && !topic.startsWith("__");
  }

  private void produceWithoutClusterId(String cluster) throws IOException {
    Path manifest = folder.resolve("saved/manifest.jsonl");
    String anonymous = Files.readString(manifest).replaceFirst("(clusterId\":\")[^\"]*", "$1");
    String produce =
        "produce @saved --into-source-topic --topic ledger.entries --partition 0" + cluster;
    Files.writeString(manifest, anonymous.replace("topicId\":\"", "topicId\":\"other"));
    assertThat(rig().run(SalvageCommand::new, produce.split(" ", -1)).err())
        .contains("does not have the saved topic ID");
    Files.writeString(manifest, anonymous);
    assertThat(run(SalvageCommand::new, produce).out()).contains("Produced 50 of 50");
  }

  private void produceReleasedDirectories(Lab lab) throws Exception {
    for (ReleaseCase one : ReleaseCase.read("produce.txt")) {
      one.runOnRealCluster(Files.createTempDirectory(folder, "release"), lab.bootstrapServers());
    }
  }

  private static void awaitInSync(Lab lab, List<Integer> live) throws Exception {
    long limit = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (!partitions(lab).allMatch(partition -> inSync(partition, live))) {
      assertThat(System.nanoTime()).as("in sync in time").isLessThan(limit);
      Thread.sleep(200);
    }
  }

  private static Stream<TopicPartitionInfo> partitions(Lab lab) throws Exception {
    Set<String> topics = lab.admin().listTopics().names().get();
    return lab.admin().describeTopics(topics).allTopicNames().get().values().stream()
        .flatMap(topic -> topic.partitions().stream());
  }

  private static boolean inSync(TopicPartitionInfo partition, List<Integer> live) {
    Set<Integer> isr = partition.isr().stream().map(Node::id).collect(Collectors.toSet());
    return partition.replicas().stream()
        .map(Node::id)
        .allMatch(id -> isr.contains(id) || !live.contains(id));
  }

  /** The records in the files of brokers, each with where it first was. */
  private static List<Set<String>> held(Lab lab, List<Integer> brokers, Predicate<String> topics)
      throws IOException {
    List<Set<String>> all = new ArrayList<>();
    for (int broker : brokers) {
      Set<String> records = new TreeSet<>();
      try (Stream<Path> files = Files.walk(lab.logDirs(broker).get(0))) {
        for (Path file : files.filter(one -> one.toString().endsWith(".log")).toList()) {
          String partition = String.valueOf(file.getParent().getFileName());
          if (topics.test(partition.replaceAll("-\\d+$", ""))) {
            read(file, partition, records);
          }
        }
      }
      all.add(records);
    }
    return all;
  }

  private static void read(Path file, String partition, Set<String> records) throws IOException {
    try (FileRecords log = FileRecords.open(file.toFile(), /* mutable= */ false)) {
      for (RecordBatch batch : log.batches()) {
        for (Record record : batch) {
          String place =
              record.headers().length == 0
                  ? "%s@%d:%d".formatted(partition, batch.partitionLeaderEpoch(), record.offset())
                  : Utils.utf8(record.headers()[0].value());
          if (!batch.isControlBatch()) {
            records.add(place + " " + Utils.utf8(record.value()));
          }
        }
      }
    }
  }

  /** No other replica is live, and a start would truncate the log at its first batch. */
  private void collectDamagedLog(Lab lab, String cluster) throws IOException {
    Path disk = lab.logDirs(3).get(0);
    Path segment = disk.resolve("shipping.labels-0/00000000000000000000.log");
    long sound =
        lab.replicaBatches(3, "shipping.labels", 0).stream()
            .skip(1)
            .mapToLong(batch -> batch.lastOffset() + 1 - batch.baseOffset())
            .sum();
    byte[] bytes = Files.readAllBytes(segment);
    bytes[70] ^= 1;
    Files.write(segment, bytes);
    var unused =
        rig()
            .run(
                SalvageCommand::new,
                ("collect @damaged --log-dirs " + disk + cluster).split(" ", -1));
    bytes[70] ^= 1;
    Files.write(segment, bytes);
    assertThat(
            run(SalvageCommand::new, "print @damaged --topic shipping.labels --partition 0")
                .out()
                .lines()
                .count())
        .isPositive()
        .isEqualTo(sound);
  }
}
