package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.RecoveryRequest.Detail;
import dev.kafkarecovery.cli.RecoveryRequest.Mode;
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
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.GapText;
import dev.kafkarecovery.text.LogRecoveryTable;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.MemoryText;
import dev.kafkarecovery.text.PartitionReport;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.RecoveryText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.SegmentText;
import dev.kafkarecovery.text.StartText;
import dev.kafkarecovery.text.StatusText;
import dev.kafkarecovery.text.WarningText;
import dev.kafkarecovery.time.Ahead;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.RemoteCopies;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One run of kafka-unclean-recovery.sh over partitions: it shows them, writes a plan, or elects.
 */
final class RecoveryRun {
  private final RecoveryRequest request;
  private final Mode mode;
  private final Targets targets;
  private final Environment environment;
  private final ConnectionOptions connection;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;
  private final ElectionOutput elections;

  /** Partitions whose remote segments need no copy any more. */
  private Set<TopicPartition> copied = Set.of();

  RecoveryRun(
      RecoveryRequest request,
      Environment environment,
      ConnectionOptions connection,
      RunOptions options,
      Output output,
      JsonReport report,
      ElectionOutput elections) {
    this.request = request;
    this.environment = environment;
    this.connection = connection;
    this.options = options;
    this.output = output;
    this.report = report;
    this.elections = elections;
    mode = request.mode();
    targets = request.target().map(TargetOptions::targets).orElse(Targets.ALL_OFFLINE);
  }

  /** Returns the exit status. */
  int run(ConfigFile config) throws InterruptedException {
    if (targets.listed().filter(Set::isEmpty).isPresent()) {
      output.line(StatusText.EMPTY_LIST);
      return elections.finish();
    }
    if (request.snapshotFile().isPresent()) {
      return onSavedSnapshot(request.snapshotFile().get());
    }
    return onCluster(config);
  }

  private int onSavedSnapshot(Path file) {
    SnapshotFile.Saved opened = SnapshotFile.open(file);
    ClusterSnapshot saved =
        opened
            .cluster()
            .only(one -> targets.listed().map(ids -> ids.contains(one.id())).orElse(true));
    StartText starts = starts(saved, opened.recovery(), opened.unsaved());
    report(saved, decide(saved, starts), starts).ifPresent(this::writePlan);
    return elections.finish();
  }

