package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.disk.BrokerDisks;
import dev.kafkarecovery.files.SnapshotFile;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.progress.RecoveryWatch;
import dev.kafkarecovery.progress.SourceAddresses;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.LogRecoveryTable;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.MemoryText;
import dev.kafkarecovery.text.PartitionReport;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.RecoveryText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.WarningText;
import dev.kafkarecovery.workflow.Ahead;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.election.BrokerWait;
import dev.kafkarecovery.workflow.election.ElectionWorkflow;
import dev.kafkarecovery.workflow.election.EmptyReplicasWorkflow;
import dev.kafkarecovery.workflow.election.Proposal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * bin/kafka-unclean-recovery.sh (KIP-1275): shows, plans or elects leaders of offline partitions.
 */
@Command(
    name = UncleanRecoveryCommand.NAME,
    description =
        "Finds the newest log of each offline partition. Shows it, writes a plan, or elects it.",
    mixinStandardHelpOptions = true,
    footer = {
      "Example:",
      "  ${bin}kafka-unclean-recovery.sh --bootstrap-server b1:9092 --show-replica-info",
      "",
      Commands.EXIT_STATUS
    },
    versionProvider = Commands.Version.class,
    customSynopsis =
        "${bin}kafka-unclean-recovery.sh --bootstrap-server <host:port,...>%n"
            + "         (--all-offline-partitions | --path-to-json-file <file>)%n"
            + "         (--show-replica-info | --manual-recovery-output-file <file> |"
            + " --automated-recovery)",
    modelTransformer = ProgressOptions.Listed.class,
    sortOptions = false)
public final class UncleanRecoveryCommand implements Callable<Integer> {
  static final String NAME = "kafka-unclean-recovery";

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  @Option(
      names = "--show-replica-info",
      description = "Show each replica's log end offset and epoch.")
  private boolean showReplicaInfo;

  @Option(names = "--details", description = "Also explain the choice of each new leader.")
  private boolean details;

  @Option(
      names = "--show-metadata-logs",
      description = "Rank the KRaft metadata logs in --log-dirs. Needs no broker.")
  private boolean showMetadataLogs;

  @Option(
      names = "--manual-recovery-output-file",
      paramLabel = "<file>",
      description = "Write a plan for kafka-elect-leaders.sh; - for standard output.")
  private @Nullable Path planFile;

  @Option(names = "--automated-recovery", description = "Elect the newest log of each partition.")
  private boolean automated;

  @Option(
      names = "--recovery-duration-ms",
      paramLabel = "<ms>",
      defaultValue = "30000",
      description = "Time limit for reading the replicas' logs. Default: 30000.")
  private int durationMs;

  @Mixin private final LostBrokers lostBrokers = new LostBrokers();

  @Option(
      names = "--create-empty-replicas",
      description = "Recreate partitions empty if all their brokers are lost.")
  private boolean createEmpty;

  @Option(
      names = "--wait",
      paramLabel = "<duration>",
      converter = WaitLimit.Converter.class,
      description = "Maximum time to wait for starting ISR replicas, e.g. 10m.")
  private @Nullable WaitLimit wait;

  @Option(
      names = "--restore-order",
      paramLabel = "<journal>",
      description = "Restore the replica order after a killed run.")
  private @Nullable Path restoreOrder;

  @Option(
      names = "--save-snapshot",
      paramLabel = "<file>",
      description = "Save the cluster state, for --snapshot.")
  private @Nullable Path saveSnapshot;

  @Option(
      names = "--snapshot",
      paramLabel = "<file>",
      description = "Read a saved snapshot instead of a cluster.")
  private @Nullable Path snapshotFile;

  @Mixin private final RunOptions options = new RunOptions();

  @Option(names = "--overwrite", description = "Replace an existing plan or snapshot file.")
  private boolean overwrite;

  @Mixin private final LegacyOptions.Recovery legacy = new LegacyOptions.Recovery();

  @Spec private @Nullable CommandSpec command;

  private final Environment environment;

  public UncleanRecoveryCommand(Environment environment) {
    this.environment = environment;
  }

