package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Finds the transactions that block consumers, and the transactional IDs that block producers. */
public final class TransactionCheck implements Check {
  public static final FindingKind<BlockingTransaction> HANGING =
      new FindingKind<>(
          "HANGING_TRANSACTIONS", Severity.BLOCKING, Stage.TRANSACTIONS, BlockingTransaction::name);
  public static final FindingKind<BlockingTransaction> OPEN =
      new FindingKind<>(
          "OPEN_TRANSACTIONS", Severity.BLOCKING, Stage.TRANSACTIONS, BlockingTransaction::name);
  public static final FindingKind<RolledBackId> EPOCHS_ROLLED_BACK =
      new FindingKind<>(
          "PRODUCER_EPOCHS_SET_BACK",
          Severity.BLOCKING,
          Stage.TRANSACTIONS,
          producer -> producer.epochs().name());
  public static final FindingKind<StuckId> STUCK_IDS =
      new FindingKind<>(
          "STUCK_TRANSACTIONAL_IDS", Severity.BLOCKING, Stage.TRANSACTIONS, StuckId::name);
  public static final FindingKind<BlockingTransaction> LONG_RUNNING =
      new FindingKind<>(
          "LONG_TRANSACTIONS", Severity.NOTICE, Stage.NOTICES, BlockingTransaction::name);

  /**
   * A transactional ID whose coordinator is behind its partitions.
   *
   * @param blocker why fencing has to wait: it would fail, or leave the ID stuck
   */
  public record RolledBackId(ProducerEpochs epochs, Optional<String> blocker) {}

  /**
   * A transactional ID whose coordinator cannot end its transaction.
   *
   * @param freedByRetry whether the partitions accept its markers once they are sent again
   */
  public record StuckId(String name, boolean freedByRetry) {}

  @Override
  public void run(CheckInput evidence, FindingList found) {
    ClusterHealth health = evidence.health();
    addUnread(evidence, found);
    addLimits(evidence, found);
    List<BlockingTransaction> hanging = new ArrayList<>();
    List<BlockingTransaction> open = new ArrayList<>();
    List<BlockingTransaction> longRunning = new ArrayList<>();
    for (BlockingTransaction transaction : evidence.transactions()) {
      if (transaction.blocks()) {
        (transaction.hanging() ? hanging : open).add(transaction);
      } else if (transaction.age() != BlockingTransaction.Age.NEW) {
        longRunning.add(transaction);
      }
    }
    found.add(HANGING, hanging, all -> end(FindingAction.ABORT, all, health));
    boolean canFence = open.stream().anyMatch(BlockingTransaction::mayBeLive);
    found.add(
        OPEN,
        open,
        all -> end(canFence ? FindingAction.FENCE : FindingAction.AWAIT_TRANSACTIONS, all, health));

    List<RolledBackId> rolledBack = new ArrayList<>();
    Set<String> freedByRetry = new HashSet<>();
    for (ProducerEpochs epochs : evidence.producers().epochs()) {
      if (!epochs.rolledBack()) {
        freedByRetry.add(epochs.name());
      } else if (!epochs.coordinator().stuck() && !evidence.history().abandoned(epochs.name())) {
        rolledBack.add(new RolledBackId(epochs, blocker(epochs, hanging, health)));
      }
    }
    found.add(EPOCHS_ROLLED_BACK, rolledBack, all -> raiseEpochs(all, hanging));
    List<StuckId> stuck = new ArrayList<>();
    for (String name : evidence.producers().stuck()) {
      if (!evidence.history().abandoned(name)) {
        stuck.add(new StuckId(name, freedByRetry.contains(name)));
      }
    }
    found.add(STUCK_IDS, stuck, TransactionCheck::free);
    found.add(
        LONG_RUNNING,
        longRunning,
        all -> FindingStep.repair(FindingAction.FENCE, new TransactionsRepair.Request(names(all))));
  }

