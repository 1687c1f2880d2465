package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.brokers.BrokerCheck.FailedLeader;
import dev.kafkarecovery.check.brokers.UnavailableCoordinator;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts.Description;
import dev.kafkarecovery.text.findings.FindingTexts.KindText;
import dev.kafkarecovery.text.nodes.FaultText;
import dev.kafkarecovery.text.nodes.VoterText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The words for faults of live brokers. */
final class BrokerFindingText {
  private BrokerFindingText() {}

  static List<KindText<?>> findings() {
    return List.of(
        new KindText<>(
            BrokerCheck.SAME_ADDRESS,
            "broker",
            "with the same address",
            "Live brokers advertise one address, so clients and followers reach only one of them.",
            BrokerFindingText::sameAddress),
        new KindText<>(
            BrokerCheck.LEADERS_NOT_SERVING,
            "leader",
            "not serving",
            "The leader in the metadata refuses clients. The details have its error and the probable cause.",
            BrokerFindingText::leaders),
        new KindText<>(
            BrokerCheck.INTERNAL_TOPIC_MISSING,
            "internal topic",
            "cannot be created",
            "There are too few brokers to create a topic that groups need.",
            BrokerFindingText::missingTopics),
        new KindText<>(
            BrokerCheck.COORDINATOR_UNAVAILABLE,
            "coordinator",
            "unavailable",
            "A group or transaction coordinator is loading, has failed to load, shows old commits, or does not respond. See [live brokers that fail](#live-brokers-that-fail).",
            BrokerFindingText::coordinators),
        new KindText<>(
            BrokerCheck.TRANSACTIONS_CANNOT_START,
            "internal topic",
            "cannot be created",
            "There are too few brokers to create `__transaction_state`.",
            BrokerFindingText::missingTopics));
  }

  private static Description sameAddress(Finding<Broker> finding, Findings all) {
    Map<String, List<Integer>> byAddress = new TreeMap<>();
    for (Broker broker : finding.evidence()) {
      byAddress.computeIfAbsent(broker.address(), any -> new ArrayList<>()).add(broker.id());
    }
    List<String> lines = new ArrayList<>();
    byAddress.forEach((address, ids) -> lines.add(address + ": " + Words.brokers(ids)));
    return new Description(
        "clients reach only one",
        "These brokers advertise the same address, so requests for one reach another. Correct advertised.listeners where it is wrong, and restart that broker. Its data is not at fault. A broker that was just replaced stays listed until its session has expired."
            + VoterText.beforeRestart(all, finding.evidence().stream().map(Broker::id).toList()),
        lines);
  }

  private static Description leaders(Finding<FailedLeader> finding, Findings all) {
    Set<Integer> sharing = new HashSet<>();
    all.evidence(BrokerCheck.SAME_ADDRESS).forEach(broker -> sharing.add(broker.id()));
    Map<String, List<String>> byCause = new TreeMap<>();
    FaultText logs = new FaultText();
    for (FailedLeader leader : finding.evidence()) {
      PartitionHealth partition = leader.partition();
      String cause =
          sharing.contains(partition.leader())
              ? "Broker %d shares its address, so the refusal probably comes from another broker"
                  .formatted(partition.leader())
              : "Broker %d answers %s, %s; %s"
                  .formatted(
                      partition.leader(),
                      partition.error(),
                      refusal(partition.error()),
                      partition.isr().size() > 1
                          ? "other replicas are in sync"
                          : "it is the last in-sync replica, so repair it");
      byCause.computeIfAbsent(cause, any -> new ArrayList<>()).add(partition.id().toString());
      logs.logged(partition.leader(), leader.logged());
    }
    List<String> lines = new ArrayList<>();
    byCause.forEach((cause, names) -> lines.add(cause + ": " + Words.few(names)));
    lines.addAll(logs.lines());
    String stopping =
        finding.step().action() == FindingAction.FIX_LEADERS
            ? " Stopping such a broker hands its partitions to other in-sync replicas. Then check with its disk and its log, for the repair and the verdict on its start. Do not delete or edit its folders."
                + VoterText.beforeRestart(
                    all,
                    finding.evidence().stream().map(leader -> leader.partition().leader()).toList())
            : "";
    return new Description(
        "reads and writes fail",
        "The metadata names these leaders, and they refuse every client. Waiting does not help."
            + stopping,
        lines);
  }

