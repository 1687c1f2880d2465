package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.SalvageLedger;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the tiered partitions have only in remote storage.
 *
 * @param seen the partitions that were compared
 * @param unharmed offline partitions in which the metadata that were read show nothing to copy
 * @param unread why more segments may be needed than are named, as clauses for users
 * @param uncompared tiered partitions whose leader is unknown or did not answer
 * @param refused copies that are not used
 */
public record RemoteSurvey(
    List<PartitionState> seen,
    List<RemoteLoss> losses,
    List<RemoteLoss> unharmed,
    List<String> unread,
    List<TopicPartition> uncompared,
    List<CopiedSegments.Refused> refused) {

  /** The partitions of which something is left to copy. */
  public List<RemoteLoss> open() {
    return losses.stream().filter(RemoteLoss::open).toList();
  }

  /** How many of them the operator has not dismissed. */
  public int undismissed(SalvageLedger ledger) {
    int partitions = 0;
    for (RemoteLoss loss : open()) {
      List<Offsets> left = new ArrayList<>(loss.missing());
      left.addAll(loss.atRisk());
      List<Offsets> dismissed =
          ledger.segments(loss.id()).map(IncidentEvent.Segments::dismissed).orElse(List.of());
      partitions += RemoteLoss.without(left, dismissed).isEmpty() ? 0 : 1;
    }
    return partitions;
  }

  /** How many lost offsets are not saved. */
  public long missing() {
    return losses.stream().mapToLong(loss -> RemoteLoss.count(loss.missing())).sum();
  }

  /** Whether the copy can still come before an election. */
  public boolean beforeElection() {
    return open().stream().anyMatch(loss -> loss.nextLeader().isPresent());
  }

  /** The same once all that can be saved is saved, except for these partitions. */
  public RemoteSurvey joined(Set<TopicPartition> failed) {
    return new RemoteSurvey(
        seen,
        losses.stream().map(loss -> failed.contains(loss.id()) ? loss : loss.joined()).toList(),
        unharmed,
        unread,
        uncompared,
        refused);
  }

  /**
   * Journals what is new in it, because Kafka deletes the segments and their metadata later.
   *
   * @param dismiss whether the operator will not copy what is left
   * @throws FileException if the journal cannot be written
   */
  public void record(IncidentLog log, boolean dismiss) {
    boolean conclusive = dismiss || unread.isEmpty();
    List<RemoteLoss> compared = new ArrayList<>(losses);
    if (conclusive) {
      compared.addAll(unharmed);
    }
    if (compared.isEmpty()) {
      return;
    }
    Set<TopicPartition> ids = compared.stream().map(RemoteLoss::id).collect(Collectors.toSet());
    Map<TopicPartition, OptionalInt> offlineEpochs =
        seen.stream()
            .filter(PartitionState::offline)
            .collect(
                Collectors.toMap(
                    PartitionState::id, partition -> OptionalInt.of(partition.leaderEpoch())));
    // The outages tell which incident the segments belong to.
    List<IncidentEvent> events =
        new ArrayList<>(
            log.sightings(
                seen.stream().filter(partition -> ids.contains(partition.id())).toList()));
    SalvageLedger ledger = log.history().salvage();
    for (RemoteLoss loss : compared) {
      Optional<IncidentEvent.Segments> last = ledger.segments(loss.id());
      List<Offsets> dismissed =
          new ArrayList<>(last.map(IncidentEvent.Segments::dismissed).orElse(List.of()));
      if (dismiss) {
        dismissed.addAll(loss.missing());
        dismissed.addAll(loss.atRisk());
      }
      OptionalInt listedEarlier =
          last.filter(event -> event.nextLeader().equals(loss.nextLeader()))
              .map(IncidentEvent.Segments::listedInEpoch)
              .orElse(OptionalInt.empty());
      IncidentEvent.Segments now =
          new IncidentEvent.Segments(
              loss.id(),
              loss.nextLeader(),
              loss.segments(),
              loss.lost(),
              loss.intact(),
              loss.saved(),
              RemoteLoss.without(dismissed, loss.saved()),
              conclusive
                  ? offlineEpochs.getOrDefault(loss.id(), OptionalInt.empty())
                  : listedEarlier);
      if (!last.equals(Optional.of(now))) {
        events.add(now);
      }
    }
    log.record(events);
  }
}
