package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.operation.election.ElectionOutcome;
import dev.kafkarecovery.operation.election.ElectionProgress;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.election.ExecutionListener;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.LeaderChoice;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.partitions.PlanFileText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.reviews.ProposalText;
import dev.kafkarecovery.tui.review.ConsentScreen;
import dev.kafkarecovery.tui.review.ElectionPage;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reviews and runs elections, and keeps their results in the incident. */
public final class ElectionPresenter {
  private final ConsoleContext console;
  private final App app;
  private final ConsoleState state;
  private final Operations operations;
  private final ReportKeeper reports;
  private final FilePrompts files;
  private final List<Attempt> running = new ArrayList<>();

  /** The partitions whose last attempt from here did not succeed. */
  private final Set<TopicPartition> failed = new HashSet<>();

  private Optional<Attempt> last = Optional.empty();
  private int attempts;
  private int failedRuns;
  private long elected;

  public ElectionPresenter(
      ConsoleContext console, Operations operations, ReportKeeper reports, FilePrompts files) {
    this.console = console;
    app = console.app();
    state = console.state();
    this.operations = operations;
    this.reports = reports;
    this.files = files;
  }

  /** Opens the review of these partitions' elections. */
  public void review(Collection<TopicPartition> partitions) {
    List<Decision> idle = state.idle(partitions);
    Draft draft = state.choices().review(Draft.elections(console, state.planFor(idle), idle));
    Set<TopicPartition> planned = draft.proposal().partitions();
    List<TopicPartition> without =
        planned.size() == partitions.size()
            ? List.of()
            : partitions.stream().filter(id -> !planned.contains(id)).toList();
    List<Notice> notices = new ArrayList<>();
    if (!without.isEmpty()) {
      notices.add(RunText.withoutCandidate(without));
    }
    PlanFileText.betterKnown(state.choices().betterKnown(draft.proposal().plan().elections()))
        .ifPresent(notice -> notices.add(0, notice));
    if (console
            .connection()
            .live()
            .flatMap(RecoveryContext::salvage)
            .filter(SalvageTarget::bestEffort)
            .isPresent()
        && draft.proposal().lossy() > 0) {
      notices.add(0, RunText.BEST_EFFORT);
    }
    review(draft, notices);
  }

  /** Opens the review of empty replicas for those of these partitions that have lost all. */
  public void reviewEmptyReplicas(Collection<TopicPartition> partitions) {
    review(Draft.emptyReplicas(console, state.idle(partitions)), List.of());
  }

  private void review(Draft draft, List<Notice> notices) {
    ElectionProposal proposal = draft.proposal();
    if (proposal.plan().elections().isEmpty()) {
      if (!proposal.unsent().isEmpty()) {
        app.open(
            TextScreen.of(
                app,
                RunText.NOTHING_TO_SEND,
                console
                    .kafkaTools()
                    .complete(new ProposalText(proposal, state.advice()).rejected())));
      }
      return;
    }
    Advice advice = state.advice();
    ElectionPage page =
        new ElectionPage(
            app,
            console.connection().name(),
            proposal,
            electionProposal -> new ProposalText(electionProposal, advice),
            console.kafkaTools(),
            notices,
            draft.operation().isPresent());
    ConsentScreen screen =
        new ConsentScreen(
            app,
            page,
            proposal.consent(),
            page::incomplete,
            options(proposal),
            () -> apply(draft.operation().orElseThrow()));
    app.open(screen);
    if (page.incomplete().isEmpty()) {
      addClients(draft, page);
      return;
    }
    console
        .jobs()
        .start(
            () -> page.worded(proposal),
            show -> {
              if (app.isOpen(screen)) {
                show.run();
                addClients(draft, page);
              }
            });
  }

  private void addClients(Draft draft, ElectionPage page) {
    if (draft.operation().isPresent()) {
      console.jobs().start(() -> page.worded(draft.withClients()), Runnable::run);
    }
  }

  private List<Binding> options(ElectionProposal proposal) {
    List<Binding> options = new ArrayList<>();
    List<PlannedElection> elections = proposal.plan().elections();
    boolean existing = proposal.newReplicas().isEmpty();
    int lossy = proposal.lossy();
    if (existing && lossy > 0 && lossy < elections.size()) {
      options.add(
          instead(
              ReviewKey.LOSSLESS.key(),
              "lossless only",
              ReviewKey.LOSSLESS.help(),
              () ->
                  elections.stream()
                      .filter(election -> election.loss().none())
                      .map(PlannedElection::id)
                      .toList()));
    }
    List<TopicPartition> offsets =
        electable(proposal.offsetsFirst().stream().flatMap(id -> state.decision(id).stream()));
    if (!offsets.isEmpty()) {
      options.add(
          instead(
              ReviewKey.OFFSETS_FIRST.key(),
              lossy == 0 ? "" : "offsets topic only",
              ReviewKey.OFFSETS_FIRST.help(),
              () -> offsets));
    }
    if (existing) {
      options.add(ReviewKey.EXPORT.bind("export", () -> files.export(proposal.plan())));
    }
    return options;
  }

  private Binding instead(
      Key key, String label, String help, Supplier<List<TopicPartition>> partitions) {
    return Binding.of(
        key,
        label,
        help,
        () -> {
          app.close(app.top());
          review(partitions.get());
        });
  }

