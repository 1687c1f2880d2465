package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.Situation.Evidence;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What starting a broker that is down would do to the offline partitions. */
public final class BrokerOutlook {
  private int bringsBack;
  private int lostLogs;
  private int better;
  private int notSupplied;
  private boolean unverified;
  private boolean keepDown;
  private final Set<Integer> stopFirst = new TreeSet<>();

  private BrokerOutlook() {}

  /** By broker; one that no partition depends on is missing. */
  public static Map<Integer, BrokerOutlook> of(Collection<Decision> decisions) {
    Map<Integer, BrokerOutlook> all = new HashMap<>();
    for (Decision decision : decisions) {
      for (Replica replica : decision.partition().replicas()) {
        if (decision.brokers().contains(replica.broker())
            || decision.keepDown().contains(replica.broker())) {
          all.computeIfAbsent(replica.broker(), any -> new BrokerOutlook()).add(decision, replica);
        } else if (decision.better().contains(replica.broker())) {
          all.computeIfAbsent(replica.broker(), any -> new BrokerOutlook()).better++;
        }
      }
    }
    return all;
  }

  private void add(Decision decision, Replica replica) {
    Evidence disk = Evidence.of(replica);
    bringsBack += decision.bringsBack().orElse(-1) == replica.broker() ? 1 : 0;
    lostLogs += KeepDown.returnsWithLess(decision.partition(), replica) ? 1 : 0;
    notSupplied += disk == Evidence.NOT_SUPPLIED ? 1 : 0;
    KeepDown.wipedLastLeader(decision.partition()).ifPresent(stopFirst::add);
    unverified |= disk != Evidence.READ;
    keepDown |= decision.keepDown().contains(replica.broker());
  }

  /** How many partitions get a leader when this broker alone comes back. */
  public int bringsBack() {
    return bringsBack;
  }

  /** Of how many other partitions it may have a newer log than any electable replica. */
  public int better() {
    return better;
  }

  /** Whether anything speaks against starting it now. */
  public boolean warns() {
    return keepDown || !stopFirst.isEmpty() || notSupplied > 0;
  }

  public boolean keepDown() {
    return keepDown;
  }

  /** How many partitions it would return to with less than it had. */
  public int lostLogs() {
    return lostLogs;
  }

  /** The brokers to stop before it starts. */
  public Set<Integer> stopFirst() {
    return Collections.unmodifiableSet(stopFirst);
  }

  /** How many of its logs are in none of the supplied directories. */
  public int notSupplied() {
    return notSupplied;
  }

  /** Whether some of its logs were not read. */
  public boolean unverified() {
    return unverified;
  }
}
