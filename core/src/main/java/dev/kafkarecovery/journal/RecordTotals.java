package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.salvage.RecordStatus;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * What became of the records that some topics lost. Every total that is shown comes from here:
 * {@link #truncated} = {@link #atRisk} + {@link #restorable} + {@link #restored} + {@link #leftOut}
 * + {@link #lost} + {@link #untracked}. What could not be counted is in none of them.
 *
 * @param salvaged the saved records that were truncated, by what became of them
 * @param terms the other counts; none is 0
 * @param unknowns why there may be more
 * @param lostFrom the topics that have {@link #lost} records
 */
public record RecordTotals(
    Map<RecordStatus, Long> salvaged,
    Map<Term, Long> terms,
    List<UnknownLoss> unknowns,
    List<String> lostFrom,
    Set<Flag> flags) {
  public static final RecordTotals NONE =
      new RecordTotals(Map.of(), Map.of(), List.of(), List.of(), Set.of());

  /** What is counted beside the saved records. */
  public enum Term {
    /** Truncated offsets that are in no salvage directory, and nowhere else. */
    UNSAVED,
    /** Those of them that belong to an older history. */
    ABANDONED,
    /** Truncated offsets that only a stopped broker still has. */
    ON_DISKS,
    /** Those of them that belong to an older history. */
    ABANDONED_ON_DISKS,
    IN_REMOTE_STORAGE,
    /** Offsets that new leaders have only in remote storage, where Kafka may delete them. */
    UNVERIFIED,
    /** Truncated offsets of which the journals do not tell whether they were saved. */
    UNTRACKED,
    /** Saved offsets that hold a transaction marker, or were compacted. */
    WITHOUT_RECORD,
    /** Saved records that are duplicates, or were not truncated. */
    NOT_LOST
  }

  /** What limits the counts. */
  public enum Flag {
    /**
     * A leader may lack an abort marker, so that its producer's next commit covers those records.
     */
    ABORT_CUT,
    /** Transactional producers use a partition that was offline, and Kafka may skip its markers. */
    MARKERS_UNCHECKED,
    /** A restore may have written more. */
    INTERRUPTED,
    /**
     * Some unsaved offsets may have held no record, or some saved records may still be in their
     * logs.
     */
    UPPER_BOUND,
    /** Other partitions may have been offline while no broker answered. */
    UNWATCHED,
    /** Kafka's own topics, which are not in the sums, lost records. */
    INTERNAL_LOSS,
    /** Some partitions have no leader yet, so that more may be truncated. */
    OPEN,
    /** Segments in remote storage are to be copied before Kafka deletes them. */
    NEEDS_REMOTE_COPY,
    /** A power cut may have taken unflushed records from every replica. */
    UNFLUSHED
  }

  static RecordTotals ofPartition(
      TopicPartition id,
      Map<RecordStatus, Long> salvaged,
      Map<Term, Long> terms,
      List<UnknownLoss> unknowns,
      Set<Flag> flags) {
    boolean anyLost =
        terms.containsKey(Term.UNSAVED) || salvaged.containsKey(RecordStatus.INTERNAL);
    return new RecordTotals(
        Map.copyOf(salvaged),
        Map.copyOf(terms),
        List.copyOf(unknowns),
        anyLost ? List.of(id.topic()) : List.of(),
        flags);
  }

  public static RecordTotals of(Collection<IncidentReport.Topic> topics) {
    return sum(topics.stream().map(IncidentReport.Topic::totals).toList());
  }

  static RecordTotals sum(Collection<RecordTotals> parts) {
    Map<RecordStatus, Long> salvaged = new EnumMap<>(RecordStatus.class);
    Map<Term, Long> terms = new EnumMap<>(Term.class);
    Set<UnknownLoss> unknowns = new LinkedHashSet<>();
    Set<String> lostFrom = new TreeSet<>();
    Set<Flag> flags = EnumSet.noneOf(Flag.class);
    for (RecordTotals part : parts) {
      part.salvaged.forEach((status, count) -> salvaged.merge(status, count, Long::sum));
      part.terms.forEach((term, count) -> terms.merge(term, count, Long::sum));
      unknowns.addAll(part.unknowns);
      lostFrom.addAll(part.lostFrom);
      flags.addAll(part.flags);
    }
    return new RecordTotals(
        salvaged, terms, UnknownLoss.joined(unknowns), List.copyOf(lostFrom), flags);
  }

  RecordTotals with(Flag flag, boolean holds) {
    Set<Flag> all = EnumSet.of(flag);
    all.addAll(flags);
    return holds ? new RecordTotals(salvaged, terms, unknowns, lostFrom, all) : this;
  }

  public long count(Term term) {
    return terms.getOrDefault(term, 0L);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  public long untracked() {
    return count(Term.UNTRACKED);
  }

  public boolean upperBound() {
    return has(Flag.UPPER_BOUND);
  }

  public boolean interrupted() {
    return has(Flag.INTERRUPTED);
  }

  public boolean open() {
    return has(Flag.OPEN);
  }

  public boolean needsRemoteCopy() {
    return has(Flag.NEEDS_REMOTE_COPY);
  }

  /** The unsaved offsets that an earlier election had dropped. */
  public long abandonedUnsaved() {
    return count(Term.ABANDONED) + count(Term.ABANDONED_ON_DISKS);
  }

  /** Returns the {@link #truncated} records that the leaders lacked before the incident. */
  public long abandoned() {
    return abandonedUnsaved() + saved(RecordStatus.ABANDONED);
  }

  /** The brokers that may have had more. */
  public Set<Integer> unread() {
    return brokers(UnknownLoss.Cause::alarming);
  }

  /** The brokers that returned before their logs were read, and show no loss. */
  public Set<Integer> unreadLeaders() {
    return brokers(cause -> cause == UnknownLoss.Cause.RETURNED_UNREAD);
  }

  private Set<Integer> brokers(Predicate<UnknownLoss.Cause> wanted) {
    Set<Integer> brokers = new TreeSet<>();
    unknowns.stream()
        .filter(loss -> wanted.test(loss.cause()))
        .forEach(loss -> brokers.addAll(loss.brokers()));
    return brokers;
  }

  public long truncated() {
    return restored() + leftOut() + missing() + untracked();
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
    return count(Term.ON_DISKS) + count(Term.IN_REMOTE_STORAGE);
  }

  /** Records of Kafka's own topics are lost even if they are saved. */
  public long lost() {
    return count(Term.UNSAVED) + saved(RecordStatus.INTERNAL);
  }

  /** Those of the missing records that are saved. */
  public long restorable() {
    return saved(RecordStatus.PENDING);
  }

  long saved(RecordStatus status) {
    return salvaged.getOrDefault(status, 0L);
  }

  /** Whether more may have been truncated than was counted. */
  public boolean unknown() {
    return unknowns.stream().anyMatch(loss -> loss.cause().alarming());
  }

  /** Whether records were truncated, or there is a reason to think so. */
  public boolean anyLoss() {
    return truncated() > 0 || unknown();
  }

  /** Whether records are missing, or there is a reason to think so. */
  public boolean alarming() {
    return missing() + untracked() > 0 || unknown();
  }

  /** Whether it is certain that no record is missing. */
  public boolean nothingMissing() {
    return !alarming() && allSeen();
  }

  /** Returns the topics that have a {@link UnknownLoss.Cause#suspect} cause. */
  public Set<String> suspectTopics() {
    Set<String> topics = new TreeSet<>();
    for (UnknownLoss loss : unknowns) {
      if (loss.cause().suspect()) {
        topics.addAll(loss.topics());
      }
    }
    return topics;
  }

  /** Whether no loss can have gone unnoticed. */
  public boolean allSeen() {
    return unreadLeaders().isEmpty()
        && suspectTopics().isEmpty()
        && !has(Flag.UNWATCHED)
        && count(Term.UNVERIFIED) == 0;
  }

  /** Whether it is certain that no record was lost at any time. */
  public boolean nothingLost() {
    return truncated() == 0 && nothingMissing();
  }

  /** Whether the terms have every record of the outages that are over. */
  public boolean allCounted() {
    return !unknown() && allSeen() && !interrupted();
  }
}
