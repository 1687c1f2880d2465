package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.OnePartition;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.options.StandardInput;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.ElectionBasis;
import dev.kafkarecovery.cli.run.ElectionOutput;
import dev.kafkarecovery.cli.run.JsonReport;
import dev.kafkarecovery.cli.run.SlowBrokers;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.store.PlanFile;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.reviews.ProposalText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "<file>",
    description = {
      "Elects the leaders that a plan designates, and verifies each.",
      "It first saves the records that they truncate, where it can read them. An election cannot be undone."
    },
    footer = "plan.json --bootstrap-server b1:9092")
class ApplyCommand extends VerbCommand {
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Parameters(
      arity = "0..1",
      paramLabel = "<file>",
      converter = StandardInput.class,
      description = "The plan; - for standard input. Or name one election with the options below.")
  @Nullable Path file;

  @ArgGroup(exclusive = false)
  private @Nullable OneElection one;

  /** One partition with its new leader. */
  static final class OneElection extends OnePartition {
    @Option(
        names = "--designated-leader",
        required = true,
        paramLabel = "<id>",
        description = "The new leader of that partition.")
    private int leader;

    PlannedElection election() {
      return new PlannedElection(id(), leader, Optional.empty(), /* note= */ "");
    }
  }

  @Mixin private final RunOptions options = new RunOptions();

  ApplyCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notReleased() {
    return List.of("<file>");
  }

  private RecoveryPlan plan() {
    return one == null
        ? PlanFile.read(Objects.requireNonNull(file))
        : new RecoveryPlan(Optional.empty(), Optional.empty(), Set.of(), List.of(one.election()));
  }

  @Override
  public Integer call() throws InterruptedException {
    if ((file == null) == (one == null)) {
      throw new UsageException(
          "specify either %s, or --topic, --partition and --designated-leader"
              .formatted(environment.released() ? "--path-to-json-file" : "a plan file"));
    }
    options.checkMayChange(environment, "the elections");
    connection.properties();
    RecoveryPlan plan = plan();
    Output output = new Output(environment, options.format());
    JsonReport report = new JsonReport("kafka-elect-leaders", options, environment);
    ElectionOutput elections = new ElectionOutput(environment, connection, options, output, report);
    if (plan.elections().isEmpty()) {
      output.line("The plan is empty: nothing to do.");
      return elections.finish();
    }
    BrokerDisks disks = connection.disks(environment);
    CommandAdvice sources =
        new CommandAdvice(
            environment, connection, disks, options.journal(), output, plan.declaredLost());
    try (Cluster cluster = connection.open(environment, disks)) {
      environment.progress().watch(cluster);
      Targets targets =
          Targets.of(
              plan.elections().stream().map(PlannedElection::id).collect(Collectors.toSet()));
      if (config().anyClusterHasShell()) {
        var unused = connection.hosts().select(config(), cluster.clusterId(READ_TIMEOUT));
      }
      ClusterSnapshot first =
          sources.orWithoutCluster(() ->
              SlowBrokers.await(
                  cluster, cluster.snapshot(targets, READ_TIMEOUT), targets, READ_TIMEOUT, output));
      if (plan.clusterId().filter(id -> !id.equals(first.clusterId())).isPresent()) {
        throw new UsageException(
            "%s is a plan for cluster %s, but this is %s"
                .formatted(file, plan.clusterId().get(), first.clusterId()));
      }
      RecoveryContext context =
          sources.connect(elections.admit(options.context(environment, cluster, first)));
      ClusterSnapshot seen =
          sources.remembersDisks() ? cluster.snapshot(targets, READ_TIMEOUT) : first;
      context.log().lastSeen().learn(plan);
      var unused = sources.selectSavedSources(config(), first.clusterId());

      ElectionBasis basis;
      try (RecoveryWatch watch = sources.watch(known -> {})) {
        ElectionBasis.Reading reading =
            ElectionBasis.Reading.beforeElection(options, /* waits= */ false, /* limited= */ false);
        basis =
            ElectionBasis.read(sources, context, seen, targets, watch, reading, output)
                .asTyped(sources);
      }
      ClusterSnapshot snapshot = basis.snapshot();
      List<Decision> decisions = basis.advice().partitions().decide(snapshot, plan.declaredLost());
      report.seen(snapshot, decisions, basis.advice().recovery());
      report.planned(plan);
      elections.hasPlan();
      MissingEvidenceText.sentences(snapshot).forEach(output::error);
      environment
          .withNames(Journals.leftUndone(basis.advice(), options.journal(), connection))
          .forEach(output::error);
      elections.warn(Journals.notices(context.log(), basis.history()));
      ElectionOperation operation =
          ElectionOperation.propose(
                  context, plan, snapshot, decisions, options.maxLoss(), BrokerWait.NONE)
              .reviewed(basis.choices());
      elections.record(basis);
      ElectionProposal proposal = operation.withClients();
      if (!proposal.plan().elections().isEmpty()) {
        output.title(
            "%s on %s%s"
                .formatted(
                    Words.count(proposal.plan().elections().size(), "election"),
                    snapshot.clusterId(),
                    plan.created().map(at -> ", planned " + Words.moment(at)).orElse("")));
        output.table(new ProposalText(proposal, basis.advice()).table());
      }
      elections.warn(LostBrokerText.warnings(plan.declaredLost(), snapshot));
      elections.run(basis, operation, BrokerWait.NONE);
      elections.conclude(sources, basis);
    }
    return elections.finish();
  }
}
