package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TieredReplicas.Affected;
import dev.kafkarecovery.cluster.TieredReplicas.Undecided;
import dev.kafkarecovery.cluster.TieredReplicas.UploadOffset;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.TieredStorage;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Broker 1 leads two tiered partitions, freezes, and truncates them to broker 2. One partition then
 * gets the remedy. The other is led by broker 1 too early. Broker 3 holds the internal topics.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class TieredTruncationIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final TopicPartition REMEDIED = new TopicPartition("tiered", 0);
  private static final TopicPartition NEGLECTED = new TopicPartition("tiered", 1);
  private static final Set<TopicPartition> BOTH = Set.of(REMEDIED, NEGLECTED);
  private static final String METADATA_CLIENT = "rlmm.config.remote.log.metadata.common.client.";
  private static final int COMMON = 10;
  private static final int TRUNCATED = 100;
  private static final int NEW = 20;

  private Lab lab;
  private Topics topics;
  private StockClients clients;
  private KafkaCluster cluster;

  @ParameterizedTest
  @ValueSource(strings = {"4.4.0", "3.9.2"})
  void a_follower_that_deletes_before_the_upload_is_found(String release) throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withBrokers(3)
            .withTieredStorage(true)
            .withBrokerConfig(
                Map.of(
                    METADATA_CLIENT + "request.timeout.ms",
                    "2000",
                    METADATA_CLIENT + "socket.connection.setup.timeout.ms",
                    "1000",
                    "transaction.state.log.num.partitions",
                    "1",
                    "transaction.state.log.min.isr",
                    "1"));
    try (Lab started = Lab.start(spec, Progress.silent());
        KafkaCluster opened = LabCluster.open(started.address(3))) {
      lab = started;
      cluster = opened;
      topics = new Topics(lab.admin());
      clients = new StockClients(lab, List.of(3), LIMIT);
      createTopics();
      healthyUploadsRaiseNoAlarm();
      truncateBrokerOne();
      findAndRemedy();
    }
  }

  private void createTopics() {
    List<Integer> safe = List.of(3);
    topics.reassign(
        Map.of(
            new TopicPartition(TieredStorage.METADATA_TOPIC, 0), safe,
            new TopicPartition(TieredStorage.METADATA_TOPIC, 1), safe));
    topics.createInternal(ClusterHealth.TRANSACTIONS, List.of(safe));
    for (String internal : List.of(TieredStorage.METADATA_TOPIC, ClusterHealth.TRANSACTIONS)) {
      topics.configure(internal, "min.insync.replicas", "1");
    }
    Map<String, String> tiered =
        Map.of(
            "remote.storage.enable", "true", "local.retention.ms", "1", "min.insync.replicas", "1");
    topics.create("tiered", List.of(List.of(1, 2), List.of(1, 2)), tiered);
    topics.create("busy", List.of(List.of(3, 2, 1)), tiered);
  }

  private void healthyUploadsRaiseNoAlarm() throws Exception {
    TopicPartition busy = new TopicPartition("busy", 0);
    clients.write(BOTH, COMMON);
    try (var producer = clients.producer(Map.of())) {
      for (int round = 0; round < 100; round++) {
        if (round == 50) {
          topics.reassign(Map.of(busy, List.of(2, 3, 1)));
          topics.electPreferred(Set.of(busy));
        }
        producer.send(new ProducerRecord<>(busy.topic(), "value")).get();
        assertThat(read().affected()).isEmpty();
      }
    }
    awaitUploaded(BOTH, COMMON);
    await("agreement", TieredReplicas.NONE::equals);
    lab.admin().deleteTopics(List.of(busy.topic())).all().get();
  }

  private void truncateBrokerOne() throws Exception {
    lab.stopBroker(2);
    clients.write(BOTH, TRUNCATED);
    awaitUploaded(BOTH, COMMON + TRUNCATED);
    Await.until(
        "broker 1 to delete what it has uploaded",
        LIMIT,
        () ->
            BOTH.stream()
                .allMatch(id -> lab.replicaBatches(1, id.topic(), id.partition()).isEmpty()));
    lab.suspendBroker(1);
    lab.awaitFenced(1);
    lab.startBroker(2);
    lab.awaitServing(2);
    // The lab's own client may ask the frozen broker.
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", lab.address(3)))) {
      new Topics(admin).electUnclean(BOTH);
    }
    lab.resumeBroker(1);
    awaitInSync();
  }

  private void findAndRemedy() throws Exception {
    // Its upload offset is beyond its log end, and it has deleted nothing new.
    await(
        "broker 1 to be undecided",
        found ->
            found
                .undecided()
                .equals(
                    List.of(new Undecided(own(REMEDIED), 1), new Undecided(own(NEGLECTED), 1))));

    // An open transaction holds back uploads, but not local retention.
    long end = COMMON + 1 + NEW;
    try (var transaction = clients.begin("holds-uploads", BOTH)) {
      clients.write(BOTH, NEW);
      List<Affected> stale =
          List.of(
              new Affected(own(REMEDIED), 1, UploadOffset.NOT_REPORTED, COMMON, end),
              new Affected(own(NEGLECTED), 1, UploadOffset.NOT_REPORTED, COMMON, end));
      await("both replicas to be affected", found -> found.affected().equals(stale));

      // Kafka reports the stale upload offset once the log has grown beyond it.
      clients.write(Set.of(REMEDIED), TRUNCATED);
      assertThat(read().affected())
          .extracting(Affected::uploadOffset)
          .containsExactly(UploadOffset.STALE, UploadOffset.NOT_REPORTED);

      lab.stopBroker(1);
      lab.startBroker(1);
      lab.awaitServing(1);
      awaitInSync();
      await(
          "the records to be missing after the restart, too",
          found -> found.affected().equals(stale));
      topics.electPreferred(Set.of(NEGLECTED));
      transaction.commitTransaction();
    }
    clients.write(BOTH, 1);
    await("the uploads to catch up", TieredReplicas.NONE::equals);
    topics.electPreferred(Set.of(REMEDIED));

    // The commit marker takes one offset.
    assertThat(clients.read(Map.of(REMEDIED, (long) COMMON)).get(REMEDIED))
        .hasSize(1 + NEW + TRUNCATED + 1);
    try (var consumer = clients.consumer(Map.of("auto.offset.reset", "none"))) {
      consumer.assign(List.of(NEGLECTED));
      consumer.seek(NEGLECTED, COMMON);
      assertThatThrownBy(() -> consumer.poll(LIMIT)).isInstanceOf(OffsetOutOfRangeException.class);
    }
  }

  private void awaitInSync() {
    topics.await("both replicas to be in sync", BOTH, info -> info.isr().size() == 2);
  }

  private void awaitUploaded(Set<TopicPartition> partitions, long end) {
    for (TopicPartition id : partitions) {
      Await.until(
          "the upload of " + id,
          LIMIT,
          () ->
              TieredStorage.batches(lab, id.topic(), id.partition()).stream()
                  .anyMatch(batch -> batch.lastOffset() == end - 1));
    }
  }

  private void await(String what, Predicate<TieredReplicas> wanted) throws InterruptedException {
    Deadline deadline = Deadline.after(LIMIT);
    TieredReplicas found = read();
    while (!wanted.test(found) && !deadline.passed()) {
      Thread.sleep(200);
      found = read();
    }
    assertThat(found).as("waiting for %s", what).matches(wanted);
  }

  private TieredReplicas read() throws InterruptedException {
    Duration limit = Duration.ofSeconds(10);
    return cluster.repairs().tieredReplicas(cluster.repairs().health(limit), limit);
  }

  private static dev.kafkarecovery.cluster.TopicPartition own(TopicPartition id) {
    return new dev.kafkarecovery.cluster.TopicPartition(id.topic(), id.partition());
  }
}