  @SuppressWarnings("try") // WaitingNotice works by itself.
  private int onCluster(ConfigFile config) throws InterruptedException {
    Duration timeLimit = request.timeLimit();
    BrokerDisks disks =
        mode.choosesLeaders()
            ? connection.disks(environment)
            : connection.disksIncludingRunning(environment);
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
        request.files().sayNoSnapshot(output);
        throw e;
      }
      if (connection.hosts().select(config, snapshot.clusterId())) {
        snapshot = cluster.snapshot(targets, timeLimit);
      }
      if (mode.choosesLeaders() || config.typed("--recovery-duration-ms")) {
        snapshot = SlowBrokers.await(cluster, snapshot, targets, timeLimit, output);
      }
      connection.progress().select(config, snapshot.clusterId());
      if (request.waitLimit().isPresent()) {
        connection.checkCanWait();
      }
      return onSnapshot(cluster, disks, snapshot);
    }
  }

  private int onSnapshot(Cluster cluster, BrokerDisks disks, ClusterSnapshot seen)
      throws InterruptedException {
    SourceWarnings warnings = new SourceWarnings(output);
    try (@Nullable RecoveryWatch watch =
        connection.tellsOfBrokers()
            ? connection.recoveryWatch(environment, disks, warnings)
            : null) {
      LogRecoveryRun logRecovery = new LogRecoveryRun(environment, options, output, watch);
      if (mode == Mode.SHOW_LOG_RECOVERY) {
        return logRecovery.once(seen);
      }
      if (mode == Mode.WATCH_LOG_RECOVERY) {
        return logRecovery.repeat(
            seen,
            () -> cluster.snapshot(targets, request.timeLimit()),
            connection.progressInterval());
      }
      RecoveryContext context = options.context(environment, cluster, seen);
      Recall recall =
          new Recall(mode.changesLeaders() ? elections.admit(context) : context, seen, targets);
      ClusterSnapshot snapshot = recall.snapshot();
      Optional<WaitLimit> wait = request.waitLimit();
      Map<Integer, BrokerRecovery> recovery = logRecovery.estimate(snapshot, wait.isPresent());
      StartText starts = starts(snapshot, recovery, recall.unsaved(recovery, output));
      List<Decision> decisions = decide(snapshot, starts);
      if (decisions.stream().anyMatch(Decision::risksRemote)) {
        copied =
            RemoteCopies.settled(context.log(), plan(snapshot, decisions).elections(), decisions);
      }
      Runnable print =
          () -> {
            print(context, recall, snapshot, decisions, starts);
            warnings.start(recovery);
          };
      if (mode.changesLeaders()) {
        BrokerWait held =
            wait.isEmpty() || watch == null
                ? BrokerWait.NONE
                : new BrokerWait(
                    awaited(decisions, recovery), wait.get().duration(), watch::latest);
        change(recall, decisions, held, print);
      } else {
        print.run();
        recall.recordReview().ifPresent(output::error);
        suggestElection(decisions);
      }
    }
    return elections.finish();
  }

  /** Prints what was seen and what earlier runs left, and writes the plan if one was asked for. */
  private void print(
      RecoveryContext context,
      Recall recall,
      ClusterSnapshot snapshot,
      List<Decision> decisions,
      StartText starts) {
    Optional<RecoveryPlan> asked = report(snapshot, decisions, starts);
    Journals.leftUndone(context.log(), options.journal(), connection).forEach(output::error);
    if (decisions.stream().anyMatch(one -> one.risksRemote() && !copied.contains(one.id()))) {
      output.error(SegmentText.first(connection.asTyped(options.journal())));
    }
    elections.warn(recall.notices());
    elections.warn(recall.declaredEarlier(request.lostBrokers()).stream().toList());
    if (asked.isEmpty()) {
      return;
    }
    RecoveryPlan plan = asked.get();
    ElectionWorkflow workflow =
        ElectionWorkflow.propose(
            context, plan, snapshot, decisions, OptionalLong.empty(), BrokerWait.NONE);
    elections.warn(MemoryText.replaced(workflow.reviewed(recall.choices()).proposal()));
    writePlan(plan);
    if (!options.dryRun()) {
      recall.planned(plan);
    }
  }

  private void suggestElection(List<Decision> decisions) {
    boolean askedForAllOffline = request.target().isPresent() && targets.listed().isEmpty();
    boolean electable = decisions.stream().anyMatch(one -> one.leader().isPresent());
    if (mode == Mode.SHOW
        && askedForAllOffline
        && electable
        && options.format() == Output.Format.table) {
      output.error(RunText.electNext(request.lostBrokers(), connection.asTyped(options.journal())));
    }
  }

  private StartText starts(
      ClusterSnapshot snapshot, Map<Integer, BrokerRecovery> recovery, UnsavedRecords unsaved) {
    return new StartText(
        recovery,
        StartAdvice.withoutLost(
            StartAdvice.of(Optional.of(snapshot), recovery, unsaved), request.lostBrokers()),
        unsaved,
        connection.asTyped(options.journal()));
  }

  private List<Decision> decide(ClusterSnapshot snapshot, StartText starts) {
    return new RecoveryPlanner(request.lostBrokers(), starts.recovery())
        .decide(snapshot, starts.advice()).stream()
            // What keeps whole applications from working comes first.
            .sorted(Comparator.comparing((Decision one) -> !one.id().internal()))
            .toList();
  }

  /** Prints what was seen and saves the snapshot; gives the plan, if one was asked for. */
  private Optional<RecoveryPlan> report(
      ClusterSnapshot snapshot, List<Decision> decisions, StartText starts) {
    Map<Integer, BrokerRecovery> recovery = starts.recovery();
    report.seen(snapshot, decisions, recovery);
    output.line(PartitionReport.heading(snapshot, targets, decisions));
    output.lines(PartitionReport.brokers(snapshot, decisions, recovery, starts.advice()));
    if (request.snapshotFile().isEmpty()
        && !connection.tellsOfRecovery()
        && snapshot.brokers().stream()
            .anyMatch(
                one ->
                    one.needsProgressSource(Optional.empty())
                        && !request.lostBrokers().contains(one.id()))) {
      output.line(RecoveryText.NEEDS_SOURCE);
    }
    if (request.logRecoveryTable()) {
      output.table(new LogRecoveryTable(snapshot.brokers(), decisions, recovery).table());
      output.line("");
    }
    if (!decisions.isEmpty() && options.format() != Output.Format.json) {
      output.table(PartitionReport.summary(decisions, recovery));
      if (request.detail() != Detail.SUMMARY) {
        output.line("");
        output.table(PartitionReport.replicas(decisions, recovery, environment.clock().instant()));
      }
      if (request.detail() == Detail.REASONS) {
        output.line("");
        output.table(PartitionReport.reasons(decisions, recovery));
      }
    }
    List<String> remedies = AdviceLine.plain(starts.all());
    output.verbatim(remedies);
    remedies.stream().filter(line -> !line.isEmpty()).forEach(report::warn);
    GapText.sentences(snapshot, request.detail() == Detail.REASONS).forEach(output::error);

    if (snapshot.mayHidePartitions()) {
      elections.failed();
    }
    missing(snapshot);
    Set<TopicPartition> awaited = awaited(decisions, recovery);
    boolean writesPlan = request.files().writesPlan();
    boolean needsLeaders = mode.elects() || writesPlan;
    for (Decision decision : decisions) {
      if (needsLeaders
          && decision.partition().offline()
          && decision.leader().isEmpty()
          && !(mode.recreates() && decision.allLost())
          && !awaited.contains(decision.id())) {
        elections.failed();
        output.error(StatusText.notElectable(decision, recovery));
      }
    }
    elections.warn(LostBrokerText.warnings(request.lostBrokers(), snapshot));
    report.heldBack(awaited);
    if (!mode.changesLeaders()) {
      elections.warn(
          WarningText.sentences(plan(snapshot, decisions).elections(), snapshot, copied));
    }
    request
        .files()
        .saveSnapshot(new SnapshotFile.Saved(snapshot, recovery, starts.unsaved()), output);
    if (writesPlan) {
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
  private void missing(ClusterSnapshot snapshot) {
    Set<TopicPartition> missing = new TreeSet<>(targets.listed().orElse(Set.of()));
    snapshot.partitions().forEach(one -> missing.remove(one.id()));
    for (TopicPartition id : missing) {
      elections.failed();
      String sentence = StatusText.missing(id, request.snapshotFile().isEmpty());
      report.missing(id, sentence);
      output.error(sentence);
    }
  }

  private RecoveryPlan plan(ClusterSnapshot snapshot, List<Decision> decisions) {
    return ElectionWorkflow.plan(snapshot, decisions, request.lostBrokers(), Map.of(), Map.of());
  }

  private void change(
      Recall recall, List<Decision> decisions, BrokerWait held, Runnable printSnapshot)
      throws InterruptedException {
    RecoveryContext context = recall.context();
    ClusterSnapshot snapshot = recall.snapshot();
    if (mode.elects()) {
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
    if (mode.recreates() && !environment.stop().requested()) {
      EmptyReplicasWorkflow empty =
          EmptyReplicasWorkflow.propose(
              context, snapshot, decisions, request.lostBrokers(), Map.of());
      Proposal proposal = empty.withClients();
      if (proposal.partitions().isEmpty()) {
        output.line(StatusText.NOTHING_TO_RECREATE);
      } else {
        output.table(new ProposalText(proposal).table());
      }
      elections.run(empty, BrokerWait.NONE);
    }
    elections.conclude(recall);
  }

  /** The partitions that {@code --wait} holds back. */
  private Set<TopicPartition> awaited(
      List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    return request.waitLimit().isEmpty() ? Set.of() : BrokerWait.worthwhile(decisions, recovery);
  }

  private void writePlan(RecoveryPlan plan) {
    request
        .files()
        .writePlan(plan, connection.asTyped(options.journal()), environment, output, report);
  }
}
