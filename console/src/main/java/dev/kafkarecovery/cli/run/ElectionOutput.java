package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.FindingsOutput;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOutcome;
import dev.kafkarecovery.operation.election.ElectionProgress;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.election.ExecutionListener;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.records.SaveText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.reviews.ProposalText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.text.steps.NextStepsText;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Prints the reviews and results of a command's elections, and its JSON document. */
public final class ElectionOutput {
  private final Environment environment;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;
  private final ConnectionOptions connection;

  /** Result lines wait here, so that they are printed in order. */
  private final Map<TopicPartition, Runnable> unprinted = new TreeMap<>();

  private final KafkaTools tools;
  private final OperationRunner runner;
  private boolean hasPlan;
  private Optional<Path> journal = Optional.empty();

  public ElectionOutput(
      Environment environment,
      ConnectionOptions connection,
      RunOptions options,
      Output output,
      JsonReport report) {
    this.connection = connection;
    this.environment = environment;
    this.options = options;
    this.output = output;
    this.report = report;
    tools = connection.kafkaTools();
    runner = new OperationRunner(environment, output, options);
    environment
        .stop()
        .finalOutput((reason, status) -> {
          printResults();
          report.problem("cluster", reason);
          output.document(() -> report.document(status));
        });
  }

  /** The operator has a plan, so the next step offers no command that chooses the leaders again. */
  public void hasPlan() {
    hasPlan = true;
  }

  public void failed() {
    runner.failed();
  }

  /** See {@link OperationRunner#admit}. */
  public RecoveryContext admit(RecoveryContext context) {
    return runner.admit(context, connection);
  }

  public void warn(List<String> sentences) {
    for (String sentence : tools.complete(sentences)) {
      report.warn(sentence);
      output.error(sentence);
    }
  }

  /**
   * Journals what a review rests on, before its question can be interrupted. The election reports
   * an unusable journal.
   */
  public void record(ElectionBasis basis) {
    var unused = basis.record(/* reviewed= */ !options.yes());
  }

  /** Reports elections that {@code --max-loss} leaves out. */
  void leaveOut(List<PlannedElection> elections, Map<TopicPartition, Decision> decisions) {
    if (!elections.isEmpty()) {
      failed();
    }
    warn(
        elections.stream()
            .map(election ->
                ResultText.overLimit(
                    election,
                    Objects.requireNonNull(decisions.get(election.id())),
                    options.maxLoss().orElseThrow()))
            .toList());
  }

  /**
   * Reviews a proposal and carries it out, unless this is a dry run or the operator declines.
   *
   * @param wait what the operation holds back
   */
  public void run(ElectionBasis basis, LeaderOperation operation, BrokerWait wait)
      throws InterruptedException {
    ElectionProposal proposal = operation.withClients();
    leaveOut(proposal.overLimit(), proposal.decisions());
    List<PlannedElection> elections = proposal.plan().elections();
    if (elections.isEmpty() && proposal.unsent().isEmpty() && wait.partitions().isEmpty()) {
      return;
    }
    ProposalText text = new ProposalText(proposal, basis.advice());
    text.cost().forEach(options.dryRun() ? output::line : output::error);
    warn(text.notices().warnings());
    warn(text.notAwaited(wait));
    text.notices().remarks().forEach(output::error);

    try {
      var unused = runner.run(operation, new Presenter(proposal, text, wait));
    } catch (NotStartedException e) {
      if (!(e.getCause() instanceof SalvageException)) {
        throw e;
      }
      failed();
      warn(List.of(RunText.nothingSent(e)));
    }
  }

