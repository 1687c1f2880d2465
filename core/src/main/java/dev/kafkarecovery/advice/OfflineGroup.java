package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.OfflineCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Offline partitions that are alike in all that decides their steps, so the first stands for all.
 *
 * @param loss of electing their recommended or designated leaders now
 */
public record OfflineGroup(
    OfflineCase offlineCase, State state, List<Decision> decisions, DataLoss loss) {

  /** Whether their elections could be sent. */
  public enum State {
    OPEN,
    ELECTING,
    LEADER_UNAVAILABLE
  }

  public Decision first() {
    return decisions.get(0);
  }

  boolean lossless() {
    return offlineCase.step() == OfflineCase.Recommendation.ELECT_WITHOUT_LOSS;
  }

  /** Whether the advice is to wait, and a save and an election are offered beside it. */
  boolean offered() {
    return state == State.OPEN
        && (offlineCase.step() == OfflineCase.Recommendation.WAIT
            || offlineCase.step() == OfflineCase.Recommendation.WAIT_FOR_MORE)
        && first().savableMeanwhile();
  }

  /** Whether they wait for this broker, which was in sync or has the only logs that are left. */
  public boolean awaits(int broker) {
    return state != State.ELECTING && !offlineCase.elects() && first().brokers().contains(broker);
  }

  /** Whether Kafka holds back its own election until this broker, which was in sync, is back. */
  boolean endsWithReturnOf(int broker) {
    boolean heldBack =
        first().kind() != Decision.Kind.ELECT_IN_SYNC
            && first().partition().wasInSync(broker)
            && first().brokers().contains(broker);
    return heldBack && state != State.ELECTING && (lossless() || awaits(broker));
  }

  /**
   * Whether they {@link #awaits await} this broker, or it may have a part of what an election would
   * lose.
   */
  boolean gainsFrom(int broker) {
    boolean mayHaveMore = first().partly().contains(broker) || first().better().contains(broker);
    return awaits(broker) || (state != State.ELECTING && mayHaveMore);
  }

  /** The parts of these groups that have these partitions. */
  static List<OfflineGroup> only(Set<TopicPartition> ids, List<OfflineGroup> groups) {
    List<OfflineGroup> parts = new ArrayList<>();
    for (OfflineGroup group : groups) {
      List<Decision> decisions =
          group.decisions().stream().filter(decision -> ids.contains(decision.id())).toList();
      if (!decisions.isEmpty()) {
        DataLoss loss = DataLoss.sum(decisions.stream().map(Decision::loss).toList());
        parts.add(new OfflineGroup(group.offlineCase(), group.state(), decisions, loss));
      }
    }
    return parts;
  }

  /** Whether its step is an election while these brokers are kept down. */
  public boolean isElectedBeforeStartOf(List<Integer> brokers) {
    return offlineCase().electsBeforeStart() && offlineCase().actOn().containsAll(brokers);
  }
}
