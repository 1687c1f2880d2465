package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.FindingCluster.MIN_ISR;
import static dev.kafkarecovery.incident.FindingCluster.OFFSETS;
import static dev.kafkarecovery.incident.FindingCluster.PATIENCE;
import static dev.kafkarecovery.incident.FindingCluster.TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.lab.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** The scripts of the {@link FindingCase}s about coordinators and their internal topics. */
final class CoordinatorFindings {
  private static final TopicPartition SHARE_STATE = new TopicPartition("__share_group_state", 0);
  private static final String GROUP = "billing";

  private CoordinatorFindings() {}

  static void offsetsFollowerLost(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition shipments = cluster.create("shipments", 1);
    cluster.move(OFFSETS, 1, 3);
    cluster.topics().configure(OFFSETS.topic(), MIN_ISR, "2");
    cluster.stop(3);

    FindingChecks.Report report = checks.expect("INTERNAL_BELOW_MIN_ISR", OFFSETS);
    assertCannotCommit(cluster, shipments);

    report.runCommand("INTERNAL_BELOW_MIN_ISR");
    cluster.commit(GROUP, shipments, 0);
    checks.expectEnded("INTERNAL_BELOW_MIN_ISR");
  }

  static void offsetsSetBack(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition returns = cluster.create("returns", 1);
    cluster.write(returns, 10);
    cluster.move(OFFSETS, 3, 2);
    cluster.commit(GROUP, returns, 4);
    cluster.stop(2);
    cluster.commit(GROUP, returns, 8);
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();

    checks.expect("GROUPS_SET_BACK", GROUP);
    assertThat(cluster.resume(GROUP, returns)).isEqualTo(4);
  }

  /** The elected replica of the share coordinator's log has never heard of the group. */
  static void shareStateLost(FindingCluster cluster, FindingChecks checks) throws Exception {
    cluster.createInternal(OFFSETS, 1);
    cluster.topics().create(SHARE_STATE.topic(), List.of(List.of(3, 2)), Map.of());
    TopicPartition jobs = cluster.create("jobs", 1);
    cluster.write(jobs, 10);
    cluster.stop(2);
    cluster.lab().admin().alterShareGroupOffsets("workers", Map.of(jobs, 2L)).all().get();
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();

    checks.expect("GROUPS_UNCHECKED", "workers");
    assertThat(hasStartOffset(cluster, "workers", jobs)).isFalse();

    cluster.lab().admin().alterShareGroupOffsets("workers", Map.of(jobs, 2L)).all().get();
    assertThat(hasStartOffset(cluster, "workers", jobs)).isTrue();
    checks.expectEnded("GROUPS_UNCHECKED");
  }

  static void coordinatorCannotLoad(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition orders = damageOffsetsOnLeader(cluster);

    checks
        .await("COORDINATOR_UNAVAILABLE", "--broker-log=2=" + cluster.lab().serverLog(2))
        .expect("COORDINATOR_UNAVAILABLE", OFFSETS);
    assertCannotCommit(cluster, orders);

    cluster.move(OFFSETS, 1, 2);
    assertThat(cluster.resume(GROUP, orders)).isEqualTo(30);
    checks.expectEnded("COORDINATOR_UNAVAILABLE");
  }

  /**
   * Makes broker 2 the leader of {@code __consumer_offsets} with a damaged first batch, so that its
   * coordinator fails to load. Broker 1 is in sync and has an intact copy.
   *
   * @return the partition in which the group {@code billing} has committed offset 30
   */
  static TopicPartition damageOffsetsOnLeader(FindingCluster cluster) throws Exception {
    cluster.createInternal(OFFSETS, 2, 1);
    cluster.createInternal(TRANSACTIONS, 1);
    TopicPartition orders = cluster.create("orders", 1);
    cluster.write(orders, 40);
    for (long offset = 10; offset <= 30; offset += 10) {
      cluster.commit(GROUP, orders, offset);
    }
    // After a clean shutdown, the broker does not verify its segments when it starts.
    cluster.stop(2);
    cluster.damageFirstBatch(2, OFFSETS);
    cluster.start(2);
    cluster.awaitIsr(OFFSETS, 1, 2);
    cluster.topics().electPreferred(Set.of(OFFSETS));
    Path log = cluster.lab().serverLog(2);
    Await.until(
        "the coordinator's load to fail",
        Duration.ofSeconds(60),
        () -> Tool.text(log).contains("Failed to load metadata from " + OFFSETS));
    return orders;
  }

  /** The only broker has Kafka's default replication factor of 3 for the internal topics. */
  static void tooFewBrokers(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition flows = cluster.create("flows", 1);

    checks
        .expect("INTERNAL_TOPIC_MISSING", OFFSETS.topic())
        .expect("TRANSACTIONS_CANNOT_START", TRANSACTIONS.topic());
    assertCannotCommit(cluster, flows);

    cluster.restartWith(
        1,
        "offsets.topic.replication.factor=1",
        "transaction.state.log.replication.factor=1",
        "transaction.state.log.min.isr=1");
    checks.expectEnded("INTERNAL_TOPIC_MISSING", "TRANSACTIONS_CANNOT_START");
    cluster.clients().assertWork(Set.of(flows, OFFSETS, TRANSACTIONS));
  }

  private static boolean hasStartOffset(
      FindingCluster cluster, String shareGroup, TopicPartition id) throws Exception {
    var spec = new ListShareGroupOffsetsSpec().topicPartitions(List.of(id));
    var listed = cluster.lab().admin().listShareGroupOffsets(Map.of(shareGroup, spec));
    return listed.partitionsToOffsetInfo(shareGroup).get().get(id) != null;
  }

  private static void assertCannotCommit(FindingCluster cluster, TopicPartition id) {
    var consumer = cluster.clients().consumer(Map.of("group.id", GROUP));
    try {
      assertThatThrownBy(() -> consumer.commitSync(Map.of(id, new OffsetAndMetadata(0)), PATIENCE))
          .isInstanceOf(KafkaException.class);
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }
}