  private static String refusal(String error) {
    return switch (error) {
      case "KAFKA_STORAGE_ERROR" -> "so its log directory has probably failed";
      case "NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "LEADER_NOT_AVAILABLE" ->
          "so it may have failed to create the log, have another topic ID in partition.metadata, or get no metadata, or another broker may answer at its advertised address";
      default -> "and its log tells why";
    };
  }

  private static Description missingTopics(Finding<MissingTopic> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (MissingTopic topic : finding.evidence()) {
      lines.add(
          "%s cannot be created: %s is %d, with %s"
              .formatted(
                  topic.name(),
                  topic.setting(),
                  topic.replicas(),
                  Words.count(topic.liveBrokers(), "live broker")));
    }
    return new Description(
        finding.is(BrokerCheck.INTERNAL_TOPIC_MISSING)
            ? "groups cannot start"
            : "transactions cannot start",
        "Kafka creates an internal topic at its first use, and refuses to while there are too few brokers. Start more brokers, or lower the setting in the brokers' configuration and restart."
            + VoterText.beforeRestart(all, all.health().cluster().liveIds()),
        lines);
  }

  private static Description coordinators(Finding<UnavailableCoordinator> finding, Findings all) {
    Map<String, List<String>> byCause = new LinkedHashMap<>();
    FaultText logs = new FaultText();
    List<TopicPartition> ids = new ArrayList<>();
    for (UnavailableCoordinator coordinator : finding.evidence()) {
      ids.add(coordinator.partition().id());
      byCause
          .computeIfAbsent(cause(coordinator, all.health()), any -> new ArrayList<>())
          .add(coordinator.partition().id().toString());
      logs.logged(coordinator.partition().leader(), coordinator.logged());
    }
    List<String> lines = new ArrayList<>();
    byCause.forEach((cause, names) -> lines.add(Words.few(names) + ": " + cause));
    lines.addAll(logs.lines());
    boolean onlyBehind =
        finding.evidence().stream()
            .allMatch(coordinator -> coordinator.fault() == CoordinatorFault.BEHIND);
    String explanation =
        onlyBehind
            ? "These group coordinators show old commits until their next write. A refresh makes that write, for an unused group."
            : "These partitions have leaders, but no working coordinators.";
    if (ids.stream().anyMatch(id -> id.topic().equals(ClusterHealth.OFFSETS))) {
      explanation +=
          " Their groups cannot be checked meanwhile, and may need a rewind: keep them stopped.";
    }
    explanation +=
        VoterText.beforeRestart(
            all,
            finding.evidence().stream()
                .filter(coordinator ->
                    coordinator.fault() == CoordinatorFault.NOT_LOADED
                        && coordinator.batch().isEmpty())
                .map(coordinator -> coordinator.partition().leader())
                .toList());
    return new Description(
        onlyBehind ? "groups cannot be checked" : internalEffect(ids), explanation, lines);
  }

  private static String cause(UnavailableCoordinator coordinator, ClusterHealth health) {
    int leader = coordinator.partition().leader();
    if (coordinator.batch().isPresent()) {
      return "its coordinator cannot load, because "
          + FaultText.corrupt(coordinator.batch().get(), coordinator.partition(), health);
    }
    return switch (coordinator.fault()) {
      case LOADING ->
          "broker %d says that it is still loading. Kafka does not tell how far it is. It reads the whole log, which takes long if the log cleaner has not compacted it"
              .formatted(leader);
      case NOT_LOADED ->
          "broker %d leads it and is not loading it, so the load has probably failed. Kafka tries again only after a restart or a change of leader"
              .formatted(leader);
      case NO_ANSWER -> "broker %d does not answer as its coordinator".formatted(leader);
      case BEHIND -> "broker %d shows old commits".formatted(leader);
    };
  }

  /** What fails while these partitions of internal topics do. */
  static String internalEffect(List<TopicPartition> ids) {
    boolean groups = ids.stream().anyMatch(id -> id.topic().equals(ClusterHealth.OFFSETS));
    boolean transactions =
        ids.stream().anyMatch(id -> id.topic().equals(ClusterHealth.TRANSACTIONS));
    if (groups) {
      return transactions ? "groups, transactions fail" : "groups cannot commit";
    }
    return transactions ? "transactions fail" : "Kafka's own writes fail";
  }
}
