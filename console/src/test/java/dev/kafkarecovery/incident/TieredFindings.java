package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.TieredStorage;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;

/** The script of the {@link FindingCase} about tiered storage. */
final class TieredFindings {
  private static final String CODE = "FOLLOWERS_DELETE_BEFORE_UPLOAD";
  private static final TopicPartition TIERED = new TopicPartition("tiered", 0);
  private static final int COMMON = 10;
  private static final int TRUNCATED = 100;
  private static final int NEW = 20;

  private TieredFindings() {}

  /** Broker 3 leads, freezes, and truncates to broker 2. Broker 1 has the internal topics. */
  static void leaderFrozen(FindingCluster cluster, FindingChecks checks) throws Exception {
    Lab lab = cluster.lab();
    for (int partition = 0; partition < 2; partition++) {
      cluster.move(new TopicPartition(TieredStorage.METADATA_TOPIC, partition), 1);
    }
    cluster.createInternal(FindingCluster.TRANSACTIONS, 1);
    for (String internal :
        List.of(TieredStorage.METADATA_TOPIC, FindingCluster.TRANSACTIONS.topic())) {
      cluster.topics().configure(internal, FindingCluster.MIN_ISR, "1");
    }
    cluster
        .topics()
        .create(
            TIERED.topic(),
            List.of(List.of(3, 2)),
            Map.of(
                "remote.storage.enable",
                "true",
                "local.retention.ms",
                "1",
                FindingCluster.MIN_ISR,
                "1"));
    cluster.clients().write(Set.of(TIERED), COMMON);
    awaitUploaded(lab, COMMON);
    cluster.stop(2);
    cluster.clients().write(Set.of(TIERED), TRUNCATED);
    awaitUploaded(lab, COMMON + TRUNCATED);
    Await.until(
        "broker 3 to delete what it has uploaded",
        Duration.ofSeconds(60),
        () -> lab.replicaBatches(3, TIERED.topic(), 0).isEmpty());
    lab.suspendBroker(3);
    lab.awaitFenced(3);
    cluster.start(2);
    // The lab's own client may ask the frozen broker.
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", lab.address(1)))) {
      new Topics(admin).electUnclean(Set.of(TIERED));
    }
    lab.resumeBroker(3);
    cluster.awaitIsr(TIERED, 2, 3);
    checks
        .await("REMOTE_READS_MAY_SKIP", "--metadata-log=" + lab.metadataLog(1))
        .expect("REMOTE_READS_MAY_SKIP", TIERED);

    // An open transaction holds back uploads, but not local retention.
    try (var transaction = cluster.clients().begin("holds-uploads", Set.of(TIERED))) {
      cluster.clients().write(Set.of(TIERED), NEW);
      Await.until(
          "broker 3 to delete what is not uploaded",
          Duration.ofSeconds(60),
          () ->
              lab.replicaBatches(3, TIERED.topic(), 0).stream()
                  .allMatch(batch -> batch.lastOffset() > COMMON));
      checks.expect(CODE, TIERED);
      cluster.move(TIERED, 2, 3);
      cluster.stop(3);
      cluster.start(3);
      cluster.awaitIsr(TIERED, 2, 3);
      checks.expect(CODE, TIERED);
      transaction.commitTransaction();
    }
    cluster.clients().write(Set.of(TIERED), 1);
    // The transaction's record and marker, and the last write.
    awaitUploaded(lab, COMMON + NEW + 3);
    checks.expectEnded(CODE);
    cluster.move(TIERED, 3, 2);
    assertThat(cluster.clients().read(Map.of(TIERED, (long) COMMON)).get(TIERED))
        .hasSize(1 + NEW + 1);
  }

  private static void awaitUploaded(Lab lab, long end) {
    Await.until(
        "the upload",
        Duration.ofSeconds(60),
        () ->
            TieredStorage.batches(lab, TIERED.topic(), 0).stream()
                .anyMatch(batch -> batch.lastOffset() == end - 1));
  }
}
