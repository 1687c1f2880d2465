package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.salvage.RestoreProgress;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The {@code result} of a restore's JSON document.
 *
 * @param planned the records that the review would restore. A blocked partition may have more
 * @param restored the records of this run that all in-sync replicas have acknowledged
 * @param leftOut how many records the review left out, by the reason
 */
public record RestoreResult(
    boolean dryRun,
    boolean complete,
    long planned,
    long restored,
    Map<String, Long> leftOut,
    List<Blocked> blocked) {
  record Blocked(String topic, int partition, RestoreBlocker.Cause cause, String detail) {}

  /**
   * Returns the result of a restore that has come this far.
   *
   * @param ended false before the restore has begun, and if it was interrupted
   */
  public static RestoreResult of(
      RestoreProposal proposal, RestoreProgress progress, boolean dryRun, boolean ended) {
    Map<String, Long> leftOut = new TreeMap<>();
    proposal.skipped().forEach((status, records) -> leftOut.put(status.name(), records));
    // A record counts once, however many replicas held it.
    leftOut.remove(RecordStatus.DUPLICATE.name());
    Map<TopicPartition, RestoreBlocker> blockers =
        new TreeMap<>(ended ? Map.of() : proposal.blockers());
    blockers.putAll(progress.blockers());
    List<Blocked> blocked = new ArrayList<>();
    blockers.forEach((id, why) ->
        blocked.add(new Blocked(id.topic(), id.partition(), why.cause(), why.detail())));
    return new RestoreResult(
        dryRun,
        ended && progress.complete(),
        proposal.records(),
        dryRun ? 0 : progress.acknowledged(),
        leftOut,
        blocked);
  }
}
