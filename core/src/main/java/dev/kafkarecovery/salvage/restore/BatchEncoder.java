package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.restore.RestoreOptions.Timestamps;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Turns salvaged records into batches that their target topic accepts. */
final class BatchEncoder {
  private static final int BATCH_BYTES = 1024 * 1024;

  /** More than a record's framing and origin headers take, apart from the topic's name and IDs. */
  static final int OVERHEAD_BYTES = 390;

  private static final int STRONG_ZSTD = 19;
  private static final int STRONG_GZIP = 9;

  private final TopicRules rules;
  private final RestoreOptions options;
  private final Optional<String> codec;
  private final long limit;
  private final Map<TopicPartition, SourceTopic> sources;
  private @Nullable OriginHeaders origin;

  BatchEncoder(RestoreTask task, TopicRules rules) {
    this.rules = rules;
    options = task.options();
    sources = SourceTopic.of(task);
    codec = rules.codec().or(task::codec);
    limit = rules.maxBatchBytes();
  }

  /** How many bytes by {@link #weight} to gather for a batch. */
  long batchWeight() {
    return Math.min(BATCH_BYTES, limit);
  }

  /** An upper bound of a record's uncompressed size, without its topic's IDs. */
  static int weight(SalvagedRecord record) {
    int bytes =
        OVERHEAD_BYTES
            + 2 * record.position().partition().topic().length()
            + size(record.key())
            + size(record.value());
    for (SalvagedRecord.Header header : record.headers()) {
      bytes += 10 + 3 * header.key().length() + size(header.value());
    }
    return bytes;
  }

  private static int size(Optional<ByteBuffer> bytes) {
    return bytes.isPresent() ? bytes.get().remaining() : 0;
  }

  boolean renews(SalvagedRecord record, long nowMs) {
    return options.timestamps() == Timestamps.RENEW
        && rules.unfit(record.timestampMs(), nowMs, Timestamps.RENEW).isPresent();
  }

  /** Why the topic would not accept this record, or not keep it. */
  Optional<RestoreBlocker> refusal(SalvagedRecord record, long nowMs) {
    if (rules.compacted() && record.key().isEmpty()) {
      return Optional.of(
          new RestoreBlocker(
              Cause.NO_KEY,
              "the topic is compacted, and %s has no key".formatted(record.position())));
    }
    // Compression can make a record slightly larger.
    if (weight(record) > limit / 4 * 3) {
      ByteBuffer alone = encode(List.of(record), 0, 0, nowMs);
      if (!fits(alone)) {
        return Optional.of(
            new RestoreBlocker(
                Cause.TOO_LARGE,
                "%s needs %d bytes, and %s is %d"
                    .formatted(record.position(), alone.remaining(), rules.sizeSetting(), limit)));
      }
    }
    return options.timestamps() == Timestamps.RENEW
        ? Optional.empty()
        : rules.unfit(record.timestampMs(), nowMs, options.timestamps());
  }

  boolean fits(ByteBuffer batch) {
    return batch.remaining() <= limit;
  }

  /**
   * Encodes records with the codec that they had. A single record that is too large then is
   * compressed harder, and at last keeps only the headers that a restore depends on.
   */
  ByteBuffer encode(List<SalvagedRecord> records, long producerId, int sequence, long nowMs) {
    Compression usual = usual(records);
    ByteBuffer best = build(records, usual, /* described= */ true, producerId, sequence, nowMs);
    for (boolean described : List.of(true, false)) {
      if (records.size() == 1 && !fits(best)) {
        for (Compression other : List.of(usual, strongest(usual))) {
          ByteBuffer batch = build(records, other, described, producerId, sequence, nowMs);
          best = batch.remaining() < best.remaining() ? batch : best;
        }
      }
    }
    return best;
  }

  /** Encodes copies of records that the target has. */
  ByteBuffer encodeRewrite(
      List<SalvagedRecord> records, long producerId, int sequence, long nowMs) {
    Compression usual = usual(records);
    ByteBuffer batch = copies(records, producerId, nowMs).build(usual, producerId, sequence);
    return fits(batch)
        ? batch
        : copies(records, producerId, nowMs).build(strongest(usual), producerId, sequence);
  }

  private BatchBuilder copies(List<SalvagedRecord> records, long producerId, long nowMs) {
    BatchBuilder batch = new BatchBuilder(records.stream().mapToInt(BatchEncoder::weight).sum());
    for (SalvagedRecord record : records) {
      List<byte[]> headers = new ArrayList<>();
      addOwnHeaders(record, headers);
      headers.add(OriginHeaders.of(OriginHeaders.REWRITE, record.position()));
      headers.add(OriginHeaders.of(OriginHeaders.PRODUCER, producerId));
      boolean renewed = rules.unfit(record.timestampMs(), nowMs, Timestamps.RENEW).isPresent();
      if (renewed || rules.stampsRecords()) {
        headers.add(OriginHeaders.of(OriginHeaders.TIMESTAMP, record.timestampMs()));
      }
      batch.append(
          record, renewed || record.timestampMs() < 0 ? nowMs : record.timestampMs(), headers);
    }
    return batch;
  }

  private void addOwnHeaders(SalvagedRecord record, List<byte[]> headers) {
    for (SalvagedRecord.Header own : record.headers()) {
      if (own.key().equals(OriginHeaders.PRODUCER) && !options.plain()) {
        // An earlier restore's producer would make the new headers look copied.
        continue;
      }
      headers.add(
          BatchBuilder.header(Utils.utf8(own.key()), own.value().map(Utils::toArray).orElse(null)));
    }
  }

  private Compression usual(List<SalvagedRecord> records) {
    if (codec.isPresent()) {
      return Compression.of(codec.get()).build();
    }
    for (SalvagedRecord record : records) {
      if (!record.compression().equals("none")) {
        return Compression.of(record.compression()).build();
      }
    }
    return Compression.NONE;
  }

  private Compression strongest(Compression usual) {
    if (usual.type() == CompressionType.ZSTD) {
      return Compression.zstd().level(STRONG_ZSTD).build();
    }
    return usual.type() == CompressionType.GZIP || rules.codec().isEmpty()
        ? Compression.gzip().level(STRONG_GZIP).build()
        : usual;
  }

  private ByteBuffer build(
      List<SalvagedRecord> records,
      Compression compression,
      boolean described,
      long producerId,
      int sequence,
      long nowMs) {
    SourceTopic source = Objects.requireNonNull(sources.get(records.get(0).position().partition()));
    int idBytes = Utils.utf8Length(source.header());
    BatchBuilder batch =
        new BatchBuilder(records.stream().mapToInt(record -> weight(record) + idBytes).sum());
    List<byte[]> headers = new ArrayList<>();
    byte[] producer = OriginHeaders.of(OriginHeaders.PRODUCER, producerId);
    for (SalvagedRecord record : records) {
      headers.clear();
      addOwnHeaders(record, headers);
      if (!options.plain()) {
        origin = origin != null && origin.fits(record) ? origin : new OriginHeaders(record, source);
        origin.add(record, described, headers);
        if (described) {
          headers.add(producer);
        }
      }
      boolean renewed = renews(record, nowMs);
      if (renewed || (rules.stampsRecords() && record.timestampMs() >= 0 && !options.plain())) {
        headers.add(OriginHeaders.of(OriginHeaders.TIMESTAMP, record.timestampMs()));
      }
      batch.append(
          record, renewed || record.timestampMs() < 0 ? nowMs : record.timestampMs(), headers);
    }
    return batch.build(compression, producerId, sequence);
  }
}
