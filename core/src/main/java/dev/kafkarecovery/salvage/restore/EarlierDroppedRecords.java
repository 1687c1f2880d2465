package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * Tells which salvaged records of a partition an earlier election had dropped: those that the
 * newest log at the time of their outage did not have. What the journal knows of a record comes
 * first.
 */
final class EarlierDroppedRecords {
  /** Up to which offset each epoch's records were current. */
  private final Map<Integer, Long> currentEnds = new HashMap<>();

  private final RestoreTask.Source source;

  /**
   * @param leaderEpochs the epochs in which the leader's log was written after the logs diverged
   */
  EarlierDroppedRecords(
      List<RangeOutline> ranges, RestoreTask.Source source, NavigableSet<Integer> leaderEpochs) {
    this.source = source;
    NavigableSet<Integer> outages = new TreeSet<>(source.outages());
    ranges.forEach(range ->
        range.saved.election().ifPresent(election -> outages.add(election.offlineEpoch())));
    for (RangeOutline range : ranges) {
      Integer outage = outages.ceiling(range.lastEpoch());
      RangeOutline newest =
          ranges.stream()
              .filter(other -> outage == null || other.lastEpoch() <= outage)
              .reduce(
                  range,
                  (outline, other) -> other.lastEpoch() > outline.lastEpoch() ? other : outline);
      Integer leader = outage == null ? null : leaderEpochs.floor(outage);
      boolean leaderIsNewest = leader != null && leader > newest.lastEpoch();
      range.epochEnds.forEach((epoch, end) -> {
        long shared =
            newest.epochEnds.getOrDefault(
                epoch, epoch < newest.firstEpoch() ? newest.saved.files().get(0).firstOffset() : 0);
        currentEnds.merge(
            epoch,
            leaderIsNewest ? 0 : Math.min(Math.min(end, shared), range.saved.abandonedFrom()),
            Math::max);
      });
    }
  }

  boolean covers(Position position) {
    if (source.known().current().contains(position.leaderEpoch(), position.offset())) {
      return false;
    }
    return source.known().abandoned().contains(position.leaderEpoch(), position.offset())
        || position.offset() >= currentEnds.getOrDefault(position.leaderEpoch(), Long.MAX_VALUE);
  }
}