  public static void main(String[] arguments) {
    Commands.main(UncleanRecoveryCommand::new, arguments);
  }

  @Override
  @SuppressWarnings("try") // WaitingNotice works by itself.
  public Integer call() throws InterruptedException {
    wait = legacy.waitLimit(wait);
    check();
    Output output =
        files().planToStandardOutput()
            ? Output.withoutResults(environment)
            : new Output(environment, options.format());
    Optional.ofNullable(wait).flatMap(WaitLimit::notice).ifPresent(output::error);
    JsonReport report = new JsonReport(NAME, options);
    ElectionOutput elections = new ElectionOutput(environment, options, output, report);
    Duration timeLimit = Duration.ofMillis(durationMs);
    if (showMetadataLogs) {
      if (!new MetadataLogsRun(connection.disksIncludingRunning(), timeLimit, output, report)
          .show()) {
        elections.failed();
      }
      return elections.finish();
    }
    if (restoreOrder != null) {
      try (Cluster cluster = connection.open(environment)) {
        return new RestoreOrder(environment, options, output, report)
            .run(cluster, restoreOrder, connection);
      }
    }
    Targets targets = target == null ? Targets.ALL_OFFLINE : target.targets();
    if (targets.listed().filter(Set::isEmpty).isPresent()) {
      output.line(StatusText.EMPTY_LIST);
      return elections.finish();
    }
    if (snapshotFile != null) {
      ClusterSnapshot saved =
          SnapshotFile.read(snapshotFile)
              .only(one -> targets.listed().map(ids -> ids.contains(one.id())).orElse(true));
      StartText starts = starts(saved, Map.of(), UnsavedRecords.NONE);
      report(saved, targets, decide(saved, starts), starts, output, report, elections)
          .ifPresent(plan -> writePlan(plan, output, report));
      return elections.finish();
    }
    BrokerDisks disks =
        automated || createEmpty || planFile != null
            ? connection.disks()
            : connection.disksIncludingRunning();
    DownBrokers down = new DownBrokers(environment, connection, disks, output);
    if (connection.withoutCluster()) {
      report.told(down.alone());
      output.error(StartText.NO_CLUSTER);
      elections.failed();
      return elections.finish();
    }
    try (Cluster cluster = connection.open(environment, disks);
        WaitingNotice waiting = new WaitingNotice(cluster, environment)) {
      // Reports unusable options before anything is connected to.
      if (connection.tellsOfRecovery()) {
        connection.recoveryWatch(environment, disks, known -> {}).close();
      }
      ClusterSnapshot snapshot;
      try {
        snapshot =
            new MetadataLogsRun(disks, timeLimit, output, report).snapshotOrRank(cluster, targets);
      } catch (ClusterException e) {
        report.told(down.alone());
        throw e;
      }
      if (connection.hosts().select(ConfigFile.of(command), snapshot.clusterId())) {
        snapshot = cluster.snapshot(targets, timeLimit);
      }
      if (automated
          || createEmpty
          || planFile != null
          || ConfigFile.of(command).typed("--recovery-duration-ms")) {
        snapshot = SlowBrokers.await(cluster, snapshot, targets, timeLimit, output);
      }
      connection.progress().select(ConfigFile.of(command), snapshot.clusterId());
      checkWaitHasSource();
      return run(cluster, disks, snapshot, targets, output, report, elections);
    }
  }

