package dev.kafkarecovery.check.brokers;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.Check;
import dev.kafkarecovery.finding.Evidence;
import dev.kafkarecovery.finding.FindingList;
import dev.kafkarecovery.finding.Kind;
import dev.kafkarecovery.finding.NextStep;
import dev.kafkarecovery.finding.NextStep.Mode;
import dev.kafkarecovery.finding.Severity;
import dev.kafkarecovery.finding.Stage;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the faults of controllers and of live brokers. */
public record BrokerCheck(RecoveryContext context) implements Check {
  public static final Kind<ClusterSnapshot> NO_CONTROLLER =
      new Kind<>("NO_CONTROLLER", Severity.UNKNOWN, Stage.CONTROLLER, ClusterSnapshot::clusterId);
  public static final Kind<PartitionHealth> LEADERS_NOT_SERVING =
      new Kind<>("LEADERS_NOT_SERVING", Severity.BLOCKING, Stage.BROKERS, PartitionHealth::id);
  public static final Kind<MissingTopic> INTERNAL_TOPIC_MISSING =
      new Kind<>("INTERNAL_TOPIC_MISSING", Severity.BLOCKING, Stage.BROKERS, MissingTopic::name);
  public static final Kind<PartitionHealth> COORDINATOR_UNAVAILABLE =
      new Kind<>(
          "COORDINATOR_UNAVAILABLE", Severity.BLOCKING, Stage.COORDINATORS, PartitionHealth::id);
  public static final Kind<MissingTopic> TRANSACTIONS_CANNOT_START =
      new Kind<>("TRANSACTIONS_CANNOT_START", Severity.NOTICE, Stage.NOTICES, MissingTopic::name);

  /** The next steps of this family. */
  public enum Step implements NextStep.Action {
    RESTORE_CONTROLLER(Mode.IN_ORDER),
    /** Leaders that refuse clients have to be repaired or stopped. */
    FIX_LEADERS(Mode.IF_POSSIBLE),
    ADD_BROKERS(Mode.IF_POSSIBLE),
    AWAIT_COORDINATORS(Mode.WAIT);

    private final Mode mode;

    Step(Mode mode) {
      this.mode = mode;
    }

    @Override
    public Mode mode() {
      return mode;
    }
  }

  @Override
  public void run(Evidence evidence, FindingList found) throws InterruptedException {
    ClusterHealth health = evidence.health();
    boolean noController = health.cluster().has(Gap.Kind.CONTROLLER);
    if (noController) {
      found.add(NO_CONTROLLER, List.of(health.cluster()), Step.RESTORE_CONTROLLER);
    }
    found.add(LEADERS_NOT_SERVING, health.where(one -> !one.error().isEmpty()), Step.FIX_LEADERS);
    found.add(COORDINATOR_UNAVAILABLE, unavailableCoordinators(evidence), Step.AWAIT_COORDINATORS);
    if (!noController) {
      addMissingTopics(evidence, found);
    }
  }

  /** Without those that an election or a move has to repair first. */
  private static List<PartitionHealth> unavailableCoordinators(Evidence evidence) {
    Set<TopicPartition> ids = new HashSet<>(evidence.groups().unavailable());
    ids.addAll(evidence.producers().unavailable());
    return evidence
        .health()
        .where(one -> ids.contains(one.id()) && !one.offline() && !one.belowMinIsr());
  }

  private void addMissingTopics(Evidence evidence, FindingList found) throws InterruptedException {
    Set<String> absent = new HashSet<>(Set.of(ClusterHealth.OFFSETS, ClusterHealth.TRANSACTIONS));
    boolean mayHaveShareGroups =
        evidence.groups().groups().stream().anyMatch(ConsumerGroups.Group::share)
            || !evidence.groups().unchecked().isEmpty();
    if (mayHaveShareGroups) {
      absent.add(ClusterHealth.SHARE_STATE);
    }
    absent.removeIf(topic -> !evidence.health().topic(topic).isEmpty());
    if (absent.isEmpty()) {
      return;
    }
    Observed<List<MissingTopic>> missing =
        context
            .cluster()
            .repairs()
            .uncreatable(evidence.health(), absent, context.settings().readTimeout());
    if (missing.why().isPresent()) {
      found.limit(
          "Not checked: whether missing internal topics can be created (%s)."
              .formatted(missing.why().get().detail()));
    }
    List<MissingTopic> forGroups = new ArrayList<>();
    List<MissingTopic> forTransactions = new ArrayList<>();
    for (MissingTopic topic : missing.asOptional().orElse(List.of())) {
      (topic.name().equals(ClusterHealth.TRANSACTIONS) ? forTransactions : forGroups).add(topic);
    }
    found.add(INTERNAL_TOPIC_MISSING, forGroups, Step.ADD_BROKERS);
    found.add(TRANSACTIONS_CANNOT_START, forTransactions, Step.ADD_BROKERS);
  }
}
