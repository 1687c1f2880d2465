package dev.kafkarecovery.screen;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.LedAgain;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/**
 * Partitions with one cause, and their totals.
 *
 * @param leaders the present or designated leaders of all of them
 * @param loss if these leaders are elected
 * @param electable how many can be elected now
 * @param alarms how many got a leader in a way that the operator has to check
 */
record PartitionGroup(
    List<Decision> decisions, List<Integer> leaders, DataLoss loss, int electable, int alarms) {
  static PartitionGroup of(List<Decision> decisions, Incident incident) {
    Set<Integer> leaders = new TreeSet<>();
    List<DataLoss> losses = new ArrayList<>(decisions.size());
    int electable = 0;
    int alarms = 0;
    for (Decision decision : decisions) {
      boolean led = decision.kind() == Decision.Kind.HAS_LEADER;
      OptionalInt leader = led ? decision.partition().leader() : incident.leader(decision);
      if (leader.isPresent()) {
        leaders.add(leader.getAsInt());
        electable += !led && incident.electable(decision) ? 1 : 0;
      }
      alarms += led && incident.ledAgain(decision.id()).filter(LedAgain::alarm).isPresent() ? 1 : 0;
      losses.add(incident.loss(decision));
    }
    return new PartitionGroup(
        decisions, List.copyOf(leaders), DataLoss.sum(losses), electable, alarms);
  }

  /** Adds up totals without visiting the partitions again. */
  static PartitionGroup join(List<PartitionGroup> parts) {
    List<Decision> decisions = new ArrayList<>();
    Set<Integer> leaders = new TreeSet<>();
    List<DataLoss> losses = new ArrayList<>(parts.size());
    int electable = 0;
    int alarms = 0;
    for (PartitionGroup part : parts) {
      decisions.addAll(part.decisions);
      leaders.addAll(part.leaders);
      losses.add(part.loss);
      electable += part.electable;
      alarms += part.alarms;
    }
    return new PartitionGroup(
        decisions, List.copyOf(leaders), DataLoss.sum(losses), electable, alarms);
  }

  Decision.Kind kind() {
    return decisions.get(0).kind();
  }
}
