package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What starting a stopped node would do to records and to other nodes.
 *
 * @param risks the worst first
 * @param unsaved what its start would remove from its own logs, or from those of its followers
 * @param offline the partitions of the node that had no leader when this was decided
 * @param live the brokers that were live then; none if that is not known
 */
public record StartVerdict(
    List<StartRisk> risks, List<LogTail> unsaved, Set<TopicPartition> offline, Set<Integer> live) {
  /** A start is advised despite these risks, and names them. */
  private static final Set<StartRisk.Kind> BEARABLE =
      Set.of(
          StartRisk.Kind.REPLICAS_UNREAD,
          StartRisk.Kind.JOURNAL_UNREAD,
          StartRisk.Kind.MAY_FILL_HOLE,
          StartRisk.Kind.ELECTS_HOLED_BROKER,
          StartRisk.Kind.UNUSUAL_LOG,
          StartRisk.Kind.SEGMENTS_NOT_VERIFIED);

  /** The best first. */
  public enum Kind {
    /** The disk was read, and a start removes no record and harms no other node. */
    SAFE,
    /** Evidence is missing. */
    UNKNOWN,
    /** The node would remove records that are not saved yet. */
    SAVE_FIRST,
    /** Other replicas would truncate to it, it would harm the quorum, or it is not repaired. */
    KEEP_DOWN
  }

  public StartVerdict {
    risks = risks.stream().sorted(Comparator.comparing(StartRisk::kind)).toList();
    unsaved = List.copyOf(unsaved);
    offline = Set.copyOf(offline);
  }

  public static StartVerdict of(StartRisk.Kind kind, String detail) {
    return new StartVerdict(List.of(StartRisk.of(kind, detail)), List.of(), Set.of(), Set.of());
  }

  /** What {@link #offline} would be for a verdict on this node now. */
  public static Set<TopicPartition> offlineOn(int node, Collection<PartitionState> partitions) {
    Set<TopicPartition> ids = new HashSet<>();
    for (PartitionState partition : partitions) {
      if (partition.offline() && partition.replica(node).isPresent()) {
        ids.add(partition.id());
      }
    }
    return ids;
  }

  public Kind kind() {
    Kind worst = unsaved.isEmpty() ? Kind.SAFE : Kind.SAVE_FIRST;
    for (StartRisk risk : risks) {
      if (risk.kind().verdict().compareTo(worst) > 0) {
        worst = risk.kind().verdict();
      }
    }
    return worst;
  }

  /**
   * Whether the start is the next step: it is safe, or all that can be read is saved and only a
   * risk is left that waiting does not remove.
   */
  public boolean startable() {
    return unsaved.isEmpty() && obstacles().isEmpty();
  }

  /** The risks that keep a start from being the next step. */
  public List<StartRisk> obstacles() {
    return risks.stream()
        .filter(risk -> risk.kind().verdict() != Kind.SAFE && !BEARABLE.contains(risk.kind()))
        .toList();
  }

  /** Brokers that were declared lost are neither read nor started first. */
  public StartVerdict withLost(Set<Integer> lost) {
    Set<StartRisk.Kind> aboutPeers =
        Set.of(
            StartRisk.Kind.BETTER_LOG_STOPPED,
            StartRisk.Kind.REPLICAS_UNREAD,
            StartRisk.Kind.HOLE_BESIDE_UNREAD,
            StartRisk.Kind.EMPTIED_AWAITS_LEADER,
            StartRisk.Kind.COMPACTED_AWAITS_LEADER,
            StartRisk.Kind.DIVERGED_AWAITS_LEADER,
            StartRisk.Kind.OTHERS_ARE_NEWER);
    List<StartRisk> left = new ArrayList<>(risks);
    left.removeIf(risk -> aboutPeers.contains(risk.kind()) && lost.containsAll(risk.brokers()));
    return new StartVerdict(left, unsaved, offline, live);
  }

  public boolean has(StartRisk.Kind kind) {
    return risks.stream().anyMatch(risk -> risk.kind() == kind);
  }

  public Optional<StartRisk> risk(StartRisk.Kind kind) {
    return risks.stream().filter(risk -> risk.kind() == kind).findFirst();
  }

  /** Returns the partitions of which the node has more than their leaders, or would keep less. */
  public Set<TopicPartition> differing() {
    Set<TopicPartition> ids = new HashSet<>();
    unsaved.forEach(tail -> ids.add(tail.id()));
    risk(StartRisk.Kind.INCOMPLETE_FOLLOWER).ifPresent(risk -> ids.addAll(risk.partitions()));
    return ids;
  }

  public StartVerdict with(List<StartRisk> more) {
    if (risks.isEmpty()) {
      return new StartVerdict(more, unsaved, offline, live);
    }
    Set<StartRisk> all = new LinkedHashSet<>(risks);
    all.addAll(more);
    return new StartVerdict(List.copyOf(all), unsaved, offline, live);
  }

  public StartVerdict without(StartRisk.Kind kind) {
    return new StartVerdict(
        risks.stream().filter(risk -> risk.kind() != kind).toList(), unsaved, offline, live);
  }

  /** Whether all its unsaved records are uncommitted writes that a later leader has replaced. */
  public boolean onlyUncommitted() {
    Set<TopicPartition> ids =
        Set.copyOf(
            risk(StartRisk.Kind.DROPS_UNCOMMITTED).map(StartRisk::partitions).orElse(List.of()));
    return !unsaved.isEmpty() && unsaved.stream().allMatch(tail -> ids.contains(tail.id()));
  }

  /**
   * Takes no unsaved record of these partitions for uncommitted, whatever their topics allow now.
   */
  public StartVerdict afterUncleanElections(Set<TopicPartition> ids) {
    return unsaved.stream().anyMatch(tail -> ids.contains(tail.id()))
        ? without(StartRisk.Kind.DROPS_UNCOMMITTED)
        : this;
  }

  /**
   * Leaves out what held only while partitions had no leader. The node's start no longer decides
   * which log they keep, so other brokers' records are not at stake.
   */
  public StartVerdict afterElections(int node, Set<TopicPartition> stillOffline) {
    Set<TopicPartition> led = new HashSet<>(offline);
    led.removeAll(stillOffline);
    List<LogTail> tails = new ArrayList<>(unsaved);
    tails.removeIf(tail -> tail.broker() != node && led.contains(tail.id()));
    List<StartRisk> left = new ArrayList<>(risks);
    left.removeIf(
        risk -> risk.kind() == StartRisk.Kind.NOT_IN_SYNC && led.containsAll(risk.partitions()));
    return new StartVerdict(left, tails, offline, live);
  }

  public StartVerdict withUnsaved(List<LogTail> tails) {
    return new StartVerdict(risks, tails, offline, live);
  }

  /** Only what a start would harm. */
  public StartVerdict warnings() {
    List<StartRisk> harms = new ArrayList<>(risks);
    harms.removeIf(risk ->
        risk.kind().verdict() != Kind.KEEP_DOWN || risk.kind() == StartRisk.Kind.NOT_REPAIRED);
    return new StartVerdict(harms, unsaved, offline, live);
  }

  /** Returns this verdict for a node that was started already. */
  public StartVerdict whileRunning() {
    if (obstacles().stream().anyMatch(risk -> risk.kind().verdict() == Kind.UNKNOWN)) {
      return warnings();
    }
    return without(StartRisk.Kind.NOT_REPAIRED)
        .without(StartRisk.Kind.OTHERS_ARE_NEWER)
        .with(List.of(StartRisk.of(StartRisk.Kind.COMPARED_WHILE_RUNNING, "")));
  }

  /** Returns {@link #whileRunning} with the risk that tells of the process. */
  public StartVerdict onceStarted() {
    return has(StartRisk.Kind.RUNNING)
        ? this
        : whileRunning().with(List.of(StartRisk.of(StartRisk.Kind.RUNNING, "")));
  }

  /**
   * Whether a later verdict is about the same state of the cluster, and names no harm that this one
   * lacks.
   */
  public boolean covers(StartVerdict later) {
    return offline.equals(later.offline)
        && live.equals(later.live)
        && Set.copyOf(unsaved).containsAll(later.unsaved)
        && risks.containsAll(later.warnings().risks);
  }

  /** Whether the disk has a fault that keeps the node from starting. */
  public boolean unrepaired() {
    return has(StartRisk.Kind.NOT_REPAIRED);
  }

  /** What is left if the node starts as a controller only. */
  public StartVerdict ofController() {
    Set<StartRisk.Kind> kept =
        Set.of(
            StartRisk.Kind.NOT_REPAIRED,
            StartRisk.Kind.HARMS_QUORUM,
            StartRisk.Kind.DISK_NOT_READ,
            StartRisk.Kind.DIRECTORIES_UNCONFIRMED);
    return new StartVerdict(
        risks.stream().filter(risk -> kept.contains(risk.kind())).toList(),
        List.of(),
        Set.of(),
        Set.of());
  }

  /** Returns what the node's present process can do: one that runs no broker truncates nothing. */
  public StartVerdict ofProcess() {
    return has(StartRisk.Kind.CONTROLLER_ONLY) ? ofController() : this;
  }

  /** Whether a start would lose records or harm other nodes, apart from any fault of its disk. */
  public boolean harmful() {
    return without(StartRisk.Kind.NOT_REPAIRED).kind().compareTo(Kind.SAVE_FIRST) >= 0;
  }

  /** Whether it would be {@link #startable}, and only a cluster to compare it with is missing. */
  public boolean onlyUncompared() {
    return has(StartRisk.Kind.NO_CLUSTER) && without(StartRisk.Kind.NO_CLUSTER).startable();
  }

  /** Whether the controllers were seen to lack a part of the node's metadata log. */
  public boolean hasMetadataGap() {
    return risks.stream()
        .anyMatch(
            risk -> risk.kind() == StartRisk.Kind.METADATA_OLDER && risk.partitions().isEmpty());
  }

  /** Whether a start that is under way has to be ended. */
  public boolean needsStop() {
    StartVerdict process = ofProcess();
    return process.harmful()
        || process.has(StartRisk.Kind.ELECTED_UNREAD)
        || has(StartRisk.Kind.STUCK);
  }

  /** Whether a start may go on once unclean elections are turned off. */
  public boolean onlyNeedsSetting() {
    return has(StartRisk.Kind.STALE_LEADER) && !without(StartRisk.Kind.STALE_LEADER).needsStop();
  }
}
