package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.MetadataGap.Position;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * What tells how much of a metadata log was committed. Kafka stores no high watermark for it, and
 * brokers fetch uncommitted records too.
 */
public final class MetadataTail {

  /** An idle leader appends every 500 ms. */
  private static final Duration TICK = Duration.ofMillis(400);

  /**
   * The producer IDs from {@code first} to before {@code next}, and the batch that gave them out.
   */
  public record ProducerIds(Position position, long first, long next) {}

  /**
   * The ends of batches that are at least a tick apart. A pause or a clock's jump adds only one.
   */
  private final List<Position> ticks = new ArrayList<>();

  private final List<ProducerIds> producerIds = new ArrayList<>();
  private Optional<Position> snapshot = Optional.empty();
  private long lastTick;
  private long nextProducerId;

  void snapshotEnds(Position last, long nextId) {
    snapshot = Optional.of(last).filter(record -> record.offset() >= 0);
    nextProducerId = nextId;
  }

  void batchEnds(Position last, long timestamp, long nextId) {
    if (Math.abs(timestamp - lastTick) >= TICK.toMillis()) {
      ticks.add(last);
      lastTick = timestamp;
    }
    if (nextId > nextProducerId) {
      producerIds.add(new ProducerIds(last, nextProducerId, nextId));
      nextProducerId = nextId;
    }
  }

  /** The last record of the snapshot, which holds only committed ones. */
  public Optional<Position> snapshot() {
    return snapshot;
  }

  /** A late record after which its leader went on appending for at least this long. */
  public Optional<Position> followedFor(Duration time) {
    int count = (int) time.dividedBy(TICK);
    for (int i = ticks.size() - 1 - count; i >= 0; i--) {
      if (ticks.get(i).epoch() == ticks.get(i + count).epoch()) {
        return Optional.of(ticks.get(i));
      }
    }
    return Optional.empty();
  }

  /** The blocks that were given out after the snapshot, oldest first. */
  public List<ProducerIds> producerIds() {
    return Collections.unmodifiableList(producerIds);
  }
}
