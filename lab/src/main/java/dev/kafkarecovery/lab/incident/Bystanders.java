package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Diverged.three;

import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.TopicPartition;

/**
 * The consumer groups and transactions of the incident {@code diverged}, and Kafka's own topics
 * that hold them. Half of those go offline, so that some coordinators cannot be asked.
 */
final class Bystanders {

  private static final String OFFSETS = "__consumer_offsets";
  private static final String TRANSACTIONS = "__transaction_state";

  /** By partition. Where 1 comes first it leads in the end; where 4 does, nobody. */
  private static final List<List<Integer>> OFFSETS_REPLICAS =
      List.of(List.of(1, 2, 3), List.of(4, 2, 3), List.of(1, 3, 2), List.of(4, 3, 2));

  private static final List<List<Integer>> TRANSACTIONS_REPLICAS =
      List.of(List.of(1, 2, 3), List.of(4, 2, 3));

  /** The internal partitions that have no leader in the end. */
  static final List<Plan> OFFLINE =
      List.of(
          Plan.internal(OFFSETS, 1, 3),
          Plan.internal(OFFSETS, 3, 3),
          Plan.internal(TRANSACTIONS, 1, 2));

  private static final int COMMITTED = 10;
  private static final int ABORTED = 5;
  private static final int SETTLEMENTS = 4;
  private static final int CHARGEBACKS = 3;
  private static final int INVOICES = 2;

  // The end of a transaction takes an offset.
  private static final long SETTLEMENTS_AT = COMMITTED + 1 + ABORTED + 1;
  private static final long CHARGEBACKS_AT = SETTLEMENTS_AT + SETTLEMENTS;
  private static final long INVOICES_AT = CHARGEBACKS_AT + CHARGEBACKS;

  /** How many offsets all of them take while all brokers are up. */
  static final int TRANSACTION_OFFSETS = (int) INVOICES_AT + INVOICES;

  private static final String HIDDEN_GROUP = group("ledger-reports", 1);
  private static final String OTHER_HIDDEN_GROUP = group("ledger-mirror", 3);
  private static final String INVOICES_ID = transaction("invoices", 0);

  /** What the groups that can be asked in the end have committed. */
  private static final Map<String, Map<TopicPartition, Long>> COMMITS =
      Map.of(
          group("ledger-audit", 0), three("ledger.entries", 150L),
          group("ledger-export", 2), three("ledger.entries", 90L),
          group("orders-billing", 2), three("orders.events", 95L),
          group("balances-cache", 0), three("accounts.balances", 70L));

  private final Topics topics;
  private final Writer writer;
  private final Set<TopicPartition> transfers;

  /**
   * @param transfers the partitions that transactions write to
   */
  Bystanders(Topics topics, Writer writer, Set<TopicPartition> transfers) {
    this.topics = topics;
    this.writer = writer;
    this.transfers = transfers;
  }

  private static String group(String name, int partition) {
    return Topics.nameIn(partition, OFFSETS_REPLICAS.size(), name);
  }

  private static String transaction(String name, int partition) {
    return Topics.nameIn(partition, TRANSACTIONS_REPLICAS.size(), name);
  }

  /** With all brokers up: the internal topics, the first commits, and all transactions. */
  void begin(TopicPartition healthy) {
    topics.createInternal(OFFSETS, OFFSETS_REPLICAS);
    topics.createInternal(TRANSACTIONS, TRANSACTIONS_REPLICAS);
    writer.commit(HIDDEN_GROUP, three("ledger.entries", 150L));
    writer.commit(OTHER_HIDDEN_GROUP, Map.of(healthy, 1L));
    String payouts = transaction("payouts", 0);
    writer.inTransaction(payouts, transfers, COMMITTED, Producer::commitTransaction);
    writer.awaitEnd(payouts);
    String refunds = transaction("refunds", 1);
    writer.inTransaction(refunds, transfers, ABORTED, Producer::abortTransaction);
    writer.awaitEnd(refunds);
    writer.inTransaction(transaction("settlements", 0), transfers, SETTLEMENTS, open -> {});
    writer.inTransaction(transaction("chargebacks", 1), transfers, CHARGEBACKS, open -> {});
    writer.inTransaction(INVOICES_ID, transfers, INVOICES, open -> {});
  }

  /** With 3 down: a transaction is aborted by its restarted producer, and 3 never hears of it. */
  void restartTransaction() {
    writer.awaitEnd(INVOICES_ID);
  }

  /** With 1 alone: groups commit what only 1 holds, and one of them less. */
  void commitAhead() {
    COMMITS.forEach(writer::commit);
  }

  /** With 3 alone: commits that no other broker has of the groups that nobody can ask later. */
  void commitOnOffline(TopicPartition healthy) {
    writer.commit(HIDDEN_GROUP, Map.of(healthy, 2L));
    writer.commit(OTHER_HIDDEN_GROUP, Map.of(healthy, 2L));
  }

  /** What the groups that can be asked in the end have committed for a partition. */
  Map<String, Long> committed(TopicPartition partition) {
    Map<String, Long> offsets = new TreeMap<>();
    COMMITS.forEach((group, all) -> {
      if (all.containsKey(partition)) {
        offsets.put(group, all.get(partition));
      }
    });
    return offsets;
  }

  /** The first offsets of the transactions without an end, by replica. */
  Map<Integer, List<Long>> openTransactions(TopicPartition partition) {
    List<Long> open = List.of(SETTLEMENTS_AT, CHARGEBACKS_AT);
    return transfers.contains(partition)
        ? Map.of(1, open, 2, open, 3, List.of(SETTLEMENTS_AT, CHARGEBACKS_AT, INVOICES_AT))
        : Map.of();
  }

  /** Holds commits and open transactions against the cluster; throws at the first difference. */
  void check() {
    COMMITS.forEach((group, offsets) ->
        IncidentCheck.same("The commits of " + group, offsets, topics.committed(group)));
    for (TopicPartition partition : transfers) {
      openTransactions(partition)
          .forEach((broker, open) ->
              IncidentCheck.same(
                  "The open transactions of " + partition + " on " + broker,
                  open,
                  topics.openTransactions(partition, broker)));
    }
  }
}
