package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import dev.kafkarecovery.salvage.FateRanges;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
  private final Map<Fate, Long> sending = new EnumMap<>(Fate.class);
  private final Map<Fate, Long> skipped = new EnumMap<>(Fate.class);
  private final List<PartitionReview.Sample> samples = new ArrayList<>();
  private Optional<Obstacle> obstacle = Optional.empty();
  private long blocked;
  private long renewed;

  private PartitionReviewer(RestoreTask task, Comparison comparison, long nowMs) {
    this.task = task;
    this.comparison = comparison;
    this.nowMs = nowMs;
  }

  public static PartitionReview review(RetryingClient client, RestoreTask unverified, Clock clock) {
    TopicPartition target = unverified.target();
    if (unverified.topic().isEmpty()) {
      return PartitionReview.closed(
          unverified,
          new Obstacle(
              Cause.NO_TOPIC,
              "there is no topic '%s', or no DESCRIBE permission on it".formatted(target.topic())));
    }
    Optional<Obstacle> closed = new TopicRules(unverified.topic().get()).closed(target);
    if (closed.isPresent()) {
      return PartitionReview.closed(unverified, closed.get());
    }
    RestoreTask task;
    try {
      task = unverified.verified();
    } catch (SalvageException e) {
      return PartitionReview.closed(
          unverified, new Obstacle(Cause.DAMAGED_FILE, String.valueOf(e.getMessage())));
    }
    try (Comparison comparison = new Comparison(client, task, OptionalLong.empty())) {
      comparison.log.scan(clock.millis());
      return new PartitionReviewer(task, comparison, clock.millis()).review(client);
    } catch (Obstacle.Met met) {
      return PartitionReview.closed(task, met.obstacle());
    } catch (SalvageException | KafkaException e) {
      return PartitionReview.closed(
          task, new Obstacle(Cause.LOCAL_FAILURE, String.valueOf(e.getMessage())));
    }
  }

  private PartitionReview review(RetryingClient client) {
    Map<TopicPartition, List<FateRange>> fates = new TreeMap<>();
    long bytes = 0;
    for (RestoreTask.Source source : task.sources()) {
      FateRanges ranges = new FateRanges();
      try (RecordJudge judge = comparison.judge(source)) {
        long copies =
            judge.forEachRecord(
                record -> {
                  client.checkStop();
                  Verdict verdict = judge.judge(record);
                  verdict.addTo(ranges, verdict.send() ? Fate.PENDING : verdict.fate());
                  if (task.selects(record.broker())) {
                    count(verdict);
                  }
                });
        if (copies > 0 && task.options().broker().isEmpty()) {
          skipped.merge(Fate.DUPLICATE, copies, Long::sum);
        }
      }
      fates.put(source.id(), ranges.toList());
      bytes += source.salvage().ranges().stream().mapToLong(SavedRange::bytes).max().orElse(0);
    }
    return new PartitionReview(
        task,
        sending,
        skipped,
        OptionalLong.of(blocked),
        obstacle,
        renewed,
        !sending.isEmpty() && bytes > comparison.rules.retentionBytes(),
        fates,
        samples);
  }

  private void count(Verdict verdict) {
    SalvagedRecord record = verdict.record();
    if (verdict.send()) {
      obstacle = obstacle.isPresent() ? obstacle : comparison.obstacle(record, nowMs);
      if (obstacle.isPresent()) {
        blocked++;
        return;
      }
      renewed += comparison.encoder.renews(record, nowMs) ? 1 : 0;
    }
    if ((verdict.send() ? sending : skipped).merge(verdict.fate(), 1L, Long::sum) <= SAMPLES) {
      samples.add(
          new PartitionReview.Sample(
              record.position(),
              record.timestampMs(),
              beginning(record.key()),
              secret(record) ? Optional.empty() : beginning(record.value()),
              secret(record),
              verdict.fate(),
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
