package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Replica;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/** What the offline partitions gain from a broker. {@link StartAdvice} says whether to start it. */
public final class StartBenefit {
  private int bringsBack;

  private int better;

  private StartBenefit() {}

  /** By broker; one that no partition depends on is missing. */
  public static Map<Integer, StartBenefit> of(Collection<Decision> decisions) {
    Map<Integer, StartBenefit> all = new HashMap<>();
    for (Decision decision : decisions) {
      for (Replica replica : decision.partition().replicas()) {
        if (decision.brokers().contains(replica.broker())
            || decision.keepDown().contains(replica.broker())) {
          all.computeIfAbsent(replica.broker(), any -> new StartBenefit()).add(decision, replica);
        } else if (decision.better().contains(replica.broker())) {
          all.computeIfAbsent(replica.broker(), any -> new StartBenefit()).better++;
        }
      }
    }
    return all;
  }

  private void add(Decision decision, Replica replica) {

    bringsBack += decision.bringsBack().orElse(-1) == replica.broker() ? 1 : 0;
  }

  /** How many partitions get a leader when this broker alone comes back. */
  public int bringsBack() {
    return bringsBack;
  }

  /** Of how many other partitions it may have a newer log than any electable replica. */
  public int better() {
    return better;
  }
}
