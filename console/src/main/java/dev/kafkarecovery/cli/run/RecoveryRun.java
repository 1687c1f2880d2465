package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.options.WaitLimit;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.SourceWarnings;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.RecoveryRequest.Detail;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.BackgroundTask;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.operation.election.EmptyReplicasOperation;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.store.SnapshotFile;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.nodes.LogRecoveryTable;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import dev.kafkarecovery.text.nodes.LostBrokerText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.HistoryText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.partitions.PartitionReport;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.partitions.WarningText;
import dev.kafkarecovery.text.reviews.ProposalText;
import dev.kafkarecovery.text.steps.StartText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One run over partitions: it shows them, writes a plan, or elects. */
public final class RecoveryRun {
  private final RecoveryRequest request;
  private final Mode mode;
  private final Optional<String> wholeTopic;
  private Targets targets;
  private final Environment environment;
  private final ConnectionOptions connection;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;
  private final ElectionOutput elections;

  /** Partitions whose remote segments need no copy any more. */
  private Set<TopicPartition> copied = Set.of();

  /** The lost brokers of the options, and of the journals once those are read. */
  private Set<Integer> lost;

  /** Whether the operator has typed a time limit for the reading. */
  private boolean limited;

  public RecoveryRun(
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
    lost = request.lostBrokers();
    targets = request.target().map(TargetOptions::targets).orElse(Targets.ALL_OFFLINE);
    wholeTopic = request.target().flatMap(TargetOptions::wholeTopic);
    if (wholeTopic.filter(String::isBlank).isPresent()) {
      throw new UsageException("--topic needs the name of a topic");
    }
    if (wholeTopic.isPresent() && environment.released()) {
      throw new UsageException("--topic needs --partition");
    }
  }

  /** Returns a topic's offline partitions, or all of them if each has a leader. */
  private static Targets ofTopic(String topic, Cluster cluster, Duration limit)
      throws InterruptedException {
    ClusterHealth known = cluster.topic(topic, limit);
    List<TopicPartition> offline =
        known.where(PartitionHealth::offline).stream().map(PartitionHealth::id).toList();
    return ofTopic(
        topic, offline.isEmpty() ? known.partitions().keySet() : offline, /* liveCluster= */ true);
  }

  private static Targets ofTopic(
      String topic, Collection<TopicPartition> partitions, boolean liveCluster) {
    Set<TopicPartition> ids = new HashSet<>(partitions);
    ids.removeIf(id -> !id.topic().equals(topic));
    if (ids.isEmpty()) {
      throw new UsageException(StatusText.missing("--topic " + topic, liveCluster));
    }
    return Targets.of(ids);
  }

  /** Returns the exit status. */
  public int run(ConfigFile config) throws InterruptedException {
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
    if (wholeTopic.isPresent()) {
      List<TopicPartition> all =
          opened.cluster().partitions().stream().map(PartitionState::id).toList();
      targets = ofTopic(wholeTopic.get(), all, /* liveCluster= */ false);
    }
    ClusterSnapshot saved =
        opened
            .cluster()
            .only(partition ->
                targets.listed().map(ids -> ids.contains(partition.id())).orElse(true));
    CommandAdvice sources = sources(BrokerDisks.none());
    sources.collector().take(opened);
    Advice advice = sources.advice();
    report(sources, saved, decide(saved, advice), advice).ifPresent(this::writePlan);
    if (!environment.released() && !request.files().writesPlan()) {
      output.error(
          "Next: run %s on that cluster, which may have changed since this snapshot."
              .formatted(Verb.CHECK.command()));
    }
    return elections.finish();
  }

