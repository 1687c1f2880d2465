package dev.kafkarecovery.journal;

import java.util.OptionalLong;

/**
 * The net result in the report's JSON. A term is left out if nothing was counted and there may be
 * something.
 *
 * @param allCounted whether the journalled outages are over, and all their records are in the terms
 */
record NetResult(
    boolean allCounted,
    boolean upperBound,
    OptionalLong atRisk,
    long restorable,
    long putBack,
    long leftOut,
    OptionalLong lostForGood,
    OptionalLong lostInInternalTopics,
    long notJournalled) {
  static NetResult of(IncidentReport report) {
    RecordTotals net = report.net();
    RecordTotals internal = RecordTotals.of(report.topics(/* internal= */ true));
    boolean all = settled(net) && settled(internal) && report.unread().isEmpty();
    return new NetResult(
        all,
        net.upperBound() || internal.upperBound(),
        term(net.atRisk(), all),
        net.restorable(),
        net.restored(),
        net.leftOut(),
        term(net.lost(), all),
        term(internal.truncated(), all),
        net.untracked());
  }

  private static boolean settled(RecordTotals totals) {
    return !totals.open() && totals.allCounted();
  }

  private static OptionalLong term(long count, boolean allCounted) {
    return count > 0 || allCounted ? OptionalLong.of(count) : OptionalLong.empty();
  }
}