  private final class Presenter
      implements OperationRunner.Presenter<ElectionProgress, ElectionOutcome> {
    private final ElectionProposal proposal;
    private final ProposalText text;
    private final BrokerWait wait;
    private boolean announced;

    Presenter(ElectionProposal proposal, ProposalText text, BrokerWait wait) {
      this.proposal = proposal;
      this.text = text;
      this.wait = wait;
    }

    @Override
    public String action() {
      return text.action();
    }

    @Override
    public Optional<String> asking() {
      tools.complete(text.rejected()).forEach(output::error);
      return Optional.of(text.stake());
    }

    @Override
    public void declined() {
      report.declined(proposal.plan().elections());
    }

    @Override
    public void progress(ElectionProgress progress) {
      if (progress instanceof ElectionProgress.Decided decided) {
        settle(decided.result(), proposal);
      } else if (progress instanceof ElectionProgress.Begun begun) {
        journal = Optional.of(begun.journal());
        report.journal(begun.journal().toString());
        report.sending(proposal);
      } else if (progress instanceof ElectionProgress.Reached reached
          && reached.step() == ExecutionListener.Phase.WAITING) {
        printResults();
        if (!announced) {
          announced = true;
          output.error(RunText.waiting(wait.limit(), wait.partitions().size()));
        }
      }
    }

    @Override
    public void predicted(ElectionOutcome outcome) {
      List<ElectionResult> results = outcome.report().results();
      List<PlannedElection> elections = proposal.plan().elections();
      results.forEach(result -> settle(result, proposal));
      printResults();
      stillAwaited(elections.stream().map(PlannedElection::id), RunText::onlyByWaiting);
      output.line(text.dryRun(elections.size() + proposal.unsent().size() - results.size()));
      if (!wait.partitions().isEmpty()) {
        output.line(
            "--wait would first hold back %s for starting brokers."
                .formatted(Words.count(wait.partitions().size(), "partition")));
      }
    }

    @Override
    public void applied(ElectionOutcome outcome) {
      printResults();
      RecoveryReport done = outcome.report();
      stillAwaited(done.results().stream().map(ElectionResult::id), RunText::stillOffline);
      report.orders(done.orders());
      done.orders().forEach(order -> output.error(ResultText.order(order)));
      for (Note note : done.notes()) {
        report.problem(note.kind().name().toLowerCase(Locale.ROOT), ResultText.note(note));
        output.error(ResultText.note(note));
      }
      ResultText.causes(done.results(), "not elected")
          .forEach(cause -> output.error(tools.complete(cause.headline()) + "."));
      warn(ResultText.beforeRestarts(done.results(), proposal.snapshot()));
      output.line(ResultText.totals(done, proposal));
      outcome.salvaged().ifPresent(directory -> output.line(RunText.salvaged(directory)));
      if (environment.stop().requested()
          && !outcome.complete()
          && proposal.salvageDirectory().isPresent()) {
        output.error(SaveText.STOPPED);
      }
    }

    /** Fails for the partitions that are waited for and are not among these. */
    private void stillAwaited(
        Stream<TopicPartition> covered, Function<TopicPartition, String> sentence) {
      Set<TopicPartition> left = new TreeSet<>(wait.partitions());
      covered.forEach(left::remove);
      if (!left.isEmpty()) {
        failed();
        warn(left.stream().map(sentence).toList());
      }
    }
  }

  private synchronized void settle(ElectionResult result, ElectionProposal proposal) {
    boolean fine = result.code().outcome().success();
    // Worded when it is printed, so that the other elections are verified first.
    Supplier<String> line =
        () -> result.id() + ": " + tools.complete(ResultText.clause(result, proposal));
    report.result(result, proposal, line, tools);
    unprinted.put(
        result.id(), fine ? () -> output.line(line.get()) : () -> output.error(line.get()));
  }

  private synchronized void printResults() {
    unprinted.values().forEach(Runnable::run);
    unprinted.clear();
  }

  /** The released JSON has no place for steps, so its reader does not wait for a check. */
  boolean printsSteps() {
    return options.format() != Output.Format.json || !environment.released();
  }

  /** Ends a run that has changed nothing. */
  void printNext(CommandAdvice sources) throws InterruptedException {
    Advice advice = sources.advice();
    if (printsSteps() && !environment.stop().requested()) {
      Advice checked = advice.findings().isPresent() ? advice : sources.withFindings();
      new NextStepsText(checked, sources.options(), tools).lines(hasPlan).forEach(output::error);
    }
  }

  /** After a change: writes the incident report, and says what still blocks applications. */
  public void conclude(CommandAdvice sources, ElectionBasis basis) throws InterruptedException {
    RecoveryContext context = basis.context();
    if (journal.isEmpty()) {
      // The review may have been open for a long time.
      if (options.dryRun()) {
        printNext(sources);
      } else if (printsSteps()) {
        sources.printNext();
      }
      return;
    }
    basis.record(/* reviewed= */ false).ifPresent(output::error);
    output.line("journal: " + journal.get());
    Optional<Advice> advice =
        environment.stop().requested() ? Optional.empty() : Optional.of(sources.tryToReadAll());
    context
        .report()
        .ifPresent(incident ->
            output.lines(
                Journals.writeReport(context.log(), incident, connection, output).result()));
    if (advice.isEmpty()) {
      return;
    }
    if (advice.get().findings().isEmpty()) {
      report.warn("Applications were not checked.");
      sources.next(advice.get()).forEach(output::error);
    } else if (options.format() == Output.Format.json) {
      // The released JSON has no place for findings.
      new FindingsOutput(advice.get(), sources.options(), tools).sentences().forEach(output::error);
    } else {
      new FindingsOutput(advice.get(), sources.options(), tools)
          .print(output, /* details= */ false);
    }
  }

  /** Prints the document in JSON mode; gives the exit status. */
  public int finish() {
    int status = runner.status();
    output.document(() -> report.document(status));
    return status;
  }
}
