package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.SpillMap;
import java.util.HashMap;
import java.util.Map;

/** A set of positions, with a bit for each. */
final class PositionSet implements AutoCloseable {
  private final Map<TopicPartition, Long> numbers = new HashMap<>();
  private final SpillMap words = new SpillMap();

  void add(Position position) {
    numbers.putIfAbsent(position.partition(), (long) numbers.size());
    long word = position.offset() / Long.SIZE;
    words.put(log(position), word, words.get(log(position), word) | bit(position));
  }

  boolean contains(Position position) {
    return !isEmpty()
        && (words.get(log(position), position.offset() / Long.SIZE) & bit(position)) != 0;
  }

  boolean isEmpty() {
    return numbers.isEmpty();
  }

  private long log(Position position) {
    return (numbers.getOrDefault(position.partition(), -1L) << Integer.SIZE)
        | Integer.toUnsignedLong(position.leaderEpoch());
  }

  private static long bit(Position position) {
    return 1L << (position.offset() % Long.SIZE);
  }

  void park() {
    words.park();
  }

  @Override
  public void close() {
    words.close();
  }
}
