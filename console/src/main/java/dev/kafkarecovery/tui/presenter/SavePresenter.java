package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.Observations;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.operation.salvage.LeaderVerification;
import dev.kafkarecovery.operation.salvage.RestoreOperation;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.SaveText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The step that saves what the disks of stopped brokers hold, and says when they can go. */
public final class SavePresenter {
  public static final String KEY = "COLLECT";
  private static final Duration REFRESH = Duration.ofMinutes(1);

  /** What a comparison depends on. */
  private record Basis(
      Map<Integer, DiskContents> disks, int offline, Set<Integer> lost, List<LogTail> unsaved) {}

  /**
   * A comparison of the disks with the leaders.
   *
   * @param notes for the brokers' rows
   */
  private record Compared(
      Basis basis,
      SaveProposal proposal,
      Map<Integer, Note> notes,
      List<String> verdicts,
      String title,
      long offsets,
      long offlineLogs,
      Optional<ReleasePresenter.Offer> offer) {
    boolean onlyOffline() {
      return offlineLogs == proposal.unsaved().size();
    }
  }

  private record Note(SaveProposal.Volume volume, boolean saved) {}

  private final ConsoleContext console;
  private final CheckPresenter checks;
  private final Operations operations;
  private final BrokerDisks disks;
  private final SegmentPresenter segments;
  private final ReleasePresenter release;
  private boolean comparing;

  /** Whether a restore has begun since the last comparison, whose log sizes it outdates. */
  private boolean restored;

  /** The stopped brokers whose disks can be compared, also while elections come first. */
  private Set<Integer> withDisks = Set.of();

  /** The disks beside which the configured directories were last looked for. */
  private Map<Integer, DiskContents> completed = Map.of();

  private Optional<Basis> basis = Optional.empty();
  private Instant due = Instant.MIN;
  private Optional<Compared> compared = Optional.empty();
  private List<String> trouble = List.of();
  private Optional<Supplier<StepRow>> running = Optional.empty();

  /** After a failure it continues in the same folder. */
  private Optional<Path> lastFolder = Optional.empty();

  public SavePresenter(
      ConsoleContext console, CheckPresenter checks, Operations operations, BrokerDisks disks) {
    this.console = console;
    this.checks = checks;
    this.operations = operations;
    this.disks = disks;
    segments = new SegmentPresenter(console, operations, disks);
    release = new ReleasePresenter(console, operations, this::compareAgain);
    operations.onStart(this::beforeOperation);
  }

  /** An election saves records too, and may end before the next snapshot. */
  private void beforeOperation(Operation<?, ?> operation) {
    if (operation instanceof LeaderOperation) {
      basis = Optional.empty();
      compared = Optional.empty();
    }
    restored |= operation instanceof RestoreOperation;
  }

  /** Compares the disks again if something has changed. */
  public void see(ClusterSnapshot snapshot) {
    Map<Integer, DiskContents> stopped = new TreeMap<>(disks.listing().contents());
    stopped
        .keySet()
        .removeIf(
            id -> snapshot.broker(id).filter(broker -> !disks.hasIdleLogs(broker)).isPresent());
    withDisks = stopped.keySet();
    // Elections come first, and save what they truncate.
    boolean early =
        !console.state().decisions().isEmpty()
            && !anyStepAsksForSave()
            && checks.findings().filter(found -> found.history().anyElection()).isEmpty();
    if (early) {
      complete(stopped, snapshot);
    }
    if (stopped.isEmpty() || early || operations.running(LeaderOperation.class)) {
      basis = Optional.empty();
    } else {
      Set<Integer> lost = Set.copyOf(console.state().lostBrokers());
      basis =
          Optional.of(
              new Basis(
                  stopped,
                  snapshot.partitions().size(),
                  lost,
                  console.state().advice().unsaved().open()));
    }
    if (restored && !operations.running(RestoreOperation.class)) {
      restored = false;
      due = Instant.MIN;
    }
    // A move saves the disks too.
    boolean settled =
        console.app().clock().instant().isBefore(due)
            && current()
                .filter(
                    comparison -> comparison.proposal().unsaved().isEmpty() || !operations.any())
                .isPresent();
    if (!settled) {
      compare();
    }
    segments.see(current().filter(comparison -> comparison.proposal().offloaded()).isPresent());
  }

