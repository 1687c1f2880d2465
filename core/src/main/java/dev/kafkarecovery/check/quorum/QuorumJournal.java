package dev.kafkarecovery.check.quorum;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.Sightings;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.QuorumLedger;
import dev.kafkarecovery.journal.ResumeEvent;
import dev.kafkarecovery.operation.UnsavedCheck;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.store.FileException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Journals what the {@link QuorumGuide} has seen and advised.
 *
 * @param journalled whether the journals of a cluster ID may be written
 * @param notJournalled takes the failure, if the journal cannot be written
 */
record QuorumJournal(
    Function<String, IncidentLog> logs,
    Predicate<String> journalled,
    Consumer<FileException> notJournalled) {
  UnsavedRecords unsaved(String clusterId, Map<Integer, StartVerdict> verdicts) {
    if (clusterId.isEmpty()) {
      return UnsavedRecords.NONE;
    }
    Map<Integer, List<LogTail>> removed = new TreeMap<>();
    verdicts.forEach((node, verdict) -> removed.put(node, verdict.unsaved()));
    IncidentLog log = logs.apply(clusterId);
    return new UnsavedCheck(log, journalled.test(clusterId), Optional.empty(), Optional.empty())
        .compare(log.history(), removed, notJournalled);
  }

  void recordGaps(String clusterId, Sightings<MetadataGap> gaps) {
    if (!gaps.hasNews() || clusterId.isEmpty() || !journalled.test(clusterId)) {
      return;
    }
    try {
      logs.apply(clusterId)
          .record(
              List.of(), gaps.takeNews().stream().<ResumeEvent>map(ResumeEvent.Gap::new).toList());
    } catch (FileException e) {
      notJournalled.accept(e);
    }
  }

  void record(QuorumStep step, QuorumState state) {
    if (state.clusterId().isEmpty() || !journalled.test(state.clusterId())) {
      return;
    }
    IncidentLog log = logs.apply(state.clusterId());
    QuorumLedger ledger = log.history().quorum();
    List<IncidentEvent> events = new ArrayList<>();
    long voting =
        state.voters().keySet().stream()
            .filter(node ->
                state.running(node) && (state.evidence().of(node).isEmpty() || state.canVote(node)))
            .count();
    boolean tooFew =
        voting < state.majority()
            && state.voters().keySet().stream()
                .anyMatch(node -> state.evidence().of(node).isPresent());
    if (state.active() || tooFew) {
      events.addAll(ledger.news(state.active()));
    }
    boolean rebuilds =
        EnumSet.of(QuorumStep.Kind.PREPARE, QuorumStep.Kind.COPY).contains(step.kind());
    if (rebuilds || step.kind() == QuorumStep.Kind.REMOVE_BROKER_ROLE) {
      events.addAll(ledger.news(new IncidentEvent.VoterRebuilt(step.node())));
    }
    if (rebuilds && !state.active()) {
      MetadataCopy source = state.source().orElseThrow();
      events.addAll(
          ledger.news(
              new IncidentEvent.QuorumRebuilt(
                  source.node(),
                  source.epoch(),
                  source.endOffset(),
                  state.lostTopics(),
                  new TreeSet<>(state.unread()))));
    }
    try {
      log.record(events);
    } catch (FileException e) {
      notJournalled.accept(e);
    }
  }
}
