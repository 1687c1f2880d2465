package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.Situation.Evidence;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** What starting a broker that is down would do to the offline partitions. */
public final class BrokerOutlook {
  private int bringsBack;
  private int lostLogs;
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

  /** True if {@link #text} advises against starting it. */
  public boolean warns() {
    return keepDown || !stopFirst.isEmpty() || notSupplied > 0;
  }

  /**
   * A few words for the broker's row; empty if there is nothing to say.
   *
   * @param starting whether it was started already
   */
  public String text(boolean starting) {
    if (keepDown) {
      return "%s: would lose records of %s"
          .formatted(
              starting ? "STOP IT" : "KEEP IT DOWN",
              lostLogs == 0 ? "other partitions" : Words.count(lostLogs, "partition"));
    }
    if (!stopFirst.isEmpty()) {
      return "stop %s before you start it".formatted(Words.brokers(stopFirst));
    }
    if (notSupplied > 0) {
      return "%s not found: supply its other log dirs".formatted(Words.count(notSupplied, "log"));
    }
    return bringsBack == 0
        ? ""
        : "brings back "
            + Words.count(bringsBack, "partition")
            + (unverified && !starting ? " if its data is intact" : "");
  }
}
