package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.StatusRanges;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.Utils;

/** Makes every check of a restore to one partition, and writes nothing. */
public final class PartitionReviewer {
  private static final int SAMPLES = 3;
  private static final int SAMPLE_BYTES = 120;

  private final RestoreTask task;
  private final Comparison comparison;
  private final long nowMs;
  private final Map<RecordStatus, Long> sending = new EnumMap<>(RecordStatus.class);
  private final Map<RecordStatus, Long> skipped = new EnumMap<>(RecordStatus.class);
  private final List<PartitionReview.Sample> samples = new ArrayList<>();
  private Optional<RestoreBlocker> blocker = Optional.empty();
  private long blocked;
  private long renewed;

  private PartitionReviewer(RestoreTask task, Comparison comparison, long nowMs) {
    this.task = task;
    this.comparison = comparison;
    this.nowMs = nowMs;
  }

  /**
   * Reviews a task, and leaves what it read of the target in {@code scans}.
   *
   * @param interrupted what an earlier restore has left in the target
   */
  public static PartitionReview review(
      RetryingClient client,
      RestoreTask unverified,
      TargetScans scans,
      Optional<UnverifiedWrite> interrupted,
      Clock clock) {
    TopicPartition target = unverified.target();
    if (unverified.topic().isEmpty()) {
      return PartitionReview.closed(
          unverified,
          new RestoreBlocker(
              Cause.NO_TOPIC,
              "there is no topic '%s', or no DESCRIBE permission on it".formatted(target.topic())));
    }
    Optional<RestoreBlocker> closed = new TopicRules(unverified.topic().get()).closed(target);
    if (closed.isPresent()) {
      return PartitionReview.closed(unverified, closed.get());
    }
    List<String> missing = new ArrayList<>();
    RestoreTask task;
    try {
      task = unverified.verified(missing::add);
    } catch (SalvageException e) {
      return PartitionReview.closed(
          unverified, new RestoreBlocker(Cause.DAMAGED_FILE, String.valueOf(e.getMessage())));
    }
    Optional<RestoreBlocker> incomplete =
        missing.isEmpty()
            ? Optional.empty()
            : Optional.of(new RestoreBlocker(Cause.MISSING_FILE, String.join("; ", missing)));
    if (task.sources().isEmpty()) {
      return PartitionReview.closed(unverified, incomplete.orElseThrow());
    }
    try (Comparison comparison = new Comparison(client, task, scans, interrupted)) {
      long endBefore = client.call(topics -> topics.logEnd(target));
      comparison.log.scan(clock.millis());
      PartitionReview review =
          new PartitionReviewer(task, comparison, clock.millis())
              .review(client, endBefore, incomplete);
      comparison.keepLog();
      return review;
    } catch (RestoreBlocker.BlockedException met) {
      return PartitionReview.closed(task, met.blocker());
    } catch (SalvageException | KafkaException e) {
      return PartitionReview.closed(task, RestoreBlocker.of(e));
    }
  }

  private PartitionReview review(
      RetryingClient client, long endBefore, Optional<RestoreBlocker> incomplete) {
    Map<TopicPartition, List<StatusRange>> statuses = new TreeMap<>();
    long bytes = 0;
    for (RestoreTask.Source source : task.wanted()) {
      StatusRanges ranges = new StatusRanges();
      try (RecordClassifier judge = comparison.judge(source);
          Activity judging = Activity.begin("Comparing the saved records of " + source.id())) {
        judging.expect(
            source.salvage().ranges().stream().mapToLong(SavedRange::records).max().orElse(0),
            "records");
        long copies =
            judge.forEachRecord(record -> {
              client.checkStop();
              judging.advance(1);
              RecordDecision verdict = judge.judge(record);
              verdict.addTo(ranges, verdict.send() ? RecordStatus.PENDING : verdict.status());
              if (task.selects(record.broker())) {
                count(verdict);
              }
            });
        if (copies > 0 && task.options().broker().isEmpty()) {
          skipped.merge(RecordStatus.DUPLICATE, copies, Long::sum);
        }
      }
      statuses.put(source.id(), ranges.toList());
      bytes += source.salvage().ranges().stream().mapToLong(SavedRange::bytes).max().orElse(0);
    }

    return new PartitionReview(
        task,
        sending,
        skipped,
        incomplete.isEmpty() ? OptionalLong.of(blocked) : OptionalLong.empty(),
        blocker.or(() -> incomplete),
        renewed,
        againstRetention(bytes),
        comparison.log.mayHaveMissedTombstones(nowMs),
        traffic(endBefore),
        statuses,
        comparison.log.copies.toList(),
        samples);
  }

  /**
   * A log that is near its limit loses as many old bytes as it gets, and headers can be most of
   * them.
   */
  private OptionalLong againstRetention(long savedBytes) {
    long records = sending.values().stream().mapToLong(Long::longValue).sum();
    long bytes = savedBytes + (task.options().plain() ? 0 : records * BatchEncoder.OVERHEAD_BYTES);
    return records > 0 && bytes > comparison.rules.retentionBytes() / 100
        ? OptionalLong.of(bytes)
        : OptionalLong.empty();
  }

  private PartitionReview.Traffic traffic(long endBefore) {
    Optional<KeyRace> race = comparison.log.race();
    return new PartitionReview.Traffic(
        comparison.log.beingWritten(endBefore, nowMs),
        comparison.guardsKeys(),
        race.isPresent() ? OptionalInt.of(race.get().unsettled().size()) : OptionalInt.empty());
  }

  private void count(RecordDecision verdict) {
    SalvagedRecord record = verdict.record();
    if (verdict.send()) {
      blocker = blocker.isPresent() ? blocker : comparison.blocker(record, nowMs);
      if (blocker.isPresent()) {
        blocked++;
        return;
      }
      renewed += comparison.encoder.renews(record, nowMs) ? 1 : 0;
    }
    if ((verdict.send() ? sending : skipped).merge(verdict.status(), 1L, Long::sum) <= SAMPLES) {
      samples.add(
          new PartitionReview.Sample(
              record.position(),
              record.timestampMs(),
              beginning(record.key()),
              secret(record) ? Optional.empty() : beginning(record.value()),
              secret(record),
              verdict.status(),
              verdict.send()));
    }
  }

  private boolean secret(SalvagedRecord record) {
    return task.purpose().kind() != TopicKind.ORDINARY
        || TopicKind.mayHoldSettings(TopicRecord.of(record.key(), Optional.empty()));
  }

  private static Optional<ByteBuffer> beginning(Optional<ByteBuffer> bytes) {
    return bytes.map(
        all -> ByteBuffer.wrap(Utils.toArray(all, Math.min(SAMPLE_BYTES, all.remaining()))));
  }
}
