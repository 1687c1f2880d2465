package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.history.SalvageLedger;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.CollectText;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.CollectProposal;
import dev.kafkarecovery.workflow.CollectWorkflow;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** The step that saves what the disks of stopped brokers hold, and says when they can go. */
final class CollectStep {
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /** What a comparison depends on. */
  private record Basis(Map<Integer, DiskContents> disks, int offline) {}

  /**
   * A comparison of the disks with the leaders.
   *
   * @param notes for the brokers' rows
   */
  private record Compared(
      Basis basis,
      CollectProposal proposal,
      Map<Integer, String> notes,
      List<String> verdicts,
      boolean releasable) {}

  private final App app;
  private final Session session;
  private final BrokerDisks disks;
  private final Executor background;
  private final SalvageRun run;
  private final AtomicBoolean comparing = new AtomicBoolean();
  private Optional<Basis> basis = Optional.empty();
  private Instant due = Instant.MIN;
  private volatile Optional<Compared> compared = Optional.empty();
  private volatile List<String> trouble = List.of();
  private Supplier<List<StepRow>> runningRows = List::of;

  /** After a failure it continues in the same folder. */
  private Optional<CollectWorkflow> last = Optional.empty();

  CollectStep(App app, Session session, BrokerDisks disks, Executor background) {
    this.app = app;
    this.session = session;
    this.disks = disks;
    this.background = background;
    run = new SalvageRun(app, session, background);
  }

  SalvageRun run() {
    return run;
  }

  /** Compares the disks again if something has changed. */
  void see(ClusterSnapshot snapshot) {
    Map<Integer, DiskContents> stopped = new TreeMap<>(disks.contents());
    stopped.keySet().removeIf(id -> snapshot.broker(id).filter(Broker::live).isPresent());
    // Elections come first, and save what they truncate.
    boolean early =
        !session.incident().decisions().isEmpty()
            && session
                .repairs()
                .findings()
                .filter(found -> found.history().anyElection())
                .isEmpty();
    basis =
        Optional.of(new Basis(stopped, snapshot.partitions().size()))
            .filter(any -> !stopped.isEmpty() && !early && !session.changes().electing());
    Instant now = app.clock().instant();
    boolean settled =
        now.isBefore(due)
            && current()
                .filter(one -> one.proposal().unsaved().isEmpty() || !session.repairs().any())
                .isPresent();
    if (basis.isPresent() && !settled && !run.running() && comparing.compareAndSet(false, true)) {
      due = now.plus(REFRESH);
      Basis wanted = basis.get();
      RecoveryContext context = session.changes().context();
      background.execute(
          () -> {
            try {
              compare(context, wanted);
            } finally {
              comparing.set(false);
            }
          });
    }
  }

  private Optional<Compared> current() {
    return compared.filter(one -> basis.equals(Optional.of(one.basis())));
  }

