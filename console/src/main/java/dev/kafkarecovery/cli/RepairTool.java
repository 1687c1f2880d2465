package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.finding.Findings;
import dev.kafkarecovery.finding.MoveProgress;
import dev.kafkarecovery.finding.Repair;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.finding.Repaired;
import dev.kafkarecovery.finding.Unread;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.MemoryText;
import dev.kafkarecovery.text.NextText;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.SalvageTarget;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** What the commands of bin/kafka-repair share: a picocli mixin with their options. */
final class RepairTool {

  private static final int GAUGE = 20;

  /** What a command does with its proposal before that is shown. */
  interface Inspection {
    void of(Repair repair, Findings findings, Output output);
  }

  /** The document of {@code --output json}. The findings are missing if the check failed. */
  record Document(
      int version,
      String clusterId,
      int exitStatus,
      boolean dryRun,
      Optional<Boolean> applicationsWork,
      Optional<Boolean> finished,
      Optional<List<FindingsOutput.Row>> findings,
      Optional<List<FindingsOutput.Stopped>> stoppedBrokers,
      List<RepairResult> changes,
      List<String> warnings) {}

  @Spec(Spec.Target.MIXEE)
  private @Nullable CommandSpec command;

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();
  @Mixin private final ChangeOptions change = new ChangeOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Append to this journal, and read earlier steps from it.")
  private @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  private Output.Format format = Output.Format.table;

  private final List<String> warnings = new CopyOnWriteArrayList<>();
  private volatile String clusterId = "";
  private volatile Optional<Advice> checked = Optional.empty();
  private volatile List<RepairResult> changes = List.of();

  boolean dryRun() {
    return change.dryRun();
  }

  int check(Environment environment) throws InterruptedException {
    Output output = output(environment);
    BrokerDisks disks = connection.disksIncludingRunning(environment);
    CommandAdvice sources =
        new CommandAdvice(environment, connection, disks, journal, output, Set.of());
    if (connection.withoutCluster()) {
      warnings.addAll(sources.withoutCluster());
      warnings.add(StartText.NO_CLUSTER);
      output.error(StartText.NO_CLUSTER);
      return finish(output, ExitStatus.FAILED);
    }

    try (Cluster cluster = connection.open(environment, disks)) {
      RecoveryContext context;
      Advice advice;
      try {
        context =
            sources.connect(
                context(environment, cluster, sources, Optional.empty(), output),
                /* throughShells= */ true);
        advice = sources.readAll(Collector.Scope.WATCHED);
      } catch (ClusterException e) {
        warnings.addAll(sources.withoutCluster());
        throw e;
      }
      Findings found = advice.findings().orElseThrow();
      recall(context, found, found.health().downBrokers(), output);
      output.title(
          "%s on %s"
              .formatted(Words.count(found.health().partitions().size(), "partition"), name()));
      for (BrokerRecovery broker : advice.recovery().values()) {
        if (broker.comingBack() || broker.sourceFailed()) {
          warnings.add(StartText.line(broker));
          output.line(StartText.line(broker));
        }
      }
      warnings.addAll(sources.verdicts(advice));
      List<String> paused = connection.leftOnKubernetes();
      warnings.addAll(paused);
      output.verbatim(paused);
      show(advice, output, /* details= */ true);
      return finish(
          output,
          environment
              .stop()
              .status()
              .orElse(found.applicationsWork() ? ExitStatus.FINE : ExitStatus.FAILED));
    }
  }

  /**
   * @param topic the only one to print; null for all
   * @param fromJournals a cluster ID, or empty for the only one; null to ask the cluster, if any
   */
  int report(Environment environment, @Nullable String topic, @Nullable String fromJournals)
      throws InterruptedException {
    if (fromJournals != null || !connection.namesCluster()) {
      Contexts contexts = change.contexts(environment, journal);
      IncidentLog log =
          Journals.withIncident(contexts.journals(), fromJournals == null ? "" : fromJournals);
      clusterId = log.clusterId();
      Journals.notices(log).forEach(new Output(environment, format)::error);
      return print(
          log, log.report(), topic, contexts.readOnly().apply(clusterId).isEmpty(), environment);
    }
    Output output = new Output(environment, format);
    BrokerDisks disks = connection.disksIncludingRunning(environment);
    try (Cluster cluster = connection.open(environment, disks)) {
      CommandAdvice sources =
          new CommandAdvice(environment, connection, disks, journal, output, Set.of());
      RecoveryContext context =
          sources.connect(
              context(environment, cluster, sources, Optional.empty(), output),
              /* throughShells= */ true);
      Advice advice = sources.readAll(Collector.Scope.CONFIRMED);
      Findings found = advice.findings().orElseThrow();
      recall(context, found, found.health().downBrokers(), output);
      Optional<IncidentReport> report = context.report().map(one -> one.checked(found.asCheck()));
      int status = print(context.log(), report, topic, context.readOnly().isEmpty(), environment);
      if (!advice.steps().isEmpty()) {
        sources.next(advice).forEach(output::error);
      }
      return status;
    } catch (ClusterException e) {
      throw new ClusterException(
          e.kind(),
          e.getMessage()
              + ". Add --from-journals to write the report without the cluster, as of the last check.",
          e);
    }
  }

