package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionListener.Step;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.execute.RecoveryReport.Note;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.workflow.Applied;
import dev.kafkarecovery.workflow.BrokerWait;
import dev.kafkarecovery.workflow.Proposal;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.RepairCheck;
import dev.kafkarecovery.workflow.Workflow;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Prints a proposal, asks for consent, hands it to its workflow and prints the results. */
final class ProposalRunner {
  private final Environment environment;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;

  /** Result lines wait here, so that they are printed in order. */
  private final Map<TopicPartition, Runnable> unprinted = new TreeMap<>();

  private boolean success = true;
  private Optional<Path> journal = Optional.empty();

  ProposalRunner(Environment environment, RunOptions options, Output output, JsonReport report) {
    this.environment = environment;
    this.options = options;
    this.output = output;
    this.report = report;
    environment
        .stop()
        .lastWords(
            (reason, status) -> {
              printResults();
              report.problem("cluster", reason);
              output.document(() -> report.document(status));
            });
  }

  void failed() {
    success = false;
  }

  void warn(List<String> sentences) {
    sentences.forEach(report::warn);
    sentences.forEach(output::error);
  }

  /** Reports elections that {@code --max-loss} leaves out. */
  void leaveOut(List<PlannedElection> elections) {
    success &= elections.isEmpty();
    warn(
        elections.stream()
            .map(one -> ResultText.overLimit(one, options.maxLoss().orElseThrow()))
            .toList());
  }

  /**
   * Reviews a proposal and carries it out, unless this is a dry run or the operator declines.
   *
   * @param wait what the workflow holds back
   */
  void run(Workflow workflow, Proposal proposal, BrokerWait wait) throws InterruptedException {
    leaveOut(proposal.overLimit());
    List<PlannedElection> elections = proposal.plan().elections();
    if (elections.isEmpty() && proposal.unsent().isEmpty() && wait.partitions().isEmpty()) {
      return;
    }
    ProposalText text = new ProposalText(proposal);
    text.cost().forEach(options.dryRun() ? output::line : output::error);
    warn(text.warnings());
    text.remarks().forEach(output::error);
    try {
      if (options.dryRun()) {
        List<ElectionResult> results = workflow.dryRun(proposal);
        results.forEach(result -> settle(result, proposal));
        printResults();
        Set<TopicPartition> unplanned = new TreeSet<>(wait.partitions());
        elections.forEach(one -> unplanned.remove(one.id()));
        warn(unplanned.stream().map(RunText::onlyByWaiting).toList());
        success &= unplanned.isEmpty();
        int ready = elections.size() + proposal.unsent().size() - results.size();
        output.line(text.dryRun(ready));
      } else if (elections.isEmpty() || options.yes() || confirmed(proposal, text)) {
        apply(workflow, proposal, wait);
      } else {
        report.declined(elections);
        output.error(RunText.NOT_CONFIRMED);
        success = false;
      }
    } catch (SalvageException e) {
      success = false;
      warn(List.of(RunText.nothingSent(e)));
    }
  }

  private boolean confirmed(Proposal proposal, ProposalText text) {
    environment.stop().idle();
    text.rejected().forEach(output::error);
    return proposal
        .consent()
        .map(wanted -> output.ask(text.question(wanted)).equals(wanted))
        .orElseGet(() -> output.agreed(text.action() + "?"));
  }

  private void apply(Workflow workflow, Proposal proposal, BrokerWait wait)
      throws InterruptedException {
    environment.stop().sending();

    Applied applied =
        workflow.apply(
            proposal,
            new ExecutionListener() {
              private boolean announced;

              @Override
              public void onJournal(Path file) {
                journal = Optional.of(file);
                report.journal(file.toString());
                if (proposal.newReplicas().isEmpty()) {
                  report.sending(proposal.plan().elections());
                }
              }

              @Override
              public void onStep(Step step) {
                if (step == Step.WAITING) {
                  printResults();
                  if (!announced) {
                    announced = true;
                    output.error(RunText.waiting(wait.limit(), wait.partitions().size()));
                  }
                }
              }

              @Override
              public void onResult(ElectionResult result) {
                settle(result, proposal);
              }
            },
            environment.stop()::requested);
    printResults();
    RecoveryReport done = applied.report();
    Set<TopicPartition> abandoned = new TreeSet<>(wait.partitions());
    done.results().forEach(result -> abandoned.remove(result.id()));
    warn(abandoned.stream().map(RunText::stillOffline).toList());
    report.orders(done.orders());
    done.orders().forEach(order -> output.error(ResultText.order(order)));
    for (Note note : done.notes()) {
      report.problem(note.kind().name().toLowerCase(Locale.ROOT), ResultText.note(note));
      output.error(ResultText.note(note));
    }
    success &= done.success() && abandoned.isEmpty();
    output.line(ResultText.totals(done, proposal));
    applied.salvaged().ifPresent(directory -> output.line(RunText.salvaged(directory)));
  }

  private synchronized void settle(ElectionResult result, Proposal proposal) {
    boolean fine = result.code().outcome().success();
    // Worded when it is printed, so that the other elections are verified first.
    Supplier<String> line = () -> result.id() + ": " + ResultText.clause(result, proposal);
    // The document's results are those of elections among existing replicas.
    if (proposal.newReplicas().isEmpty()) {
      report.result(result);
    } else if (!fine) {
      report.warn(line.get());
    }
    success &= fine;
    unprinted.put(
        result.id(), fine ? () -> output.line(line.get()) : () -> output.error(line.get()));
  }

  private synchronized void printResults() {
    unprinted.values().forEach(Runnable::run);
    unprinted.clear();
  }

  /** After a change: writes the incident report, and says what still blocks applications. */
  void conclude(RecoveryContext context, ConnectionOptions connection) throws InterruptedException {
    if (journal.isEmpty()) {
      return;
    }
    output.line("journal: " + journal.get());
    Optional<FindingsOutput> findings = Optional.empty();
    try {
      if (!environment.stop().requested()) {
        findings =
            Optional.of(
                FindingsOutput.of(
                    new RepairCheck(context).afterChange(), connection, options.journal()));
      }
    } catch (ClusterException e) {
      warn(
          List.of(
              "Applications were not checked (%s). Next: bin/kafka-repair check %s"
                  .formatted(e.getMessage(), connection.asTyped())));
    }
    context
        .report()
        .ifPresent(
            incident ->
                output.line(
                    Journals.writeReport(context.log(), incident, connection, output).status()));
    findings.ifPresent(
        found -> {
          // The released JSON has no place for findings.
          if (options.format() == Output.Format.json) {
            found.sentences().forEach(output::error);
          } else {
            found.print(output, /* details= */ false);
          }
        });
  }

  /** Prints the document in JSON mode; gives the exit status. */
  int finish() {
    int status = environment.stop().status().orElse(success ? ExitStatus.FINE : ExitStatus.FAILED);
    output.document(() -> report.document(status));
    return status;
  }
}
