package dev.kafkarecovery.check;

import dev.kafkarecovery.check.replicas.MinIsrWorkflow;
import dev.kafkarecovery.check.replicas.StalledFollower;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.ProducerEpochs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Finding.Kind;
import dev.kafkarecovery.repair.Finding.Severity;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.repair.Unfinished;
import dev.kafkarecovery.salvage.Unrestored;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What still keeps applications from working, and what is left to do.
 *
 * @param coordinators internal partitions that have a leader but no working coordinator
 * @param unchecked groups whose type cannot be checked, with that type
 * @param stuck transactional IDs that can no longer start a transaction
 * @param settings the temporary settings that are, or may be, in force
 * @param notRestored salvaged records by directory
 * @param leftOut how many more are restored only if the operator chooses them
 * @param setBack groups that lost commits, each with what is known about it
 * @param movedOn groups that committed again before they could be rewound
 * @param unknown what could not be checked, apart from the cluster's gaps
 * @param unreadJournals what could not be read of the journals
 */
public record Findings(
    ClusterHealth health,
    RepairHistory history,
    Set<TopicPartition> coordinators,
    List<Rewind> rewinds,
    Map<String, String> unchecked,
    List<BlockingTransaction> transactions,
    List<String> stuck,
    List<RepairEvent.Setting> settings,
    List<Unrestored> notRestored,
    long leftOut,
    Map<String, String> setBack,
    List<RepairResult> movedOn,
    List<String> unknown,
    List<String> unreadJournals,
    Symptoms symptoms) {
  /** In the order in which the repairs are safe. */
  public List<Finding> rows() {
    List<Finding> rows = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      List<String> subjects = subjects(kind).map(String::valueOf).distinct().toList();
      if (!subjects.isEmpty()) {
        rows.add(
            new Finding(
                kind,
                kind == Kind.NOT_RESTORED
                    ? notRestored.stream().mapToLong(Unrestored::records).sum()
                    : subjects.size(),
                subjects));
      }
    }
    return rows;
  }

  private Stream<?> subjects(Kind kind) {
    return switch (kind) {
      case OFFLINE,
          LEADERS_NOT_SERVING,
          INTERNAL_BELOW_MIN_ISR,
          BELOW_MIN_ISR,
          HIGH_WATERMARK_BEHIND,
          REPLICAS_SWAPPED,
          REPLICAS_OFFLINE,
          REPLICAS_OUT_OF_SYNC ->
          partitions(kind).stream().map(PartitionHealth::id);
      case NO_CONTROLLER -> Stream.of(health.cluster().clusterId()).filter(any -> noController());
      case COORDINATOR_UNAVAILABLE -> coordinators.stream();
      case GROUPS_WILL_SKIP, GROUPS_UNCERTAIN ->
          rewinds(kind == Kind.GROUPS_WILL_SKIP).stream().map(Rewind::group);
      case GROUPS_UNCHECKED -> unchecked.keySet().stream();
      case HANGING_TRANSACTIONS, OPEN_TRANSACTIONS ->
          transactions(kind == Kind.HANGING_TRANSACTIONS).stream().map(BlockingTransaction::name);
      case STUCK_TRANSACTIONAL_IDS -> stuck.stream();
      case UNSAVED_RECORDS -> symptoms.unsaved().open().stream().map(LogTail::subject);
      case NOT_RESTORED -> notRestored.stream().map(Unrestored::directory);
      case TEMPORARY_SETTINGS -> settings.stream().map(RepairEvent.Setting::key);
      case UNKNOWN ->
          Stream.concat(
              health.cluster().gaps().stream()
                  .filter(any -> !noController())
                  .map(gap -> (gap.kind() + " " + gap.subject()).strip()),
              Stream.concat(unknown.stream(), unreadJournals.stream()));
      case INTERNAL_TOPIC_MISSING, TRANSACTIONS_CANNOT_START ->
          symptoms.missing(kind == Kind.INTERNAL_TOPIC_MISSING).stream().map(MissingTopic::name);
      case PRODUCER_EPOCHS_SET_BACK -> symptoms.setBack().stream().map(ProducerEpochs::name);
      case GROUPS_AT_CORRUPT_BATCH, GROUPS_BEFORE_LOG_START, GROUPS_OLD_EPOCH ->
          symptoms.resets(kind.resetCause().orElseThrow()).stream().map(Rewind::group);
      case LONG_TRANSACTIONS -> symptoms.longRunning().stream().map(BlockingTransaction::name);
      case REASSIGNMENTS_STALLED ->
          symptoms.still(/* adding= */ true).stream().map(StalledFollower::id);
      case GROUPS_SET_BACK -> setBack.keySet().stream();
      case GROUPS_MOVED_ON -> movedOn.stream().map(RepairResult::subject);
    };
  }

  /** The partitions of a finding; none if it is about something else. */
  public List<PartitionHealth> partitions(Kind kind) {
    return health.where(
        one ->
            switch (kind) {
              case OFFLINE -> one.offline();
              case LEADERS_NOT_SERVING -> !one.error().isEmpty();
              case INTERNAL_BELOW_MIN_ISR -> one.belowMinIsr() && one.id().internal();
              case BELOW_MIN_ISR -> one.belowMinIsr() && !one.id().internal();
              case HIGH_WATERMARK_BEHIND ->
                  one.service() == PartitionHealth.Service.STALLED && !one.belowMinIsr();
              case REPLICAS_OFFLINE -> !one.offline() && !one.down().isEmpty();
              case REPLICAS_OUT_OF_SYNC ->
                  (health.reassignmentsKnown() && !one.belowMinIsr() && !one.outOfSync().isEmpty())
                      || history.recreating(one).isPresent();
              case REPLICAS_SWAPPED ->
                  history
                      .swap(one)
                      .filter(swap -> swap.swapped().equals(one.replicas()))
                      .isPresent();
              default -> false;
            });
  }

  /** The same with only the commits or transactions of one finding whose group or ID is wanted. */
  public Findings only(Kind kind, Predicate<String> wanted) {
    boolean commits = kind == Kind.GROUPS_WILL_SKIP || kind == Kind.GROUPS_UNCERTAIN;
    boolean open =
        kind == Kind.HANGING_TRANSACTIONS
            || kind == Kind.OPEN_TRANSACTIONS
            || kind == Kind.LONG_TRANSACTIONS;
    if (!commits && !open && kind != Kind.GROUPS_UNCHECKED) {
      return this;
    }
    return new Findings(
        health,
        history,
        coordinators,
        rewinds(kind == Kind.GROUPS_WILL_SKIP).stream()
            .filter(one -> commits && wanted.test(one.group()))
            .toList(),
        kind == Kind.GROUPS_UNCHECKED ? unchecked : Map.of(),
        transactions(kind == Kind.HANGING_TRANSACTIONS).stream()
            .filter(one -> open && kind != Kind.LONG_TRANSACTIONS && wanted.test(one.name()))
            .toList(),
        stuck,
        settings,
        notRestored,
        leftOut,
        setBack,
        movedOn,
        unknown,
        unreadJournals,
        symptoms);
  }

  /** Whether anything could not be read. */
  public boolean anyUnread() {
    return !health.cluster().gaps().isEmpty() || !unknown.isEmpty() || !unreadJournals.isEmpty();
  }

  /**
   * Lowers the minimum ISR of all blocked topics, or for that finding only of the internal ones.
   */
  public RepairRequest lowerMinIsr(Kind kind) {
    return new MinIsrWorkflow.LowerRequest(
        kind == Kind.INTERNAL_BELOW_MIN_ISR
            ? partitions(kind).stream()
                .map(one -> one.id().topic())
                .collect(Collectors.toCollection(TreeSet::new))
            : Set.of());
  }

  /** What of a finding the operator can dismiss. */
  public Optional<Unfinished> dismissible(Kind kind) {
    return switch (kind) {
      case NOT_RESTORED -> Optional.of(Unfinished.RECORDS);
      case UNSAVED_RECORDS -> Optional.of(Unfinished.UNSAVED);
      case TEMPORARY_SETTINGS -> Optional.of(Unfinished.SETTINGS);
      case UNKNOWN -> Optional.of(Unfinished.JOURNALS).filter(any -> !unreadJournals.isEmpty());
      default -> Optional.empty();
    };
  }

  /** That finding then carries all the gaps, since most of them follow from it. */
  public boolean noController() {
    return health.cluster().has(Gap.Kind.CONTROLLER);
  }

  public List<Rewind> rewinds(boolean certain) {
    return rewinds.stream().filter(one -> one.certain() == certain).toList();
  }

  public List<BlockingTransaction> transactions(boolean hanging) {
    return transactions.stream().filter(one -> one.hanging() == hanging).toList();
  }

  /** The brokers that have offline replicas of partitions with a leader. */
  public Set<Integer> downBrokers() {
    Set<Integer> down = new TreeSet<>();
    partitions(Kind.REPLICAS_OFFLINE).forEach(one -> down.addAll(one.down()));
    return down;
  }

  /** The followers of a finding's partitions that stand still. */
  public List<StalledFollower> still(Kind kind) {
    Set<TopicPartition> ids =
        symptoms.still().isEmpty()
            ? Set.of()
            : partitions(kind).stream().map(PartitionHealth::id).collect(Collectors.toSet());
    return symptoms.still().stream().filter(one -> ids.contains(one.id())).toList();
  }

  /** Why fencing this ID has to wait: it would fail, or leave the ID stuck. */
  public Optional<String> obstacle(ProducerEpochs producer) {
    if (producer.coordinator().ongoing()
        && transactions.stream()
            .anyMatch(one -> one.hanging() && one.open().producerId() == producer.producerId())) {
      return Optional.of("abort its hanging transaction first");
    }
    return Stream.concat(
            health.coordinator(ClusterHealth.TRANSACTIONS, producer.name()).stream(),
            producer.coordinator().partitions().stream()
                .flatMap(id -> health.partition(id).stream()))
        .filter(one -> !one.served() || one.belowMinIsr())
        .findFirst()
        .map(one -> one.id() + " takes no writes: repair that first");
  }

  /** Whether it has findings that a change of leadership causes for a moment. */
  public boolean mayPass() {
    return !coordinators.isEmpty()
        || transactions.stream()
            .anyMatch(one -> one.age().compareTo(BlockingTransaction.Age.EARLIER) < 0)
        || !health
            .where(
                one ->
                    one.service() == PartitionHealth.Service.UNKNOWN
                        || (one.service() == PartitionHealth.Service.STALLED
                            && !one.belowMinIsr()
                            && one.isr().size() > 1))
            .isEmpty();
  }

  /** Whether nothing blocks applications and nothing is unknown. */
  public boolean applicationsWork() {
    return none(Severity.BLOCKING) && none(Severity.UNKNOWN);
  }

  /** Whether nothing is left to do either. */
  public boolean finished() {
    return applicationsWork() && none(Severity.PENDING);
  }

  private boolean none(Severity severity) {
    return Stream.of(Kind.values())
        .noneMatch(kind -> kind.severity() == severity && subjects(kind).findAny().isPresent());
  }
}
