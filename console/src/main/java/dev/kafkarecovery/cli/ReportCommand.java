package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.RepairRunner;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.ParsedJournals;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.ReportText;
import dev.kafkarecovery.text.steps.NextStepsText;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "[--from-journals]",
    description = "Prints the incident report, with the repairs and a new check.",
    footer = "--topic payments --bootstrap-server b1:9092")
final class ReportCommand extends VerbCommand {

  @Option(
      names = "--topic",
      paramLabel = "<topic>",
      description = "Print only this topic's summary, for its owners.")
  private @Nullable String topic;

  @Option(
      names = "--from-journals",
      arity = "0..1",
      fallbackValue = "",
      paramLabel = "<cluster-id>",
      description =
          "Ask no cluster, as without --bootstrap-server. The ID is needed if the journals have incidents of several.")
  private @Nullable String fromJournals;

  @Mixin private final RepairRunner run = new RepairRunner();

  ReportCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return List.of("--yes", "--dry-run");
  }

  @Override
  public Integer call() throws InterruptedException {
    if (fromJournals != null || !run.connection.namesCluster()) {
      refuse("on a report from the journals alone", ConnectionOptions.namesOfSources());
      Contexts contexts = run.change.contexts(environment, run.journal);
      IncidentLog log = Journals.withIncident(contexts.journals(), chosenId(contexts.journals()));
      run.clusterId = log.clusterId();
      Journals.notices(log).forEach(new Output(environment, run.format)::error);
      // Nothing shows that a configured name belongs to the cluster of these journals.
      return print(
          log, log.report(), log.clusterId(), contexts.readOnly().apply(run.clusterId).isEmpty());
    }
    Output output = new Output(environment, run.format);
    BrokerDisks disks = run.connection.disksIncludingRunning(environment);
    try (Cluster cluster = run.connection.open(environment, disks)) {
      CommandAdvice sources =
          new CommandAdvice(environment, run.connection, disks, run.journal, output, Set.of());
      RecoveryContext context =
          sources.connect(run.context(environment, cluster, sources, Optional.empty(), output));
      Advice advice = sources.readAll(Collector.Scope.CONFIRMED);
      Findings found = advice.findings().orElseThrow();
      run.journalBrokers(context, found, found.health().downBrokers(), output);
      Optional<IncidentReport> report =
          context.report().map(incidentReport -> incidentReport.checked(found.asCheck()));
      int status = print(context.log(), report, run.name(), context.readOnly().isEmpty());
      if (!advice.steps().isEmpty() || !environment.released()) {
        new NextStepsText(advice, sources.options(), run.connection.kafkaTools())
            .afterReport()
            .forEach(output::error);
      }
      return status;
    } catch (ClusterException e) {
      throw new ClusterException(
          e.kind(),
          e.getMessage()
              + ". For the report as of the last check, use --from-journals in place of the connection options.",
          e);
    }
  }

  /** The cluster ID that the options choose among the journals; empty if they choose none. */
  private String chosenId(JournalStore journals) {
    String typed = fromJournals == null ? "" : fromJournals;
    Set<String> named = config().idsOfCluster(ParsedJournals.clusters(journals));
    if (typed.isEmpty() && named.size() == 1) {
      return named.iterator().next();
    }
    if (config().typed("--cluster")) {
      if (typed.isEmpty()) {
        throw new UsageException(
            "--cluster cannot choose among the journals, because the settings give that name no single cluster ID: use --from-journals=ID, or set cluster.ID.name in "
                + config().file());
      }
      if (!named.isEmpty() && !named.contains(typed)) {
        throw new UsageException(
            "--from-journals names %s, but --cluster names %s: leave one out"
                .formatted(typed, String.join(", ", named)));
      }
    }
    return typed;
  }

  private int print(
      IncidentLog log, Optional<IncidentReport> report, String clusterName, boolean write) {
    Output output = new Output(environment, run.format);
    if (report.isEmpty()) {
      String finding =
          log.history().unreadable().isEmpty()
              ? "No incident of %s is in this user's journals."
              : "It is unknown whether %s had an incident, because a journal could not be read.";
      String error = finding.formatted(clusterName) + " Name a journal with --journal.";
      output.error(error);
      environment.stop().printFinalOutput(error, ExitStatus.FAILED);
      return ExitStatus.FAILED;
    }
    environment.envelope().ifPresent(json -> json.reported(report.get()));
    if (topic != null) {
      return reportOn(topic, report.get(), clusterName);
    }
    ReportText text = new ReportText(report.get(), clusterName);
    switch (run.format) {
      case table -> output.lines(text.summary(List.of()));
      case markdown ->
          new Output(environment, Output.Format.table).lines(text.markdown().lines().toList());
      case json -> output.rawDocument(report.get().json());
    }
    if (write) {
      Journals.writeReport(
          log,
          report.get(),
          clusterName,
          run.format == Output.Format.table ? output : Output.withoutResults(environment));
    }
    return ExitStatus.FINE;
  }

  private int reportOn(String topic, IncidentReport whole, String clusterName) {
    IncidentReport report =
        whole
            .only(topic)
            .orElseThrow(() ->
                new UsageException(
                    "--topic: the incident did not concern '%s'. It concerned: %s"
                        .formatted(
                            topic,
                            Words.few(
                                whole.topics().stream().map(IncidentReport.Topic::topic).toList(),
                                20))));
    Output output = new Output(environment, Output.Format.table);
    if (run.format == Output.Format.json) {
      output.rawDocument(report.json());
    } else {
      output.lines(
          new ReportText(report, clusterName).forOwners(run.format == Output.Format.markdown));
    }
    return ExitStatus.FINE;
  }
}