  private int run(
      Cluster cluster,
      BrokerDisks disks,
      ClusterSnapshot seen,
      Targets targets,
      Output output,
      JsonReport report,
      ElectionOutput elections)
      throws InterruptedException {
    Duration timeLimit = Duration.ofMillis(durationMs);
    SourceWarnings warnings = new SourceWarnings(output);
    try (@Nullable RecoveryWatch watch =
        connection.tellsOfBrokers()
            ? connection.recoveryWatch(environment, disks, warnings)
            : null) {
      LogRecoveryRun logRecovery = new LogRecoveryRun(environment, options, output, watch);
      if (!looksAtPartitions()) {
        return legacy.watch
            ? logRecovery.repeat(
                seen, () -> cluster.snapshot(targets, timeLimit), connection.progressInterval())
            : logRecovery.once(seen);
      }
      RecoveryContext context = options.context(environment, cluster, seen);
      Recall recall =
          new Recall(automated || createEmpty ? elections.admit(context) : context, seen, targets);
      ClusterSnapshot snapshot = recall.snapshot();
      Map<Integer, BrokerRecovery> recovery = logRecovery.estimate(snapshot, wait != null);
      StartText starts = starts(snapshot, recovery, recall.unsaved(recovery, output));
      List<Decision> decisions = decide(snapshot, starts);
      Runnable print =
          () -> {
            Optional<RecoveryPlan> plan =
                report(snapshot, targets, decisions, starts, output, report, elections);
            Journals.leftUndone(context.log(), options.journal(), connection)
                .forEach(output::error);
            elections.warn(recall.notices());
            elections.warn(recall.declaredEarlier(lostBrokers.ids()).stream().toList());
            plan.ifPresent(
                made -> {
                  elections.warn(
                      MemoryText.replaced(
                          ElectionWorkflow.propose(
                                  context,
                                  made,
                                  snapshot,
                                  decisions,
                                  OptionalLong.empty(),
                                  BrokerWait.NONE)
                              .reviewed(recall.choices())
                              .proposal()));
                  writePlan(made, output, report);
                  if (!options.dryRun()) {
                    recall.planned(made);
                  }
                });
            warnings.start(recovery);
          };
      if (automated || createEmpty) {
        BrokerWait held =
            wait == null || watch == null
                ? BrokerWait.NONE
                : new BrokerWait(awaited(decisions, recovery), wait.duration(), watch::latest);
        change(recall, decisions, held, print, output, elections);
      } else {
        print.run();
        recall.recordReview().ifPresent(output::error);
        if (target != null
            && targets.listed().isEmpty()
            && planFile == null
            && options.format() == Output.Format.table
            && decisions.stream().anyMatch(one -> one.leader().isPresent())) {
          output.error(RunText.electNext(lostBrokers.ids(), connection.asTyped(options.journal())));
        }
      }
    }
    return elections.finish();
  }

  private StartText starts(
      ClusterSnapshot snapshot, Map<Integer, BrokerRecovery> recovery, UnsavedRecords unsaved) {
    return new StartText(
        recovery,
        StartAdvice.of(Optional.of(snapshot), recovery, unsaved),
        unsaved,
        connection.asTyped(options.journal()));
  }

  private List<Decision> decide(ClusterSnapshot snapshot, StartText starts) {
    return new RecoveryPlanner(lostBrokers.ids(), starts.recovery())
        .decide(snapshot, starts.advice()).stream()
            // What keeps whole applications from working comes first.
            .sorted(Comparator.comparing((Decision one) -> !one.id().internal()))
            .toList();
  }

