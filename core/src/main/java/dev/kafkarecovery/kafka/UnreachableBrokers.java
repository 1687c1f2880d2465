package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.kafka.MetadataReader.ClusterMetadata;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;

/**
 * Records in a snapshot which live brokers did not answer.
 *
 * @param failures the reason for each, by ID
 */
record UnreachableBrokers(ClusterMetadata metadata, Map<Integer, String> failures) {
  private static final int NAMED = 10;

  List<Node> nodes() {
    return metadata.liveNodes().values().stream()
        .filter(node -> failures.containsKey(node.id()))
        .toList();
  }

  Set<Integer> serving() {
    return metadata.liveNodes().keySet().stream()
        .filter(id -> !failures.containsKey(id))
        .collect(Collectors.toSet());
  }

  Broker describe(Broker broker) {
    String why = failures.get(broker.id());
    return why == null
        ? broker
        : broker.with(new Broker.Unreachable(why, metadata.ledBy().apply(broker.id())));
  }

  /** The partition with the reason why its logs were not requested. */
  PartitionState unread(PartitionState partition) {
    return partition.mapReplicas(replica ->
        replica.online()
            ? replica.withLog(
                Observed.unknown(Reason.UNREACHABLE, failures.getOrDefault(replica.broker(), "")))
            : replica);
  }

  /** Adds a gap for each broker that has none yet, or one for all if none answers. */
  void addTo(List<MissingEvidence> gaps) {
    if (!failures.isEmpty() && serving().isEmpty()) {
      String addresses =
          nodes().stream()
              .limit(NAMED)
              .map(node -> "broker %d at %s".formatted(node.id(), BrokerClient.address(node)))
              .collect(Collectors.joining(", "));
      gaps.add(
          new MissingEvidence(
              MissingEvidence.Kind.UNREACHABLE,
              "",
              addresses + (failures.size() > NAMED ? ", ..." : "")));
      return;
    }
    failures.forEach((id, why) -> {
      String subject = id.toString();
      gaps.replaceAll(gap ->
          gap.kind() == MissingEvidence.Kind.LOG_DIRS && gap.subject().equals(subject)
              ? new MissingEvidence(
                  gap.kind(),
                  subject,
                  "its partition logs are not read until the controller has fenced it")
              : gap);
      if (gaps.stream()
          .noneMatch(gap ->
              gap.kind() == MissingEvidence.Kind.BROKER_LOGS && gap.subject().equals(subject))) {
        gaps.add(new MissingEvidence(MissingEvidence.Kind.UNREACHABLE, subject, why));
      }
    });
  }

  /** In ZooKeeper mode the controller is a broker, which may be healthy but unreachable. */
  MissingEvidence controllerGap(Observed.Unknown<?> why) {
    String failure = failures.get(metadata.controller());
    return why.reason() == Reason.UNREACHABLE && failure != null
        ? new MissingEvidence(
            MissingEvidence.Kind.CONTROLLER, Integer.toString(metadata.controller()), failure)
        : new MissingEvidence(MissingEvidence.Kind.CONTROLLER, "", why.detail());
  }
}
