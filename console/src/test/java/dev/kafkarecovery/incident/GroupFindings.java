package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;

/** The scripts of the {@link FindingCase}s about commits that do not fit their partition's log. */
final class GroupFindings {
  private GroupFindings() {}

  /** Two groups have read offsets 10 to 14, which an election gives to other records. */
  static void commitsOfTruncatedRecords(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    TopicPartition events = cluster.create("events", 3, 2);
    cluster.write(events, 10);
    cluster.stop(2);
    cluster.write(events, 5);
    cluster.commit("stopped", events, 15);
    cluster.commit("resumed", events, 15);
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();
    cluster.write(events, 10);

    checks.expect("GROUPS_WILL_SKIP", "stopped", "resumed");
    assertThat(cluster.resume("resumed", events)).isEqualTo(15);
    cluster.commit("resumed", events, 20);

    checks
        .expect("GROUPS_MOVED_ON", "group resumed on events-0")
        .expect("GROUPS_WILL_SKIP", "stopped")
        .runCommand("GROUPS_WILL_SKIP");
    assertThat(cluster.resume("stopped", events)).isEqualTo(10);
    checks.expectEnded("GROUPS_WILL_SKIP");
  }

  /** No election explains the commit, so it may be a client's mistake or a truncation. */
  static void commitPastLogEnd(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition visits = cluster.create("visits", 1);
    cluster.write(visits, 10);
    cluster.commit("ahead", visits, 11);

    checks.expect("GROUPS_UNCERTAIN", "ahead");
    assertThatThrownBy(() -> cluster.resume("ahead", visits))
        .isInstanceOf(OffsetOutOfRangeException.class);

    checks.tools().run(0, "offsets", "--uncertain=rewind");
    cluster.write(visits, 1);
    assertThat(cluster.resume("ahead", visits)).isEqualTo(10);
    checks.expectEnded("GROUPS_UNCERTAIN");
  }

  static void commitOfDeletedRecords(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    TopicPartition logs = cluster.create("logs", 1);
    cluster.write(logs, 10);
    cluster.commit("late", logs, 2);
    cluster.topics().deleteBefore(Map.of(logs, 6L));

    checks.expect("GROUPS_BEFORE_LOG_START", "late");
    assertThatThrownBy(() -> cluster.resume("late", logs))
        .isInstanceOf(OffsetOutOfRangeException.class);

    checks.tools().run(0, "offsets", "--to-log-start");
    assertThat(cluster.resume("late", logs)).isEqualTo(6);
    checks.expectEnded("GROUPS_BEFORE_LOG_START");
  }

  /** Leader epoch 0 ends at offset 5, and a group commits offset 8 with that epoch. */
  static void commitWithOldEpoch(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition quotes = cluster.create("quotes", 1, 2);
    cluster.write(quotes, 5);
    cluster.move(quotes, 2, 1);
    cluster.write(quotes, 5);
    try (var consumer = cluster.clients().consumer(Map.of("group.id", "stale"))) {
      consumer.commitSync(Map.of(quotes, new OffsetAndMetadata(8, Optional.of(0), "")));
    }

    checks.expect("GROUPS_OLD_EPOCH", "stale");
    assertThatThrownBy(() -> cluster.resume("stale", quotes))
        .isInstanceOf(LogTruncationException.class);

    checks.tools().run(0, "offsets", "--to-epoch-end");
    assertThat(cluster.resume("stale", quotes)).isEqualTo(5);
    checks.expectEnded("GROUPS_OLD_EPOCH");
  }

  static void commitAtCorruptBatch(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition telemetry = cluster.create("telemetry", 1);
    cluster.write(telemetry, 3);
    cluster.commit("export", telemetry, 0);
    cluster.damageFirstBatch(1, telemetry);

    checks.expect("GROUPS_AT_CORRUPT_BATCH", "export");
    assertThatThrownBy(() -> cluster.resume("export", telemetry))
        .isInstanceOf(KafkaException.class)
        .hasStackTraceContaining("corrupt");

    checks.tools().run(0, "offsets", "--skip-corrupt");
    assertThat(cluster.resume("export", telemetry)).isEqualTo(1);
    checks.expectEnded("GROUPS_AT_CORRUPT_BATCH");
  }
}
