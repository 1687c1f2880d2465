package dev.kafkarecovery.check.brokers;

import dev.kafkarecovery.check.Check;
import dev.kafkarecovery.check.CheckInput;
import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.FindingAction;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingList;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Severity;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.CoordinatorFault;
import dev.kafkarecovery.cluster.ErrorLog;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Finds the faults of live brokers. */
public final class BrokerCheck implements Check {

  public static final FindingKind<Broker> SAME_ADDRESS =
      new FindingKind<>("SAME_ADVERTISED_ADDRESS", Severity.BLOCKING, Stage.BROKERS, Broker::id);
  public static final FindingKind<FailedLeader> LEADERS_NOT_SERVING =
      new FindingKind<>(
          "LEADERS_NOT_SERVING",
          Severity.BLOCKING,
          Stage.BROKERS,
          leader -> leader.partition().id());
  public static final FindingKind<MissingTopic> INTERNAL_TOPIC_MISSING =
      new FindingKind<>(
          "INTERNAL_TOPIC_MISSING", Severity.BLOCKING, Stage.BROKERS, MissingTopic::name);
  public static final FindingKind<UnavailableCoordinator> COORDINATOR_UNAVAILABLE =
      new FindingKind<>(
          "COORDINATOR_UNAVAILABLE",
          Severity.BLOCKING,
          Stage.COORDINATORS,
          coordinator -> coordinator.partition().id());
  public static final FindingKind<MissingTopic> TRANSACTIONS_CANNOT_START =
      new FindingKind<>(
          "TRANSACTIONS_CANNOT_START", Severity.NOTICE, Stage.NOTICES, MissingTopic::name);

  /**
   * A partition whose leader refuses every client.
   *
   * @param logged the leader's last error about it
   */
  public record FailedLeader(
      PartitionHealth partition, Observed<Optional<ErrorLog.Entry>> logged) {}

  private final RecoveryContext context;
  private final FaultSearch search;
  private final CoordinatorSearch coordinators;

  public BrokerCheck(RecoveryContext context, FaultSearch search) {
    this.context = context;
    this.search = search;
    coordinators = new CoordinatorSearch(context, search);
  }

  @Override
  public void run(CheckInput evidence, FindingList found) throws InterruptedException {
    ClusterHealth health = evidence.health();
    boolean noController = health.cluster().has(MissingEvidence.Kind.CONTROLLER);

    List<Broker> sameAddress = sharingAnAddress(health);
    found.add(SAME_ADDRESS, sameAddress, FindingAction.FIX_ADDRESSES);
    List<FailedLeader> leaders = new ArrayList<>();
    for (PartitionHealth partition : health.where(partition -> !partition.error().isEmpty())) {
      leaders.add(
          new FailedLeader(partition, search.lastError(health, partition.leader(), partition)));
    }
    // Such a leader may be healthy, and the refusal another broker's.
    boolean unreached =
        leaders.stream()
            .allMatch(leader ->
                sameAddress.stream()
                    .anyMatch(broker -> broker.id() == leader.partition().leader()));
    found.add(
        LEADERS_NOT_SERVING,
        leaders,
        unreached ? FindingAction.FIX_ADDRESSES : FindingAction.FIX_LEADERS);
    found.add(
        COORDINATOR_UNAVAILABLE, coordinators.find(evidence, found), BrokerCheck::coordinatorStep);
    if (!noController) {
      addMissingTopics(evidence, found);
    }
  }

  private static List<Broker> sharingAnAddress(ClusterHealth health) {
    Map<String, List<Broker>> byAddress = new TreeMap<>();
    for (Broker broker : health.cluster().brokers()) {
      if (broker.live() && !broker.host().isEmpty()) {
        byAddress.computeIfAbsent(broker.address(), any -> new ArrayList<>()).add(broker);
      }
    }
    return byAddress.values().stream()
        .filter(same -> same.size() > 1)
        .flatMap(List::stream)
        .toList();
  }

  private static FindingStep coordinatorStep(List<UnavailableCoordinator> unavailable) {
    Set<CoordinatorFault> faults = EnumSet.noneOf(CoordinatorFault.class);
    unavailable.forEach(coordinator -> faults.add(coordinator.fault()));
    if (faults.contains(CoordinatorFault.BEHIND)) {
      return FindingStep.repair(
          FindingAction.REFRESH_COORDINATORS, new CoordinatorRepair.Request());
    }
    boolean loading = faults.equals(Set.of(CoordinatorFault.LOADING));
    return FindingStep.manual(
        loading ? FindingAction.AWAIT_COORDINATORS : FindingAction.FIX_COORDINATORS);
  }

  private void addMissingTopics(CheckInput evidence, FindingList found)
      throws InterruptedException {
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
    found.add(INTERNAL_TOPIC_MISSING, forGroups, FindingAction.ADD_BROKERS);
    found.add(TRANSACTIONS_CANNOT_START, forTransactions, FindingAction.ADD_BROKERS);
  }
}
