package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.BrokerSite;
import dev.kafkarecovery.node.disk.DiskCheck;
import dev.kafkarecovery.node.disk.MetadataEpochs;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.NodeLayout;
import dev.kafkarecovery.node.log.BrokerRun;
import dev.kafkarecovery.node.log.DiskTrouble;
import dev.kafkarecovery.node.log.LogFeed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads one node's disk again and again, and diagnoses it. Its methods block. */
final class DiskInspection {
  private static final StartVerdict NOT_JUDGED = StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, "");

  private static final Duration WHOLE_INTERVAL = Duration.ofMinutes(1);

  private final int node;
  private final BrokerDisks disks;
  private final StartInspector.Clusters clusters;
  private final LiveMetadata live;
  private final LastComparison comparison = new LastComparison();
  private Optional<NodeDisk> last = Optional.empty();
  private Optional<Deadline> readWhole = Optional.empty();

  /** The verdict on a start when the disk was last judged. */
  private StartVerdict judged = NOT_JUDGED;

  /** Stays while the disk does, so that the undo on the screen fits a script that was copied. */
  private String suffix = "";

  /**
   * What the node's log contributes.
   *
   * @param stuckOn see {@link BrokerRun#stuckOn}
   * @param directories the log directories that it last named; may be empty
   * @param owner see {@link LogFeed#owner}
   */
  record FromLog(
      List<StartFault> faults,
      Set<Cause> stuckOn,
      List<String> directories,
      OptionalLong owner,
      OptionalLong containerUser,
      DiskTrouble trouble) {
    static final FromLog NOTHING =
        new FromLog(
            List.of(),
            Set.of(),
            List.of(),
            OptionalLong.empty(),
            OptionalLong.empty(),
            DiskTrouble.NONE);
  }

  DiskInspection(int node, BrokerDisks disks, StartInspector.Clusters clusters, LiveMetadata live) {
    this.node = node;
    this.disks = disks;
    this.clusters = clusters;
    this.live = live;
  }

  /**
   * Lists the directories and reads their small files.
   *
   * @param loading whether the broker has begun to load its logs
   */
  NodeDisk read(BrokerSite site, FromLog log, boolean loading) throws IOException {
    comparison.dropExpired();
    // A running node's metadata log grows, and would be read in full each time.
    if (!loading
        && last.isPresent()
        && last.get().running()
        && last.get().metadata().isPresent()
        && readWhole.filter(next -> !next.passed()).isPresent()
        && DiskCheck.running(site.host(), last.get().layout().directories())) {
      return last.get();
    }
    readWhole = Optional.of(Deadline.after(WHOLE_INTERVAL));
    NodeLayout layout =
        NodeLayout.of(site, node, log.directories().stream().map(Path::of).toList());
    NodeDisk now =
        NodeDisk.read(site.host(), node, layout, last, disks, /* withMetadata= */ !loading);
    if (last.isPresent() && !loading && !now.running() && now.differsFrom(last.get())) {
      disks.reload(node);
      suffix = "";
    }
    if (now.running() && last.isPresent() && !last.get().running()) {
      disks.started(node);
    }
    last = Optional.of(now);
    return now;
  }

  /**
   * The files of a running node change, so their faults count only where they confirm what its
   * start is stuck on. Kafka retries a wrong cluster ID for a minute, and then is often restarted
   * at once.
   */
  private Diagnosis confirmStuck(NodeDisk disk, FromLog log)
      throws IOException, InterruptedException {
    if (log.stuckOn().stream().anyMatch(cause -> cause.probe().isPresent())) {
      Diagnosis found = diagnose(disk, log);
      if (found.faults().stream().map(Causes::of).anyMatch(log.stuckOn()::contains)) {
        return disk.running() ? found.whileRunning() : found;
      }
    }
    return Diagnosis.ofRunning(log.faults());
  }

  /**
   * A supervisor may have started the node, and it can still be stopped, so it gets the verdict of
   * a stopped one. Once it serves, its logs change, and the last verdict stands.
   *
   * @param loading whether it has begun to load its logs, and so is past the faults of a start
   */
  Diagnosis diagnoseRunning(NodeDisk disk, FromLog log, boolean loading)
      throws IOException, InterruptedException {
    if (!disk.serves()) {
      var unused = diagnose(disk, log, loading);
    }
    StartVerdict verdict = judged.onceStarted();
    Diagnosis found = loading ? Diagnosis.ofRunning(log.faults()) : confirmStuck(disk, log);
    return found.with(
        runsNoBroker(disk)
            ? verdict.with(List.of(StartRisk.of(StartRisk.Kind.CONTROLLER_ONLY, "")))
            : verdict);
  }

  /** Reads a controller's configuration again, since a quick restart can make it a broker. */
  private boolean runsNoBroker(NodeDisk disk) {
    return disk.running()
        && disk.layout().configured()
        && disk.layout()
            .config()
            .filter(config -> !config.broker())
            .flatMap(config -> NodeConfig.read(disk.host(), config.file()))
            .filter(config -> !config.broker() && config.nodeId().equals(Optional.of(node)))
            .isPresent();
  }

  /**
   * For a pod that runs again after repeated failures. Its files may change, so they only confirm
   * or clear the faults of its last run. A confirmed one gets its remedy, whose script holds the
   * pod and checks the files before it changes any.
   */
  Diagnosis diagnoseCrashLoop(NodeDisk disk, FromLog log) throws IOException, InterruptedException {
    Diagnosis found = diagnose(disk, log);
    List<StartFault> standing =
        found.faults().stream()
            .filter(fault -> !fault.logLine().isEmpty() || log.faults().contains(fault))
            .toList();
    boolean confirmed =
        found.remedy().isPresent()
            && standing.stream().anyMatch(fault -> Causes.of(fault).probe().isPresent());

    return new Diagnosis(
            log.faults(),
            confirmed ? found.faults() : standing,
            found.notes(),
            Optional.of(StartVerdict.of(StartRisk.Kind.RUNNING, "")),
            confirmed ? found.remedy() : Optional.empty())
        .with(judged.warnings());
  }

  /** For a node whose disk was not read. */
  Diagnosis diagnoseUnread(FromLog log, List<String> notes) throws InterruptedException {
    Diagnosis found = Diagnosis.ofLog(log.faults(), notes);
    if (log.faults().stream().noneMatch(Causes::needsController)) {
      return found;
    }
    Optional<Cluster> cluster = open(() -> BrokerDisks.none());
    try {
      boolean active = cluster.isPresent() && ClusterLookup.hasController(cluster.get());
      return active ? found.withActiveController() : found;
    } finally {
      cluster.ifPresent(Cluster::close);
    }
  }

  /** For a pod whose claims were searched, and have no log directory of its node. */
  Diagnosis diagnoseEmptyClaims(FromLog log) throws InterruptedException {
    Optional<Set<TopicPartition>> offline = Optional.empty();
    Optional<Cluster> cluster = open(() -> BrokerDisks.none());
    try {
      if (cluster.isPresent()) {
        offline = ClusterLookup.offlineOn(cluster.get(), node);
      }
    } finally {
      cluster.ifPresent(Cluster::close);
    }
    List<StartRisk> risks =
        new ArrayList<>(
            List.of(
                StartRisk.of(
                    StartRisk.Kind.DISK_NOT_READ,
                    "its claims have no log directory of this broker")));
    if (offline.filter(Set::isEmpty).isEmpty()) {
      risks.add(StartRisk.of(StartRisk.Kind.CLAIMS_EMPTY, ""));
    }
    StartVerdict verdict = new StartVerdict(risks, List.of(), offline.orElse(Set.of()), Set.of());
    judged = verdict;
    return new Diagnosis(
        log.faults(), log.faults(), List.of(), Optional.of(verdict), Optional.empty());
  }

  /** Compares the disk with the cluster, and rehearses the remedies. */
  Diagnosis diagnose(NodeDisk disk, FromLog log) throws IOException, InterruptedException {
    return diagnose(disk, log, /* loading= */ false);
  }

  /**
   * The last verdict stands if the broker begins to serve during the comparison. What it has copied
   * or accepted since the other logs were read would count as unsaved.
   */
  private Diagnosis diagnose(NodeDisk disk, FromLog log, boolean loading)
      throws IOException, InterruptedException {
    if (log.trouble() == DiskTrouble.IO_ERROR) {
      disk.forgetSegments();
    } else if (log.trouble() == DiskTrouble.DAMAGE) {
      disk.suspectDamage();
    }
    Optional<Cluster> cluster = open(() -> disks.with(List.of(disk)));
    try {
      Optional<ClusterView> view =
          cluster.isPresent() ? ClusterLookup.of(cluster.get(), disk) : Optional.empty();
      if (view.flatMap(seen -> seen.snapshot().broker(node)).filter(Broker::serving).isPresent()) {
        judged = NOT_JUDGED;
        return Diagnosis.ofRunning(List.of());
      }
      Set<Cause> logged = log.faults().stream().map(Causes::of).collect(Collectors.toSet());
      if (suffix.isEmpty()) {
        suffix = ProbeInput.suffix(disk.host().now());
      }
      ProbeInput evidence = new ProbeInput(disk, view, logged, ownerOnHost(disk, log), suffix);
      if (loading) {
        StartVerdict compared = DiskVerdict.ofPartitions(evidence);
        if (!disk.servedSinceListed()) {
          judged = comparison.update(compared, Ticker.SYSTEM);
        }
        return Diagnosis.ofRunning(log.faults());
      }
      Diagnosis found = Diagnosis.of(evidence.withGap(metadataGap(disk, view)), log.faults());
      if (disk.servedSinceListed()) {
        return Diagnosis.ofRunning(log.faults()).with(judged.onceStarted());
      }
      judged = found.ifStarted();
      return found;
    } finally {
      cluster.ifPresent(Cluster::close);
    }
  }

  private Optional<MetadataGap> metadataGap(NodeDisk disk, Optional<ClusterView> view)
      throws InterruptedException {
    Optional<MetadataRecords> own = MetadataAge.intactLog(disk).filter(any -> !disk.running());
    MetadataEpochs epochs =
        view.isPresent() && own.isPresent()
            ? live.epochs(view.get().snapshot())
            : MetadataEpochs.UNKNOWN;
    Optional<MetadataGap> gap =
        MetadataComparison.gap(disk, view, epochs, disks.proofs().metadataGaps());
    if (gap.isEmpty() && view.isEmpty() && own.isPresent()) {
      return MetadataComparison.withoutCluster(disk, own.get(), live.ofControllers());
    }
    return gap;
  }

  /** A log on this machine may be a copy, unless the directories that it names are here too. */
  private static OptionalLong ownerOnHost(NodeDisk disk, FromLog log) throws IOException {
    // Outside a container, that user can have another ID.
    if (log.containerUser().isPresent() && disk.host().mounts().temporary()) {
      return log.containerUser();
    }
    for (StartFault fault : log.faults()) {
      if (!fault.path().isEmpty() && disk.contains(Path.of(fault.path()))) {
        return log.owner();
      }
    }
    return disk.host().remote() ? log.owner() : OptionalLong.empty();
  }

  /** Asking a cluster that has never answered would only delay what the disk shows. */
  private Optional<Cluster> open(Supplier<BrokerDisks> view) {
    try {
      return disks.clusterId().isEmpty() ? Optional.empty() : clusters.open(view.get());
    } catch (ClusterException e) {
      return Optional.empty();
    }
  }
}
