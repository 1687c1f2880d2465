package dev.kafkarecovery.check.controller;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.store.FileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Finds the faults of the controllers, and journals when their quorum is lost and when it returns.
 */
public final class ControllerCheck implements Check {
  public static final FindingKind<BootstrapClusters.Described> DIFFERENT_CLUSTERS =
      new FindingKind<>(
          "DIFFERENT_CLUSTERS",
          Severity.UNKNOWN,
          Stage.CONTROLLER,
          cluster -> String.join(",", cluster.addresses()));
  public static final FindingKind<ClusterSnapshot> NO_CONTROLLER =
      new FindingKind<>(
          "NO_CONTROLLER", Severity.UNKNOWN, Stage.CONTROLLER, ClusterSnapshot::clusterId);
  public static final FindingKind<Broker> ZOOKEEPER_SUSPECTED =
      new FindingKind<>("ZOOKEEPER_SUSPECTED", Severity.UNKNOWN, Stage.CONTROLLER, Broker::id);
  public static final FindingKind<Integer> TOPICS_UNKNOWN =
      new FindingKind<>("TOPICS_UNKNOWN", Severity.UNKNOWN, Stage.CONTROLLER, node -> node);
  public static final FindingKind<Broker> REBUILD_UNFINISHED =
      new FindingKind<>("REBUILD_UNFINISHED", Severity.PENDING, Stage.CONTROLLER, Broker::id);
  public static final FindingKind<Controllers.Member> VOTERS_REPLACED =
      new FindingKind<>(
          "VOTERS_REPLACED", Severity.PENDING, Stage.SETTINGS, Controllers.Member::id);
  public static final FindingKind<Controllers.Member> VOTERS_MISSING =
      new FindingKind<>("VOTERS_MISSING", Severity.NOTICE, Stage.NOTICES, Controllers.Member::id);

  private final RecoveryContext context;

  public ControllerCheck(RecoveryContext context) {
    this.context = context;
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    compareBootstrapAddresses(evidence.health(), found);
    ClusterSnapshot cluster = evidence.health().cluster();
    if (cluster.has(MissingEvidence.Kind.CONTROLLER)) {
      found.add(NO_CONTROLLER, List.of(cluster), FindingAction.RESTORE_CONTROLLER);
    } else {
      found.add(ZOOKEEPER_SUSPECTED, cluster.silentInZooKeeper(), FindingAction.CHECK_ZOOKEEPER);
    }
    found.add(TOPICS_UNKNOWN, withUnknownTopics(evidence), FindingAction.COMPARE_METADATA);
    if (cluster.controllers().isPresent()) {
      List<Controllers.Member> replaced = cluster.controllers().get().replaced();
      List<Controllers.Member> missing = new ArrayList<>(cluster.controllers().get().missing());
      missing.removeAll(replaced);
      Set<Integer> rebuilt = evidence.incident().quorum().summary().voters();
      found.add(
          REBUILD_UNFINISHED,
          cluster.brokers().stream()
              .filter(broker -> rebuilt.contains(broker.id()) && !broker.serving())
              .toList(),
          FindingAction.FINISH_REBUILD);
      found.add(VOTERS_REPLACED, replaced, FindingAction.RESTORE_VOTERS);
      found.add(VOTERS_MISSING, missing, FindingAction.RESTORE_VOTERS);
    }
    try {
      if (context.readOnly().isEmpty()) {
        context.log().record(evidence.incident().quorum().news(cluster));
      }
    } catch (FileException e) {
      found.notJournalled(e);
    }
  }

  private void compareBootstrapAddresses(ClusterHealth health, FindingList found)
      throws InterruptedException {
    BootstrapClusters bootstrap =
        context.cluster().repairs().bootstrapClusters(health, context.settings().readTimeout());
    found.add(DIFFERENT_CLUSTERS, bootstrap.clusters(), FindingAction.RECONCILE_CLUSTERS);
    if (!bootstrap.silent().isEmpty()) {
      found.limit(
          "Not checked, for want of an answer: which cluster is at %s."
              .formatted(String.join(", ", bootstrap.silent())));
    }
  }

  /** A wrong volume on a node that the cluster knows is a fault of that node alone. */
  private static List<Integer> withUnknownTopics(CheckInput evidence) {
    List<Integer> nodes = new ArrayList<>();
    for (BrokerRecovery node : evidence.offline().nodes().values()) {
      boolean unknown =
          node.start()
              .verdict()
              .filter(verdict -> verdict.has(StartRisk.Kind.TOPICS_UNKNOWN))
              .isPresent();
      if (unknown
          && evidence
              .health()
              .where(partition -> partition.replicas().contains(node.broker()))
              .isEmpty()) {
        nodes.add(node.broker());
      }
    }
    return nodes;
  }
}
