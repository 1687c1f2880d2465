package dev.kafkarecovery.check;

import dev.kafkarecovery.check.groups.CommitAudit;
import dev.kafkarecovery.check.replicas.FollowerWatch;
import dev.kafkarecovery.check.replicas.TemporarySettings;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.Gap;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.MissingTopic;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.finding.Repair;
import dev.kafkarecovery.finding.RepairInput;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.UnsavedRecords;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.time.Backoff;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.UnsavedCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what blocks applications. It never changes the cluster. Unless the context is read-only it
 * journals the commits that it doubts, because a growing log hides them.
 */
public final class RepairCheck implements RepairInput.Recheck {
  private static final int NAMES_IN_JOURNAL = 100;
  private static final Backoff AGAIN = new Backoff(250, 1_000);

  private final RecoveryContext context;
  private final Supplier<Map<Integer, BrokerRecovery>> recovery;
  private final FollowerWatch laggards;
  private final CommitPositions positions;
  private int saves;
  private @Nullable SalvagedEvidence salvaged;

  /** Without the disks of stopped brokers. What was seen on them earlier still counts. */
  public RepairCheck(RecoveryContext context) {
    this(context, Map::of);
  }

  /**
   * With them.
   *
   * @param recovery the latest that the logs and disks of stopped brokers show
   */
  public RepairCheck(RecoveryContext context, Supplier<Map<Integer, BrokerRecovery>> recovery) {
    this.context = context;
    this.recovery = recovery;
    laggards = new FollowerWatch(context);
    positions = new CommitPositions(context);
  }

  /**
   * Proposes what a request asks for. Changes nothing.
   *
   * @param onDisks the partitions on supplied disks, whose records are salvaged before a move
   */
  public static Repair propose(
      RecoveryContext context, Findings found, RepairRequest request, Set<TopicPartition> onDisks)
      throws InterruptedException {
    return request.propose(new RepairInput(context, found, new RepairCheck(context), onDisks));
  }

  @Override
  public Findings confirmed() throws InterruptedException {
    // On a busy machine, the first check alone can take as long as the moment.
    Findings first = run();
    if (!first.mayPass()) {
      return first;
    }
    AtomicReference<Findings> found = new AtomicReference<>(first);
    context
        .ticker()
        .after(context.settings().readTimeout())
        .poll(
            AGAIN,
            () -> {
              Findings now = run();
              found.set(now);
              return !now.mayPass();
            });
    return Objects.requireNonNull(found.get());
  }

  /** The same, and it takes the time to see whether replicas outside the ISR advance. */
  public Findings watched() throws InterruptedException {
    Findings found = confirmed();
    Duration wait = laggards.undecided();
    if (wait.isZero()) {
      return found;
    }
    context.ticker().sleep(wait.plusMillis(1));
    return confirmed();
  }

  /** The check that a review of this repair rests on. */
  public Findings before(RepairRequest request) throws InterruptedException {
    return request.needsWatchedFollowers() ? watched() : confirmed();
  }

