package dev.kafkarecovery.fake;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.store.SnapshotFile;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** What the advisor makes of a snapshot. */
public final class Advised {
  private Advised() {}

  public static Advice advice(
      ClusterSnapshot snapshot,
      Map<Integer, BrokerRecovery> nodes,
      UnsavedRecords unsaved,
      Set<Integer> lost) {
    Collector collector = new Collector(BrokerDisks.none());
    collector.take(new SnapshotFile.Saved(snapshot, nodes, unsaved));
    return Advisor.advise(collector.evidence(), OperatorChoices.ofLost(lost));
  }

  /** A decision for each partition, with the verdicts that the snapshot allows. */
  public static List<Decision> decide(Set<Integer> lost, ClusterSnapshot snapshot) {
    return advice(snapshot, Map.of(), UnsavedRecords.NONE, lost)
        .partitions()
        .decide(snapshot, lost);
  }

  /** For a cluster without other sources. */
  public static Collector collector(RecoveryContext context) {
    Collector collector = new Collector(BrokerDisks.none());
    collector.connect(context, ErrorLog.NONE);
    return collector;
  }

  /** A node whose disk was read. */
  public static BrokerRecovery node(
      int node, BrokerRecovery.State state, StartVerdict verdict, StartFault... faults) {
    BrokerStart start =
        new BrokerStart(
            List.of(faults),
            List.of(),
            Map.of(),
            List.of(),
            /* diskChecked= */ !verdict.has(StartRisk.Kind.DISK_NOT_READ),
            /* pending= */ false,
            Optional.of(verdict),
            Optional.empty(),
            Optional.empty());
    return new BrokerRecovery(
        node,
        state,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.FAILED, ""),
        0,
        "",
        start);
  }

  /** Of the recommended elections. */
  public static ElectionProposal proposal(Advice advice) {
    return proposal(advice, Optional.empty());
  }

  public static ElectionProposal proposal(Advice advice, Optional<Path> salvageDirectory) {
    ClusterSnapshot snapshot = advice.cluster().orElseThrow();
    Collection<Decision> decisions = advice.partitions().decisions().values();
    return ElectionOperation.proposal(
        ElectionOperation.plan(snapshot, decisions, advice.lost(), Map.of(), Map.of()),
        snapshot,
        decisions,
        OptionalLong.empty(),
        BrokerWait.NONE,
        salvageDirectory,
        Set.of());
  }
}
