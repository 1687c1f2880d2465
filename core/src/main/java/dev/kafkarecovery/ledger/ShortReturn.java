package dev.kafkarecovery.ledger;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.plan.Divergence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * An outage that no known election ended, and whose next leader lacks records or may.
 *
 * @param epoch the leader epoch while the partition was offline
 * @param unread whether a log may have had more than was read
 */
public record ShortReturn(int epoch, OffsetSet dropped, boolean unread) {
  /** Returns the divergences that are not journalled. */
  public static List<Divergence> news(
      List<ShortReturn> returns, LeaderAnswer answer, List<Divergence> journalled) {
    List<Divergence> news = new ArrayList<>();
    for (ShortReturn back : returns) {
      if (journalled.stream()
          .noneMatch(known ->
              PartitionState.sameOutage(back.epoch, known.epoch())
                  || PartitionState.sameOutage(known.epoch(), back.epoch))) {
        back.divergence(answer).ifPresent(news::add);
      }
    }
    return news;
  }

  /**
   * Returns where groups may have read what this leader lacks; empty if its log no longer tells.
   */
  private Optional<Divergence> divergence(LeaderAnswer answer) {
    EpochEnd inherited = answer.ends().get(epoch);
    if (inherited == null || EpochEnd.mayBeForgotten(inherited.endOffset(), answer.start())) {
      return Optional.empty();
    }
    long first = inherited.endOffset();
    List<Divergence.Branch> branches = new ArrayList<>();
    for (EpochRange range : dropped.withoutEpochs().from(answer.start()).ranges()) {
      branches.add(
          new Divergence.Branch(range.from(), OptionalLong.of(range.to()), /* current= */ true));
      first = Math.min(first, range.from());
    }
    if (unread) {
      branches.add(Divergence.Branch.unread(first));
    }
    return Optional.of(
        new Divergence(
            answer.id(), answer.topicId(), epoch, inherited.endOffset(), List.copyOf(branches)));
  }
}
