package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.StatusRanges;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** Writes the missing records of one target partition in order, and stops at the first failure. */
public final class PartitionRestorer {
  /** How often the target may change under a restore that is not seen to advance. */
  private static final int ATTEMPTS = 5;

  /** The keys of a batch have changed while its request was retried. */
  private static final class OutdatedBatchException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  /** Follows a restore. */
  public interface Listener {
    /** The statuses of a source's records from its first one on, as far as they are settled. */
    void settled(TopicPartition source, List<StatusRange> statuses);

    /** All in-sync replicas have acknowledged a batch that ends with this record. */
    void acknowledged(int records, Position last, Duration throttle);

    /** An attempt has ended, and has found or written these copies of the target's own records. */
    void located(List<RestoredCopy> copies);

    /** A batch is about to be sent, or is still awaited. It takes the place of the one before. */
    void unverified(UnverifiedWrite write);

    /** The last unverified write hides no newer value, except those of the keys that were left. */
    void verified(UnverifiedWrite write);

    /** So many replaced values were written again. */
    void rewritten(int records);

    /** These keys may have an older value, and their newest cannot be written again. */
    void keysLeft(List<String> keys);
  }

  private final RetryingClient client;
  private final Comparison comparison;
  private final SequencedWriter writer;
  private final SendSlot slot;
  private final KeyGuard guard;
  private final Clock clock;
  private final Listener listener;
  private final List<SalvagedRecord> gathered = new ArrayList<>();
  private long weight;
  private int sequence;

  // The tasks in the slot use the fields below and the writer.

  private final RestoredCopies written = new RestoredCopies();
  private StatusRanges statuses = new StatusRanges();
  private boolean lastWasSent;
  private Duration throttle = Duration.ZERO;

  private PartitionRestorer(
      RetryingClient client,
      Comparison comparison,
      SequencedWriter writer,
      SendSlot slot,
      KeyJournal keys,
      Clock clock,
      Listener listener) {
    this.client = client;
    this.comparison = comparison;
    this.writer = writer;
    this.slot = slot;
    guard = new KeyGuard(client, comparison, writer, keys, clock);
    this.clock = clock;
    this.listener = listener;
  }

  /**
   * Compares the records with the target again, because it has moved on since the review.
   *
   * @param scans what the review has read of the target
   * @param interrupted what an earlier restore has left in the target
   * @return why not everything was written, or that keys were left with an older value
   */
  public static Optional<RestoreBlocker> restore(
      RetryingClient client,
      RestoreTask task,
      TargetScans scans,
      Optional<UnverifiedWrite> interrupted,
      RestoreLock.Producer producer,
      Clock clock,
      Listener listener) {
    // Only the same producer can take the sequence of a batch that is still on its way.
    RestoreLock.Producer continued =
        interrupted
            .map(write -> new RestoreLock.Producer(write.producerId(), /* reused= */ true))
            .orElse(producer);
    Instant begun = clock.instant();
    KeyJournal keys = new KeyJournal(listener, interrupted);
    Optional<RestoreBlocker> blocker =
        attempts(client, task, scans, keys, continued, clock, listener);
    keys.finish(begun, clock.instant());
    if (blocker.isEmpty() && keys.anyLeft()) {
      return Optional.of(
          new RestoreBlocker(
              Cause.OVERWROTE_NEWER_VALUE,
              "restored records may have replaced newer values that cannot be written again"));
    }
    return blocker;
  }

  private static Optional<RestoreBlocker> attempts(
      RetryingClient client,
      RestoreTask task,
      TargetScans scans,
      KeyJournal keys,
      RestoreLock.Producer first,
      Clock clock,
      Listener listener) {
    RestoreLock.Producer producer = first;
    int fruitless = 0;
    while (true) {
      RestoreBlocker blocker;
      try (Comparison comparison = new Comparison(client, task, scans, keys.unverified());
          SendSlot slot = new SendSlot()) {
        SequencedWriter writer = scan(client, comparison, producer, clock);
        int firstSequence = writer.sequence();
        try {
          new PartitionRestorer(client, comparison, writer, slot, keys, clock, listener)
              .restoreAll();
          return Optional.empty();
        } catch (OutdatedBatchException e) {
          comparison.keepLog();
          blocker =
              new RestoreBlocker(
                  Cause.LOG_CHANGED, "its keys keep changing while a batch is retried");
          if (writer.sequence() != firstSequence) {
            fruitless = 0;
          }
        }
      } catch (RestoreBlocker.BlockedException met) {
        blocker = met.blocker();
      } catch (SalvageException | KafkaException | UncheckedIOException e) {
        blocker = RestoreBlocker.of(e);
      }
      if (blocker.cause() != Cause.LOG_CHANGED
          || ++fruitless == ATTEMPTS
          || task.options().plain()) {
        return Optional.of(blocker);
      }
      producer = new RestoreLock.Producer(first.id(), /* reused= */ true);
    }
  }

