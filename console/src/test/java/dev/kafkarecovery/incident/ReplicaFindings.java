package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.FindingCluster.MIN_ISR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TruncatedRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotEnoughReplicasException;

/** The scripts of the {@link FindingCase}s about leaders, followers and their records. */
final class ReplicaFindings {
  private static final String THROTTLE = "leader.replication.throttled.rate";

  private ReplicaFindings() {}

  static void lastInSyncReplicaLost(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition orders = cluster.create("orders", 3, 2);
    cluster.write(orders, 10);
    cluster.stop(2);
    writeKeys(cluster, orders, "old", "a", "b", "c", "d", "e");
    cluster.replaceBroker3WithStaleBroker2();

    checks.expect("OFFLINE", orders);
    assertThat(cluster.describe(orders).leader()).isNull();
    checks.tools().elect();
    assertThat(cluster.readableOffsets(orders)).hasSize(10);

    String disk = "--log-dirs=3=" + cluster.lab().logDirs(3).get(0);
    // The command is kafka-salvage collect, which asks nothing and has no --yes.
    checks
        .await("UNSAVED_RECORDS", disk)
        .expect("UNSAVED_RECORDS", "orders-0 on broker 3, offsets 10 to 14")
        .runCommand("UNSAVED_RECORDS");

    cluster.topics().configure("orders", "cleanup.policy", "compact");
    writeKeys(cluster, orders, "new", "e");
    Path salvage = checks.tools().folder().resolve("kafka-recovery-console/salvage");
    checks.await("NOT_RESTORED").expectNaming("NOT_RESTORED", salvage).runCommand("NOT_RESTORED");
    assertThat(cluster.readableOffsets(orders)).hasSize(15);

    leaveAsIfKilledInRace(cluster, checks, salvage);
    assertThat(valuesFrom(cluster, orders, 15)).containsExactly("old");
    checks.expect("KEYS_REPLACED", "orders-0: 'e'").runCommand("KEYS_REPLACED");
    assertThat(valuesFrom(cluster, orders, 15)).containsExactly("old", "new");
    checks.expectEnded("OFFLINE", "UNSAVED_RECORDS", "NOT_RESTORED", "KEYS_REPLACED");
  }

  private static void writeKeys(
      FindingCluster cluster, TopicPartition id, String value, String... keys) throws Exception {
    try (var producer = cluster.clients().producer(Map.of())) {
      for (String key : keys) {
        producer.send(new ProducerRecord<>(id.topic(), id.partition(), key, value)).get();
      }
    }
  }

  private static List<String> valuesFrom(FindingCluster cluster, TopicPartition id, long offset) {
    return List.copyOf(cluster.clients().read(Map.of(id, offset)).get(id).values());
  }

  /**
   * No kill can be aimed at a race of milliseconds. So the newer value is replaced on purpose, and
   * that write is journalled as unverified.
   */
  private static void leaveAsIfKilledInRace(
      FindingCluster cluster, FindingChecks checks, Path salvage) throws Exception {
    Path state = salvage.getParent();
    String clusterId = cluster.lab().admin().describeCluster().clusterId().get();
    IncidentLog log =
        new IncidentLog(
            new JournalStore(Optional.empty(), state, state, Clock.systemUTC()), clusterId);
    Path saved = log.history().salvage().directories().get(0);
    Tool.Run run =
        Tool.run(
            checks.tools().folder(),
            "kafka-salvage",
            "produce",
            saved.toString(),
            "--into-source-topic",
            "--older-values",
            "--yes",
            "--bootstrap-server=" + cluster.lab().bootstrapServers());
    assertThat(run.status()).as(run.err()).isZero();
    String lock = Files.readString(saved.resolve("restore.lock")).strip();
    long producerId = Long.parseLong(lock.substring(lock.lastIndexOf(' ') + 1));
    TruncatedRange range = SalvageContents.read(saved).ranges().get(0).range();
    log.record(
        List.of(
            new IncidentEvent.KeysUnverified(
                new UnverifiedWrite(
                    range.partition(),
                    range.topicId(),
                    range.from(),
                    producerId,
                    0,
                    0,
                    saved.toString(),
                    Optional.empty(),
                    Optional.empty()))));
  }

