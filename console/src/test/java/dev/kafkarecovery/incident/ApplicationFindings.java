package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/** The script of the {@link FindingCase} about applications, whose records it writes by hand. */
final class ApplicationFindings {
  private static final String SCHEMAS = "registry-log";
  private static final String CHANGELOG = "ledger-sums-changelog";

  private ApplicationFindings() {}

  static void applicationsLoseRecords(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    TopicPartition orders = cluster.create("orders", 3, 2);
    Map<String, String> compacted = Map.of("cleanup.policy", "compact");
    cluster.topics().create(CHANGELOG, List.of(List.of(1)), compacted);
    cluster.create(SCHEMAS, 3, 2);
    cluster.create("mm2-offset-syncs.backup.internal", 1);
    write(cluster, "mm2-offset-syncs.backup.internal", "\0\6orders\0\0\0\0", "offsets");
    cluster.write(orders, 10);
    cluster.stop(2);
    cluster.write(orders, 5);
    write(cluster, SCHEMAS, "{\"keytype\":\"SCHEMA\",\"magic\":1}", "{\"id\":2}");
    cluster.commit("ledger", orders, 15);
    cluster.commit("billing", orders, 15);
    cluster.replaceBroker3WithStaleBroker2();
    checks
        .tools()
        .elect(
            "--log-dirs=3=" + cluster.lab().logDirs(3).get(0),
            "--salvage-dir=" + checks.tools().folder().resolve("saved"));

    checks.expect("APPLICATIONS_MUST_WAIT", SCHEMAS, CHANGELOG).runCommand("GROUPS_WILL_SKIP");
    checks.await("NOT_RESTORED").runCommand("NOT_RESTORED");
    checks
        .expect("APPLICATION_TOPICS_TRUNCATED", SCHEMAS)
        .expect("STREAMS_STATE", "application ledger")
        .expect("CONNECTOR_POSITIONS", "mirror backup on orders")
        .expect("GROUPS_WILL_REPEAT", "billing", "ledger");
    checks.tools().run(0, "offsets", "--skip-restored");
    checks.tools().run(0, "dismiss", "applications");
    cluster.write(orders, 1);
    assertThat(cluster.resume("billing", orders)).isEqualTo(15);
    checks.expectEnded(
        "APPLICATION_TOPICS_TRUNCATED",
        "STREAMS_STATE",
        "CONNECTOR_POSITIONS",
        "GROUPS_WILL_REPEAT",
        "GROUPS_WILL_SKIP",
        "GROUPS_UNCERTAIN");
  }

  private static void write(FindingCluster cluster, String topic, String key, String value)
      throws Exception {
    try (var producer = cluster.clients().producer(Map.of())) {
      producer.send(new ProducerRecord<>(topic, key, value)).get();
    }
  }
}