  private int onCluster(ConfigFile config) throws InterruptedException {
    Duration timeLimit = request.timeLimit();
    limited = config.typed("--recovery-duration-ms");
    BrokerDisks disks =
        mode.choosesLeaders()
            ? connection.disks(environment)
            : connection.disksIncludingRunning(environment);
    if (limited) {
      disks.waits().limit(timeLimit);
    }
    CommandAdvice sources = sources(disks);
    if (connection.withoutCluster()) {
      withoutCluster(sources);
      output.error(StartText.NO_CLUSTER);
      elections.failed();
      return elections.finish();
    }
    try (Cluster cluster = connection.open(environment, disks)) {
      environment.progress().watch(cluster);
      if (limited) {
        cluster.enforce(timeLimit);
      }
      // Reports unusable options before anything is connected to.
      if (connection.hasProgressSource()) {
        connection.recoveryWatch(environment, disks, known -> {}).close();
      }
      ClusterSnapshot snapshot;
      try {
        if (wholeTopic.isPresent()) {
          targets = ofTopic(wholeTopic.get(), cluster, timeLimit);
        }
        snapshot =
            new MetadataLogsRun(disks, timeLimit, output, report).snapshotOrRank(cluster, targets);
      } catch (ClusterException e) {
        withoutCluster(sources);
        request.files().sayNoSnapshot(output);
        throw e;
      }
      if (connection.hosts().select(config, snapshot.clusterId())) {
        snapshot = cluster.snapshot(targets, timeLimit);
      }
      if (mode.choosesLeaders() || limited) {
        snapshot = SlowBrokers.await(cluster, snapshot, targets, timeLimit, output);
      }
      connection.progress().select(config, snapshot.clusterId());
      if (request.waitLimit().isPresent()) {
        connection.checkCanWait();
      }
      return onSnapshot(cluster, sources, snapshot);
    }
  }

  /**
   * Whether only the options say who is lost. Empty replicas give up whole partitions, so their
   * brokers have to be named each time.
   */
  private boolean namesAllLost() {
    return environment.released() || mode.recreates() || request.noneLost();
  }

  private CommandAdvice sources(BrokerDisks disks) {
    return new CommandAdvice(
        environment, connection, disks, options.journal(), output, request.lostBrokers());
  }

  private void withoutCluster(CommandAdvice sources) throws InterruptedException {
    List<String> sentences = sources.withoutCluster();
    Map<Integer, BrokerRecovery> named = new TreeMap<>(sources.advice().recovery());
    named.remove(ServerLogSources.UNNAMED);
    report.withoutCluster(named, sentences);
  }

  private ElectionBasis.Reading reading() {
    if (mode.changesLeaders()) {
      return ElectionBasis.Reading.beforeElection(
          options, request.waitLimit().isPresent(), limited);
    }
    if (mode == Mode.WATCH_LOG_RECOVERY) {
      return ElectionBasis.Reading.UNATTENDED;
    }
    return elections.printsSteps() ? ElectionBasis.Reading.ALL : ElectionBasis.Reading.NO_STEPS;
  }

  private int onSnapshot(Cluster cluster, CommandAdvice sources, ClusterSnapshot first)
      throws InterruptedException {
    SourceWarnings warnings = new SourceWarnings(output);
    RecoveryContext opened = options.context(environment, cluster, first);
    RecoveryContext context =
        sources.connect(mode.changesLeaders() ? elections.admit(opened) : opened);
    if (request.noneLost()) {
      context.takeBackDeclarations(first);
    }
    ClusterSnapshot seen =
        sources.remembersDisks() ? cluster.snapshot(targets, request.timeLimit()) : first;
    try (@Nullable RecoveryWatch watch = sources.watch(warnings)) {
      ElectionBasis read =
          ElectionBasis.read(sources, context, seen, targets, watch, reading(), output);
      ElectionBasis basis = namesAllLost() ? read.asTyped(sources) : read;
      lost = basis.advice().lost();
      LogRecoveryRun logRecovery = new LogRecoveryRun(environment, options, output, sources);
      if (mode == Mode.SHOW_LOG_RECOVERY) {
        int status = logRecovery.once(basis);
        elections.printNext(sources);
        return status;
      }
      if (mode == Mode.WATCH_LOG_RECOVERY) {
        return logRecovery.repeat(
            basis,
            () ->
                ElectionBasis.read(
                    sources,
                    context,
                    cluster.snapshot(targets, request.timeLimit()),
                    targets,
                    watch,
                    reading(),
                    output),
            () -> watch == null ? Map.of() : watch.latest(),
            connection.progressInterval());
      }
      ClusterSnapshot snapshot = basis.snapshot();
      Optional<WaitLimit> wait = request.waitLimit();
      Map<Integer, BrokerRecovery> recovery = basis.advice().recovery();
      List<Decision> decisions = decide(snapshot, basis.advice());
      if (decisions.stream().anyMatch(Decision::risksRemote)) {
        copied =
            ElectionOperation.segmentsSettled(
                context.log(), plan(snapshot, decisions).elections(), decisions);
      }
      Runnable print =
          () -> {
            print(sources, basis, decisions);
            warnings.start(recovery);
          };
      if (mode.changesLeaders()) {
        BrokerWait held =
            wait.isEmpty() || watch == null
                ? BrokerWait.NONE
                : new BrokerWait(
                    awaited(decisions, recovery), wait.get().duration(), watch::latest);
        change(basis, decisions, held, print);
        elections.conclude(sources, basis);
      } else {
        print.run();
        basis.record(/* reviewed= */ true).ifPresent(output::error);
        elections.printNext(sources);
      }
    }
    return elections.finish();
  }

