package dev.kafkarecovery.journal;

import dev.kafkarecovery.ledger.UnknownLoss;
import java.util.List;
import java.util.OptionalLong;

/**
 * The net result as JSON has it. A term is left out if nothing was counted and there may be
 * something.
 *
 * @param allCounted whether all records of the journalled outages are in the terms
 * @param unflushedUnknown whether a power cut may have taken records that no disk had afterwards
 */
public record NetResult(
    boolean allCounted,
    boolean upperBound,
    OptionalLong atRisk,
    long restorable,
    long putBack,
    long leftOut,
    OptionalLong lostForGood,
    OptionalLong lostInInternalTopics,
    long notJournalled,
    List<UnknownLoss> unknown,
    boolean unflushedUnknown) {

  /**
   * Sums up a report.
   *
   * @param allRead false if a source that could add to the report was not read
   */
  public static NetResult of(IncidentReport report, RecordsAtRisk offline, boolean allRead) {
    RecordTotals net = report.net();
    RecordTotals internal = RecordTotals.of(report.topics(/* internal= */ true));
    RecordTotals both = RecordTotals.sum(List.of(net, internal));
    boolean all = allRead && both.allCounted() && !offline.unknown() && report.unread().isEmpty();
    return new NetResult(
        all,
        both.upperBound() || offline.upperBound(),
        term(net.atRisk() + offline.unsaved(), all),
        net.restorable() + offline.saved(),
        net.restored(),
        net.leftOut() + offline.leftOut(),
        term(net.lost(), all),
        term(internal.truncated() - internal.abandoned(), all),
        net.untracked(),
        both.unknowns(),
        both.has(RecordTotals.Flag.UNFLUSHED));
  }

  private static OptionalLong term(long count, boolean allCounted) {
    return count > 0 || allCounted ? OptionalLong.of(count) : OptionalLong.empty();
  }
}
