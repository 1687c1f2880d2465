package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Where restores into compacted topics may have replaced newer values. It outlasts an incident. */
public final class KeyLedger {
  private final Map<TopicPartition, UnverifiedWrite> unverified = new TreeMap<>();
  private final Map<TopicPartition, Set<String>> left = new TreeMap<>();

  KeyLedger() {}

  void take(IncidentEvent event) {
    if (event instanceof IncidentEvent.KeysUnverified sent) {
      unverified.put(sent.write().id(), sent.write());
    } else if (event instanceof IncidentEvent.KeysVerified verified) {
      // A restore may have sent another batch while a check verified this one.
      unverified.remove(verified.write().id(), verified.write());
    } else if (event instanceof IncidentEvent.KeysLeft named) {
      left.computeIfAbsent(named.id(), any -> new TreeSet<>()).addAll(named.keys());
    } else if (event instanceof IncidentEvent.Dismissed dismissed
        && dismissed.work() == Unfinished.KEYS) {
      Optional<TopicPartition> id = TopicPartition.parse(dismissed.subject());
      id.ifPresent(unverified::remove);
      id.ifPresent(left::remove);
    }
  }

  /** The events that give the same ledger. */
  List<IncidentEvent> events() {
    List<IncidentEvent> events = new ArrayList<>();
    unverified.values().forEach(write -> events.add(new IncidentEvent.KeysUnverified(write)));
    left.forEach((id, keys) -> events.add(new IncidentEvent.KeysLeft(id, List.copyOf(keys))));
    return events;
  }

  /** The partitions with an unverified write, or with keys that were left. */
  public Set<TopicPartition> partitions() {
    Set<TopicPartition> ids = new TreeSet<>(unverified.keySet());
    ids.addAll(left.keySet());
    return ids;
  }

  /** The write may have gone to an earlier topic of the same name. */
  public Optional<UnverifiedWrite> unverified(TopicPartition id) {
    return Optional.ofNullable(unverified.get(id));
  }

  /** The names of the keys that only the topic's owners can put right. */
  public List<String> left(TopicPartition id) {
    return List.copyOf(left.getOrDefault(id, Set.of()));
  }
}
