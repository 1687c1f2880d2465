package dev.kafkarecovery.advice;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.quorum.DifferingLogs;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.kubernetes.Pods;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.RecoveryWatch;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.RememberedDisks;
import dev.kafkarecovery.operation.RestartVerdicts;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.operation.UnsavedCheck;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.store.SnapshotFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the sources, and keeps the latest of each. What it has not read is unknown.
 *
 * <p>A command reads them one after the other. In the console each has its own thread, so that a
 * slow source delays no other. The {@code read} methods and {@link #check} block.
 */
public final class Collector {
  /**
   * The silence that ends a snapshot or a node's first reading: a shell may take its time to fail.
   */
  public static final Duration READ_LIMIT = Duration.ofSeconds(25);

  private static final Duration LOG_LIMIT = Duration.ofSeconds(10);
  private static final Duration ESTIMATE_LIMIT = Duration.ofSeconds(12);

  /** How long to wait for the nodes that do not serve. */
  public enum Patience {
    FIRST_ANSWER,
    VERDICTS,
    /** Also until the time that starting brokers need is known. */
    ESTIMATES
  }

  /** How thorough a check is; see {@link ClusterCheck}. */
  public enum Scope {
    ONCE,
    CONFIRMED,
    WATCHED;

    /** That of the check which a review of this repair rests on. */
    public static Scope of(RepairRequest request) {
      return request.needsWatchedFollowers() ? WATCHED : CONFIRMED;
    }
  }

  private final BrokerDisks disks;
  private final NamedSources named;
  private volatile ErrorLog errorLog = ErrorLog.NONE;
  private volatile @Nullable RecoveryContext context;
  private volatile @Nullable ClusterCheck check;
  private volatile Observed<ClusterSnapshot> cluster = notRead();
  private volatile Observed<StoppedCluster> stopped = notRead();
  private volatile Map<Integer, BrokerRecovery> nodes = Map.of();
  private volatile Observed<JournalState> journals = notRead();

  private final ComparedVerdicts compared = new ComparedVerdicts();
  private final Map<Integer, BrokerStart> withoutDisk = new ConcurrentHashMap<>();

  private volatile Observed<Findings> findings = notRead();
  private volatile Map<Integer, StartVerdict> restarts = Map.of();
  private volatile boolean remoteSegmentsOpen;

  private volatile boolean recordsMissing;
  private volatile boolean verdictsAwaited;

  public Collector(BrokerDisks disks) {
    this(disks, NamedSources.NONE);
  }

  public Collector(BrokerDisks disks, NamedSources named) {
    this.disks = disks;
    this.named = named;
  }

  private static <T> Observed<T> notRead() {
    return Observed.unknown(Reason.NOT_REQUESTED, "");
  }

  public Evidence evidence() {
    List<NodePod> pods = disks.pods().map(Pods::all).orElse(List.of());
    Map<Integer, BrokerRecovery> latest =
        context == null ? nodes : compared.shown(nodes, context().cluster().ticker());
    Observed<Findings> found = findings;
    SourceList sources = new SourceList(disks, named, withoutDisk);
    cluster.asOptional().ifPresent(sources::addCluster);
    found.asOptional().ifPresent(sources::addSearches);
    for (Broker node : stoppedNodes()) {
      sources.addNode(node.id(), latest.get(node.id()), verdictsAwaited);
    }
    return new Evidence(
        cluster,
        stopped,
        latest,
        journals,
        found,
        context == null ? Map.of() : context().cluster().topicPolicies(),
        remoteSegmentsOpen,
        recordsMissing,
        sources.readings(),
        pods,
        disks.current());
  }

  /**
   * Turns to the cluster that has answered; false if it is the same as before.
   *
   * @param logs read only for a live broker that is seen to fail
   */
  public boolean connect(RecoveryContext answered, ErrorLog logs) {
    if (answered.equals(context)) {
      return false;
    }
    context = answered;
    answered.log().lastSeen().share(disks.proofs(), answered.sources());
    errorLog = logs;
    check = newCheck();
    journals = notRead();
    findings = notRead();
    return true;
  }

  private RecoveryContext context() {
    return Objects.requireNonNull(context);
  }

  public ErrorLog errorLog() {
    return errorLog;
  }

  private ClusterCheck newCheck() {
    return new ClusterCheck(
        context(), () -> nodes, this::readFailedDirectories, this::compareWithJournals, errorLog);
  }

  private Map<Integer, StartVerdict> readFailedDirectories(ClusterHealth health)
      throws InterruptedException {
    restarts = new RestartVerdicts(context().cluster(), disks, LOG_LIMIT).read(health);
    return restarts;
  }

  /** Takes a snapshot that has the logs which were last seen. */
  public void take(ClusterSnapshot snapshot) {
    cluster = Observed.known(snapshot);
    disks.pods().ifPresent(pods -> pods.serving(Optional.of(snapshot.upIds())));
  }

  /** Takes a watch's latest readings; true if the journals have to be compared with them. */
  public boolean takeNodes(Map<Integer, BrokerRecovery> latest) {
    boolean otherRecords = !UnsavedCheck.atRisk(latest).equals(UnsavedCheck.atRisk(nodes));
    nodes = latest;
    return otherRecords && context != null;
  }

  public void take(SnapshotFile.Saved saved) {
    cluster = Observed.known(saved.cluster());
    nodes = saved.recovery();
    journals =
        Observed.known(
            new JournalState(Optional.empty(), saved.unsaved(), List.of(), Optional.empty()));
  }

  /** The cluster has stopped answering, so what was compared with it may no longer hold. */
  public void forgetCluster() {
    disks.pods().ifPresent(pods -> pods.serving(Optional.empty()));
    cluster = Observed.unknown(Reason.UNREACHABLE, "");
    findings = Observed.unknown(Reason.UNREACHABLE, "");
    stopped = notRead();
    nodes = Map.of();
    compared.take(nodes);
  }

  /** Reads the logs of all offline partitions. */
  public void readPartitions() throws InterruptedException {
    ClusterSnapshot seen = context().cluster().snapshot(Targets.ALL_OFFLINE, LOG_LIMIT);
    take(context().log().lastSeen().withLastSeen(seen, Targets.ALL_OFFLINE));
  }

  /** Reads what groups have committed in these partitions, without their replicas' transactions. */
  public AffectedClients readCommits(List<PartitionState> partitions) throws InterruptedException {
    List<PartitionState> withoutReplicas =
        partitions.stream().map(partition -> partition.withReplicas(List.of())).toList();
    return context().cluster().dependents(withoutReplicas, LOG_LIMIT);
  }

  /** The nodes that do not serve, as far as the cluster or the disks have been read. */
  public List<Broker> stoppedNodes() {
    Optional<ClusterSnapshot> seen = cluster.asOptional();
    if (seen.isEmpty()) {
      return stopped.asOptional().map(StoppedCluster::brokers).orElse(List.of());
    }
    List<Broker> down = new ArrayList<>(seen.get().down());
    // The metadata lists no dedicated controller, and no broker that was removed.
    for (int node : disks.nodes()) {
      if (seen.get().broker(node).isEmpty()) {
        down.add(Broker.unknown(node));
      }
    }
    return down;
  }

  /** Reads the logs, disks, gauges and pods of the {@link #stoppedNodes}. */
  public void readNodes(RecoveryWatch watch, Patience patience) throws InterruptedException {
    watch.watch(stoppedNodes());
    // While no broker answers, a silent source is asked again: a recovery makes it slow.
    boolean askAgain = !cluster.isKnown();
    var unused =
        watch.await(
            node ->
                (patience == Patience.FIRST_ANSWER && hasFiles(node.broker()))
                    || (!node.start().pending() && !(askAgain && silent(node))),
            READ_LIMIT);
    nodes =
        watch.awaitAll(node -> patience != Patience.ESTIMATES || estimated(node), ESTIMATE_LIMIT);
    verdictsAwaited = patience != Patience.FIRST_ANSWER;
  }

  private boolean hasFiles(int node) {
    return disks.hasSource(node) || named.logs().get().covers(node);
  }

  private static boolean silent(BrokerRecovery node) {
    return node.timeLeft().isUnknown(Reason.NOT_RESPONDING);
  }

  private static boolean estimated(BrokerRecovery node) {
    return node.comingBack() ? node.timeLeft().isKnown() || node.sourceFailed() : !silent(node);
  }

  /** Reads the journals, and records there what the disks show to be unsaved. */
  public IncidentHistory readJournals(Consumer<FileException> notJournalled) {
    IncidentHistory history = context().history();
    var unused = compareWithJournals(history, notJournalled);
    return history;
  }

  private synchronized UnsavedRecords compareWithJournals(
      IncidentHistory history, Consumer<FileException> notJournalled) {
    Path next = SalvageTarget.next(context().log(), history, named.salvageDirectory());
    UnsavedCheck comparison = new UnsavedCheck(context(), next);
    Map<Integer, BrokerRecovery> latest = nodes;
    UnsavedRecords unsaved = comparison.run(history, latest, restarts, notJournalled);
    journals =
        Observed.known(
            new JournalState(
                Optional.of(history),
                unsaved,
                context().log().unfinishedRuns(),
                Optional.of(next)));
    compared.take(latest);
    return unsaved;
  }

  /**
   * While no broker answers: reads the journals of the cluster that these disks belong to.
   *
   * @param writable whether the differing logs may be journalled for this cluster ID
   */
  public synchronized void readJournals(
      StoppedCluster found, JournalStore store, Predicate<String> writable) {
    String clusterId = found.differences().clusterId();
    IncidentLog log = new IncidentLog(store, clusterId);
    if (!clusterId.isEmpty() && (context == null || cluster.isUnknown(Reason.UNREACHABLE))) {
      if (writable.test(clusterId)) {
        new DifferingLogs(id -> log).journal(found.differences());
      }
      IncidentHistory history = log.history();
      Optional<Path> next = Optional.of(SalvageTarget.next(log, history, named.salvageDirectory()));
      UnsavedRecords unsaved =
          new UnsavedCheck(log, /* journalled= */ false, next, Optional.empty())
              .run(history, nodes, Map.of(), failure -> {});
      journals = Observed.known(new JournalState(Optional.of(history), unsaved, List.of(), next));
    }
    stopped = Observed.known(found.with(new DifferingLogs(id -> log).unsaved(found.differences())));
  }

  /** Runs the checks, which read the journals too. After a failure their findings are unknown. */
  public Findings check(Scope scope) throws InterruptedException {
    ClusterCheck current = Objects.requireNonNull(check);
    try {
      Findings found = run(current, scope);

      boolean anyTiered = !found.incident().salvage().tiered().isEmpty();
      boolean anySource = !nodes.isEmpty() || !found.searched().isEmpty();
      // The report of a large incident takes a while, so it is made only if a step depends on it.
      Optional<RecordTotals> net =
          anyTiered || anySource ? found.report().map(IncidentReport::net) : Optional.empty();
      remoteSegmentsOpen =
          ElectionCheck.segmentsUnlisted(found)
              || (anyTiered && net.filter(RecordTotals::needsRemoteCopy).isPresent());
      recordsMissing = net.filter(sum -> sum.unknown() || sum.lost() > 0).isPresent();
      findings = Observed.known(found);
      return found;
    } catch (RuntimeException e) {
      findings = Observed.unknown(Reason.FAILED, "");
      throw e;
    }
  }

  private static Findings run(ClusterCheck check, Scope scope) throws InterruptedException {
    return switch (scope) {
      case ONCE -> check.run();
      case CONFIRMED -> check.confirmed();
      case WATCHED -> check.watched();
    };
  }

  /**
   * Reads every source of a cluster that answers.
   *
   * @param watch null if no source tells of stopped nodes
   */
  public Findings readAll(@Nullable RecoveryWatch watch, Scope scope) throws InterruptedException {
    if (watch != null) {
      take(context().cluster().snapshot(Targets.of(Set.of()), READ_LIMIT));
      readNodes(watch, Patience.ESTIMATES);
    }
    // The check's own snapshot suffices, unless there are logs to compare.
    Findings found = check(scope);
    if (found.has(ReplicaCheck.OFFLINE)) {
      readPartitions();
    } else {
      take(context().log().lastSeen().brokers(found.health().cluster()));
    }
    return found;
  }

  /**
   * Proposes what a request asks for. Changes nothing.
   *
   * @param onDisks the partitions on supplied disks, whose records are salvaged before a move
   */
  public Repair propose(Findings found, RepairRequest request, Set<TopicPartition> onDisks)
      throws InterruptedException {
    return request.propose(new RepairInput(context(), found, newCheck(), onDisks));
  }

  /**
   * The brokers that the journals record as lost, unless they have served since or are starting.
   */
  public Set<Integer> declaredLost() {

    Optional<IncidentHistory> history = journals.asOptional().flatMap(JournalState::history);
    Optional<ClusterSnapshot> seen = cluster.asOptional();
    if (history.isEmpty() || seen.isEmpty()) {
      return new TreeSet<>();
    }
    return history.get().declarations(seen.get()).lostBrokers(seen.get(), nodes);
  }

  /**
   * Tests the declarations of earlier runs against the cluster, and returns the disks that still
   * count. Blocks.
   *
   * @param overtaken takes each broker whose declarations have ended
   */
  public List<Declarations.Disk> recall(Consumer<Integer> overtaken) throws InterruptedException {
    IncidentHistory history = context().history();
    if (!history.anyDeclaration()) {
      return List.of();
    }
    Map<TopicPartition, Integer> newOutages =
        new HashMap<>(context().cluster().offline(READ_LIMIT));
    newOutages.entrySet().removeIf(outage -> history.knows(outage.getKey(), outage.getValue()));
    ClusterSnapshot now = context().cluster().snapshot(Targets.of(newOutages.keySet()), LOG_LIMIT);
    context().endOvertakenDeclarations(history, now).forEach(overtaken);
    return history.declarations(now).disks(now);
  }

  /**
   * Journals these lost brokers and the local disks for later runs, as far as they are new. The
   * cluster and the journals must have been read.
   *
   * @throws FileException if the journal cannot be written
   */
  public void remember(Set<Integer> lost, RememberedDisks remembered) {
    ClusterSnapshot now = cluster.asOptional().orElseThrow();
    JournalState known = journals.asOptional().orElseThrow();
    Set<Integer> stopped = new TreeSet<>(known.unsaved().unread());
    stoppedNodes().forEach(node -> stopped.add(node.id()));
    stopped.removeAll(now.liveIds());
    Set<Integer> declared = new TreeSet<>(lost);
    declared.retainAll(stopped);
    Declarations earlier = known.history().orElseThrow().declarations(now);
    earlier.unended(now).forEach(old -> declared.remove(old.broker()));
    List<IncidentEvent> news = new ArrayList<>(IncidentEvent.Declared.lost(declared));
    Map<String, Integer> directories = disks.listing().localDirectories();
    directories.values().retainAll(stopped);
    news.addAll(remembered.news(directories, earlier.disks(now)));
    if (!news.isEmpty()) {
      // A declaration holds for the outages that are journalled with it.
      news.addAll(0, context().log().sightings(now.partitions()));
    }
    if (!news.isEmpty() || context().log().lastSeen().hasNewEvidence()) {
      context().remember(news, List.of());
    }
  }
}