  /** Adds the directories that a comparison would add, so that the elections count them too. */
  private void complete(Map<Integer, DiskContents> stopped, ClusterSnapshot snapshot) {
    if (stopped.isEmpty() || stopped.equals(completed)) {
      return;
    }
    completed = stopped;
    console
        .jobs()
        .start(
            () -> DiskComparison.addConfiguredDirectories(disks, stopped.keySet(), snapshot),
            unlisted -> {});
  }

  /** Whether a verdict or the journals ask for this save in a step. */
  static boolean asksForSave(Step step) {
    return step.action() == Action.SAVE
        || step.finding()
            .filter(finding -> finding.is(UnfinishedCheck.UNSAVED_RECORDS))
            .isPresent();
  }

  private boolean anyStepAsksForSave() {
    return console.state().advice().steps().stream().anyMatch(SavePresenter::asksForSave);
  }

  private Optional<Compared> current() {
    return compared.filter(comparison -> basis.equals(Optional.of(comparison.basis())));
  }

  private Optional<ReleasePresenter.Offer> offer() {
    return current().flatMap(Compared::offer);
  }

  private void compareAgain() {
    compared = Optional.empty();
    compare();
  }

  private void compare() {
    if (basis.isEmpty() || running.isPresent() || comparing) {
      return;
    }
    comparing = true;
    due = console.app().clock().instant().plus(REFRESH);
    Basis wanted = basis.get();
    DiskComparison comparison = new DiskComparison(console.context());
    console
        .jobs()
        .start(
            () -> compare(comparison, wanted),
            result -> {
              comparing = false;
              compared = Optional.of(result);
              trouble = List.of();
              if (result.proposal().unsaved().isEmpty() && result.proposal().whole()) {
                operations.resolved(KEY);
              }
            },
            failure -> {
              comparing = false;
              compared = Optional.empty();
              trouble = List.of(Words.capital(RunText.cause(failure) + "."));
            });
  }

  private Compared compare(DiskComparison comparison, Basis wanted) throws InterruptedException {
    SaveProposal proposal =
        comparison.propose(disks, wanted.disks().keySet(), wanted.lost()).ifDue(wanted.lost());
    IncidentHistory history = comparison.context().log().history();
    Map<Integer, Note> notes = new HashMap<>();
    List<String> verdicts = new ArrayList<>();
    Observations verified = history.observations();
    Set<Integer> toVerify = new TreeSet<>();

    for (var disk : wanted.disks().entrySet()) {
      int broker = disk.getKey();
      SaveProposal.Volume volume = proposal.volume(broker, disk.getValue());

      notes.put(broker, new Note(volume, history.salvage().anySavedFrom(broker)));
      boolean verifyFirst = proposal.beforeRelease(broker, disk.getValue(), verified).isPresent();
      verdicts.add(
          SaveText.verdict(proposal, broker, disk.getValue(), disks.current(), verifyFirst));
      if (verifyFirst && wanted.lost().contains(broker)) {
        toVerify.add(broker);
      }
    }
    verdicts.addAll(SaveText.uncertainties(proposal));

    return new Compared(
        wanted,
        proposal,
        notes,
        verdicts,
        SaveText.title(proposal),
        proposal.unsavedOffsets(),
        proposal.offlineLogs(),
        toVerify.isEmpty()
            ? Optional.empty()
            : Optional.of(
                new ReleasePresenter.Offer(
                    new LeaderVerification(proposal.snapshot(), toVerify, verified))));
  }

