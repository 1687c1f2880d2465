package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.TieredStorage;
import dev.kafkarecovery.lab.Topics;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Kafka's own client elects a stale replica of a tiered partition, so no run of ours has seen the
 * outage. Two transactions begin in remote segments and end on the dead broker's disk.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RemoteSegmentsIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final TopicPartition TIERED = new TopicPartition("tiered", 0);

  @TempDir private Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"4.4.0", "3.9.2"})
  void records_return_once_and_in_order(String release) throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withBrokers(3)
            .withTieredStorage(true)
            .withBrokerConfig(
                Map.of(
                    "transaction.state.log.num.partitions",
                    "1",
                    "transaction.state.log.min.isr",
                    "1"));
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      Topics topics = new Topics(lab.admin());
      createTopics(topics);
      loseTheLeader(lab, topics);
      String cluster = "--bootstrap-server=" + lab.address(3);
      String salvage = folder.resolve("salvage").toString();
      assertThat(
              Tool.run(
                      folder,
                      "kafka-repair",
                      "check",
                      cluster,
                      "--metadata-log=" + lab.metadataLog(3))
                  .out())
          .contains("kafka-recovery save segments");
      List<String> named = RemoteObjects.named(run(0, "segments", cluster));
      Path copies = RemoteObjects.copy(lab, named, folder.resolve("segments"));
      try (Stream<Path> files = Files.list(copies)) {
        int number = 0;
        for (Path file : files.toList()) {
          Files.move(
              file, Files.createDirectories(copies.resolve("part" + number++)).resolve("object"));
        }
      }

      // With an unknown outcome, a transaction must not be restored as committed.
      run(0, "collect", salvage, cluster, "--segments=" + copies);
      assertThat(run(0, "print", salvage).lines())
          .hasSize(3)
          .filteredOn(line -> line.contains("\"transaction\":\"open\""))
          .hasSize(2);
      assertThat(Tool.run(folder, "kafka-repair", "check", cluster).out())
          .doesNotContain("kafka-recovery save segments");
      JsonNode report =
          new ObjectMapper()
              .readTree(Tool.run(folder, "kafka-repair", "report", cluster, "--output=json").out());
      assertThat(report.findValuesAsText("lost"))
          .as("the disk is still unread")
          .containsExactly("unknown");
      run(0, "collect", salvage, cluster, "--log-dirs=" + lab.logDirs(1).get(0));
      run(
          0,
          "produce",
          salvage,
          cluster,
          "--into-source-topic",
          "--skip-open-transactions",
          "--skip-possibly-resent",
          "--skip-abandoned",
          "--yes");

      assertThat(Committed.read(lab, Set.of(TIERED)).get(TIERED))
          .extracting(Committed::value)
          .containsExactly("common", "remote", "committed", "committed-2", "local");

      // The new leader deletes them once its log start has passed them.
      assertThat(named).allMatch(id -> stored(lab, id));
      topics.configure(TIERED.topic(), "segment.ms", "1");
      new StockClients(lab, List.of(3), LIMIT).write(Set.of(TIERED), 20);
      topics.deleteBefore(Map.of(TIERED, 20L));
      Await.until(
          "Kafka to delete the segments",
          LIMIT,
          () -> named.stream().noneMatch(id -> stored(lab, id)));
    }
  }

  private static void createTopics(Topics topics) {
    List<Integer> safe = List.of(3);
    topics.reassign(
        Map.of(
            new TopicPartition(TieredStorage.METADATA_TOPIC, 0),
            safe,
            new TopicPartition(TieredStorage.METADATA_TOPIC, 1),
            safe));
    topics.createInternal("__transaction_state", List.of(safe));
    for (String internal : List.of(TieredStorage.METADATA_TOPIC, "__transaction_state")) {
      topics.configure(internal, "min.insync.replicas", "1");
    }
    topics.create(
        TIERED.topic(),
        List.of(List.of(1, 2)),
        Map.of("remote.storage.enable", "true", "min.insync.replicas", "1", "segment.ms", "60000"));
  }

  private static void loseTheLeader(Lab lab, Topics topics) throws Exception {
    StockClients clients = new StockClients(lab, List.of(3), LIMIT);
    try (var plain = clients.producer(Map.of())) {
      plain.send(record("common", 0)).get();
      lab.stopBroker(2);
      plain.send(record("remote", 0)).get();
      try (var committed = clients.begin("committed", Set.of(TIERED));
          var aborted = clients.begin("aborted", Set.of(TIERED))) {
        // A later timestamp rolls the segment.
        committed.send(record("committed-2", 120_000)).get();
        aborted.abortTransaction();
        committed.commitTransaction();
      }
      plain.send(record("local", 120_000)).get();
    }
    topics.configure(TIERED.topic(), "local.retention.bytes", "1");
    Await.until(
        "broker 1 to keep only its last segment",
        LIMIT,
        () -> lab.replicaBatches(1, TIERED.topic(), 0).size() == 4);
    topics.configure(TIERED.topic(), "local.retention.bytes", "-2");
    lab.killBroker(1);
    lab.awaitFenced(1);
    lab.startBroker(2);
    lab.awaitServing(2);
    topics.electUnclean(Set.of(TIERED));
    Await.until(
        "broker 2 to lead",
        LIMIT,
        () ->
            topics
                .describe()
                .map(all -> all.get(TIERED).leader())
                .filter(leader -> leader.id() == 2)
                .isPresent());
  }

  private static ProducerRecord<String, String> record(String value, long laterMs) {
    return new ProducerRecord<>(
        TIERED.topic(), 0, System.currentTimeMillis() + laterMs, value, value);
  }

  private static boolean stored(Lab lab, String id) {
    String[] names = lab.dir().resolve("remote").resolve(TIERED.toString()).toFile().list();
    return Stream.of(names).anyMatch(name -> name.contains(id));
  }

  private String run(int status, String... arguments) throws Exception {
    Tool.Run run = Tool.run(folder, "kafka-salvage", arguments);
    assertThat(run.status()).as(run.out() + run.err()).isEqualTo(status);
    return run.out();
  }
}