  private List<TopicPartition> electable(Stream<Decision> decisions) {
    return decisions.filter(state::electable).map(Decision::id).toList();
  }

  private void apply(LeaderOperation operation) {

    if (operation.proposal().newReplicas().isEmpty()) {
      var unused = state.choices().agree(operation.proposal().plan(), LeaderChoice.Source.APPROVAL);
    }
    state.electing(operation.proposal().plan());
    Attempt attempt = new Attempt(operation);
    last = Optional.of(attempt);
    running.add(attempt);
  }

  /** The runs that are under way. */
  public List<StepRow> rows() {
    return running.stream().map(Attempt::row).toList();
  }

  /** How many runs have ended with a failed election. */
  public int failedRuns() {
    return failedRuns;
  }

  public boolean running() {
    return operations.running(LeaderOperation.class);
  }

  /** True if the last attempt for a partition did not succeed. */
  public boolean failed() {
    return !failed.isEmpty();
  }

  /** The incident report as of the last change. */
  public List<String> report() {
    return reports.lines();
  }

  /** What all runs did, how the last one ended, and the result of the incident. */
  public List<String> brief() {
    List<String> lines = new ArrayList<>();
    last.flatMap(attempt -> attempt.run.ending())
        .ifPresent(ending -> {
          lines.addAll(ending.summary());
          lines.addAll(ending.problems());
        });
    if (attempts > 1) {
      lines.add(0, RunText.allRuns(elected, attempts));
    }
    lines.addAll(reports.brief());
    return lines;
  }

  /** One run of elections. */
  private final class Attempt implements Operations.Presenter<ElectionProgress, ElectionOutcome> {
    private final LeaderOperation operation;
    private final Set<TopicPartition> settled = new HashSet<>();
    private final Run<ElectionProgress> run;
    private final String key = "ELECTION " + attempts++;
    private final String title;
    private final Map<ResultCode.Outcome, Integer> outcomes =
        new EnumMap<>(ResultCode.Outcome.class);
    private ExecutionListener.Phase step = ExecutionListener.Phase.CHECKING;

    Attempt(LeaderOperation operation) {
      this.operation = operation;
      title = new ProposalText(operation.proposal(), state.advice()).action();
      run = operations.start(key, operation, this);
    }

    @Override
    public void progress(ElectionProgress progress) {
      if (progress instanceof ElectionProgress.Reached reached) {
        step = reached.step();
      } else if (progress instanceof ElectionProgress.Decided decided) {
        ElectionResult result = decided.result();
        if (settled.add(result.id())) {
          outcomes.merge(result.code().outcome(), 1, Integer::sum);
        }
        elected += result.code() == ResultCode.ELECTED ? 1 : 0;
        state.result(result, operation.proposal());
        if (result.code().outcome().success()) {
          failed.remove(result.id());
        } else {
          failed.add(result.id());
        }
      }
    }

    /** A later run can make up for a partition, but not for what else went wrong. */
    @Override
    public Run.Ending ending(ElectionOutcome outcome) {
      RecoveryReport report = outcome.report();
      // The incident report cannot tell of a journal that failed.
      List<String> faults =
          report.notes().stream()
              .filter(note ->
                  note.kind() == RecoveryReport.Note.Kind.JOURNAL
                      || note.kind() == RecoveryReport.Note.Kind.FAULT)
              .map(ResultText::note)
              .toList();
      return new Run.Ending(
          report.orders().isEmpty() && faults.isEmpty(),
          Stream.concat(
                  Stream.concat(
                      ResultText.causes(report.results(), "not elected").stream()
                          .map(cause -> console.kafkaTools().complete(cause.headline()) + "."),
                      ResultText.beforeRestarts(report.results(), operation.proposal().snapshot())
                          .stream()),
                  Stream.concat(
                      report.notes().stream()
                          .filter(note -> note.kind() == RecoveryReport.Note.Kind.UNREAD)
                          .map(ResultText::note),
                      Stream.of(RunText.totals(report, operation.proposal()))))
              .toList(),
          faults);
    }

    @Override
    public void ended(Run.Ending ending) {
      state.ended(
          operation.proposal().partitions().stream().filter(id -> !settled.contains(id)).toList());
      running.remove(this);
      List<String> details =
          Stream.concat(ending.problems().stream(), ending.summary().stream()).toList();
      details.forEach(console::event);
      ending.problems().stream().findFirst().ifPresent(app::say);
      boolean anyFailed = !Collections.disjoint(failed, settled);
      failedRuns += anyFailed ? 1 : 0;
      operations.finish(
          anyFailed || !ending.problems().isEmpty() ? StepRow.State.FAILED : StepRow.State.FINISHED,
          title,
          RunText.outcomes(outcomes, operation.proposal()),
          details);
    }

    StepRow row() {
      String status =
          run.ending().isPresent()
              ? RunText.outcomes(outcomes, operation.proposal()) + "; checking ..."
              : RunText.step(step);
      return StepRow.of(
          key,
          StepRow.State.RUNNING,
          title,
          status,
          List.of(
              RunText.verified(settled.size(), operation.proposal().plan().elections().size())));
    }
  }
}