  /** Prints what was seen and what earlier runs left, and writes the plan if one was asked for. */
  private void print(CommandAdvice sources, ElectionBasis basis, List<Decision> decisions) {
    RecoveryContext context = basis.context();
    ClusterSnapshot snapshot = basis.snapshot();
    Optional<RecoveryPlan> asked = report(sources, snapshot, decisions, basis.advice());
    environment
        .withNames(Journals.leftUndone(basis.advice(), options.journal(), connection))
        .forEach(output::error);
    elections.warn(Journals.notices(context.log(), basis.history()));
    elections.warn(
        Journals.declaredEarlier(
                basis.history(),
                snapshot,
                request.lostBrokers(),
                basis.advice().recovery(),
                /* applied= */ !namesAllLost())
            .stream()
            .toList());
    if (asked.isEmpty()) {
      return;
    }
    RecoveryPlan plan = asked.get();
    ElectionOperation operation =
        ElectionOperation.propose(
            context, plan, snapshot, decisions, OptionalLong.empty(), BrokerWait.NONE);
    elections.warn(JournalText.replaced(operation.reviewed(basis.choices()).proposal()));
    writePlan(plan);
    if (!options.dryRun()) {
      basis.planned(plan);
    }
  }

  private List<Decision> decide(ClusterSnapshot snapshot, Advice advice) {
    return advice.partitions().decide(snapshot, lost).stream()
        // What keeps whole applications from working comes first.
        .sorted(Comparator.comparing((Decision decision) -> !decision.id().internal()))
        .toList();
  }

  /** Prints what was seen and saves the snapshot; gives the plan, if one was asked for. */
  private Optional<RecoveryPlan> report(
      CommandAdvice sources, ClusterSnapshot snapshot, List<Decision> decisions, Advice advice) {
    Map<Integer, BrokerRecovery> recovery = advice.recovery();
    report.seen(snapshot, decisions, recovery);
    output.line(PartitionReport.heading(snapshot, targets, decisions));
    output.lines(PartitionReport.brokers(snapshot, decisions, recovery, advice.shownNodes()));
    if (request.snapshotFile().isEmpty()
        && !connection.hasProgressSource()
        && snapshot.brokers().stream()
            .anyMatch(broker ->
                broker.needsProgressSource(Optional.empty()) && !lost.contains(broker.id()))) {
      output.line(LogRecoveryText.NEEDS_SOURCE);
    }
    if (request.logRecoveryTable()) {
      output.table(new LogRecoveryTable(snapshot.brokers(), decisions, recovery).table());
      output.line("");
    }
    if (!decisions.isEmpty() && options.format() != Output.Format.json) {
      output.table(
          request.snapshotFile().isPresent()
              ? PartitionReport.summary(decisions, recovery)
              : PartitionReport.causes(decisions));
      if (request.detail() != Detail.SUMMARY) {
        output.line("");
        output.table(PartitionReport.replicas(decisions, recovery, environment.clock().instant()));
      }
      if (request.detail() == Detail.REASONS) {
        output.line("");
        output.table(HistoryText.table(decisions));
        output.line("");
        output.table(PartitionReport.reasons(decisions, recovery));
      }
    }
    sources.verdicts(sources.advice()).forEach(report::warn);
    MissingEvidenceText.sentences(snapshot, request.detail() == Detail.REASONS)
        .forEach(output::error);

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
    elections.warn(DecisionText.beforeRestarts(decisions, snapshot));
    report.heldBack(awaited);
    if (!mode.changesLeaders()) {
      elections.warn(
          WarningText.sentences(plan(snapshot, decisions).elections(), snapshot, copied));
    }
    request
        .files()
        .saveSnapshot(
            new SnapshotFile.Saved(snapshot, recovery, advice.unsaved()), advice.nodes(), output);
    if (writesPlan) {
      RecoveryPlan plan = plan(snapshot, decisions);
      Map<TopicPartition, Decision> byId = new HashMap<>();
      decisions.forEach(decision -> byId.put(decision.id(), decision));
      Predicate<PlannedElection> within =
          election ->
              options.maxLoss().stream()
                  .allMatch(limit ->
                      election.losesAtMost(
                          limit, Objects.requireNonNull(byId.get(election.id())), copied));
      elections.leaveOut(plan.elections().stream().filter(within.negate()).toList(), byId);
      return Optional.of(
          plan.with(plan.elections().stream().filter(within).toList())
              .explained(decisions, snapshot.takenAt()));
    }
    return Optional.empty();
  }