  static void followerLost(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition payments = belowMinIsr(cluster, "payments", 1, 3);

    FindingChecks.Report report =
        checks.expect("BELOW_MIN_ISR", payments).expect("REPLICAS_OFFLINE", payments);
    assertThatThrownBy(() -> cluster.writeOnce(payments, "all"))
        .hasCauseInstanceOf(NotEnoughReplicasException.class);

    report.runCommand("BELOW_MIN_ISR");
    cluster.write(payments, 1);
    checks.expectEnded("BELOW_MIN_ISR", "REPLICAS_OFFLINE");
  }

  private static TopicPartition withDamagedFollower(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    TopicPartition id = cluster.create("invoices", 1, 2, 3);
    cluster.write(id, 10);
    cluster.stop(3);
    cluster.damageFirstBatch(2, id);
    verifyLeaders(cluster, checks, 1);
    return id;
  }

  static void followerDamaged(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition id = withDamagedFollower(cluster, checks);
    checks.expect("REPLICAS_FLAWED", id);
    cluster.move(id, 1);
    cluster.move(id, 1, 2);
    checks.expectEnded("REPLICAS_FLAWED");
    cluster.move(id, 2);
    assertThat(cluster.readableOffsets(id)).hasSize(10);
  }

  static void followerNotTruncated(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition id = cluster.create("ledger", 3, 2);
    cluster.write(id, 10);
    cluster.stop(2);
    writeKeys(cluster, id, "dropped", "a", "b");
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();
    writeKeys(cluster, id, "kept", "a", "b", "c");
    cluster.stop(2);
    Files.delete(cluster.lab().logDirs(2).get(0).resolve(id + "/leader-epoch-checkpoint"));
    cluster.start(2);
    cluster.start(3);
    cluster.awaitIsr(id, 2, 3);

    checks.expect("REPLICAS_FLAWED", id);
    cluster.move(id, 3, 2);
    assertThat(valuesFrom(cluster, id, 10)).containsExactly("dropped", "dropped", "kept");
    checks.expect("REPLICAS_FLAWED", id);

    cluster.move(id, 2);
    cluster.move(id, 3, 2);
    checks.expectEnded("REPLICAS_FLAWED");
    assertThat(valuesFrom(cluster, id, 10)).containsExactly("kept", "kept", "kept");
  }

  static void leaderDamagedToo(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition id = withDamagedFollower(cluster, checks);
    cluster.damageFirstBatch(1, id);

    checks.expect("HOLES_UNSAVED", id);
    verifyLeaders(cluster, checks, 0);
    checks.expectEnded("HOLES_UNSAVED");
    assertThat(SalvageContents.read(checks.tools().folder().resolve("saved")).ranges())
        .map(SavedRange::records)
        .containsExactly(10L);
  }

  private static void verifyLeaders(FindingCluster cluster, FindingChecks checks, int status)
      throws Exception {
    Path folder = checks.tools().folder();
    Tool.Run save =
        Tool.run(
            folder,
            "kafka-recovery",
            "save",
            folder.resolve("saved").toString(),
            "--verify-leaders",
            "--log-dirs=3=" + cluster.lab().logDirs(3).get(0),
            "--bootstrap-server=" + cluster.lab().address(1));
    assertThat(save.status()).as(save.out() + save.err()).isEqualTo(status);
  }

  static void minIsrLowered(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition invoices = belowMinIsr(cluster, "invoices", 1, 3);
    StockAdmin admin = new StockAdmin(cluster.lab().admin());
    checks.tools().run(0, "min-isr");
    cluster.start(3);
    cluster.awaitIsr(invoices, 1, 3);

    FindingChecks.Report report =
        checks.expect("TEMPORARY_SETTINGS", MIN_ISR + " of topic invoices");
    assertThat(admin.settings()).anyMatch(one -> one.startsWith("invoices: " + MIN_ISR + "=1"));

    report.runCommand("TEMPORARY_SETTINGS");
    checks.expectEnded("TEMPORARY_SETTINGS");
    assertThat(admin.settings()).anyMatch(one -> one.startsWith("invoices: " + MIN_ISR + "=2"));
  }

  static void writeBelowMinIsr(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition metrics = belowMinIsr(cluster, "metrics", 1, 2, 3);
    leaveHighWatermarkBehind(cluster, metrics);

    FindingChecks.Report report = checks.expect("HIGH_WATERMARK_BEHIND", metrics);
    assertThat(cluster.readableOffsets(metrics)).isEmpty();

    report.runCommand("HIGH_WATERMARK_BEHIND");
    assertThat(cluster.readableOffsets(metrics)).containsExactly(0L);
    checks.expectEnded("HIGH_WATERMARK_BEHIND");
  }