  private synchronized void compare(RecoveryContext context, Basis wanted) {
    try {
      Set<TopicPartition> partitions = new HashSet<>();
      wanted.disks().values().forEach(disk -> partitions.addAll(disk.folders().keySet()));
      CollectProposal proposal =
          new CollectWorkflow(context).propose(partitions, wanted.disks().keySet());
      SalvageLedger ledger = context.log().history().salvage();
      Map<Integer, String> notes = new HashMap<>();
      List<String> verdicts = new ArrayList<>();
      boolean releasable = true;
      for (var disk : wanted.disks().entrySet()) {
        int broker = disk.getKey();
        CollectProposal.Volume volume = proposal.volume(broker, disk.getValue());
        releasable &= volume == CollectProposal.Volume.RELEASABLE;
        notes.put(broker, CollectText.note(volume, ledger.savedFrom(broker)));
        verdicts.add(CollectText.verdict(proposal, broker, disk.getValue()));
      }
      verdicts.addAll(CollectText.doubts(proposal));
      compared = Optional.of(new Compared(wanted, proposal, notes, verdicts, releasable));
      trouble = List.of();
    } catch (ClusterException e) {
      compared = Optional.empty();
      trouble = List.of(DecisionText.capital(e.getMessage() + "."));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    app.post(() -> {});
  }

  /** What a broker's row says about its disk. */
  Optional<String> note(int broker) {
    return current().map(one -> one.notes().get(broker));
  }

  /** Whether the disks may hold records that a restore should include. */
  boolean open() {
    return rows().stream().anyMatch(row -> row.role() != Role.DIM);
  }

  List<StepRow> rows() {
    if (run.running()) {
      return runningRows.get();
    }
    if (basis.isEmpty()) {
      return List.of();
    }
    String subject = "disks of " + Words.brokers(basis.get().disks().keySet());
    Optional<Compared> known = current();
    if (known.isEmpty()) {
      return List.of(
          row(
              subject,
              "may hold lost records",
              "comparing ...",
              Role.WAITING,
              trouble,
              Optional.empty()));
    }
    Compared one = known.get();
    if (one.proposal().unsaved().isEmpty()) {
      return List.of(
          row(
              subject,
              one.releasable() ? "nothing more to save" : "still needed",
              "enter: details",
              Role.DIM,
              one.verdicts(),
              Optional.empty()));
    }
    return List.of(run.afterwards(unsavedRow(one, () -> review(one))));
  }

  private static StepRow unsavedRow(Compared one, Runnable action) {
    return row(
        CollectText.unsaved(one.proposal()),
        "truncated at startup",
        "collect records",
        Role.WAITING,
        one.verdicts(),
        Optional.of(action));
  }

  private static StepRow row(
      String problem,
      String effect,
      String next,
      Role role,
      List<String> details,
      Optional<Runnable> review) {
    int order =
        role == Role.DIM
            ? Integer.MAX_VALUE
            : StepRow.order(Finding.Kind.INTERNAL_BELOW_MIN_ISR) - 1;
    return new StepRow(
        role == Role.DIM ? "COLLECTED" : "COLLECT",
        order,
        problem,
        effect,
        next,
        role,
        OptionalDouble.empty(),
        review.isPresent(),
        details,
        review);
  }

  private void review(Compared one) {
    RecoveryContext context = session.changes().context();
    CollectWorkflow workflow =
        last.filter(any -> run.failed()).orElseGet(() -> new CollectWorkflow(context));
    Optional<Path> folder = workflow.runFolder();
    CollectProposal proposal = one.proposal();
    app.open(
        new ConsentScreen(
            app,
            new SalvagePage(
                    "Collect " + CollectText.unsaved(proposal),
                    folder.map(CollectText::plan).stream().toList(),
                    CollectText.doubts(proposal),
                    CollectText.table(proposal))
                .text(app),
            Optional.empty(),
            session
                .readOnly()
                .or(
                    () ->
                        Optional.of("--salvage-dir is none: use kafka-salvage collect.")
                            .filter(any -> folder.isEmpty())),
            List.of(),
            () -> apply(context, workflow, one, folder.orElseThrow())));
  }

  private void apply(RecoveryContext context, CollectWorkflow workflow, Compared one, Path folder) {
    last = Optional.of(workflow);
    StepRow row = unsavedRow(one, run::offerStop);
    runningRows =
        () -> {
          CollectWorkflow.Progress progress = workflow.progress();
          return List.of(
              row.showing(
                  Words.size(progress.bytes()),
                  OptionalDouble.of((double) progress.replicas() / one.proposal().unsaved().size()),
                  List.of("c stops it.")));
        };
    run.start(
        stop -> {
          CollectWorkflow.Collected collected =
              workflow.apply(one.proposal().onlyUnsaved(), folder, stop);
          if (!session.changes().stopped()) {
            compare(context, one.basis());
          }
          boolean saved =
              collected.saved().failed().isEmpty()
                  && collected.after().running().isEmpty()
                  && collected.journalFailure().isEmpty();
          return new SalvageRun.Outcome(
              "Saved %s in %s."
                  .formatted(
                      Words.count(workflow.progress().replicas(), "log"), Words.place(folder)),
              saved ? List.of() : CollectText.problems(collected));
        });
  }
}
