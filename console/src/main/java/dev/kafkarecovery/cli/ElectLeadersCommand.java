package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.PlanFile;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.Preconditions;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.PlanSummary;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** bin/kafka-elect-leaders.sh: elects the leaders that a plan designates. */
@Command(
    name = "kafka-elect-leaders",
    description = "Elects the leaders that a plan designates, and verifies each.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Example:",
      "  bin/kafka-elect-leaders.sh --bootstrap-server b1:9092 --path-to-json-file plan.json",
      "",
      Commands.EXIT_STATUS,
      ""
    },
    versionProvider = Commands.Version.class,
    customSynopsis =
        "bin/kafka-elect-leaders.sh --bootstrap-server <host:port,...> --path-to-json-file"
            + " <file> [options]",
    sortOptions = false)
public final class ElectLeadersCommand implements Callable<Integer> {
  private static final Duration LOOK = Duration.ofSeconds(10);

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @ArgGroup(exclusive = true, multiplicity = "1")
  private PlanOptions what = new PlanOptions();

  /** A plan, or one election. */
  static final class PlanOptions {
    @Option(
        names = "--path-to-json-file",
        paramLabel = "<file>",
        converter = StandardInput.class,
        description =
            "The plan: {\"partitions\":[{\"topic\":\"foo\",\"partition\":1,\"designatedLeader\":0}]}.")
    private @Nullable Path file;

    @ArgGroup(exclusive = false)
    private @Nullable OneElection one;

    RecoveryPlan plan() {
      return file != null
          ? PlanFile.read(file)
          : new RecoveryPlan(
              Optional.empty(),
              Optional.empty(),
              Set.of(),
              Optional.ofNullable(one).stream().map(OneElection::election).toList());
    }
  }

  /** One partition with its new leader. */
  static final class OneElection extends OnePartition {
    @Option(
        names = "--designated-leader",
        required = true,
        paramLabel = "<id>",
        description = "its new leader.")
    private int leader;

    PlannedElection election() {
      return new PlannedElection(id(), leader, Optional.empty(), /* note= */ "");
    }
  }

  @Mixin private final RunOptions options = new RunOptions();

  private final Environment environment;

  public ElectLeadersCommand(Environment environment) {
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    Commands.main(ElectLeadersCommand::new, arguments);
  }

  @Override
  @SuppressWarnings("try") // WaitingNotice works by itself.
  public Integer call() throws InterruptedException {
    options.checkMayChange(environment, "the elections");
    connection.properties();
    RecoveryPlan plan = what.plan();
    Output output = new Output(environment, options.format());
    JsonReport report = new JsonReport("kafka-elect-leaders", options);
    PlanRunner runner = new PlanRunner(environment, options, output, report);
    if (plan.elections().isEmpty()) {
      output.line("The plan is empty: nothing to do.");
      return runner.finish();
    }
    try (Cluster cluster = connection.open(environment);
        WaitingNotice waiting = new WaitingNotice(cluster, environment)) {
      ClusterSnapshot snapshot =
          cluster.snapshot(
              Targets.of(
                  plan.elections().stream().map(PlannedElection::id).collect(Collectors.toSet())),
              LOOK);
      if (plan.clusterId().filter(id -> !id.equals(snapshot.clusterId())).isPresent()) {
        throw new UsageException(
            "%s is a plan for the cluster %s, and this is %s"
                .formatted(what.file, plan.clusterId().get(), snapshot.clusterId()));
      }
      options.checkMayChangeCluster(environment, snapshot.clusterId());
      List<Decision> decisions =
          new RecoveryPlanner(plan.declaredLost(), Map.of()).decide(snapshot);
      report.seen(snapshot, decisions, Map.of());
      snapshot.gaps().stream().map(GapText::sentence).distinct().forEach(output::error);
      Journals.leftUndone(options.journal(), snapshot.clusterId(), connection, environment)
          .forEach(output::error);
      RecoveryPlan ready = runner.withinMaxLoss(completed(plan, snapshot), led(snapshot));
      if (!ready.elections().isEmpty()) {
        output.title(
            "%s on %s%s"
                .formatted(
                    Words.count(ready.elections().size(), "election"),
                    snapshot.clusterId(),
                    plan.created().map(at -> ", planned " + Words.moment(at)).orElse("")));
        if (options.dryRun()) {
          output.lines(new PlanSummary(ready.elections()).sentences(decisions));
        }
        output.table(PlanSummary.table(ready.elections()));
        runner.warn(ready, snapshot);
      }
      runner.checkLostBrokers(plan.declaredLost(), snapshot);
      if (options.dryRun()) {
        output.line(
            "Dry run: %s would be checked and elected."
                .formatted(Words.count(ready.elections().size(), "leader")));
      } else if (!ready.elections().isEmpty()
          && runner.confirmed(needed(ready, snapshot), decisions)) {
        runner.run(cluster, ready, snapshot);
      }
    }
    return runner.finish();
  }

  /** Without partitions that have a leader: nothing is sent for them. */
  private static RecoveryPlan needed(RecoveryPlan plan, ClusterSnapshot snapshot) {
    Set<TopicPartition> led = led(snapshot);
    return plan.with(plan.elections().stream().filter(one -> !led.contains(one.id())).toList());
  }

  private static Set<TopicPartition> led(ClusterSnapshot snapshot) {
    return snapshot.partitions().stream()
        .filter(state -> !state.offline())
        .map(PartitionState::id)
        .collect(Collectors.toSet());
  }

  /** Elections that were written by hand rest on what is seen now. */
  private static RecoveryPlan completed(RecoveryPlan plan, ClusterSnapshot snapshot) {
    Map<TopicPartition, PartitionState> states = new HashMap<>();
    snapshot.partitions().forEach(state -> states.put(state.id(), state));
    List<PlannedElection> elections = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      PartitionState state = states.get(election.id());
      elections.add(state == null ? election : completed(election, state, plan.declaredLost()));
    }
    return plan.with(elections);
  }

  /** A plan's loss is a limit. If the same logs now show less, that is what is reported. */
  private static PlannedElection completed(
      PlannedElection election, PartitionState state, Set<Integer> lost) {
    PlannedElection now = PlannedElection.of(state, election.leader(), lost, election.note());
    if (election.basis().isEmpty()) {
      return now;
    }
    List<Integer> gone = election.basis().get().loss().gone();
    boolean holds =
        Preconditions.violated(election, state, lost).isEmpty()
            && now.basis().filter(basis -> basis.loss().gone().equals(gone)).isPresent();
    return holds ? now : election;
  }
}