  /** What a broker's row says about its disk. */
  public Optional<String> note(int broker) {
    boolean lost = console.state().lostBrokers().contains(broker);
    if (lost && withDisks.contains(broker) && current().isEmpty()) {
      // Only a current comparison can release a volume.
      return Optional.of("keep the volume for now");
    }
    StartAdvice.Need need =
        console.state().verdict(broker).map(StartAdvice::step).orElse(StartAdvice.Need.CHECK);

    return current()
        .map(comparison -> comparison.notes().get(broker))
        .map(note ->
            note.volume() == SaveProposal.Volume.RELEASABLE
                    && offer()
                        .filter(offer -> offer.verification().brokers().contains(broker))
                        .isPresent()
                ? "verify before release"
                : SaveText.note(note.volume(), note.saved(), lost, need));
  }

  /** Whether its row stands for the finding about unsaved records, as it can save them. */
  public boolean replaces(StepRow row) {
    return row.key().equals(UnfinishedCheck.UNSAVED_RECORDS.code()) && !diskRows().isEmpty();
  }

  /** Whether disks or remote segments may hold records that a restore should include. */
  public boolean open() {
    return !segments.rows().isEmpty() || (!settledByVerdicts() && !diskRows().isEmpty());
  }

  /** A disk with a verdict needs a save only if a step says so: elections save the rest. */
  private boolean settledByVerdicts() {
    Advice advice = console.state().advice();
    return advice.nodesTo(Action.SAVE).isEmpty()
        && withDisks.stream().allMatch(id -> advice.start(id).logsCompared());
  }

  public List<StepRow> rows() {
    List<StepRow> rows = new ArrayList<>(segments.rows());
    rows.addAll(diskRows());
    rows.addAll(release.rows(offer()));
    return rows;
  }

  private List<StepRow> diskRows() {
    if (running.isPresent()) {
      return List.of(running.get().get());
    }
    if (console.state().withoutCluster()) {
      // The save of the differences between the disks covers these records.
      return List.of();
    }
    boolean anyFound =
        console.state().advice().unsaved().open().stream()
            .anyMatch(tail -> withDisks.contains(tail.broker()));
    if (basis.isEmpty() && !advised() && !anyFound) {
      return List.of();
    }
    Optional<Compared> known = current();
    if (known.isEmpty()) {
      // The outline lacks a save that an election includes, and that election need not wait.
      boolean awaited =
          !operations.running()
              && console.state().advice().outline().stream().anyMatch(SavePresenter::asksForSave);
      String title = "Find the records to save";
      return List.of(
          trouble.isEmpty()
              ? StepRow.of(
                  KEY,
                  awaited ? StepRow.State.RUNNING : StepRow.State.OPEN,
                  title,
                  "comparing ...",
                  List.of(
                      "The logs of %s are being compared with the other replicas."
                          .formatted(Words.brokers(withDisks))))
              : StepRow.of(KEY, StepRow.State.FAILED, title, "enter shows why", trouble));
    }
    Compared comparison = known.get();
    if (comparison.proposal().unsaved().isEmpty()) {
      return List.of();
    }
    StepRow row = unsavedRow(comparison).reviewedBy(() -> review(comparison));
    if (console.state().advice().steps().stream().noneMatch(row::takes)) {
      if (settledByVerdicts() && comparison.onlyOffline()) {
        return List.of();
      }
      // A disk that gets no verdict can still be saved, as with the verb.
      return List.of(
          row.showing(StepRow.State.OPTIONAL, row.cost(), OptionalDouble.empty(), List.of()));
    }
    return List.of(operations.withFailure(row));
  }

  /** Whether each volume is still needed, unless the brokers are simply to be started. */
  public List<String> volumes() {
    return current()
        .filter(comparison ->
            !comparison.proposal().whole()
                || !Collections.disjoint(comparison.notes().keySet(), console.state().lostBrokers())
                || !console.state().decisions().isEmpty())
        .map(comparison ->
            Stream.concat(
                    comparison.offer().stream().map(offer -> offer.title() + ". " + offer.reason()),
                    comparison.verdicts().stream())
                .toList())
        .orElse(List.of());
  }

