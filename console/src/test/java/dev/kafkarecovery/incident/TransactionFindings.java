package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.FindingCluster.OFFSETS;
import static dev.kafkarecovery.incident.FindingCluster.TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kafkarecovery.lab.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidProducerEpochException;

/** The scripts of the {@link FindingCase}s about transactions and their producers. */
final class TransactionFindings {
  private TransactionFindings() {}

  /** The elected replica lacks the marker of one transaction, and another's producer has died. */
  static void transactionsAcrossElection(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    TopicPartition ledger = cluster.create("ledger", 3, 2);
    TopicPartition refunds = cluster.create("refunds", 3, 2);
    leaveOpen(cluster, "crashed", refunds);
    try (var producer = cluster.clients().begin("committed", List.of(ledger))) {
      cluster.stop(2);
      producer.commitTransaction();
    }
    awaitMarkers(cluster, "committed");
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();
    cluster.write(ledger, 1);
    cluster.write(refunds, 1);

    checks.expect("HANGING_TRANSACTIONS", "committed").expect("OPEN_TRANSACTIONS", "crashed");
    assertThat(lastStableOffset(cluster, ledger)).isZero();
    assertThat(lastStableOffset(cluster, refunds)).isZero();

    checks.tools().run(0, "transactions", "--fence=crashed");
    assertThat(cluster.readableOffsets(ledger)).containsExactly(1L);
    assertThat(cluster.readableOffsets(refunds)).containsExactly(1L);
    checks.expectEnded("HANGING_TRANSACTIONS", "OPEN_TRANSACTIONS");
  }

  /** The coordinator's clock dates a transaction, so this case takes over a minute. */
  static void transactionLeftOpen(FindingCluster cluster, FindingChecks checks) throws Exception {
    TopicPartition sink = cluster.create("sink", 1);
    leaveOpen(cluster, "batch-job", sink);
    var description = cluster.lab().admin().describeTransactions(List.of("batch-job"));
    long startMs =
        description.description("batch-job").get().transactionStartTimeMs().orElseThrow();
    Instant overdue = Instant.ofEpochMilli(startMs).plus(Duration.ofMinutes(1));
    Await.until(
        "the transaction to be a minute old",
        Duration.ofMinutes(2),
        () -> Instant.now().isAfter(overdue));

    checks.expect("LONG_TRANSACTIONS", "batch-job");
    assertThat(cluster.topics().openTransactions(sink, 1)).containsExactly(0L);

    checks.tools().run(0, "transactions", "--fence=batch-job");
    assertThat(cluster.topics().openTransactions(sink, 1)).isEmpty();
    checks.expectEnded("LONG_TRANSACTIONS");
  }

  /**
   * An election sets the coordinator back to when one producer was between transactions and another
   * was in one. Their partition knows the epochs of later transactions.
   */
  static void transactionStateSetBack(FindingCluster cluster, FindingChecks checks)
      throws Exception {
    cluster.createInternal(OFFSETS, 1);
    cluster.createInternal(TRANSACTIONS, 3, 2);
    TopicPartition transfers = cluster.create("transfers", 1);
    commitTransaction(cluster, "between", transfers);
    try (var producer = cluster.clients().begin("within", List.of(transfers))) {
      cluster.stop(2);
      producer.commitTransaction();
    }
    for (int n = 0; n < 3; n++) {
      commitTransaction(cluster, "between", transfers);
      commitTransaction(cluster, "within", transfers);
    }
    cluster.replaceBroker3WithStaleBroker2();
    checks.tools().elect();

    checks
        .expect("STUCK_TRANSACTIONAL_IDS", "within")
        .expect("PRODUCER_EPOCHS_SET_BACK", "between");
    assertThatThrownBy(() -> commitTransaction(cluster, "between", transfers))
        .hasRootCauseInstanceOf(InvalidProducerEpochException.class);
    cluster.clients().assertCannotStart("within");

    checks.tools().run(0, "transactions", "--raise-epochs");
    commitTransaction(cluster, "between", transfers);
    checks.tools().run(0, "transactions", "--abandon=within");
    checks.expectEnded("STUCK_TRANSACTIONAL_IDS", "PRODUCER_EPOCHS_SET_BACK");
  }

  private static void leaveOpen(FindingCluster cluster, String transactionalId, TopicPartition id)
      throws Exception {
    // Given time to close, the producer would abort the transaction.
    cluster.clients().begin(transactionalId, List.of(id)).close(Duration.ZERO);
  }

  private static void commitTransaction(
      FindingCluster cluster, String transactionalId, TopicPartition id) throws Exception {
    try (var producer = cluster.clients().begin(transactionalId, List.of(id))) {
      producer.commitTransaction();
    }
    awaitMarkers(cluster, transactionalId);
  }

  /** A commit returns before the coordinator has written its markers. */
  private static void awaitMarkers(FindingCluster cluster, String transactionalId)
      throws Exception {
    ClusterContract.soon(() -> {
      var described = cluster.lab().admin().describeTransactions(List.of(transactionalId));
      assertThat(described.description(transactionalId).get().state())
          .isEqualTo(TransactionState.COMPLETE_COMMIT);
    });
  }

  /** Where read_committed consumers stop. */
  private static long lastStableOffset(FindingCluster cluster, TopicPartition id) {
    try (var consumer = cluster.clients().consumer(Map.of("isolation.level", "read_committed"))) {
      return consumer.endOffsets(List.of(id)).get(id);
    }
  }
}
