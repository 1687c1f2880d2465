package dev.kafkarecovery.check.transactions;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransaction.Coordinated;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds the transactions that may have been committed, and will get no commit marker. Whoever
 * aborts one hides its records without truncating any, so no comparison of logs shows that loss.
 */
public record DoubtfulTransactions(
    RecoveryContext context,
    ClusterHealth health,
    IncidentHistory incident,
    SalvagedEvidence salvaged) {
  private static final Comparator<OpenTransaction.Key> ORDER =
      Comparator.comparing(OpenTransaction.Key::id)
          .thenComparingLong(OpenTransaction.Key::producerId)
          .thenComparingLong(OpenTransaction.Key::startOffset);

  /** Returns an event if the journals have other doubts. */
  public List<IncidentEvent> news(
      List<BlockingTransaction> open, Map<TopicPartition, LeaderLog> logs)
      throws InterruptedException {
    Set<TransactionDoubt> known = incident.observations().hints().inDoubt();
    Map<OpenTransaction.Key, TransactionDoubt> doubts = new TreeMap<>(ORDER);
    known.forEach(doubt -> doubts.put(doubt.transaction(), doubt));
    for (BlockingTransaction transaction : open) {
      OpenTransaction.Key key = transaction.open().key();
      if (transaction.marker().isPresent()) {
        doubts.remove(key);
      } else if (mayBeCommitted(transaction)) {
        addRecords(doubts, transaction.open(), logs);
      }
      doubts.computeIfPresent(key, (same, doubt) -> doubt.seenOpen(transaction.open()));
    }
    doubts.values().removeIf(this::hasEarlierMarker);
    askLeaders(doubts, open);
    for (PartitionHealth state : health.topic(ClusterHealth.TRANSACTIONS)) {
      if (setBack(state, incident)) {
        for (OpenTransaction.Key key : salvaged.unfinishedCommits(state.id()).transactions()) {
          doubts.put(key, TransactionDoubt.of(key, ReplicaLog.NO_EPOCH));
        }
      }
    }
    if (known.equals(new HashSet<>(doubts.values()))) {
      return List.of();
    }
    return List.of(new IncidentEvent.TransactionsInDoubt(List.copyOf(doubts.values())));
  }

  /** Adds a new doubt, or extends one whose producer has written more without a marker. */
  private void addRecords(
      Map<OpenTransaction.Key, TransactionDoubt> doubts,
      OpenTransaction open,
      Map<TopicPartition, LeaderLog> logs) {
    int epoch = health.partition(open.id()).orElseThrow().leaderEpoch();
    TransactionDoubt doubt =
        doubts.getOrDefault(open.key(), TransactionDoubt.of(open.key(), epoch));
    if (doubt.extent().endsWithLastRecordOf(open)) {
      return;
    }
    LeaderLog log = logs.get(open.id());
    long logEnd = log == null ? Long.MAX_VALUE : log.endOffset();
    doubts.put(
        open.key(),
        doubt.withExtent(
            new TransactionDoubt.Extent(epoch, logEnd, open.producerEpoch(), open.lastSequence())));
  }

  /**
   * A coordinator keeps only a producer's last transaction, and clients before Kafka 4.0 keep their
   * epoch, so that may be a later one. A record's timestamp is the producer's choice: it can raise
   * that doubt, but not rule it out.
   */
  private boolean mayBeCommitted(BlockingTransaction transaction) {
    OpenTransaction open = transaction.open();
    if (transaction.hanging()) {
      return true;
    }
    if (open.coordinated().isEmpty()) {
      return transaction.verdict() == BlockingTransaction.Verdict.UNLISTED && transaction.blocks();
    }
    Coordinated last = open.coordinated().get();
    if (!last.ongoing()) {
      return false;
    }
    boolean longAfterOutage =
        transaction.age() != BlockingTransaction.Age.NEW && incident.hadLeaderSince(open.id());
    boolean lingers = transaction.blocks() || longAfterOutage;
    boolean mayBeAnother =
        last.startedMs() > open.lastWriteMs()
            || mayLackMarker(open.id())
            || coordinatorSetBack(last.transactionalId(), health, incident);
    return last.producerEpoch() > open.producerEpoch() || (lingers && mayBeAnother);
  }

  /** Whether a coordinator may have skipped a partition, or an election has truncated it. */
  private boolean mayLackMarker(TopicPartition id) {
    return incident.observations().hints().markersUnchecked().contains(id)
        || setBack(health.partition(id).orElseThrow(), incident);
  }

  static boolean coordinatorSetBack(
      String transactionalId, ClusterHealth health, IncidentHistory incident) {
    return health
        .coordinator(ClusterHealth.TRANSACTIONS, transactionalId)
        .filter(state -> setBack(state, incident))
        .isPresent();
  }

  static boolean setBack(PartitionHealth state, IncidentHistory incident) {
    return incident.hadLeaderSince(state.id()) && incident.repairs().rolledBack(state);
  }

  /**
   * Returns the saved marker that tells how an open transaction had ended. With a commit marker, a
   * restore puts it back. An abort since a doubt arose may have been this tool's own.
   */
  static Optional<SalvagedEvidence.Marker> savedOutcome(
      Optional<SalvagedEvidence.Marker> saved, Optional<TransactionDoubt> doubt) {
    return saved.filter(
        marker -> doubt.isEmpty() || marker.committed() || precedes(marker, doubt.get()));
  }

  private static boolean precedes(SalvagedEvidence.Marker marker, TransactionDoubt doubt) {
    return marker.leaderEpoch() < doubt.leaderEpoch();
  }

  /** Once a transaction has ended, a later saved marker may be that of any later transaction. */
  private boolean hasEarlierMarker(TransactionDoubt doubt) {
    OpenTransaction.Key key = doubt.transaction();
    Optional<PartitionHealth> partition = health.partition(key.id());
    if (key.startOffset() == OpenTransaction.Key.NO_OFFSET || partition.isEmpty()) {
      return false;
    }
    return salvaged
        .marker(key, partition.get().topicId())
        .filter(marker -> precedes(marker, doubt))
        .isPresent();
  }

  /** Removes the doubts whose records a later commit has made readable, as far as time allows. */
  private void askLeaders(
      Map<OpenTransaction.Key, TransactionDoubt> doubts, List<BlockingTransaction> open)
      throws InterruptedException {
    Map<TopicPartition, Long> stableEnds = new HashMap<>();
    for (BlockingTransaction transaction : open) {
      stableEnds.merge(transaction.open().id(), transaction.open().startOffset(), Math::min);
    }
    List<TransactionDoubt> ended = new ArrayList<>();
    for (TransactionDoubt doubt : doubts.values()) {
      OpenTransaction.Key key = doubt.transaction();
      boolean stable =
          key.startOffset() != OpenTransaction.Key.NO_OFFSET
              && key.startOffset() < stableEnds.getOrDefault(key.id(), Long.MAX_VALUE);
      if (stable && !doubt.missed() && health.hasWorkingLeader(key.id())) {
        ended.add(doubt);
      }
    }
    if (ended.isEmpty()) {
      return;
    }
    Duration limit = context.settings().checkTimeout();
    Deadline deadline = context.ticker().after(limit);
    try (TopicClient client = context.cluster().topicClient(limit)) {
      for (TransactionDoubt doubt : ended) {
        if (deadline.passed()) {
          return;
        }
        Optional<TopicClient.StableBatch> first = firstBatch(client, doubt.transaction());
        if (first.isEmpty()) {
          continue;
        }
        // A truncation may have cut its last records, or an abort that let consumers pass it.
        boolean truncated =
            setBack(health.partition(doubt.transaction().id()).orElseThrow(), incident);
        if (begins(first.get(), doubt) && !first.get().aborted() && !truncated) {
          doubts.remove(doubt.transaction());
        } else {
          doubts.put(doubt.transaction(), doubt.asMissed());
        }
      }
    }
  }

  /** Empty if the leader returns no batch for the transaction's first offset. */
  private static Optional<TopicClient.StableBatch> firstBatch(
      TopicClient client, OpenTransaction.Key key) throws InterruptedException {
    try {
      return client.stableBatch(key.id(), key.startOffset());
    } catch (TopicClient.Failure e) {
      DebugLog.failure("reading a doubtful transaction", e);
      return Optional.empty();
    }
  }

  /** False if the leader has lost the first batch to a truncation or the cleaner. */
  private static boolean begins(TopicClient.StableBatch batch, TransactionDoubt doubt) {
    return batch.baseOffset() == doubt.transaction().startOffset()
        && batch.producerId() == doubt.transaction().producerId()
        && batch.leaderEpoch() <= doubt.leaderEpoch()
        && !batch.marker();
  }
}