  /** Prints what was seen and saves the snapshot; gives the plan, if one was asked for. */
  private Optional<RecoveryPlan> report(
      ClusterSnapshot snapshot,
      Targets targets,
      List<Decision> decisions,
      StartText starts,
      Output output,
      JsonReport report,
      ElectionOutput elections) {
    Map<Integer, BrokerRecovery> recovery = starts.recovery();
    report.seen(snapshot, decisions, recovery);
    output.line(PartitionReport.heading(snapshot, targets, decisions));
    output.lines(PartitionReport.brokers(snapshot, decisions, recovery, starts.advice()));
    if (snapshotFile == null
        && !connection.tellsOfRecovery()
        && snapshot.brokers().stream()
            .anyMatch(
                one ->
                    one.needsProgressSource(Optional.empty())
                        && !lostBrokers.ids().contains(one.id()))) {
      output.line(RecoveryText.NEEDS_SOURCE);
    }
    if (legacy.showLogRecovery) {
      output.table(new LogRecoveryTable(snapshot.brokers(), decisions, recovery).table());
      output.line("");
    }
    if (!decisions.isEmpty() && options.format() != Output.Format.json) {
      output.table(PartitionReport.summary(decisions));
      if (showReplicaInfo || details) {
        output.line("");
        output.table(PartitionReport.replicas(decisions, recovery, environment.clock().instant()));
      }
      if (details) {
        output.line("");
        output.table(PartitionReport.reasons(decisions, recovery));
      }
    }
    List<String> remedies = AdviceLine.plain(starts.all());
    output.verbatim(remedies);
    remedies.stream().filter(line -> !line.isEmpty()).forEach(report::warn);
    GapText.sentences(snapshot, details).forEach(output::error);

    if (snapshot.mayHidePartitions()) {
      elections.failed();
    }
    missing(snapshot, targets, output, report, elections);
    Set<TopicPartition> awaited = awaited(decisions, recovery);
    boolean needsLeaders = automated || planFile != null;
    for (Decision decision : decisions) {
      if (needsLeaders
          && decision.partition().offline()
          && decision.leader().isEmpty()
          && !(createEmpty && decision.allLost())
          && !awaited.contains(decision.id())) {
        elections.failed();
        output.error(StatusText.notElectable(decision, recovery));
      }
    }
    elections.warn(LostBrokerText.warnings(lostBrokers.ids(), snapshot));
    report.heldBack(awaited);
    if (!automated && !createEmpty) {
      elections.warn(WarningText.sentences(plan(snapshot, decisions).elections(), snapshot));
    }
    files().saveSnapshot(snapshot, output);
    if (planFile != null) {
      RecoveryPlan plan = plan(snapshot, decisions);
      Predicate<PlannedElection> within =
          one -> options.maxLoss().stream().allMatch(one.loss()::atMost);
      elections.leaveOut(plan.elections().stream().filter(within.negate()).toList());
      return Optional.of(
          plan.with(plan.elections().stream().filter(within).toList())
              .explained(decisions, snapshot.takenAt()));
    }
    return Optional.empty();
  }

  /** Partitions of the input that the snapshot does not have. */
  private void missing(
      ClusterSnapshot snapshot,
      Targets targets,
      Output output,
      JsonReport report,
      ElectionOutput elections) {
    Set<TopicPartition> missing = new TreeSet<>(targets.listed().orElse(Set.of()));
    snapshot.partitions().forEach(one -> missing.remove(one.id()));
    for (TopicPartition id : missing) {
      elections.failed();
      String sentence = StatusText.missing(id, snapshotFile == null);
      report.missing(id, sentence);
      output.error(sentence);
    }
  }

  private RecoveryPlan plan(ClusterSnapshot snapshot, List<Decision> decisions) {
    return ElectionWorkflow.plan(snapshot, decisions, lostBrokers.ids(), Map.of(), Map.of());
  }

  private void change(
      Recall recall,
      List<Decision> decisions,
      BrokerWait held,
      Runnable printSnapshot,
      Output output,
      ElectionOutput elections)
      throws InterruptedException {
    RecoveryContext context = recall.context();
    ClusterSnapshot snapshot = recall.snapshot();
    if (automated) {
      Ahead<ElectionWorkflow> proposed =
          new Ahead<>(
              "propose",
              () -> {
                ElectionWorkflow made =
                    ElectionWorkflow.propose(
                            context,
                            plan(snapshot, decisions),
                            snapshot,
                            decisions,
                            options.maxLoss(),
                            held)
                        .reviewed(recall.choices());
                var unused = made.withClients();
                return made;
              });
      printSnapshot.run();
      var unused = recall.recordLogs();
      ElectionWorkflow workflow = proposed.get();
      elections.record(recall);
      Proposal proposal = workflow.proposal();
      if (!proposal.plan().elections().isEmpty() && (options.dryRun() || !options.yes())) {
        output.table(new ProposalText(proposal).table());
      }
      elections.run(workflow, held);
    } else {
      printSnapshot.run();
      elections.record(recall);
    }
    if (createEmpty && !environment.stop().requested()) {
      EmptyReplicasWorkflow empty =
          EmptyReplicasWorkflow.propose(context, snapshot, decisions, lostBrokers.ids(), Map.of());
      Proposal proposal = empty.withClients();
      if (proposal.partitions().isEmpty()) {
        output.line(StatusText.NOTHING_TO_RECREATE);
      } else {
        output.table(new ProposalText(proposal).table());
      }
      elections.run(empty, BrokerWait.NONE);
    }
    elections.conclude(recall, connection);
  }

