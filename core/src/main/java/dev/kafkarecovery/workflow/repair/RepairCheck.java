package dev.kafkarecovery.workflow.repair;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.OpenTransactions;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.CommitAudit;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.SalvagedEvidence;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.time.Backoff;
import dev.kafkarecovery.workflow.RecoveryContext;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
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
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds what blocks applications. It never changes the cluster. Unless the context is read-only it
 * journals the commits that it doubts, because a growing log hides them.
 */
public final class RepairCheck {
  private static final int NAMES_IN_JOURNAL = 100;
  private static final Backoff COORDINATORS = Backoff.every(250);

  private final RecoveryContext context;
  private int saves;
  private @Nullable SalvagedEvidence salvaged;

  public RepairCheck(RecoveryContext context) {
    this.context = context;
  }

  /** For one question about all partitions or groups. */
  static Duration limit(RecoveryContext context) {
    return context.settings().readTimeout().multipliedBy(2);
  }

  /** Checks right after a change, giving new coordinators a moment to load their state. */
  public Findings afterChange() throws InterruptedException {
    AtomicReference<Findings> found = new AtomicReference<>();
    context
        .ticker()
        .after(context.settings().readTimeout())
        .poll(
            COORDINATORS,
            () -> {
              Findings now = run();
              found.set(now);
              return now.coordinators().isEmpty();
            });
    return Objects.requireNonNull(found.get());
  }

  /**
   * Checks once.
   *
   * @throws ClusterException if no broker answers
   */
  public synchronized Findings run() throws InterruptedException {
    ClusterRepairs cluster = context.cluster().repairs();
    Duration limit = limit(context);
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
        health.where(one -> one.service() == Service.UNKNOWN).stream()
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
    CommitAudit commits =
        new CommitAudit(
            health,
            groups,
            cluster.logs(health, CommitAudit.lookups(health, groups, past), limit),
            past);
    unknown.addAll(groups.unknown());
    unknown(unknown, "Committed offsets could not be compared with the logs of", commits.unread());

    record(commits.evidence(), unknown);
    record(past.overtakenMoves(health), unknown);

    OpenTransactions open =
        cluster.transactions(
            health,
            health
                .where(one -> one.service() == Service.UNSTABLE || one.service() == Service.STALLED)
                .stream()
                .map(PartitionHealth::id)
                .collect(Collectors.toSet()),
            limit);
    open.unread().values().stream()
        .findFirst()
        .ifPresent(
            why ->
                unknown(
                    unknown,
                    "Transactions could not be read (%s) in".formatted(why),
                    open.unread().keySet()));
    Set<TopicPartition> coordinators = new TreeSet<>(groups.unavailable());
    coordinators.addAll(open.unavailable());
    coordinators.removeIf(
        id -> health.partition(id).filter(one -> one.offline() || one.belowMinIsr()).isPresent());

    Map<String, String> unchecked = new TreeMap<>(groups.unchecked());
    unchecked.keySet().removeIf(past::accepted);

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
    Findings found =
        new Findings(
            health,
            past,
            coordinators,
            commits.rewinds(),
            unchecked,
            blocking(health, open, incident),
            open.stuck().stream().filter(id -> !past.abandoned(id)).toList(),
            TemporarySettings.inForce(context, health, past),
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
            incident.unreadable());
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
      unknown.add("The findings were not journalled: %s.".formatted(e.getMessage()));
    }
  }

  private static void unknown(List<String> unknown, String what, Collection<TopicPartition> ids) {
    if (!ids.isEmpty()) {
      unknown.add(
          "%s %s%s."
              .formatted(
                  what,
                  ids.iterator().next(),
                  ids.size() == 1 ? "" : " and %d more".formatted(ids.size() - 1)));
    }
  }

  private List<BlockingTransaction> blocking(
      ClusterHealth health, OpenTransactions open, IncidentHistory incident)
      throws InterruptedException {
    Map<TopicPartition, Set<Integer>> epochs = new HashMap<>();
    open.open()
        .forEach(
            one ->
                epochs.put(
                    one.id(),
                    Set.of(
                        Math.max(0, health.partition(one.id()).orElseThrow().leaderEpoch() - 1))));
    Map<TopicPartition, LeaderLog> logs =
        context.cluster().repairs().logs(health, epochs, limit(context));
    RepairHistory past = incident.repairs();
    Optional<Instant> elected = past.lastElection();
    List<BlockingTransaction> blocking = new ArrayList<>();
    for (OpenTransaction one : open.open()) {
      PartitionHealth partition = health.partition(one.id()).orElseThrow();
      List<RepairHistory.Election> elections = past.elections(partition);
      LeaderLog log = logs.get(one.id());
      // Moving replicas begins a leader epoch too, so a journalled election tells more.
      boolean spans =
          elections.isEmpty()
              ? log == null
                  || log.endOf(partition.leaderEpoch() - 1)
                      .filter(end -> one.startOffset() < end.endOffset())
                      .isPresent()
              : elections.stream()
                  .anyMatch(election -> one.startOffset() < election.divergence().leaderEnd());
      long begun =
          one.coordinated()
              .map(OpenTransaction.Coordinated::startedMs)
              .filter(ms -> ms > 0)
              .orElse(one.lastWriteMs());
      BlockingTransaction.Age age =
          spans && !elections.isEmpty()
              ? BlockingTransaction.Age.BEFORE_ELECTION
              : spans || elected.filter(at -> begun < at.toEpochMilli()).isPresent()
                  ? BlockingTransaction.Age.EARLIER
                  : BlockingTransaction.Age.NEW;
      BlockingTransaction.of(one, age, salvaged(incident).marker(one, partition.topicId()))
          .ifPresent(blocking::add);
    }
    return blocking;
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