  private int print(
      IncidentLog log,
      Optional<IncidentReport> report,
      @Nullable String topic,
      boolean write,
      Environment environment) {
    Output output = new Output(environment, format);
    if (report.isEmpty()) {
      String finding =
          log.history().unreadable().isEmpty()
              ? "No incident of %s is in this user's journals."
              : "It is unknown whether %s had an incident, because a journal could not be read.";
      output.error(finding.formatted(name()) + " Name a journal with --journal.");
      return ExitStatus.FAILED;
    }
    if (topic != null) {
      return reportOn(topic, report.get(), environment);
    }
    ReportText text = new ReportText(report.get(), name());
    switch (format) {
      case table -> output.lines(text.summary(List.of()));
      case markdown ->
          new Output(environment, Output.Format.table)
              .lines(Stream.concat(text.markdown().lines(), text.details().stream()).toList());
      case json -> output.rawDocument(report.get().json());
    }
    if (write) {
      Journals.writeReport(
          log,
          report.get(),
          connection,
          format == Output.Format.table ? output : Output.withoutResults(environment));
    }
    return ExitStatus.FINE;
  }

  private int reportOn(String topic, IncidentReport whole, Environment environment) {
    IncidentReport report =
        whole
            .only(topic)
            .orElseThrow(
                () ->
                    new UsageException(
                        "--topic: the incident did not concern '%s'. It concerned: %s"
                            .formatted(
                                topic,
                                Words.few(
                                    whole.topics().stream()
                                        .map(IncidentReport.Topic::topic)
                                        .toList(),
                                    20))));
    Output output = new Output(environment, Output.Format.table);
    if (format == Output.Format.json) {
      output.rawDocument(report.json());
    } else {
      output.lines(new ReportText(report, name()).forOwners(format == Output.Format.markdown));
    }
    return ExitStatus.FINE;
  }

  /**
   * Journals which brokers are down, and tells of the journals and of declarations that this run
   * lacks.
   */
  private void recall(RecoveryContext context, Findings found, Set<Integer> lost, Output output) {
    ClusterSnapshot cluster = context.log().witness().brokers(found.health().cluster());
    List<String> notices =
        new ArrayList<>(
            found.unread(Unread.Source.JOURNAL).stream().map(MemoryText::unread).toList());
    if (!lost.containsAll(found.health().downBrokers())) {
      Journals.declaredEarlier(context.log().history(), cluster, lost).ifPresent(notices::add);
    }
    try {
      context.remember(List.of(), List.of());
    } catch (FileException e) {
      notices.add(MemoryText.notRecorded(e));
    }
    warnings.addAll(notices);
    notices.forEach(output::error);
  }

  /**
   * Checks, reviews, applies and checks again.
   *
   * @param what the change, for messages; empty to stop after the review
   * @param salvage where the supplied disks are saved before a move; empty to leave them alone
   */
  int repair(
      Environment environment,
      Optional<String> what,
      Optional<Path> salvage,
      RepairRequest request,
      Inspection inspection)
      throws InterruptedException {
    connection.properties();
    what.ifPresent(words -> change.checkMayChange(environment, words));
    Output output = output(environment);
    OperationRunner runner =
        new OperationRunner(environment, output, change.yes(), dryRun() || what.isEmpty());
    BrokerDisks disks = connection.disks(environment);
    try (Cluster cluster = connection.open(environment, disks)) {
      Set<Integer> lost = request instanceof MoveRequest asked ? asked.lost() : Set.of();
      CommandAdvice sources =
          new CommandAdvice(environment, connection, disks, journal, output, lost);
      RecoveryContext context =
          sources.connect(
              runner.admit(context(environment, cluster, sources, salvage, output), connection),
              /* throughShells= */ false);
      if (what.isPresent()) {
        context.log().journals().check();
      }
      Advice advice = sources.readAll(Collector.Scope.of(request));
      Findings found = advice.findings().orElseThrow();
      recall(
          context,
          found,
          request instanceof MoveRequest move ? move.lost() : found.health().downBrokers(),
          output);
      Repair repair =
          sources
              .collector()
              .propose(found, request, salvage.isPresent() ? disks.partitions() : Set.of());
      inspection.of(repair, found, output);
      changes = repair.changes();
      RepairReview review = RepairReview.of(repair);
      List<Step> earlier = repair.planned() == 0 ? List.of() : advice.before(request);
      Review shown = review.on(name()).warning(NextText.warnings(advice, earlier));
      warnings.addAll(shown.warnings());
      runner.show(shown);
      if (repair.planned() == 0) {
        boolean done = repair.dryRun().complete() && !request.mayMissWork(found);
        output.line(done ? "Nothing to change." : "Nothing can be changed now.");
        if (!done) {
          runner.failed();
        }
      } else if (runner.run(repair, new Presenter(review, output))) {

        advice = sources.readAll(Collector.Scope.CONFIRMED);
        found = advice.findings().orElseThrow();
        context
            .report()
            .ifPresent(report -> Journals.writeReport(context.log(), report, connection, output));
      }
      if (request.mayMissWork(found)) {
        runner.failed();
      }
      show(advice, output, /* details= */ false);
      return finish(output, runner.status());
    }
  }

