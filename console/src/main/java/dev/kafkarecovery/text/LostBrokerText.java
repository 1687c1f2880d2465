package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Warnings about IDs in the list of lost brokers that look like typing mistakes. */
public final class LostBrokerText {
  private LostBrokerText() {}

  /** A sentence for each of these brokers that is live or unknown. */
  public static List<String> warnings(Set<Integer> lost, ClusterSnapshot snapshot) {
    List<String> warnings = new ArrayList<>();
    for (int id : new TreeSet<>(lost)) {
      Optional<Broker> broker = snapshot.broker(id);
      if (broker.filter(one -> one.live() && !one.serving()).isPresent()) {
        warnings.add(
            "WARNING: broker %d is declared lost and does not answer from here, but the metadata still lists it as live."
                .formatted(id));
      } else if (broker.isEmpty() || broker.get().live()) {
        warnings.add(
            "WARNING: broker %d is declared lost, but it is %s. Check the ID."
                .formatted(id, broker.isEmpty() ? "UNKNOWN to this cluster" : "LIVE"));
      }
    }
    return warnings;
  }
}