  /** An unread partition is unknown only if it may have an open transaction. */
  private static void addUnread(CheckInput evidence, FindingList found) {
    Map<TopicPartition, String> causes = evidence.producers().unread();
    List<TopicPartition> suspect = new ArrayList<>();
    List<TopicPartition> stable = new ArrayList<>();
    for (TopicPartition id : causes.keySet()) {
      PartitionHealth partition = evidence.health().partition(id).orElseThrow();
      (OpenTransactionReader.unstable(partition) ? suspect : stable).add(id);
    }
    if (!suspect.isEmpty()) {
      found.unknown(
          "Transactions could not be read (%s) in".formatted(causes.get(suspect.get(0))), suspect);
    }
    if (!stable.isEmpty()) {
      found.limit(
          "Not checked (%s): the producers of".formatted(causes.get(stable.get(0))), stable);
    }
  }

  /** Once its producer has ended the next transaction, no answer shows that a marker is missing. */
  private static void addLimits(CheckInput evidence, FindingList found) {
    found.limit(
        "From Kafka 4.3, a transaction that ends during an outage gets no marker, so its producer's next commit or abort decides about it. That was not checked in",
        evidence.incident().observations().hints().markersUnchecked());
    List<TopicPartition> unread = new ArrayList<>();
    for (PartitionHealth state : evidence.health().topic(ClusterHealth.TRANSACTIONS)) {
      if (DoubtfulTransactions.setBack(state, evidence.incident())
          && !allRead(state.id(), evidence)) {
        unread.add(state.id());
      }
    }
    found.limit(
        "A truncated commit is aborted wherever it has no marker yet. That was not checked for the records that are not saved, or cannot be read, of",
        unread);
  }

  /** Whether all that elections have truncated from a partition is saved, and could be read. */
  private static boolean allRead(TopicPartition id, CheckInput evidence) {
    return evidence.incident().salvage().allSaved(id)
        && evidence.salvaged().unfinishedCommits(id).complete();
  }

  private static Set<String> names(List<BlockingTransaction> transactions) {
    Set<String> names = new TreeSet<>();
    transactions.forEach(transaction -> names.add(transaction.name()));
    return names;
  }

  private static FindingStep end(
      FindingAction step, List<BlockingTransaction> open, ClusterHealth health) {
    Set<String> fence = names(open.stream().filter(BlockingTransaction::mayBeLive).toList());
    boolean markersRefused =
        open.stream().allMatch(transaction -> transaction.unwritable(health).isPresent());
    return FindingStep.repair(step, new TransactionsRepair.Request(fence))
        .after(Stage.WRITES, markersRefused);
  }

  private static FindingStep raiseEpochs(
      List<RolledBackId> ids, List<BlockingTransaction> hanging) {
    boolean blocked = ids.stream().allMatch(producer -> producer.blocker().isPresent());
    return FindingStep.repair(FindingAction.RAISE_EPOCHS, new ProducerEpochRepair.Request())
        .after(hanging.isEmpty() ? Stage.WRITES : Stage.TRANSACTIONS, blocked);
  }

  private static Optional<String> blocker(
      ProducerEpochs producer, List<BlockingTransaction> hanging, ClusterHealth health) {
    boolean hangs =
        hanging.stream()
            .anyMatch(transaction -> transaction.open().producerId() == producer.producerId());
    if (hangs && producer.coordinator().ongoing()) {
      return Optional.of("abort its hanging transaction first");
    }
    List<PartitionHealth> written = new ArrayList<>();
    health.coordinator(ClusterHealth.TRANSACTIONS, producer.name()).ifPresent(written::add);
    producer.coordinator().partitions().forEach(id -> health.partition(id).ifPresent(written::add));
    for (PartitionHealth partition : written) {
      if (!partition.served() || partition.belowMinIsr()) {
        return Optional.of(partition.id() + " takes no writes: repair that first");
      }
    }
    return Optional.empty();
  }

  private static FindingStep free(List<StuckId> stuck) {
    Set<String> lost = new TreeSet<>();
    stuck.stream()
        .filter(stuckId -> !stuckId.freedByRetry())
        .forEach(stuckId -> lost.add(stuckId.name()));
    return lost.isEmpty()
        ? FindingStep.manual(FindingAction.RELOAD_COORDINATORS)
        : FindingStep.repair(FindingAction.ABANDON, new AbandonedIdsRepair.Request(lost));
  }
}
