package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The one decision about starting a stopped node. Every "start it" is worded from this value.
 *
 * @param verdict on a start as things are
 * @param rehearsed the verdict on a start after the remedy; empty if there is no remedy
 * @param remedy present only if its rehearsal allows it to be printed
 * @param faulty something has to be repaired before it starts
 * @param pod the name of its pod, which Kubernetes starts whatever is advised
 */
public record StartAdvice(
    int node,
    StartVerdict verdict,
    Optional<StartVerdict> rehearsed,
    Optional<Remedy> remedy,
    boolean faulty,
    Optional<String> pod) {
  /** Without a pod. */
  public StartAdvice(
      int node,
      StartVerdict verdict,
      Optional<StartVerdict> rehearsed,
      Optional<Remedy> remedy,
      boolean faulty) {
    this(node, verdict, rehearsed, remedy, faulty, Optional.empty());
  }

  /** What comes first for a node, the worst last. */
  public enum Step {
    START,
    /** The verdict is unknown, and {@link StartVerdict#startable}. */
    START_AT_RISK,
    /** The verdict is unknown for another reason. */
    CHECK,
    REPAIR,
    SAVE,
    KEEP_DOWN
  }

  /** For each node that is down in the snapshot, or that a source tells of. */
  public static Map<Integer, StartAdvice> of(
      Optional<ClusterSnapshot> snapshot,
      Map<Integer, BrokerRecovery> recovery,
      UnsavedRecords unsaved) {
    Set<Integer> nodes = new TreeSet<>(recovery.keySet());
    if (snapshot.isPresent()) {
      snapshot.get().brokers().forEach(broker -> nodes.remove(broker.id()));
      snapshot.get().down().forEach(broker -> nodes.add(broker.id()));
    }
    Map<Integer, StartAdvice> advice = new TreeMap<>();
    for (int node : nodes) {
      BrokerRecovery known = recovery.get(node);
      BrokerStart start = known == null ? BrokerStart.NONE : known.start();
      advice.put(node, of(node, snapshot, start, unsaved));
    }
    return advice;
  }

  private static StartAdvice of(
      int node, Optional<ClusterSnapshot> snapshot, BrokerStart start, UnsavedRecords unsaved) {
    StartVerdict verdict;
    boolean running = start.running();
    if (start.verdict().isPresent() && !running) {
      verdict = unsaved.apply(node, start.verdict().get());
    } else {
      StartRisk.Kind missing =
          start.pending() ? StartRisk.Kind.BEING_READ : StartRisk.Kind.DISK_NOT_READ;
      missing = running ? StartRisk.Kind.RUNNING : missing;
      verdict = running ? start.verdict().get() : StartVerdict.of(missing, "");
      List<LogTail> seen = verdict.unsaved();
      if (snapshot.isPresent()) {
        verdict = StartRisks.of(node, snapshot.get(), Map.of()).with(verdict.risks());
      }
      // A snapshot does not say whether its tails are saved, so only the journalled ones count.
      verdict = unsaved.apply(node, verdict.withUnsaved(seen));
    }

    // With a reader, the start of a pod follows a verdict on its disk.
    boolean startsUnread =
        start.pod().filter(pod -> !pod.runs() || pod.reader().isEmpty()).isPresent();
    boolean notCompared = verdict.has(StartRisk.Kind.DISK_NOT_READ) || running;
    if (startsUnread && notCompared && unsaved.unread().contains(node)) {
      verdict = verdict.with(List.of(StartRisk.of(StartRisk.Kind.ELECTED_UNREAD, "")));
    }
    Optional<Remedy> remedy =
        start.remedy().map(one -> one.withAfter(unsaved.apply(node, one.after())));
    return new StartAdvice(
        node,
        verdict,
        remedy.map(Remedy::after),
        remedy.filter(StartAdvice::harmless),
        !start.faults().isEmpty() || remedy.isPresent(),
        start.pod().map(NodePod::name));
  }

  /**
   * Without a cluster no start can be shown to be safe, and the remedy may be the only way to get
   * one. It is then enough that the disk alone shows no risk.
   */
  private static boolean harmless(Remedy remedy) {
    return remedy.after().without(StartRisk.Kind.NO_CLUSTER).startable();
  }

  /** The verdict that tells the operator what to do: the one after the remedy, if there is one. */
  public StartVerdict outcome() {
    return rehearsed.orElse(verdict);
  }

  public Step step() {
    Step unknown = outcome().startable() ? Step.START_AT_RISK : Step.CHECK;
    return switch (outcome().without(StartRisk.Kind.NOT_REPAIRED).kind()) {
      case KEEP_DOWN -> Step.KEEP_DOWN;
      case SAVE_FIRST -> Step.SAVE;
      case UNKNOWN -> faulty ? Step.REPAIR : unknown;
      case SAFE -> faulty ? Step.REPAIR : Step.START;
    };
  }

  /** See {@link StartVerdict#withLost}. */
  public static Map<Integer, StartAdvice> withLost(
      Map<Integer, StartAdvice> advice, Set<Integer> lost) {
    Map<Integer, StartAdvice> informed = new TreeMap<>();
    for (StartAdvice node : advice.values()) {
      informed.put(
          node.node,
          new StartAdvice(
              node.node,
              node.verdict.withLost(lost),
              node.rehearsed.map(after -> after.withLost(lost)),
              node.remedy.map(remedy -> remedy.withAfter(remedy.after().withLost(lost))),
              node.faulty,
              node.pod));
    }
    return informed;
  }

  /** Nobody is told to start a lost broker. A warning or a remedy for one stays. */
  public static Map<Integer, StartAdvice> withoutLost(
      Map<Integer, StartAdvice> advice, Set<Integer> lost) {
    Map<Integer, StartAdvice> kept = withLost(advice, lost);
    kept.values()
        .removeIf(one -> lost.contains(one.node()) && one.step().compareTo(Step.REPAIR) < 0);
    return kept;
  }

  /** The step of each node. */
  public static Map<Integer, Step> steps(Map<Integer, StartAdvice> advice) {
    Map<Integer, Step> steps = new TreeMap<>();
    advice.forEach((node, one) -> steps.put(node, one.step()));
    return steps;
  }

  /**
   * The same, unless the node's partitions have gained or lost leaders since its disk was compared.
   *
   * @param offline all partitions of the cluster that have no leader now
   */
  public StartAdvice asOf(Collection<PartitionState> offline) {
    Set<TopicPartition> now = StartVerdict.offlineOn(node, offline);
    if (now.equals(verdict.offline()) || verdict.has(StartRisk.Kind.NO_CLUSTER)) {
      return this;
    }
    List<StartRisk> stale = List.of(StartRisk.of(StartRisk.Kind.BEING_READ, ""));
    return new StartAdvice(
        node,
        verdict.with(stale),
        rehearsed.map(one -> one.with(stale)),
        Optional.empty(),
        faulty,
        pod);
  }
}