  /** The partitions that {@code --wait} holds back. */
  private Set<TopicPartition> awaited(
      List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    return wait == null ? Set.of() : BrokerWait.worthwhile(decisions, recovery);
  }

  private RecoveryFiles files() {
    return new RecoveryFiles(planFile, saveSnapshot, overwrite, options.dryRun());
  }

  private void writePlan(RecoveryPlan plan, Output output, JsonReport report) {
    files().writePlan(plan, connection.asTyped(options.journal()), environment, output, report);
  }

  private boolean looksAtPartitions() {
    return showReplicaInfo
        || details
        || planFile != null
        || automated
        || saveSnapshot != null
        || createEmpty;
  }

  /** All that can be found wrong before anything is connected to. */
  private void check() {
    legacy.check(looksAtPartitions(), snapshotFile != null);
    boolean looks = looksAtPartitions() || legacy.showLogRecovery;
    if (showMetadataLogs) {
      if (looks || target != null || snapshotFile != null || restoreOrder != null || wait != null) {
        throw new UsageException(
            "--show-metadata-logs cannot be combined with other actions or a partition selection");
      }
      return;
    }
    if (planFile != null && automated) {
      throw new UsageException(
          "--manual-recovery-output-file and --automated-recovery are mutually exclusive");
    }
    if (restoreOrder != null && (looks || target != null || snapshotFile != null)) {
      throw new UsageException(
          "--restore-order cannot be combined with other actions or a partition selection");
    }
    if (restoreOrder == null && !looks) {
      throw new UsageException(
          "specify at least one of --show-replica-info, --manual-recovery-output-file"
              + " and --automated-recovery");
    }
    if ((automated || planFile != null || createEmpty) && target == null) {
      throw new UsageException(
          "specify the partitions: --all-offline-partitions, --path-to-json-file"
              + " <file>, or --topic <topic> --partition <n>");
    }
    if (durationMs < 1) {
      throw new UsageException("--recovery-duration-ms must be at least 1: " + durationMs);
    }
    if (createEmpty && options.maxLoss().isPresent()) {
      throw new UsageException(
          "--create-empty-replicas loses all records of a partition: it cannot be"
              + " combined with --max-loss");
    }
    if (snapshotFile != null) {
      if (automated || createEmpty) {
        throw new UsageException("--snapshot is read-only: elections need a live cluster");
      }
      connection.checkForSnapshot();
    } else if (!connection.withoutCluster()
        || automated
        || createEmpty
        || planFile != null
        || saveSnapshot != null
        || restoreOrder != null) {
      connection.properties();
    }
    if (wait != null && !automated) {
      throw new UsageException("--wait needs --automated-recovery");
    }
    // A source may be saved under the cluster's ID, which is not known yet.
    ConfigFile config = ConfigFile.of(command);
    if (Stream.of(SourceAddresses.Kind.values())
        .allMatch(kind -> config.byCluster(kind.setting()).isEmpty())) {
      checkWaitHasSource();
    }
    if (automated || createEmpty || restoreOrder != null) {
      options.checkMayChange(
          environment,
          automated
              ? "--automated-recovery"
              : createEmpty ? "--create-empty-replicas" : "--restore-order");
    }
    if (files().planToStandardOutput()
        && (options.format() != Output.Format.table || showReplicaInfo || details)) {
      throw new UsageException(
          "standard output cannot have both the plan and what %s prints: write the plan to a file"
              .formatted(
                  showReplicaInfo ? "--show-replica-info" : details ? "--details" : "--output"));
    }
    files().check();
  }

  private void checkWaitHasSource() {
    if (wait != null && !connection.tellsOfRecovery()) {
      throw new UsageException(
          "--wait needs --jmx, --metrics-url or --addon, or --broker-log, to detect that a broker is starting");
    }
  }
}
