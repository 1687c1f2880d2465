package dev.kafkarecovery.history;

import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.FateRange;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What became of the records that some topics lost, after salvage and restore.
 *
 * @param salvaged the saved records of the current history, by what became of them
 * @param unsalvaged lost offsets that no salvage directory holds, without the remote ones
 * @param remote lost offsets that were last seen in remote storage
 * @param untracked lost offsets of which the journals do not tell whether they were saved
 * @param empty counted offsets that turned out to hold no record
 * @param others saved records that were not lost: abandoned, duplicate, or still in the log
 * @param unread brokers that may have had more
 * @param uncounted whether a loss could not be counted for another reason
 * @param interrupted whether a restore may have written more
 */
public record NetResult(
    Map<Fate, Long> salvaged,
    long unsalvaged,
    long remote,
    long untracked,
    long empty,
    long others,
    Set<Integer> unread,
    boolean uncounted,
    boolean interrupted) {
  private static final Set<Fate> NOT_LOST =
      Set.of(Fate.ABANDONED, Fate.NOT_TRUNCATED, Fate.DUPLICATE);

  public static NetResult of(Collection<IncidentReport.Topic> topics) {
    Map<Fate, Long> salvaged = new EnumMap<>(Fate.class);
    Set<Integer> unread = new TreeSet<>();
    long unsalvaged = 0;
    long remote = 0;
    long untracked = 0;
    long empty = 0;
    long others = 0;
    boolean uncounted = false;
    boolean interrupted = false;
    for (IncidentReport.Topic topic : topics) {
      Map<Integer, Long> counted = new HashMap<>();
      topic
          .outages()
          .forEach(
              outage ->
                  outage
                      .impact()
                      .ifPresent(
                          impact ->
                              counted.merge(
                                  outage.partition(), impact.loss().lost().orElse(0), Long::sum)));
      for (SalvageBalance balance : topic.balances()) {
        long unexplained = counted.getOrDefault(balance.partition(), 0L);
        for (FateRange range : balance.fates()) {
          unexplained -= range.fate() == Fate.ABANDONED ? 0 : range.records();
          if (!NOT_LOST.contains(range.fate())) {
            salvaged.merge(range.fate(), range.records(), Long::sum);
          } else {
            others += range.records();
          }
        }
        boolean located = true;
        for (SalvageBalance.Gone gone : balance.gone()) {
          long offsets = gone.offsets().orElse(0);
          unexplained -= offsets;
          remote += balance.remote(gone);
          unsalvaged += offsets - balance.remote(gone);
          unread.addAll(gone.unreadBrokers());
          located &= gone.offsets().isPresent() || gone.fromOffset().isPresent();
          uncounted |=
              gone.offsets().isEmpty()
                  && gone.unreadBrokers().isEmpty()
                  && (balance.untracked().isEmpty() || unexplained == 0);
        }
        if (balance.untracked().isPresent()) {
          untracked += Math.max(0, unexplained);
        } else if (located) {
          empty += Math.max(0, unexplained);
        } else if (balance.fates().isEmpty()) {
          unsalvaged += Math.max(0, unexplained);
        }
        interrupted |= balance.interrupted();
      }
    }
    return new NetResult(
        salvaged, unsalvaged, remote, untracked, empty, others, unread, uncounted, interrupted);
  }

  public long salvagedRecords() {
    return salvaged.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Whether it is certain that no record was lost at any time. */
  public boolean nothingLost() {
    return salvaged.isEmpty()
        && unsalvaged + remote + untracked == 0
        && unread.isEmpty()
        && !uncounted;
  }
}
