package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.QuorumPrecautions;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumChoices;
import dev.kafkarecovery.check.quorum.QuorumGuide;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.NextStep;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.results.ReportText;
import dev.kafkarecovery.text.steps.QuorumStepText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "",
    description = {
      "Gives the next step that brings back a KRaft quorum or a voter.",
      "Changes nothing. Run it again after each step. Exits with 0 once every voter follows a leader."
    },
    footer = "--bootstrap-server b1:9092 --broker-shell 'ssh {host}'")
final class QuorumCommand extends VerbCommand {
  /**
   * The document of {@code --output json}.
   *
   * @param commands for the operator to run, one line each
   * @param text all that the table format prints
   */
  record Document(
      int version,
      int exitStatus,
      QuorumStep.Kind step,
      List<Integer> nodes,
      List<String> commands,
      List<String> text) {}

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--node-config",
      paramLabel = "<[id=]file>",
      description = "A node's server.properties, here or behind --broker-shell. May contain {id}.")
  private List<String> configs = List.of();

  @Option(
      names = "--lost-nodes",
      paramLabel = "<id,...>",
      split = ",",
      hideParamSyntax = true,
      description = "Nodes whose metadata logs are gone for good.")
  private Set<Integer> lost = Set.of();

  @Option(
      names = "--keep-metadata-of",
      paramLabel = "<id>",
      description = "Whose topics to keep, if the nodes have the metadata of different quorums.")
  private @Nullable Integer keep;

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record the outage in this journal, for the incident report.")
  private @Nullable Path journal;

  // The fallback: else it would turn off what the configuration turns on.
  @Option(names = "--read-only", fallbackValue = "true", description = "Write no journal.")
  private boolean readOnly;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  private Output.Format format = Output.Format.table;

  QuorumCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {

    Output output = new Output(environment, format);
    var unused = connection.properties();
    QuorumChoices choices = choices();
    BrokerDisks disks = connection.disksOfAnyNode(environment);
    if (config().anyClusterHasShell()) {
      selectSavedShell();
    }
    Contexts contexts =
        Contexts.of(
            environment,
            journal,
            readOnly ? Optional.of("This run is read-only.") : Optional.empty());
    // Taken first, since the advisor drops the directories of serving brokers from the options.
    String options = connection.withAllSources(journal);
    QuorumGuide.Reading reading =
        read(environment, connection, disks, contexts, choices, output::error);
    Optional<Advice> general = Optional.empty();
    // Without a controller, the advisor's check waits out several timeouts.
    if (!reading.onlyPrepares() || (format == Output.Format.json && !environment.released())) {
      general =
          reading.clusterAnswers()
              ? new NextStep(environment, connection, config(), contexts, output).read()
              : new CommandAdvice(environment, connection, disks, journal, output, Set.of())
                  .readWithoutCluster();
    }
    QuorumAdvice advice = reading.decide(general.map(QuorumPrecautions::verdicts).orElse(Map.of()));
    QuorumStepText text = new QuorumStepText(advice, general, options, /* inConsole= */ false);
    List<String> lines = connection.kafkaTools().complete(AdviceLine.plain(text.lines()));
    output.verbatim(lines);
    QuorumStep step = advice.plan().step();
    boolean whole =
        step.kind() == QuorumStep.Kind.DONE
            && advice.evidence().controllers().orElseThrow().missing().isEmpty();
    int status = whole ? ExitStatus.FINE : ExitStatus.FAILED;
    output.document(() ->
        new Document(
            1,
            status,
            step.kind(),
            step.nodes(),
            text.commands().stream().map(environment::named).toList(),
            environment.withNames(lines)));

    return status;
  }

  private QuorumChoices choices() {
    if (lost.stream().anyMatch(node -> node < 0) || (keep != null && keep < 0)) {
      throw new UsageException(
          "--lost-nodes and --keep-metadata-of take node IDs, which are not negative");
    }
    try {
      return new QuorumChoices(
          PerBroker.parse(configs),
          lost,
          keep == null ? OptionalInt.empty() : OptionalInt.of(keep));
    } catch (IllegalArgumentException e) {
      throw new UsageException("--node-config: " + e.getMessage(), e);
    }
  }

  private void selectSavedShell() throws InterruptedException {
    try (Cluster cluster = connection.open(environment, BrokerDisks.none())) {
      var unused = connection.hosts().select(config(), cluster.clusterId(Collector.READ_LIMIT));
    } catch (ClusterException e) {
      // Without a broker the options alone lead to the nodes, and the advice says what is missing.
      DebugLog.failure("asking for the cluster ID", e);
    }
  }

  /** Reads the nodes, for the command and for the console. Blocks. */
  static QuorumGuide.Reading read(
      Environment environment,
      ConnectionOptions connection,
      BrokerDisks disks,
      Contexts contexts,
      QuorumChoices choices,
      Consumer<String> warning)
      throws InterruptedException {
    QuorumGuide guide =
        new QuorumGuide(
            disks,
            connection.clusters(environment),
            id -> new IncidentLog(contexts.journals(), id),
            id -> contexts.readOnly().apply(id).isEmpty(),
            id ->
                Journals.stateFolder(environment)
                    .resolve("quorum")
                    .resolve(id.replaceAll("[^\\w-]", "_")));
    return guide.read(
        choices,
        () -> connection.stopped(disks).brokers(),
        failure -> warning.accept(ReportText.notRecorded(failure)));
  }
}
