package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionListener.Step;
import dev.kafkarecovery.execute.Journal;
import dev.kafkarecovery.execute.OrderResult;
import dev.kafkarecovery.execute.RecordSaver;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.execute.RecoveryReport.Note;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.salvage.BestEffortSaver;
import dev.kafkarecovery.salvage.LogSource;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.salvage.SavedContent;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A change under way: its open journal and salvage directory, and its results so far. */
final class Change implements AutoCloseable {
  private final RecoveryContext context;
  private final FileJournal journal;
  private final Optional<SalvageTarget> target;
  private final Optional<Salvager> salvager;
  private final Map<TopicPartition, ElectionResult> results = new TreeMap<>();
  private final List<OrderResult> orders = new ArrayList<>();
  private final Set<Note> notes = new LinkedHashSet<>();
  private final List<IncidentEvent> unwritten = new ArrayList<>();
  private Dependents clients = Dependents.UNKNOWN;

  /** The partitions whose groups and transactions were asked for. */
  private Set<TopicPartition> asked = Set.of();

  private boolean saved;
  private boolean stopped;

  Change(RecoveryContext context, FileJournal journal, Optional<SalvageTarget> target) {
    this.context = context;
    this.journal = journal;
    this.target = target;
    String clusterId = context.log().clusterId();
    LogSource logs = context.cluster()::readLog;
    // A directory that the user named is opened at once, so that nothing is sent if it is unusable.
    salvager =
        target.map(
            one ->
                one.folderPerRun() || one.bestEffort()
                    ? new Salvager(one.directory(), clusterId, logs)
                    : Salvager.open(one.directory(), clusterId, logs));
  }

  /** Writes the pending events before each request, so that no request lacks its decision. */
  Journal journal() {
    return (event, fields) -> {
      flush();
      journal.write(event, fields);
    };
  }

  private void flush() {
    context.log().append(journal, unwritten);
    unwritten.clear();
  }

  /** Records what the operator agreed to. */
  void decide(Proposal proposal) {
    clients = proposal.clients().orElse(Dependents.UNKNOWN);
    asked =
        proposal.plan().elections().stream()
            .filter(one -> !one.losesNothing())
            .map(PlannedElection::id)
            .collect(Collectors.toSet());
    Set<TopicPartition> ids = proposal.partitions();
    unwritten.addAll(
        context
            .log()
            .sightings(proposal.snapshot().only(one -> ids.contains(one.id())).partitions()));
    unwritten.addAll(proposal.decided());
    unwritten.addAll(IncidentEvent.Repairs.of(proposal.evidence()));
  }

  /**
   * Journals these events at once.
   *
   * @throws UncheckedIOException if it cannot
   */
  void record(List<RepairEvent> events) {
    unwritten.addAll(IncidentEvent.Repairs.of(events));
    flush();
  }

  /** Saves records and journals which; empty without a salvage directory. */
  Optional<RecordSaver> saver() {
    return salvager.map(
        one ->
            (removals, stop) -> {
              SalvageTarget where = target.orElseThrow();
              RecordSaver.Saved outcome =
                  (where.bestEffort() ? new BestEffortSaver(one) : one).save(removals, stop);
              for (SavedContent content : one.takeContents()) {
                saved = true;
                unwritten.add(
                    new IncidentEvent.Saved(
                        content, where.directory().toAbsolutePath().toString()));
              }
              return outcome;
            });
  }

  /** A listener that also records each result. */
  ExecutionListener recording(ExecutionListener listener) {
    listener.onJournal(journal.file());
    return new ExecutionListener() {
      @Override
      public void onStep(Step step) {
        listener.onStep(step);
      }

      @Override
      public void onResult(ElectionResult result) {
        results.put(result.id(), result);
        unwritten.add(
            IncidentEvent.Settled.of(
                result,
                context.log().now(),
                asked.contains(result.id()) ? clients : Dependents.UNKNOWN));
        IncidentEvent.Settled.divergence(result)
            .ifPresent(event -> unwritten.add(new IncidentEvent.Repairs(event)));
        listener.onResult(result);
      }
    };
  }

  /** Takes what a run reports besides its results. */
  void take(RecoveryReport report) {
    stopped |= report.stopped();
    orders.addAll(report.orders());
    report.orders().forEach(order -> unwritten.add(new IncidentEvent.Order(order)));
    report.notes().forEach(this::note);
  }

  void note(Note note) {
    if (notes.add(note)) {
      unwritten.add(new IncidentEvent.Noted(note));
    }
  }

  /** Writes the pending events. A failure is reported with the results. */
  void checkpoint() {
    try {
      flush();
    } catch (UncheckedIOException e) {
      stopped = true;
      notes.add(new Note(Note.Kind.JOURNAL, String.valueOf(e.getMessage())));
    }
  }

  Applied finish() {
    checkpoint();
    return new Applied(
        new RecoveryReport(
            List.copyOf(results.values()),
            orders,
            List.copyOf(notes),
            stopped || Thread.currentThread().isInterrupted()),
        target.filter(any -> saved).map(SalvageTarget::directory));
  }

  @Override
  public void close() {
    context.ended(results.values());
    salvager.ifPresent(Salvager::close);
    journal.close();
  }
}
