package dev.kafkarecovery.text;

import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.Finding;
import dev.kafkarecovery.finding.Findings;
import dev.kafkarecovery.finding.NextStep;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The words for faults of controllers and live brokers. */
final class BrokerFindingText implements FamilyText<BrokerCheck.Step> {
  @Override
  public List<Entry<?>> findings() {
    return List.of(
        new Entry<>(
            BrokerCheck.NO_CONTROLLER,
            "",
            "no controller responds",
            "No controller responds, so the metadata may be stale. See [lost quorum](lost-quorum.md).",
            BrokerFindingText::noController),
        new Entry<>(
            BrokerCheck.LEADERS_NOT_SERVING,
            "leader",
            "not serving",
            "The leader in the metadata refuses clients. The details have its error and the probable cause.",
            BrokerFindingText::leaders),
        new Entry<>(
            BrokerCheck.INTERNAL_TOPIC_MISSING,
            "internal topic",
            "cannot be created",
            "There are too few brokers to create a topic that groups need.",
            BrokerFindingText::missingTopics),
        new Entry<>(
            BrokerCheck.COORDINATOR_UNAVAILABLE,
            "coordinator",
            "unavailable",
            "A group or transaction coordinator is loading or does not respond.",
            BrokerFindingText::coordinators),
        new Entry<>(
            BrokerCheck.TRANSACTIONS_CANNOT_START,
            "internal topic",
            "cannot be created",
            "There are too few brokers to create `__transaction_state`.",
            BrokerFindingText::missingTopics));
  }

  @Override
  public Class<BrokerCheck.Step> steps() {
    return BrokerCheck.Step.class;
  }

  @Override
  public StepWords words(BrokerCheck.Step action, NextStep step, Findings all) {
    return switch (action) {
      case RESTORE_CONTROLLER ->
          new StepWords(
              "restore it first",
              "Next: restore the controller (for KRaft, see docs/lost-quorum.md), then check again.",
              Optional.empty());
      case FIX_LEADERS ->
          new StepWords(
              "see the probable cause", "Next, once you have repaired or stopped those leaders");
      case ADD_BROKERS ->
          new StepWords("add brokers", "Next, once you have added brokers or lowered the setting");
      case AWAIT_COORDINATORS ->
          new StepWords(
              "wait while they load",
              "Next, once the coordinators have loaded (if they do not, read their brokers' logs)");
    };
  }

  @Override
  public List<Review<?>> reviews() {
    return List.of();
  }

  private static Description noController(Finding<ClusterSnapshot> finding, Findings all) {
    return new Description(
        "no failover, no repairs",
        "The other findings may rest on stale metadata.",
        GapText.sentences(all.health().cluster()));
  }

  private static Description leaders(Finding<PartitionHealth> finding, Findings all) {
    Map<String, List<PartitionHealth>> byCause = new TreeMap<>();
    for (PartitionHealth one : finding.evidence()) {
      String cause =
          "Broker %d answers %s, %s".formatted(one.leader(), one.error(), refusal(one.error()));
      byCause.computeIfAbsent(cause, any -> new ArrayList<>()).add(one);
    }
    List<String> lines = new ArrayList<>();
    byCause.forEach(
        (cause, partitions) -> {
          List<String> names = partitions.stream().map(one -> one.id().toString()).toList();
          boolean replaceable = partitions.stream().allMatch(one -> one.isr().size() > 1);
          lines.add(
              "%s: %s; %s"
                  .formatted(
                      cause,
                      Words.few(names),
                      replaceable
                          ? "other replicas are in sync"
                          : "it is the last in-sync replica, so repair it"));
        });
    return new Description(
        "reads and writes fail",
        "The metadata names these leaders, and they refuse every client. Waiting does not help. Stopping such a broker hands its partitions to other in-sync replicas.",
        lines);
  }

  private static String refusal(String error) {
    return switch (error) {
      case "KAFKA_STORAGE_ERROR" -> "so its log directory has probably failed";
      case "NOT_LEADER_OR_FOLLOWER", "UNKNOWN_TOPIC_OR_PARTITION", "LEADER_NOT_AVAILABLE" ->
          "so it probably could not create the log, or gets no metadata from the controller";
      default -> "and its log tells why";
    };
  }

  private static Description missingTopics(Finding<MissingTopic> finding, Findings all) {
    List<String> lines = new ArrayList<>();
    for (MissingTopic one : finding.evidence()) {
      lines.add(
          "%s cannot be created: %s is %d, with %s"
              .formatted(
                  one.name(),
                  one.setting(),
                  one.replicas(),
                  Words.count(one.liveBrokers(), "live broker")));
    }
    return new Description(
        finding.is(BrokerCheck.INTERNAL_TOPIC_MISSING)
            ? "groups cannot start"
            : "transactions cannot start",
        "Kafka creates an internal topic at its first use, and refuses to while there are too few brokers. Start more brokers, or lower the setting in server.properties and restart.",
        lines);
  }

  private static Description coordinators(Finding<PartitionHealth> finding, Findings all) {
    List<TopicPartition> ids = finding.evidence().stream().map(PartitionHealth::id).toList();
    String explanation =
        "These partitions have leaders, but their coordinators are loading or not responding. If it lasts, read those brokers' logs.";
    if (ids.stream().anyMatch(id -> id.topic().equals(ClusterHealth.OFFSETS))) {
      explanation +=
          " From Kafka 4.0 a group coordinator can also stand still after an election until its next write; its log then says \"timed out after 5000ms\". Keep its groups stopped, and run its command below, which commits for an unused group. Add --command-config if the cluster needs it.";
    }
    return new Description(
        internalEffect(ids),
        explanation,
        finding.evidence().stream().map(one -> coordinator(one, all.health())).toList());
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

  /**
   * A group coordinator comes with a command that writes to it. A stalled log has no latest offset.
   */
  private static String coordinator(PartitionHealth partition, ClusterHealth health) {
    TopicPartition id = partition.id();
    Optional<Broker> leader = health.cluster().broker(partition.leader());
    if (!id.topic().equals(ClusterHealth.OFFSETS)
        || leader.isEmpty()
        || health.silent().contains(leader.get().id())) {
      return id.toString();
    }
    TopicPartition any =
        health.partitions().values().stream()
            .filter(one -> one.served() && !one.id().internal())
            .map(PartitionHealth::id)
            .findFirst()
            .orElse(id);
    return "%s: kafka-consumer-groups.sh --bootstrap-server %s --reset-offsets --to-earliest --execute --topic=%s --group %s"
        .formatted(
            id,
            Words.shell(leader.get().address()),
            Words.shell(any.topic() + ":" + any.partition()),
            String.join("", health.probes(List.of(id)).keySet()));
  }
}