  /** The tool advances a high watermark by swapping two replicas and swapping them back. */
  static void killedDuringSwap(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition clicks = belowMinIsr(cluster, "clicks", 1, 2, 3);
    leaveHighWatermarkBehind(cluster, clicks);
    checks.await("HIGH_WATERMARK_BEHIND");
    Tool.Running advance = checks.tools().start("min-isr", "--advance-only");
    try {
      assertThat(advance.awaitWhileRunning(() -> swapIsJournalled(checks)))
          .as("the tool still runs when it has journalled the swap")
          .isTrue();
    } finally {
      advance.process().destroyForcibly().waitFor();
    }
    // The kill may come before the first request, so the test makes sure of its effect.
    List<Integer> swapped = List.of(1, 3, 2);
    cluster.beginMove(clicks, swapped);
    awaitReplicas(cluster, clicks, swapped);

    checks.expect("REPLICAS_SWAPPED", clicks).runCommand("REPLICAS_SWAPPED");
    awaitReplicas(cluster, clicks, List.of(1, 2, 3));
    checks.expectEnded("REPLICAS_SWAPPED");
  }

  /** A leader's throttle holds back a follower that has returned, and a new replica. */
  static void throttledReplication(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition lagging = cluster.create("lagging", 1, 2);
    TopicPartition moving = cluster.create("moving", 1);
    cluster.stop(2);
    cluster.topics().configureBroker(1, THROTTLE, "10");
    try (var producer = cluster.clients().producer(Map.of())) {
      for (TopicPartition id : List.of(lagging, moving)) {
        cluster.topics().configure(id.topic(), "leader.replication.throttled.replicas", "*");
        for (int n = 0; n < 200; n++) {
          producer.send(new ProducerRecord<>(id.topic(), "x".repeat(15_000))).get();
        }
      }
    }
    cluster.start(2);
    cluster.beginMove(moving, List.of(1, 3));

    checks.expect("REASSIGNMENTS_STALLED", moving).expect("REPLICAS_OUT_OF_SYNC", lagging);
    assertThat(Topics.ids(cluster.describe(lagging).isr())).containsExactly(1);
    assertThat(cluster.lab().admin().listPartitionReassignments().reassignments().get())
        .containsOnlyKeys(moving);

    cluster.topics().configureBroker(1, THROTTLE, Long.toString(Long.MAX_VALUE));
    cluster.awaitIsr(lagging, 1, 2);
    cluster.awaitIsr(moving, 1, 3);
    checks.expectEnded("REASSIGNMENTS_STALLED", "REPLICAS_OUT_OF_SYNC");
  }

  /** Creates a partition that needs all its replicas in sync, and stops broker 3. */
  private static TopicPartition belowMinIsr(
      FindingCluster cluster, String topic, Integer... replicas) {
    TopicPartition id = cluster.create(topic, replicas);
    cluster.topics().configure(topic, MIN_ISR, Integer.toString(replicas.length));
    cluster.stop(3);
    cluster
        .topics()
        .await("the ISR to shrink", Set.of(id), info -> info.isr().size() < replicas.length);
    return id;
  }

  /** Kafka does not recompute a high watermark when the minimum ISR is lowered. */
  private static void leaveHighWatermarkBehind(FindingCluster cluster, TopicPartition id)
      throws Exception {
    cluster.writeOnce(id, "1");
    Await.until(
        "broker 2 to copy the record",
        Duration.ofSeconds(60),
        () -> !cluster.lab().replicaBatches(2, id.topic(), id.partition()).isEmpty());
    // The follower's next fetch reports its new log end, and must find the ISR still too small.
    assertThat(cluster.readableOffsets(id)).isEmpty();
    cluster.topics().configure(id.topic(), MIN_ISR, "2");
  }

  private static boolean swapIsJournalled(FindingChecks checks) {
    return checks.journals().stream().anyMatch(file -> Tool.text(file).contains("\"swapping\""));
  }

  private static void awaitReplicas(
      FindingCluster cluster, TopicPartition id, List<Integer> order) {
    cluster
        .topics()
        .await("replicas " + order, Set.of(id), info -> Topics.ids(info.replicas()).equals(order));
  }
}