  /** Reads the target to its end, and gives the writer that continues there. */
  private static SequencedWriter scan(
      RetryingClient client, Comparison comparison, RestoreLock.Producer producer, Clock clock) {
    TopicPartition target = comparison.task.target();
    // Before the scan: a sequence must never stand for records that the scan has not seen.
    Optional<TopicClient.ProducerState> known =
        client.call(topics -> Optional.ofNullable(topics.producers(target).get(producer.id())));
    comparison.log.scan(clock.millis());
    int lastSequence =
        comparison
            .log
            .lastSequence(producer.id())
            .orElse(known.map(TopicClient.ProducerState::lastSequence).orElse(-1));
    return new SequencedWriter(client, target, producer, lastSequence, comparison.log.end());
  }

  private void restoreAll() {
    guard.resume();
    sequence = writer.sequence();
    try {
      comparison.task.wanted().forEach(this::restore);
    } finally {
      // The slot may still be sending, with the client that is needed next.
      slot.close();
      listener.located(comparison.log.copies.toList());
      listener.located(writer.withTrueEpochs(written.toList()));
    }
  }

  private void restore(RestoreTask.Source source) {
    statuses = new StatusRanges();
    try (RecordClassifier judge = comparison.judge(source)) {
      judge.forEachRecord(record -> {
        int more = BatchEncoder.weight(record);
        if (weight + more > comparison.encoder.batchWeight()) {
          flush(judge);
        }
        gathered.add(record);
        weight += more;
      });
      flush(judge);
      slot.await();
    }
  }

  private void flush(RecordClassifier judge) {
    client.checkStop();
    if (comparison.watchesLog()) {
      awaitQuota();
      comparison.log.catchUp();
    }
    long nowMs = clock.millis();
    List<RecordDecision> verdicts = new ArrayList<>(gathered.size());
    for (SalvagedRecord record : gathered) {
      RecordDecision verdict = judge.judge(record);
      Optional<RestoreBlocker> blocker =
          verdict.send() ? comparison.blocker(record, nowMs) : Optional.empty();
      if (blocker.isPresent()) {
        write(verdicts);
        slot.await();
        throw new RestoreBlocker.BlockedException(blocker.get());
      }
      verdicts.add(verdict);
    }
    write(verdicts);
    gathered.clear();
    weight = 0;
  }

  /** Writes in parts where an open transaction has one of the keys, and awaits its end there. */
  private void write(List<RecordDecision> verdicts) {
    int from = 0;
    while (from < verdicts.size()) {
      int to = from;
      while (to < verdicts.size() && !undecided(verdicts.get(to))) {
        to++;
      }
      if (to == from) {
        awaitTransaction(verdicts.get(from));
      } else {
        writeBatch(verdicts.subList(from, to).stream().map(this::current).toList());
        from = to;
      }
    }
  }

  private boolean undecided(RecordDecision verdict) {
    return verdict.send() && keyIs(KeyVersions.Version.UNDECIDED, verdict.record());
  }

  private boolean keyIs(KeyVersions.Version version, SalvagedRecord record) {
    return comparison.guardsKeys() && comparison.log.keys.of(record) == version;
  }

  private void awaitTransaction(RecordDecision verdict) {
    if (!client.awaitTransaction(
        comparison.task.target(), () -> !undecided(verdict), comparison.log::catchUp)) {
      throw new RestoreBlocker.BlockedException(
          Cause.RUNNING_TRANSACTION,
          "an open transaction has written the key of " + verdict.record().position());
    }
  }