  @Override
  public synchronized Findings run() throws InterruptedException {
    ClusterRepairs cluster = context.cluster().repairs();
    Duration limit = context.settings().checkTimeout();
    context.log().readAhead();
    ClusterHealth health = cluster.health(limit);
    if (!health.cluster().clusterId().equals(context.log().clusterId())) {
      throw new ClusterException(
          ClusterException.Kind.CONNECTION,
          "another cluster now answers at this address: " + health.cluster().clusterId());
    }
    // After the cluster, so that the journal has every election that the cluster shows.
    IncidentHistory incident = context.history();
    RepairHistory past = incident.repairs();
    List<String> unknown = new ArrayList<>(health.unknown());
    unknown(
        unknown,
        "Leaders did not answer for",
        health.where(one -> one.service() == Service.UNKNOWN && one.error().isEmpty()).stream()
            .map(PartitionHealth::id)
            .toList());
    unknown(
        unknown,
        "min.insync.replicas is unknown (it needs DESCRIBE_CONFIGS on the topic) for",
        health
            .where(
                one -> one.served() && one.minIsr().isEmpty() && !one.satisfies(Integer.MAX_VALUE))
            .stream()
            .map(PartitionHealth::id)
            .toList());

    ConsumerGroups groups = cluster.groups(health, limit);
    Map<TopicPartition, LeaderLog> logs =
        cluster.logs(health, CommitAudit.lookups(health, groups, past), limit);
    CommitAudit commits = CommitAudit.of(health, groups, logs, past);
    unknown.addAll(groups.unknown());
    unknown(unknown, "Committed offsets could not be compared with the logs of", commits.unread());

    record(commits.evidence(), unknown);
    record(past.endedMoves(health), unknown);

    List<String> limits = new ArrayList<>();
    TransactionReading transactions =
        new TransactionReading(context, health, past, salvaged(incident));
    OpenTransactions open = transactions.read(unknown, limits);
    Map<Boolean, List<BlockingTransaction>> blocking =
        transactions.judge(open).stream()
            .collect(Collectors.partitioningBy(BlockingTransaction::blocks));
    Set<TopicPartition> coordinators = new TreeSet<>(groups.unavailable());
    coordinators.addAll(open.unavailable());
    coordinators.removeIf(
        id -> health.partition(id).filter(one -> one.offline() || one.belowMinIsr()).isPresent());

    Map<String, String> unchecked = new TreeMap<>(groups.unchecked());
    // A share group whose state an election has removed cannot fetch there.
    groups.groups().stream()
        .filter(group -> lostState(health, past, group, group.unset()))
        .forEach(group -> unchecked.put(group.name(), ConsumerGroups.SHARE));
    unchecked.keySet().removeIf(past::accepted);
    if (!past.anyElection() && !unchecked.isEmpty()) {
      limits.add(
          "Not checked: the positions of %d groups whose type or offsets cannot be read."
              .formatted(unchecked.size()));
      unchecked.clear();
    }
    CommitPositions.Found unreadable = positions.check(health, groups, logs);
    unreadable.limit().ifPresent(limits::add);
    Map<Integer, BrokerRecovery> stopped = recovery.get();
    UnsavedRecords unsaved =
        new UnsavedCheck(context)
            .run(incident, stopped, failure -> unknown.add(notJournalled(failure)));
    Symptoms symptoms =
        new Symptoms(
            Stream.concat(unreadable.resets().stream(), commits.oldEpochs().stream()).toList(),
            unreadable.soundCopies(),
            blocking.getOrDefault(false, List.of()),
            open.epochs().stream().filter(one -> !past.abandoned(one.name())).toList(),
            missingTopics(health, groups, limits),
            laggards.look(health, past),
            failedDirs(health),
            unsaved,
            StartAdvice.of(Optional.of(health.cluster()), stopped, unsaved),
            limits);

    List<RepairResult> movedOn =
        Stream.concat(
                past.results().stream()
                    .filter(
                        entry ->
                            entry
                                .at()
                                .plus(RepairHistory.EVIDENCE)
                                .isAfter(health.cluster().takenAt()))
                    .map(RepairHistory.Entry::result),
                commits.evidence().stream()
                    .filter(RepairEvent.Reported.class::isInstance)
                    .map(event -> ((RepairEvent.Reported) event).result()))
            .filter(RepairResult::movedOn)
            .toList();
    record(storedGroups(health, groups, past), unknown);
    List<RepairEvent.Setting> settings = TemporarySettings.inForce(context, health, past);
    record(TemporarySettings.restoredUnseen(health, past, settings), unknown);
    Findings found =
        new Findings(
            health,
            past,
            coordinators,
            commits.rewinds(),
            unchecked,
            blocking.getOrDefault(true, List.of()),
            open.stuck().stream().filter(id -> !past.abandoned(id)).toList(),
            settings,
            incident.unrestored().stream()
                .sorted(Comparator.comparing(Unrestored::directory))
                .toList(),
            incident.salvage().totals().entrySet().stream()
                .filter(one -> Fate.OPTIONAL.contains(one.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum(),
            setBack(health, groups, incident),
            movedOn,
            unknown,
            incident.unreadable(),
            symptoms);
    List<Finding> rows =
        found.rows().stream()
            .map(
                row ->
                    new Finding(
                        row.kind(),
                        row.count(),
                        row.subjects().stream().limit(NAMES_IN_JOURNAL).toList()))
            .toList();
    if ((past.anyElection() || !past.results().isEmpty())
        && past.lastCheck().filter(last -> last.findings().equals(rows)).isEmpty()) {
      record(List.of(new RepairEvent.Checked(rows)), unknown);
    }
    return found;
  }

  private static boolean lostState(
      ClusterHealth health,
      RepairHistory past,
      ConsumerGroups.Group group,
      Set<TopicPartition> partitions) {
    return group.share()
        && past.anyElection()
        && partitions.stream()
            .anyMatch(id -> health.shareState(group.name(), id).filter(past::diverged).isPresent());
  }

  private SalvagedEvidence salvaged(IncidentHistory incident) {
    if (salvaged == null || saves != incident.saves()) {
      saves = incident.saves();
      salvaged = new SalvagedEvidence(incident.salvage().directories());
    }
    return salvaged;
  }

  private void record(List<RepairEvent> events, List<String> unknown) {
    try {
      if (context.readOnly().isEmpty()) {
        context.log().record(IncidentEvent.Repairs.of(events));
      }
    } catch (FileException e) {
      unknown.add(notJournalled(e));
    }
  }

  private static String notJournalled(FileException failure) {
    return "The findings were not journalled: %s.".formatted(failure.getMessage());
  }

  static void unknown(List<String> unknown, String what, Collection<TopicPartition> ids) {
    if (!ids.isEmpty()) {
      unknown.add(
          "%s %s%s."
              .formatted(
                  what,
                  ids.iterator().next(),
                  ids.size() == 1 ? "" : " and %d more".formatted(ids.size() - 1)));
    }
  }

  private List<MissingTopic> missingTopics(
      ClusterHealth health, ConsumerGroups groups, List<String> limits)
      throws InterruptedException {
    boolean shares =
        groups.groups().stream().anyMatch(ConsumerGroups.Group::share)
            || !groups.unchecked().isEmpty();
    Set<String> absent =
        Stream.of(ClusterHealth.OFFSETS, ClusterHealth.TRANSACTIONS, ClusterHealth.SHARE_STATE)
            .filter(
                topic ->
                    health.topic(topic).isEmpty()
                        && (shares || !topic.equals(ClusterHealth.SHARE_STATE)))
            .collect(Collectors.toSet());
    if (absent.isEmpty() || health.cluster().has(Gap.Kind.CONTROLLER)) {
      return List.of();
    }
    Observed<List<MissingTopic>> missing =
        context.cluster().repairs().uncreatable(health, absent, context.settings().readTimeout());
    missing
        .why()
        .ifPresent(
            why ->
                limits.add(
                    "Not checked: whether missing internal topics can be created (%s)."
                        .formatted(why.detail())));
    return missing.asOptional().orElse(List.of());
  }

  private Map<Integer, List<String>> failedDirs(ClusterHealth health) throws InterruptedException {
    Set<Integer> live =
        health.cluster().brokers().stream()
            .filter(Broker::live)
            .map(Broker::id)
            .collect(Collectors.toSet());
    Map<Integer, List<String>> failed = new TreeMap<>();
    if (!health.where(one -> !Collections.disjoint(one.down(), live)).isEmpty()) {
      context
          .cluster()
          .repairs()
          .disks(health, Set.of(), context.settings().checkTimeout())
          .forEach(
              (broker, usage) ->
                  failed.put(
                      broker,
                      usage.directories().stream()
                          .filter(LogDirectory::offline)
                          .map(LogDirectory::path)
                          .toList()));
      failed.values().removeIf(List::isEmpty);
    }
    return failed;
  }

  /** Only the first complete listing after an election tells which groups are older than it. */
  private static List<RepairEvent> storedGroups(
      ClusterHealth health, ConsumerGroups groups, RepairHistory past) {
    Map<TopicPartition, Set<String>> stored = new TreeMap<>();
    health.topic(ClusterHealth.OFFSETS).stream()
        .filter(
            one ->
                groups.complete()
                    && one.served()
                    && past.diverged(one)
                    && past.storedGroups(one.id()).isEmpty()
                    && !one.mayHideRecords())
        .forEach(one -> stored.put(one.id(), new TreeSet<>()));
    if (!stored.isEmpty()) {
      groups
          .groups()
          .forEach(
              group ->
                  health
                      .coordinator(ClusterHealth.OFFSETS, group.name())
                      .map(one -> stored.get(one.id()))
                      .ifPresent(names -> names.add(group.name())));
    }
    return stored.entrySet().stream()
        .<RepairEvent>map(one -> new RepairEvent.GroupsStored(one.getKey(), one.getValue()))
        .toList();
  }

  private Map<String, String> setBack(
      ClusterHealth health, ConsumerGroups groups, IncidentHistory incident) {
    List<PartitionHealth> coordinators = health.topic(ClusterHealth.OFFSETS);
    Map<String, String> setBack = new TreeMap<>();
    Map<String, ConsumerGroups.Group> byName = new HashMap<>();
    for (ConsumerGroups.Group group : groups.groups()) {
      byName.put(group.name(), group);
      if (lostState(health, incident.repairs(), group, group.commits().keySet())) {
        setBack.put(group.name(), "may have lost acknowledgements in " + ClusterHealth.SHARE_STATE);
      }
      health
          .coordinator(ClusterHealth.OFFSETS, group.name())
          .filter(incident.repairs()::diverged)
          .filter(
              one ->
                  incident.repairs().storedGroups(one.id()).stream()
                      .allMatch(names -> names.contains(group.name())))
          .ifPresent(
              one ->
                  setBack.put(
                      group.name(),
                      "may have lost commits in "
                          + one.id()
                          + (one.service() == Service.STALLED
                              ? "; its latest commits cannot be checked yet, so keep it stopped"
                              : "")));
    }
    for (PartitionHealth coordinator : coordinators) {
      if (!groups.complete() || coordinator.service() == Service.STALLED) {
        continue;
      }
      salvaged(incident)
          .commits(coordinator.id())
          .forEach(
              (name, lost) -> {
                ConsumerGroups.Group group = byName.get(name);
                if (group == null || !group.commits().keySet().containsAll(lost.keySet())) {
                  setBack.put(
                      name,
                      "has no commit left in some partitions: auto.offset.reset decides where it starts");
                  return;
                }
                long behind =
                    group.commits().entrySet().stream()
                        .mapToLong(
                            now ->
                                Math.max(
                                    0,
                                    lost.getOrDefault(now.getKey(), 0L) - now.getValue().offset()))
                        .sum();
                if (behind > 0) {
                  setBack.put(name, "is %d offsets behind its salvaged commits".formatted(behind));
                }
              });
    }
    return setBack;
  }
}
