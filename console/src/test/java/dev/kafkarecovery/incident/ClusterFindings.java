package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.FindingCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.lab.Lab;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.DescribeMetadataQuorumOptions;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** The scripts of the {@link FindingCase}s in which the metadata or a journal cannot be trusted. */
final class ClusterFindings {
  private ClusterFindings() {}

  /** The journal of a doubtful commit gets a line that cannot be read. */
  static void damagedJournal(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition audit = cluster.create("audit", 1);
    cluster.write(audit, 1);
    cluster.commit("auditors", audit, 2);
    checks.tools().run(0, "offsets", "--uncertain=rewind");
    Path journal = checks.journals().get(0);
    List<String> lines = new ArrayList<>(Files.readAllLines(journal));
    lines.set(1, "#".repeat(lines.get(1).length()));
    Files.write(journal, lines);

    checks.await("UNKNOWN").expectNaming("UNKNOWN", journal.getFileName());

    checks.tools().run(0, "dismiss", "journals");
    checks.expectEnded("UNKNOWN");
  }

  static void lostQuorum(FindingCluster cluster, FindingChecks checks) throws Exception {
    Lab lab = cluster.lab();
    String clusterId = lab.admin().describeCluster().clusterId().get();
    lab.stopBroker(Lab.CONTROLLER_ID);

    checks.expect("NO_CONTROLLER", clusterId);
    var options = new DescribeMetadataQuorumOptions().timeoutMs((int) PATIENCE.toMillis());
    assertThatThrownBy(() -> lab.admin().describeMetadataQuorum(options).quorumInfo().get())
        .hasCauseInstanceOf(TimeoutException.class);

    lab.startController();
    cluster.write(cluster.create("after-quorum", 1, 2, 3), 1);
    checks.expectEnded("NO_CONTROLLER");
  }

  /** Brokers 2 and 3 advertise each other's address, as with a wrong port mapping. */
  static void exchangedAddresses(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition misrouted = cluster.create("misrouted", 2);
    advertise(cluster, 2, 3);
    advertise(cluster, 3, 2);

    checks.expect("LEADERS_NOT_SERVING", misrouted);
    assertCannotWrite(cluster, misrouted);

    advertise(cluster, 2, 2);
    advertise(cluster, 3, 3);
    cluster.write(misrouted, 1);
    checks.expectEnded("LEADERS_NOT_SERVING");
  }

  /** Broker 2 advertises the address of broker 1, which a KRaft controller accepts. */
  static void copiedAddress(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition unreachable = cluster.create("unreachable", 2);
    advertise(cluster, 2, 1);

    assertCannotWrite(cluster, unreachable);
    checks.expect("SAME_ADVERTISED_ADDRESS", "1", "2");

    advertise(cluster, 2, 2);
    cluster.write(unreachable, 1);
    checks.expectEnded("SAME_ADVERTISED_ADDRESS");
  }

  /** Restarts a broker so that it advertises the address on which {@code listener} listens. */
  private static void advertise(FindingCluster cluster, int broker, int listener) throws Exception {
    String address = cluster.lab().address(listener);
    cluster.restartWith(broker, "advertised.listeners=PLAINTEXT://" + address);
  }

  private static void assertCannotWrite(FindingCluster cluster, TopicPartition id) {
    StockClients impatient = new StockClients(cluster.lab(), List.of(1), PATIENCE);
    try (var producer = impatient.producer(Map.of("enable.idempotence", false))) {
      assertThatThrownBy(() -> producer.send(new ProducerRecord<>(id.topic(), "refused")).get())
          .hasCauseInstanceOf(KafkaException.class);
    }
  }
}