  private long askedByVerdicts() {
    Advice advice = console.state().advice();
    return advice.unsavedOffsets(advice.nodesTo(Action.SAVE));
  }

  private boolean advised() {
    return !Collections.disjoint(withDisks, console.state().advice().nodesTo(Action.SAVE));
  }

  /**
   * A save's count can differ from the verdicts': it includes what elections would truncate, and
   * lacks remote segments.
   */
  private String reason(Compared comparison) {
    long all = comparison.offsets();
    long byVerdicts = askedByVerdicts();
    if (advised()) {
      List<Integer> waiting = List.copyOf(console.state().advice().nodesTo(Action.SAVE));
      String before =
          "before %s %s"
              .formatted(Words.brokers(waiting), waiting.size() == 1 ? "starts" : "start");
      return all < byVerdicts
          ? "%s; up to %s more are not on these disks"
              .formatted(before, Words.number(byVerdicts - all))
          : before;
    }
    if (comparison.offlineLogs() == 0) {
      return "a start may truncate them";
    }
    return (comparison.onlyOffline() ? "an election" : "a start or an election")
        + " may truncate them"
        + (comparison.proposal().alone() == 0
            ? ""
            : "; it copies no whole log of a partition without a live replica");
  }

  private StepRow unsavedRow(Compared comparison) {
    List<String> details = new ArrayList<>(comparison.verdicts());
    SaveText.afterElections(comparison.proposal()).ifPresent(why -> details.add(0, why));
    return StepRow.of(KEY, StepRow.State.OPEN, comparison.title(), reason(comparison), details);
  }

  private void review(Compared comparison) {
    App app = console.app();
    SaveProposal proposal = comparison.proposal();
    boolean retry = lastFolder.isPresent() && operations.failure(KEY).isPresent();
    Optional<Path> folder = retry ? lastFolder : console.context().collectFolder();
    if (folder.isEmpty()) {
      app.open(
          TextScreen.of(
              app, "Collect", List.of("--salvage-dir is none: use kafka-recovery save.")));
      return;
    }
    SaveOperation operation =
        new SaveOperation(console.context(), proposal.onlyUnsaved(), folder.get());
    Review review = SaveText.review(proposal, folder.get());
    if (advised() && comparison.offsets() > askedByVerdicts()) {
      review =
          review.remarking(
              "The start needs up to %s saved. The rest are those of the other unsaved logs."
                  .formatted(Words.count(askedByVerdicts(), "record")));
    }
    app.open(
        operations.consent(review, operation, () -> apply(operation, comparison, folder.get())));
  }

  private void apply(SaveOperation operation, Compared comparison, Path folder) {
    lastFolder = Optional.of(folder);
    Run<SaveOperation.Progress> run =
        operations.startStep(
            KEY,
            comparison.title(),
            operation,
            done -> List.of("Saved in %s.".formatted(Words.place(folder))),
            done ->
                Stream.concat(
                        SaveText.problems(done).stream(),
                        SaveText.uncertainties(done.after()).stream())
                    .toList(),
            () -> {
              running = Optional.empty();
              compareAgain();
            });
    StepRow row = unsavedRow(comparison);
    running =
        Optional.of(() -> {
          SaveOperation.Progress progress = run.progress().orElse(new SaveOperation.Progress(0, 0));
          return operations
              .stoppable(row, run)
              .showing(
                  StepRow.State.RUNNING,
                  "%s of %s"
                      .formatted(
                          Words.number(progress.replicas()),
                          Words.count(comparison.proposal().unsaved().size(), "log")),
                  OptionalDouble.empty(),
                  List.of());
        });
  }
}
