package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * The saves that have compared a stopped broker's disk with the leaders. That shows what a start
 * would truncate then, and not what an earlier one did.
 */
final class ComparedDisks {
  /**
   * @param run how often its broker had been seen to come back
   */
  private record Comparison(int leaderEpoch, int run) {}

  private final Map<Integer, Map<TopicPartition, Comparison>> logs = new HashMap<>();
  private final Map<Integer, Integer> runs = new HashMap<>();
  private final Set<Integer> unfinished = new TreeSet<>();
  private final Set<Integer> sinceLastLoss = new TreeSet<>();

  /**
   * @param lastOutage gives the leader epoch of a partition's latest outage
   */
  void take(IncidentEvent event, ToIntFunction<TopicPartition> lastOutage) {
    if (event instanceof IncidentEvent.Collected disk) {
      List<Integer> epochs = disk.leaderEpochs().orElse(List.of());
      for (int i = 0; i < disk.complete().size(); i++) {
        TopicPartition id = disk.complete().get(i);
        int epoch = i < epochs.size() ? epochs.get(i) : lastOutage.applyAsInt(id) + 1;
        of(disk.broker()).put(id, new Comparison(epoch, runs.getOrDefault(disk.broker(), 0)));
      }
      unfinished.remove(disk.broker());
      if (!disk.running()) {
        sinceLastLoss.add(disk.broker());
      } else if (disk.leaderEpochs().isEmpty()) {
        // A save that ends with failures journals its epochs, and its readings tell what it has
        // left.
        unfinished.add(disk.broker());
      }
    } else if (event instanceof IncidentEvent.BrokerSeen seen && seen.change().serving()) {
      runs.merge(seen.change().broker(), 1, Integer::sum);
    } else if (event instanceof IncidentEvent.FilesMissing missing) {
      missing.saves().forEach(save -> sinceLastLoss.remove(save.span().broker()));
    } else if (event instanceof IncidentEvent.Decided decided && !decided.impact().loss().none()) {
      mayHaveLostRecords();
    }
  }

  private Map<TopicPartition, Comparison> of(int broker) {
    return logs.computeIfAbsent(broker, any -> new HashMap<>());
  }

  private Optional<Comparison> since(TopicPartition id, int broker, int epoch) {
    return Optional.ofNullable(logs.getOrDefault(broker, Map.of()).get(id))
        .filter(last -> last.leaderEpoch() >= epoch);
  }

  void forget(TopicPartition id) {
    logs.values().forEach(ofBroker -> ofBroker.remove(id));
  }

  /** A new outage or election may leave unsaved records on any disk. */
  void mayHaveLostRecords() {
    sinceLastLoss.clear();
  }

  /** Whether a log had nothing unsaved in this leader epoch or a later one. */
  boolean comparedSince(TopicPartition id, int broker, int epoch) {
    return since(id, broker, epoch).isPresent();
  }

  /** Whether that holds, and its broker was not seen to serve afterwards. */
  boolean unchangedSince(TopicPartition id, int broker, int epoch) {
    return since(id, broker, epoch)
        .filter(last -> last.run() == runs.getOrDefault(broker, 0))
        .isPresent();
  }

  boolean savedSinceLastLoss(int broker) {
    return sinceLastLoss.contains(broker);
  }

  /** The brokers whose last save may have read or written more than is journalled. */
  Set<Integer> unfinished() {
    return unfinished;
  }

  boolean isEmpty() {
    return logs.isEmpty();
  }
}