  /** A verdict in the light of what was read of the target since it was made. */
  private RecordDecision current(RecordDecision verdict) {
    if (verdict.send() && comparison.outOfOrder()) {
      return new RecordDecision(verdict.record(), RecordStatus.OUT_OF_ORDER, /* send= */ false);
    }
    if (verdict.send() && keyIs(KeyVersions.Version.NEWER, verdict.record())) {
      return new RecordDecision(verdict.record(), RecordStatus.NEWER_VALUE, /* send= */ false);
    }
    return verdict;
  }

  private void writeBatch(List<RecordDecision> verdicts) {
    List<SalvagedRecord> records =
        verdicts.stream().filter(RecordDecision::send).map(RecordDecision::record).toList();
    if (records.isEmpty()) {
      slot.await();
      settle(verdicts);
      return;
    }
    ByteBuffer batch =
        comparison.encoder.encode(records, writer.producerId(), sequence, clock.millis());
    if (records.size() > 1 && !comparison.encoder.fits(batch)) {
      write(verdicts.subList(0, verdicts.size() / 2));
      write(verdicts.subList(verdicts.size() / 2, verdicts.size()));
      return;
    }
    sequence = DefaultRecordBatch.incrementSequence(sequence, records.size());
    slot.start(() -> send(batch, records, verdicts));
    // The client is needed next to read the leader's log.
    if (comparison.watchesLog()
        || !comparison.log.splits.stream().allMatch(split -> split.precedes(records.get(0)))) {
      slot.await();
      // Rewritten values take sequences too.
      sequence = writer.sequence();
    }
  }

  private void awaitQuota() {
    client.pause(throttle);
    throttle = Duration.ZERO;
  }

  private void send(ByteBuffer batch, List<SalvagedRecord> records, List<RecordDecision> verdicts) {
    awaitQuota();
    if (comparison.guardsKeys()) {
      guard.announce(records);
    }
    TopicClient.Appended appended = writer.append(batch, () -> requireCurrent(records));
    throttle = appended.throttle();
    noteCopies(records, appended);
    settle(verdicts);
    listener.acknowledged(records.size(), records.get(records.size() - 1).position(), throttle);
    if (comparison.watchesLog()) {
      client.finishing(() -> checkRace(records, batch, appended.baseOffset()));
    }
  }

  private void noteCopies(List<SalvagedRecord> records, TopicClient.Appended appended) {
    if (comparison
        .task
        .home()
        .filter(home -> home.id().equals(records.get(0).position().partition()))
        .isEmpty()) {
      return;
    }
    long offset = appended.baseOffset();
    for (SalvagedRecord record : records) {
      for (Position earlier : comparison.log.ownOrigins(record, comparison.log.origins(record))) {
        written.add(earlier, appended.leaderEpoch(), offset);
      }
      written.add(record.position(), appended.leaderEpoch(), offset++);
    }
  }

  private void requireCurrent(List<SalvagedRecord> records) {
    if (!comparison.watchesLog()) {
      return;
    }
    comparison.log.catchUp();
    for (SalvagedRecord record : records) {
      if (comparison.outOfOrder()
          || keyIs(KeyVersions.Version.NEWER, record)
          || keyIs(KeyVersions.Version.UNDECIDED, record)) {
        throw new OutdatedBatchException();
      }
    }
  }

  /** Deals with the records that slipped in between the last scan and a batch. */
  private void checkRace(List<SalvagedRecord> records, ByteBuffer batch, long baseOffset) {
    long scanned = comparison.log.end();
    comparison.log.passRestored(records, batch, baseOffset);
    boolean brokeOrder = comparison.outOfOrder();
    if (comparison.guardsKeys()) {
      guard.settle();
    }
    if (brokeOrder) {
      throw new RestoreBlocker.BlockedException(
          Cause.BROKE_ORDER,
          "its application wrote offsets %d-%d just before older records were restored at offsets %d-%d"
              .formatted(scanned, baseOffset - 1, baseOffset, baseOffset + records.size() - 1));
    }
  }

  private void settle(List<RecordDecision> verdicts) {
    for (RecordDecision verdict : verdicts) {
      if (verdict.send() != lastWasSent) {
        // The journal subtracts these ranges from those of the review, which break here too.
        statuses.split();
        lastWasSent = verdict.send();
      }
      verdict.addTo(statuses, verdict.send() ? RecordStatus.RESTORED : verdict.status());
    }
    if (!verdicts.isEmpty()) {
      listener.settled(verdicts.get(0).record().position().partition(), statuses.toList());
    }
  }
}