  private final class Presenter implements OperationRunner.Presenter<MoveProgress, Repaired> {
    private final RepairReview review;
    private final Output output;

    Presenter(RepairReview review, Output output) {
      this.review = review;
      this.output = output;
    }

    @Override
    public String action() {
      return review.action();
    }

    @Override
    public void starting() {
      // What a second signal would print.
      changes =
          changes.stream()
              .map(
                  one ->
                      one.status() == RepairResult.Status.PLANNED
                          ? one.as(RepairResult.Status.UNVERIFIED, "see the journal")
                          : one)
              .toList();
    }

    @Override
    public Optional<String> gauge(MoveProgress progress) {
      int filled = (int) (progress.fraction() * GAUGE);
      return Optional.of(
          "[%s%s] %3d %%  %s"
              .formatted(
                  "#".repeat(filled),
                  ".".repeat(GAUGE - filled),
                  (int) (progress.fraction() * 100),
                  RepairText.progress(progress)));
    }

    @Override
    public void predicted(Repaired outcome) {
      output.line(
          "%s%s would be made."
              .formatted(
                  dryRun() ? "Dry run: " : "Nothing was sent: ",
                  Words.count(review.repair().planned(), "change")));
    }

    @Override
    public void applied(Repaired outcome) {
      List<String> said = RepairText.problems(review.repair().changes());
      changes = outcome.results();
      RepairText.problems(changes).stream()
          .filter(line -> !said.contains(line))
          .forEach(output::error);
      output.lines(RepairText.totals(changes));
    }
  }

  private RecoveryContext context(
      Environment environment,
      Cluster cluster,
      CommandAdvice sources,
      Optional<Path> salvage,
      Output output)
      throws InterruptedException {
    RecoveryContext context =
        change
            .contexts(environment, journal)
            .savingTo(
                id ->
                    salvage.map(
                        directory ->
                            new SalvageTarget(
                                directory, /* folderPerRun= */ true, /* bestEffort= */ false)))
            .identify(cluster);
    clusterId = context.log().clusterId();
    context.readOnly().ifPresent(any -> connection.hosts().repeatSources());
    var unused = sources.selectSavedSources(ConfigFile.of(command), clusterId);
    context
        .log()
        .journals()
        .missing()
        .map(MemoryText::missing)
        .ifPresent(
            notice -> {
              warnings.add(notice);
              output.error(notice);
            });
    return context;
  }

  private String name() {
    return connection.clusterName().isEmpty() ? clusterId : connection.clusterName();
  }

  private void show(Advice advice, Output output, boolean details) {
    checked = Optional.of(advice);
    advice.findings().flatMap(FindingText::limit).ifPresent(warnings::add);
    new FindingsOutput(advice, connection.withAllSources(journal)).print(output, details);
  }

  private Output output(Environment environment) {
    Output output = new Output(environment, format);
    environment
        .stop()
        .lastWords(
            (reason, status) -> {
              warnings.add(reason);
              output.document(() -> document(status));
            });
    return output;
  }

  private int finish(Output output, int status) {
    output.document(() -> document(status));
    return status;
  }

  private Document document(int status) {
    Optional<Findings> findings = checked.flatMap(Advice::findings);
    return new Document(
        1,
        clusterId,
        status,
        dryRun(),
        findings.map(Findings::applicationsWork),
        findings.map(Findings::finished),
        checked.map(advice -> new FindingsOutput(advice, connection.asTyped(journal)).rows()),
        checked.map(FindingsOutput::stopped),
        changes,
        warnings);
  }
}
