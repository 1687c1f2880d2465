package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.Change;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.operation.election.ExecutionListener.Phase;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.salvage.BestEffortSaver;
import dev.kafkarecovery.salvage.LogSource;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.salvage.SavedContent;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Elections under way: their journal and salvage directory, and their results so far. */
final class ElectionRun implements AutoCloseable {
  private final RecoveryContext context;
  private final Change change;
  private final Optional<SalvageTarget> target;
  private final Optional<Salvager> salvager;
  private final Map<TopicPartition, ElectionResult> results = new TreeMap<>();
  private final List<OrderResult> orders = new ArrayList<>();
  private final Set<Note> notes = new LinkedHashSet<>();

  private AffectedClients clients = AffectedClients.UNKNOWN;

  /** The partitions whose groups and transactions were asked for. */
  private Set<TopicPartition> asked = Set.of();

  /** The partitions as the review showed them. */
  private Map<TopicPartition, Decision> reviewed = Map.of();

  /** Those whose records this run has saved. */
  private final Set<TopicPartition> complete = new HashSet<>();

  private boolean saved;
  private boolean stopped;

  /**
   * @throws NotStartedException if the journal or the salvage directory cannot be used
   */
  ElectionRun(RecoveryContext context, Set<TopicPartition> partitions) {
    this.context = context;
    change = context.begin(partitions);
    target = change.salvage();
    String clusterId = context.log().clusterId();
    LogSource logs = context.cluster()::readLog;
    // A directory that the user named is opened at once, so that nothing is sent if it is unusable.
    try {
      salvager =
          NotStartedException.guarding(() ->
              target.map(target ->
                  target.folderPerRun() || target.bestEffort()
                      ? new Salvager(target.directory(), clusterId, logs)
                      : Salvager.open(target.directory(), clusterId, logs)));
      salvager.ifPresent(context::configure);
      target
          .filter(named -> !named.folderPerRun())
          .ifPresent(named -> SalvageTarget.remember(named.directory(), context.log()));
    } catch (RuntimeException e) {
      change.close();
      throw e;
    }
  }

  Journal journal() {
    return change.journal();
  }

  /** Records what the operator agreed to. */
  void decide(ElectionProposal proposal) {
    clients = proposal.clients().orElse(AffectedClients.UNKNOWN);
    asked =
        proposal.plan().elections().stream()
            .filter(election -> !election.losesNothing())
            .map(PlannedElection::id)
            .collect(Collectors.toSet());
    Set<TopicPartition> ids = proposal.partitions();
    change.add(
        context
            .log()
            .sightings(
                proposal.snapshot().only(partition -> ids.contains(partition.id())).partitions()));
    change.add(
        context
            .log()
            .lastSeen()
            .takeReadings(proposal.plan().elections().stream().map(proposal::state).toList()));
    change.add(IncidentEvent.Declared.lost(proposal.plan().declaredLost()));
    change.add(proposal.decided());
    change.add(proposal.remote().stream().map(IncidentEvent.Remote::new).toList());
    reviewed = proposal.decisions();
    change.add(IncidentEvent.Repairs.of(proposal.evidence()));
  }

  private void add(IncidentEvent event) {
    change.add(List.of(event));
  }

  /** Saves records and journals which; empty without a salvage directory. */
  Optional<RecordSaver> saver() {
    return salvager.map(salvager ->
        (removals, stop) -> {
          SalvageTarget where = target.orElseThrow();
          RecordSaver.Saved outcome =
              (where.bestEffort() ? new BestEffortSaver(salvager) : salvager).save(removals, stop);
          for (SavedContent content : salvager.takeContents()) {
            saved = true;
            add(new IncidentEvent.Saved(content, where.directory().toAbsolutePath().toString()));
          }
          return where.bestEffort() ? outcome : withVanished(outcome, removals);
        });
  }

  /**
   * Records that the review promised to save must not be truncated because their broker went down.
   */
  private RecordSaver.Saved withVanished(
      RecordSaver.Saved outcome, List<RecordSaver.Removal> removals) {
    Map<TopicPartition, String> failed = new TreeMap<>(outcome.failed());
    for (RecordSaver.Removal removal : removals) {
      PartitionState now = removal.partition();
      int leader = removal.election().leader();
      Decision before = reviewed.get(now.id());
      if (before != null
          && !complete.contains(now.id())
          && DataLoss.onlyLastSeen(now, leader)
              > DataLoss.onlyLastSeen(before.partition(), leader)) {
        failed.putIfAbsent(
            now.id(), "a broker that had them can no longer be read; review it again");
      } else if (!failed.containsKey(now.id())) {
        complete.add(now.id());
      }
    }
    return new RecordSaver.Saved(failed, outcome.notes(), outcome.wrote());
  }

  /** A listener that records each result, and passes everything on. */
  ExecutionListener recording(Consumer<ElectionProgress> progress) {
    progress.accept(new ElectionProgress.Begun(change.file()));
    return new ExecutionListener() {
      @Override
      public void onStep(Phase step) {
        progress.accept(new ElectionProgress.Reached(step));
      }

      @Override
      public void onResult(ElectionResult result) {
        results.put(result.id(), result);
        // The logs may have been read again since the review.
        change.add(context.log().lastSeen().takeReadings(List.of()));
        add(
            IncidentEvent.Settled.of(
                result,
                context.log().now(),
                asked.contains(result.id()) ? clients : AffectedClients.UNKNOWN));
        IncidentEvent.Settled.divergence(result)
            .ifPresent(event -> add(new IncidentEvent.Repairs(event)));
        progress.accept(new ElectionProgress.Decided(result));
      }
    };
  }

  /** Takes what a run reports besides its results. */
  void take(RecoveryReport report) {
    stopped |= report.stopped();
    orders.addAll(report.orders());
    report.orders().forEach(order -> add(new IncidentEvent.Order(order)));
    report.notes().forEach(this::note);
  }

  void note(Note note) {
    if (notes.add(note)) {
      add(new IncidentEvent.Noted(note));
    }
  }

  /** Writes the pending events. A failure is reported with the results. */
  void checkpoint() {
    try {
      change.record(List.of());
    } catch (UncheckedIOException e) {
      stopped = true;
      notes.add(new Note(Note.Kind.JOURNAL, String.valueOf(e.getMessage())));
    }
  }

  ElectionOutcome finish() {
    checkpoint();
    return new ElectionOutcome(
        new RecoveryReport(
            List.copyOf(results.values()),
            orders,
            List.copyOf(notes),
            stopped || Thread.currentThread().isInterrupted()),
        saved ? target.map(SalvageTarget::directory) : Optional.empty());
  }

  @Override
  public void close() {
    try (change) {
      change.elected(
          results.values().stream()
              .filter(result -> result.code().sent())
              .map(ElectionResult::id)
              .toList());
      salvager.ifPresent(Salvager::close);
    }
  }
}
