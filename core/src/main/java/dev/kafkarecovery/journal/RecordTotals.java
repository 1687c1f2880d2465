package dev.kafkarecovery.journal;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * What became of the records that some topics lost. Every total that is shown comes from here:
 * {@link #truncated} = {@link #atRisk} + {@link #restorable} + {@link #restored} + {@link #leftOut}
 * + {@link #lost} + {@link #untracked}. What could not be counted is in none of them.
 *
 * @param salvaged the saved records that were truncated, by what became of them
 * @param unsalvaged lost offsets that no salvage directory holds, and that are nowhere else
 * @param onDisks lost offsets that a stopped broker still has
 * @param abandoned truncated offsets of older histories that no salvage directory holds
 * @param remote lost offsets that were last seen in remote storage
 * @param unverified offsets that new leaders have only in remote storage, where Kafka may delete
 *     them
 * @param untracked lost offsets of which the journals do not tell whether they were saved
 * @param empty counted offsets that turned out to hold no record
 * @param others saved records that were not lost: duplicate, or still in the log
 * @param unread brokers that may have had more
 * @param unreadLeaders brokers that returned before their logs were read, and show no loss
 * @param uncounted whether a loss could not be counted for another reason
 * @param interrupted whether a restore may have written more
 * @param upperBound whether some offsets that were not saved may have held no record, or some saved
 *     records may still be in their logs
 * @param lostFrom the topics that have {@link #lost} records
 * @param unwatched whether other partitions may have been offline while no broker answered
 * @param internalLoss whether Kafka's own topics, which are not in the sums, lost records
 * @param open whether some partitions have no leader yet, so that more may be truncated
 * @param needsRemoteCopy whether segments in remote storage are to be copied before Kafka deletes
 *     them
 */
public record RecordTotals(
    Map<RecordStatus, Long> salvaged,
    long unsalvaged,
    long onDisks,
    long abandoned,
    long remote,
    long unverified,
    long untracked,
    long empty,
    long others,
    Set<Integer> unread,
    Set<Integer> unreadLeaders,
    boolean uncounted,
    boolean interrupted,
    boolean upperBound,
    List<String> lostFrom,
    boolean unwatched,
    boolean internalLoss,
    boolean open,
    boolean needsRemoteCopy) {
  private static final Set<RecordStatus> NOT_LOST =
      Set.of(RecordStatus.NOT_TRUNCATED, RecordStatus.DUPLICATE);

  public static RecordTotals of(Collection<IncidentReport.Topic> topics) {
    return of(topics, /* unwatched= */ false, /* internalLoss= */ false);
  }

  static RecordTotals of(
      Collection<IncidentReport.Topic> topics, boolean unwatched, boolean internalLoss) {
    Sums sums = new Sums();
    topics.forEach(sums::add);
    return new RecordTotals(
        sums.salvaged,
        sums.unsalvaged - sums.onDisks,
        sums.onDisks,
        sums.abandoned,
        sums.remote,
        sums.unverified,
        sums.untracked,
        sums.empty,
        sums.others,
        sums.unread,
        sums.unreadLeaders,
        sums.uncounted,
        sums.interrupted,
        sums.upperBound,
        sums.lostFrom,
        unwatched,
        internalLoss,
        sums.open,
        sums.needsRemoteCopy);
  }

  public long truncated() {
    return restored() + leftOut() + missing() + untracked;
  }

  /** Written back to their partitions, even if retention has removed them since. */
  public long restored() {
    return saved(RecordStatus.RESTORED) + saved(RecordStatus.REMOVED_SINCE);
  }

  /** Saved, and not written back for a reason. */
  public long leftOut() {
    return reasonsLeftOut().values().stream().mapToLong(Long::longValue).sum();
  }

  public Map<RecordStatus, Long> reasonsLeftOut() {
    Map<RecordStatus, Long> reasons = new EnumMap<>(RecordStatus.class);
    reasons.putAll(salvaged);
    reasons
        .keySet()
        .removeAll(
            Set.of(
                RecordStatus.RESTORED,
                RecordStatus.REMOVED_SINCE,
                RecordStatus.PENDING,
                RecordStatus.INTERNAL));
    return reasons;
  }

  /** Not in their topics, whether or not they were saved. */
  public long missing() {
    return restorable() + atRisk() + lost();
  }

  /** Not saved, but still on a stopped broker's disk or in remote storage. */
  public long atRisk() {
    return onDisks + remote;
  }

  /** Records of Kafka's own topics are lost even if they are saved. */
  public long lost() {
    return unsalvaged + abandoned + saved(RecordStatus.INTERNAL);
  }

  /** Those of the missing records that are saved. */
  public long restorable() {
    return saved(RecordStatus.PENDING);
  }

  private long saved(RecordStatus status) {
    return salvaged.getOrDefault(status, 0L);
  }

  /** Whether more may have been truncated than was counted. */
  public boolean unknown() {
    return uncounted || !unread.isEmpty();
  }

  /** Whether records were truncated, or there is a reason to think so. */
  public boolean anyLoss() {
    return truncated() > 0 || unknown();
  }

  /** Whether records are missing, or there is a reason to think so. */
  public boolean alarming() {
    return missing() + untracked > 0 || unknown();
  }

  /** Whether it is certain that no record is missing. */
  public boolean nothingMissing() {
    return !alarming() && allSeen();
  }

  /** Whether no loss can have gone unnoticed. */
  public boolean allSeen() {
    return unreadLeaders.isEmpty() && !unwatched && unverified == 0;
  }

  /** Whether it is certain that no record was lost at any time. */
  public boolean nothingLost() {
    return truncated() == 0 && nothingMissing();
  }

  private static final class Sums {
    final Map<RecordStatus, Long> salvaged = new EnumMap<>(RecordStatus.class);
    final Set<Integer> unread = new TreeSet<>();
    final Set<Integer> unreadLeaders = new TreeSet<>();
    final List<String> lostFrom = new ArrayList<>();
    long unsalvaged;
    long onDisks;
    long abandoned;
    long remote;
    long unverified;

    long untracked;
    long empty;
    long others;
    boolean uncounted;
    boolean interrupted;
    boolean upperBound;
    boolean open;
    boolean needsRemoteCopy;

    void add(IncidentReport.Topic topic) {
      Map<Integer, Long> counted = new HashMap<>();
      Map<Integer, Long> older = new HashMap<>();
      Set<Integer> sparse = new TreeSet<>();
      Map<Integer, Long> atRisk = new HashMap<>();
      Set<Integer> offline = new HashSet<>();
      Set<Integer> leaderSeen = new HashSet<>();
      topic.latest().stream()
          .filter(outage -> outage.state().open())
          .forEach(outage -> offline.add(outage.partition()));
      open |= !offline.isEmpty();
      for (Outage outage : topic.outages()) {
        if (outage.impact().isPresent()) {
          DataLoss loss = outage.impact().get().loss();
          outage.impact().get().unreadLeader().ifPresent(unreadLeaders::add);
          atRisk.merge(outage.partition(), outage.impact().get().atRisk().orElse(0), Long::sum);

          // What an earlier election of this incident dropped was counted then.
          long uncountedSoFar = loss.abandoned() - counted.getOrDefault(outage.partition(), 0L);
          if (uncountedSoFar > 0) {
            older.merge(outage.partition(), uncountedSoFar, Math::max);
          }
          counted.merge(outage.partition(), loss.lost().orElse(0), Long::sum);
          if (outage.state() != Outage.State.RETURNED || !loss.equals(DataLoss.UNKNOWN)) {
            leaderSeen.add(outage.partition());
          }
          if (loss.upperBound().isPresent()) {
            sparse.add(outage.partition());
          }
        }
      }
      long lostBefore = lost();
      for (SalvageBalance balance : topic.balances()) {
        needsRemoteCopy |= !balance.remote().isEmpty();
        atRisk.computeIfPresent(
            balance.partition(), (same, offsets) -> Math.max(0, offsets - balance.intactRemote()));
        boolean anyLeaderSince = counted.containsKey(balance.partition());
        if (!anyLeaderSince && offline.contains(balance.partition()) && balance.gone().isEmpty()) {
          // They were saved as a precaution, and are still in their logs.
          others += balance.statuses().stream().mapToLong(StatusRange::records).sum();
          continue;
        }
        // Only a restore compares them with a leader whose election was not seen.
        upperBound |=
            !leaderSeen.contains(balance.partition()) && balance.records(RecordStatus.PENDING) > 0;
        long notSavedBefore = unsalvaged + remote + untracked;
        if (balance.untracked().isPresent()) {
          untracked += older.getOrDefault(balance.partition(), 0L);
          older.remove(balance.partition());
        }
        add(balance, counted.getOrDefault(balance.partition(), 0L));
        boolean byDiskAlone = counted.getOrDefault(balance.partition(), 0L) == 0;
        upperBound |=
            (byDiskAlone || sparse.contains(balance.partition()))
                && unsalvaged + remote + untracked > notSavedBefore;
        long saved = savedAbandoned(balance, counted.getOrDefault(balance.partition(), 0L));
        // Beside saved records, the offsets that are left over are gaps and markers.
        boolean gaps = saved > 0 && sparse.contains(balance.partition());
        older.computeIfPresent(
            balance.partition(), (same, offsets) -> gaps ? 0 : Math.max(0, offsets - saved));
      }
      unverified += atRisk.values().stream().mapToLong(Long::longValue).sum();
      for (Map.Entry<Integer, Long> unsaved : older.entrySet()) {
        abandoned += unsaved.getValue();
        upperBound |= unsaved.getValue() > 0 && sparse.contains(unsaved.getKey());
      }
      if (lost() > lostBefore) {
        lostFrom.add(topic.topic());
      }
    }

    private long lost() {
      return salvaged.getOrDefault(RecordStatus.INTERNAL, 0L) + unsalvaged - onDisks + abandoned;
    }

    /** Those that were restored since have another status, and show as more than was counted. */
    private static long savedAbandoned(SalvageBalance balance, long counted) {
      if (balance.statuses().isEmpty()) {
        return 0;
      }
      long all = balance.statuses().stream().mapToLong(StatusRange::records).sum();
      return Math.max(balance.records(RecordStatus.ABANDONED), all - counted);
    }

    /**
     * @param counted the offsets that the partition's elections lost
     */
    private void add(SalvageBalance balance, long counted) {
      long unexplained = counted;
      for (StatusRange range : balance.statuses()) {
        unexplained -= range.status() == RecordStatus.ABANDONED ? 0 : range.records();
        if (!NOT_LOST.contains(range.status())) {
          salvaged.merge(range.status(), range.records(), Long::sum);
        } else {
          others += range.records();
        }
      }
      boolean located = true;
      for (SalvageBalance.Gone gone : balance.gone()) {
        long offsets = gone.offsets().orElse(0);
        unexplained -= offsets;
        remote += balance.remote(gone);
        onDisks += balance.onStoppedDisks(gone);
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
      } else if (balance.statuses().isEmpty()) {
        unsalvaged += Math.max(0, unexplained);
      }
      interrupted |= balance.interrupted();
    }
  }

  /** Whether the terms have every record of the outages that are over. */
  public boolean allCounted() {
    return !unknown() && allSeen() && !interrupted();
  }
}
