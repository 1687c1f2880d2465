package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.cluster.BootstrapClusters;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.nodes.QuorumText;
import java.util.ArrayList;
import java.util.List;

/** The words for faults of the controllers. */
final class ControllerFindingText {
  private ControllerFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            ControllerCheck.DIFFERENT_CLUSTERS,
            "cluster",
            "at the bootstrap addresses",
            "The bootstrap addresses give different cluster IDs. Or they list no live broker in common, and have either no topic in common or different controllers. An address that is silent for a second longer than the serving brokers is named, and not compared.",
            ControllerFindingText::differentClusters),
        new KindText<>(
            ControllerCheck.NO_CONTROLLER,
            "",
            "no controller responds",
            "No controller shows that it is active, so the metadata may be stale. See [lost quorum](../incident/lost-quorum.md).",
            ControllerFindingText::noController),
        new KindText<>(
            ControllerCheck.ZOOKEEPER_SUSPECTED,
            "silent broker",
            "still registered",
            "In ZooKeeper mode, a broker does not answer and is still listed as live. If it is dead, ZooKeeper or the controller does not work.",
            ControllerFindingText::zooKeeper),
        new KindText<>(
            ControllerCheck.TOPICS_UNKNOWN,
            "disk",
            "with unknown topics",
            "A supplied disk holds topics, and the cluster knows neither them nor any replica of that node. The quorum may be a new, empty one.",
            ControllerFindingText::unknownTopics),
        new KindText<>(
            ControllerCheck.REBUILD_UNFINISHED,
            "rebuilt voter",
            "with the broker still down",
            "`kafka-recovery quorum` has begun to rebuild a combined node, and its broker does not serve yet. Its steps come before any election or move.",
            ControllerFindingText::rebuilding),
        new KindText<>(
            ControllerCheck.VOTERS_REPLACED,
            "controller",
            "cannot vote",
            "A controller of a dynamic quorum runs with a new disk. It only observes, and its old directory ID is a dead voter.",
            ControllerFindingText::voters),
        new KindText<>(
            ControllerCheck.VOTERS_MISSING,
            "voter",
            "missing",
            "A voter does not follow the quorum's leader, as during its restart.",
            ControllerFindingText::voters));
  }

  private static Description differentClusters(
      Finding<BootstrapClusters.Described> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (BootstrapClusters.Described cluster : finding.evidence()) {
      lines.add(
          "%s: cluster ID %s, with %s"
              .formatted(
                  String.join(", ", cluster.addresses()),
                  cluster.clusterId(),
                  Words.brokers(cluster.brokers())));
    }
    return new Description(
        "clients see only one",
        "These addresses answer for different clusters, and the other findings describe only one of them. If the addresses are right, some brokers were started with other controllers: halt any rollout, and compare their controller.quorum.* and zookeeper.connect. Copy such a broker's disks before it restarts, since Kafka removes the logs of topics that its controllers do not know.",
        lines);
  }

  private static Description noController(Finding<ClusterSnapshot> finding, Findings all) {
    return new Description(
        "no failover, no repairs",
        "The other findings may rest on stale metadata.",
        MissingEvidenceText.sentences(all.health().cluster()));
  }

  private static Description zooKeeper(Finding<Broker> finding, Findings all) {
    List<String> lines = QuorumText.zooKeeper(finding.evidence());
    return new Description(
        "no failover, if it is dead", lines.get(0), lines.subList(1, lines.size()));
  }

  private static Description unknownTopics(Finding<Integer> finding, Findings all) {
    return new Description(
        "their records are not served",
        "The cluster knows none of the topics on the disk of %s. %s"
            .formatted(Words.brokers(finding.evidence()), QuorumText.NEW_QUORUM),
        List.of());
  }

  private static Description voters(Finding<Controllers.Member> finding, Findings all) {
    Controllers controllers = all.health().cluster().controllers().orElseThrow();
    return new Description(
        QuorumText.spare(controllers),
        QuorumText.summary(controllers),
        QuorumText.missing(controllers, finding.evidence()));
  }

  private static Description rebuilding(Finding<Broker> finding, Findings all) {
    return new Description(
        "its replicas are offline",
        "The rebuild of %s is not finished. Start no broker and move no replica meanwhile: its steps, Q in the console, bring the brokers back."
            .formatted(QuorumText.nodes(finding.evidence().stream().map(Broker::id).toList())),
        List.of());
  }
}