  /** Partitions of the input that the snapshot does not have. */
  private void missing(ClusterSnapshot snapshot) {
    Set<TopicPartition> missing = new TreeSet<>(targets.listed().orElse(Set.of()));
    snapshot.partitions().forEach(partition -> missing.remove(partition.id()));
    for (TopicPartition id : missing) {
      elections.failed();
      String sentence = StatusText.missing(id.toString(), request.snapshotFile().isEmpty());
      report.missing(id, sentence);
      output.error(sentence);
    }
  }

  private RecoveryPlan plan(ClusterSnapshot snapshot, List<Decision> decisions) {
    return ElectionOperation.plan(snapshot, decisions, lost, Map.of(), Map.of());
  }

  private void change(
      ElectionBasis basis, List<Decision> decisions, BrokerWait held, Runnable printSnapshot)
      throws InterruptedException {
    RecoveryContext context = basis.context();
    ClusterSnapshot snapshot = basis.snapshot();
    if (mode.elects()) {
      BackgroundTask<ElectionOperation> proposed =
          new BackgroundTask<>(
              "propose",
              () -> {
                ElectionOperation made =
                    ElectionOperation.propose(
                            context,
                            plan(snapshot, decisions),
                            snapshot,
                            decisions,
                            options.maxLoss(),
                            held)
                        .reviewed(basis.choices());
                var unused = made.withClients();
                return made;
              });
      printSnapshot.run();
      var unused = basis.record(/* reviewed= */ false);
      ElectionOperation operation = proposed.get();
      elections.record(basis);
      ElectionProposal proposal = operation.proposal();
      if (!proposal.plan().elections().isEmpty() && (options.dryRun() || !options.yes())) {
        output.table(new ProposalText(proposal, basis.advice()).table());
      }
      elections.run(basis, operation, held);
    } else {
      printSnapshot.run();
      elections.record(basis);
    }
    if (mode.recreates() && !environment.stop().requested()) {
      EmptyReplicasOperation empty =
          EmptyReplicasOperation.propose(context, snapshot, decisions, lost, Map.of());
      ElectionProposal proposal = empty.withClients();
      if (proposal.partitions().isEmpty()) {
        output.line(StatusText.NOTHING_TO_RECREATE);
      } else {
        output.table(new ProposalText(proposal, basis.advice()).table());
      }
      elections.run(basis, empty, BrokerWait.NONE);
    }
  }

  /** The partitions that {@code --wait} holds back. */
  private Set<TopicPartition> awaited(
      List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    return request.waitLimit().isEmpty() ? Set.of() : BrokerWait.worthwhile(decisions, recovery);
  }

  private void writePlan(RecoveryPlan plan) {
    elections.hasPlan();
    request
        .files()
        .writePlan(plan, connection.withAllSources(options.journal()), environment, output, report);
  }
}
