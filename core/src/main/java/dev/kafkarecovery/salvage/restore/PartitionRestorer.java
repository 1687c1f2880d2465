package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.StatusRanges;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;

/** Writes the missing records of one target partition in order, and stops at the first failure. */
public final class PartitionRestorer {
  private static final int ATTEMPTS = 5;

  /** What a new scan of the target may resolve. */
  private static final Set<Cause> TRANSIENT = Set.of(Cause.LOG_CHANGED, Cause.RUNNING_TRANSACTION);

  /** Follows a restore. */
  public interface Listener {
    /** The statuses of a source's records from its first one on, as far as they are settled. */
    void settled(TopicPartition source, List<StatusRange> statuses);

    /** All in-sync replicas have acknowledged a batch that ends with this record. */
    void acknowledged(int records, Position last, Duration throttle);
  }

  private final RetryingClient client;
  private final Comparison comparison;
  private final SequencedWriter writer;
  private final SendSlot slot;
  private final long producerId;
  private final Clock clock;
  private final Listener listener;
  private final List<SalvagedRecord> gathered = new ArrayList<>();
  private long weight;
  private int sequence;

  // The tasks in the slot use the fields below and the writer.

  private StatusRanges statuses = new StatusRanges();
  private boolean lastWasSent;
  private Duration throttle = Duration.ZERO;

  private PartitionRestorer(
      RetryingClient client,
      Comparison comparison,
      SequencedWriter writer,
      SendSlot slot,
      long producerId,
      Clock clock,
      Listener listener) {
    this.client = client;
    this.comparison = comparison;
    this.writer = writer;
    this.slot = slot;
    sequence = writer.sequence();
    this.producerId = producerId;
    this.clock = clock;
    this.listener = listener;
  }

  /**
   * Compares the records with the target again, because it has moved on since the review.
   *
   * @return why not everything was written
   */
  public static Optional<RestoreBlocker> restore(
      RetryingClient client,
      PartitionReview review,
      RestoreLock.Producer producer,
      Clock clock,
      Listener listener) {
    RestoreTask task = review.task();
    for (int attempt = 1; ; attempt++) {
      try (Comparison comparison = new Comparison(client, task, OptionalLong.of(producer.id()));
          SendSlot slot = new SendSlot()) {
        // Before the scan: a sequence must never stand for records that the scan has not seen.
        Optional<TopicClient.ProducerState> known =
            client.call(
                topics -> Optional.ofNullable(topics.producers(task.target()).get(producer.id())));
        comparison.log.scan(clock.millis());
        int lastSequence =
            comparison
                .log
                .lastSequence()
                .orElse(known.map(TopicClient.ProducerState::lastSequence).orElse(-1));
        SequencedWriter writer =
            new SequencedWriter(
                client,
                task.target(),
                new RestoreLock.Producer(producer.id(), producer.reused() || attempt > 1),
                lastSequence,
                comparison.log.end());
        task.sources()
            .forEach(
                new PartitionRestorer(
                        client, comparison, writer, slot, producer.id(), clock, listener)
                    ::restore);
        return Optional.empty();
      } catch (RestoreBlocker.BlockedException met) {
        if (!TRANSIENT.contains(met.blocker().cause())
            || attempt == ATTEMPTS
            || task.options().plain()) {
          return Optional.of(met.blocker());
        }
      } catch (SalvageException | KafkaException | UncheckedIOException e) {
        return Optional.of(new RestoreBlocker(Cause.LOCAL_FAILURE, String.valueOf(e.getMessage())));
      }
    }
  }

  private void restore(RestoreTask.Source source) {
    statuses = new StatusRanges();
    try (RecordClassifier judge = comparison.judge(source)) {
      judge.forEachRecord(
          record -> {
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

  private void write(List<RecordDecision> verdicts) {
    List<SalvagedRecord> records =
        verdicts.stream().filter(RecordDecision::send).map(RecordDecision::record).toList();
    if (records.isEmpty()) {
      slot.await();
      settle(verdicts);
      return;
    }
    ByteBuffer batch = comparison.encoder.encode(records, producerId, sequence, clock.millis());
    if (records.size() > 1 && !comparison.encoder.fits(batch)) {
      write(verdicts.subList(0, verdicts.size() / 2));
      write(verdicts.subList(verdicts.size() / 2, verdicts.size()));
      return;
    }
    sequence = DefaultRecordBatch.incrementSequence(sequence, records.size());
    slot.start(() -> send(batch, records, verdicts));
    // The client is needed next to read the leader's log.
    if (comparison.watchesLog()
        || comparison
            .log
            .split
            .filter(split -> split.precedesSalvage(records.get(0)))
            .isPresent()) {
      slot.await();
    }
  }

  private void awaitQuota() {
    client.pause(throttle);
    throttle = Duration.ZERO;
  }

  private void send(ByteBuffer batch, List<SalvagedRecord> records, List<RecordDecision> verdicts) {
    awaitQuota();
    TopicClient.Appended appended = writer.append(batch, () -> requireCurrent(records));
    throttle = appended.throttle();
    settle(verdicts);
    listener.acknowledged(records.size(), records.get(records.size() - 1).position(), throttle);
    if (comparison.watchesLog()) {
      checkRace(records, appended.baseOffset());
    }
  }

  private long outdated(List<SalvagedRecord> records) {
    return records.stream()
        .map(comparison.log.keys::of)
        .filter(
            version ->
                version == KeyVersions.Version.NEWER || version == KeyVersions.Version.UNDECIDED)
        .count();
  }

  private void requireCurrent(List<SalvagedRecord> records) {
    if (comparison.watchesLog()) {
      comparison.log.catchUp();
      if (comparison.outOfOrder() || (comparison.guardsKeys() && outdated(records) > 0)) {
        throw new RestoreBlocker.BlockedException(
            Cause.LOG_CHANGED, "its keys keep changing while a batch is retried");
      }
    }
  }

  /** Kafka has no conditional write, so a value can slip in between the last scan and a batch. */
  private void checkRace(List<SalvagedRecord> records, long baseOffset) {
    long scanned = comparison.log.end();
    if (baseOffset >= scanned && !comparison.log.skip(baseOffset, records.size())) {
      comparison.log.readUpTo(baseOffset);
      if (comparison.outOfOrder()) {
        throw new RestoreBlocker.BlockedException(
            Cause.BROKE_ORDER,
            "its application wrote offsets %d-%d just before older records were restored at offsets %d-%d"
                .formatted(scanned, baseOffset - 1, baseOffset, baseOffset + records.size() - 1));
      }
      long hits = comparison.guardsKeys() ? outdated(records) : 0;
      if (hits > 0) {
        throw new RestoreBlocker.BlockedException(
            Cause.OVERWROTE_NEWER_VALUE,
            "%d of the records restored at offsets %d-%d replaced values written just before, at offsets %d-%d"
                .formatted(
                    hits, baseOffset, baseOffset + records.size() - 1, scanned, baseOffset - 1));
      }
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
