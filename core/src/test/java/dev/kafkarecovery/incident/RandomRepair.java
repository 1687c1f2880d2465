package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRig;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.check.transactions.AbandonedIdsRepair;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.operation.election.EmptyReplicasOperation;
import dev.kafkarecovery.operation.election.LeaderOperation;
import dev.kafkarecovery.plan.RecoveryPlan;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/** Finishes the recovery of a random incident, and holds each all-clear against stock clients. */
final class RandomRepair {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final int ROUNDS = 3;
  private static final int MOST_KILLS = 100;

  /** Less than a new process takes to connect. */
  private static final long RESTART_MS = 300;

  private interface Proposer {
    Repair propose(RecoveryContext context, Findings now) throws InterruptedException;
  }

  private final KafkaCluster cluster;
  private final RandomHistory history;
  private final RandomApplications applications;
  private final JournalStore journals;
  private final String clusterId;

  /** Present if Kafka's tool elects, so that the checks have to find its elections. */
  private final Optional<ElectionSources> external;

  private final KillPoints killPoints = new KillPoints();
  private boolean killing;
  private boolean watching;
  private final Set<Integer> lost = new TreeSet<>(RandomHistory.BROKERS);
  private final StockClients clients;
  private final Set<FindingKind<?>> seen = new LinkedHashSet<>();
  private final Set<String> abandoned = new TreeSet<>();
  private final Set<String> elected = new TreeSet<>();
  private int allClears;

  RandomRepair(
      Lab lab,
      KafkaCluster cluster,
      RandomHistory history,
      RandomApplications applications,
      Path state,
      Optional<ElectionSources> external)
      throws InterruptedException {
    this.external = external;
    this.cluster = cluster;
    this.history = history;
    this.applications = applications;
    lost.removeAll(history.up);
    clients = new StockClients(lab, history.up, LIMIT);
    journals = new JournalStore(Optional.empty(), state, state, Clock.systemUTC());
    clusterId = cluster.snapshot(Targets.of(Set.of()), LIMIT).clusterId();
  }

  /** As in a new process. */
  private RecoveryContext context(Cluster through) {
    return new RecoveryContext(
        through,
        new IncidentLog(journals, clusterId),
        Optional.empty(),
        Optional.empty(),
        ExecutionSettings.DEFAULT,
        external.orElse(ElectionSources.NONE));
  }

  /** Returns what the checks found. */
  String run(Random random) throws Exception {
    applications.groups.readReplicas(history.up);
    if (external.isPresent()) {
      electWithKafkasTool();
    }
    StockAdmin admin = new StockAdmin(history.admin);
    Set<String> settings = admin.settings();
    check();
    electRemaining();
    Findings found = check();
    killing = random.nextInt(3) > 0;
    if (random.nextBoolean()) {
      found = apply((context, now) -> new MinIsrRepair(context, now, topic -> true), found);
    }
    OptionalLong throttle = random.nextBoolean() ? OptionalLong.of(10 << 20) : OptionalLong.empty();
    var request =
        new MoveRequest(
            lost, /* internalOnly= */ false, /* lowerReplicationFactor= */ true, throttle);
    List<ReplicaMove> reviewed =
        RepairRig.proposeMove(context(cluster), found, request, Set.of()).plan().moves();
    for (int round = 0; round < ROUNDS && (round == 0 || !found.finished()); round++) {
      found =
          apply((context, now) -> RepairRig.proposeMove(context, now, request, Set.of()), found);
      if (outOfSync(found).stream().anyMatch(one -> one.reassignment().inFlight())) {
        watching = true;
        found = follow(ReplicaCheck.REPLICAS_OUT_OF_SYNC, check());
      }
      found = rewind(found);
      found =
          apply(
              (context, now) ->
                  Advised.collector(context)
                      .propose(now, new TransactionsRepair.Request(goneProducers(now)), Set.of()),
              found);
      found = follow(TransactionCheck.EPOCHS_ROLLED_BACK, found);
    }
    if (found.has(GroupCheck.UNCHECKED)) {
      assertThat(found.evidence(GroupCheck.UNCHECKED))
          .allMatch(one -> one.type().equals(ConsumerGroups.SHARE));
      assertThat(applications.setMissingStartOffsets(history.admin))
          .as("start offsets that the unchecked group lacked")
          .isPositive();
      found = rewind(check());
    }
    found = follow(GroupCheck.BEFORE_LOG_START, found);
    found.subjects(TransactionCheck.STUCK_IDS).forEach(clients::assertCannotStart);
    abandoned.addAll(found.subjects(TransactionCheck.STUCK_IDS));
    found =
        apply(
            (context, now) ->
                new AbandonedIdsRepair(context, now.subjects(TransactionCheck.STUCK_IDS)),
            found);
    found = awaitFollowers(found);
    assertThat(found.evidence(GroupCheck.BEFORE_LOG_START)).isEmpty();
    assertThat(found.openTransactions()).as("transactions left open").isEmpty();
    assertThat(found.all())
        .as("left after the repair")
        .allMatch(one ->
            one.optional()
                || one.is(ReplicaCheck.REPLICAS_OUT_OF_SYNC)
                || one.is(ReplicaCheck.DELETES_BEFORE_UPLOAD));
    assertThat(admin.assignments())
        .allSatisfy((id, replicas) -> assertThat(replicas).as("%s", id).noneMatch(lost::contains));
    assertThat(admin.settings()).isEqualTo(settings);
    for (ReplicaMove move : reviewed) {
      List<Integer> replicas = found.health().partition(move.id()).orElseThrow().replicas();
      // An election removes unregistered brokers, which the metadata can show only after the
      // review.
      Set<Integer> registered = new HashSet<>(move.from());
      registered.removeAll(history.unregistered);
      if (!elected.contains(move.id().toString()) || !registered.equals(Set.copyOf(replicas))) {
        assertThat(replicas).as("replicas of %s", move.id()).hasSameSizeAs(move.to());
      }
    }
    applications.assertShareGroupWorks(history.admin, clients);
    return "drew %s, repaired %s, %d commits moved, %d kills, %d all-clears"
        .formatted(
            applications.conditions,
            seen,
            applications.groups.resets(),
            killPoints.kills(),
            allClears);
  }

  private Findings rewind(Findings found) throws Exception {
    RepairRequest request = new OffsetsRepair.RewindRequest(Set.of(), UncertainCommitPolicy.REWIND);
    return apply(
        (context, now) -> Advised.collector(context).propose(now, request, Set.of()), found);
  }

  /** Makes the repair that the next step of this finding names, if there is one. */
  private Findings follow(FindingKind<?> kind, Findings found) throws Exception {
    Optional<RepairRequest> request =
        found
            .get(kind)
            .map(one -> one.step())
            .filter(step -> !step.waits())
            .flatMap(FindingStep::repair);
    return request.isEmpty()
        ? found
        : apply(
            (context, now) -> Advised.collector(context).propose(now, request.get(), Set.of()),
            found);
  }

  /** Only the followers that Kafka was seen to give up on may stay behind. */
  private Findings awaitFollowers(Findings last) throws Exception {
    watching = true;
    Findings found = last;
    if (!outOfSync(found).isEmpty()) {
      found = follow(ReplicaCheck.REPLICAS_OUT_OF_SYNC, check());
    }
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!outOfSync(found).stream().allMatch(one -> history.stuck.contains(one.id()))) {
      assertThat(end - System.nanoTime())
          .as("time for followers: %s", found.summaries())
          .isPositive();
      found = check();
    }
    return found;
  }

  /** The applications' transactional IDs, and their producer IDs if coordinators lost those. */
  private Set<String> goneProducers(Findings found) {
    Set<String> names = new TreeSet<>(applications.producers().keySet());
    found.evidence(TransactionCheck.OPEN).stream()
        .filter(one -> one.verdict() == BlockingTransaction.Verdict.UNLISTED)
        .forEach(one -> names.add(one.name()));
    return names;
  }

  private void electWithKafkasTool() throws InterruptedException {
    Set<org.apache.kafka.common.TopicPartition> ids = new HashSet<>();
    for (PartitionState one : cluster.snapshot(Targets.ALL_OFFLINE, LIMIT).partitions()) {
      if (one.replicas().stream().anyMatch(Replica::online)) {
        ids.add(RandomHistory.kafka(one.id()));
        elected.add(one.id().toString());
      }
    }
    history.say(
        "",
        "Kafka's tool elects %s: %s"
            .formatted(
                ids,
                RandomHistory.done(history.admin.electLeaders(ElectionType.UNCLEAN, ids).all())));
    history.awaitSettled();
  }

  /** The applications' and internal partitions, and those without a live replica. */
  private void electRemaining() throws InterruptedException {
    ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
    var decisions = Advised.decide(lost, snapshot);
    RecoveryPlan plan = ElectionOperation.plan(snapshot, decisions, lost, Map.of(), Map.of());
    elect(
        ElectionOperation.propose(
            context(cluster), plan, snapshot, decisions, OptionalLong.empty(), BrokerWait.NONE));
    elect(EmptyReplicasOperation.propose(context(cluster), snapshot, decisions, lost, Map.of()));
  }

  private void elect(LeaderOperation operation) throws InterruptedException {
    List<String> results = new ArrayList<>();
    operation
        .apply(any -> {}, () -> false)
        .report()
        .results()
        .forEach(one -> {
          results.add(one.id() + " " + one.code());
          elected.add(one.id().toString());
        });
    history.say("", operation.getClass().getSimpleName() + ": " + results);
  }

  private Findings apply(Proposer step, Findings before) throws Exception {
    Repair repair = step.propose(context(killing ? killPoints.around(cluster) : cluster), before);
    if (repair.changes().isEmpty()) {
      return before;
    }
    for (RepairResult change : repair.changes()) {
      if (change.what() instanceof RepairChange.Reset reset) {
        applications.groups.proposed(reset);
      }
    }
    StockAdmin admin = new StockAdmin(history.admin);
    Set<TopicPartition> offline = admin.offline();
    List<RepairResult> results;
    try {
      results = repair.apply(any -> {}, () -> false).results();
    } catch (FakeRepairs.Killed e) {
      history.say("", repair.getClass().getSimpleName() + " was killed");
      assertThat(killPoints.kills()).as("repeated runs make progress").isLessThan(MOST_KILLS);
      Thread.sleep(RESTART_MS);
      assertThat(admin.offline()).as("offline after a killed repair").isSubsetOf(offline);
      return apply(step, check());
    }
    history.say(
        "",
        "%s: %d changes, unsuccessful: %s"
            .formatted(
                repair.getClass().getSimpleName(),
                results.size(),
                results.stream().filter(one -> !one.success()).toList()));
    assertThat(admin.offline()).as("offline after a repair").isSubsetOf(offline);
    return check();
  }

  private Findings check() throws Exception {
    Collector check = Advised.collector(context(cluster));
    Findings found =
        watching ? check.check(Collector.Scope.WATCHED) : check.check(Collector.Scope.CONFIRMED);
    if (coordinators(found).stream().anyMatch(id -> id.topic().equals(ClusterHealth.OFFSETS))) {
      history.say("", "coordinators stand still: " + coordinators(found));
      commitAsAdvised(found);
      found = check.check(Collector.Scope.CONFIRMED);
    }
    history.say("", "check: " + found.summaries());
    found.all().forEach(one -> seen.add(one.kind()));
    if (found.applicationsWork()) {
      allClears++;
      confirm(found);
    }
    return found;
  }

  private void commitAsAdvised(Findings found) throws Exception {
    var any =
        RandomHistory.kafka(
            found.health().where(one -> one.served() && !one.id().internal()).get(0).id());
    long start =
        history
            .admin
            .listOffsets(Map.of(any, OffsetSpec.earliest()))
            .partitionResult(any)
            .get()
            .offset();
    found
        .health()
        .probes(
            coordinators(found).stream()
                .filter(id -> id.topic().equals(ClusterHealth.OFFSETS))
                .toList())
        .keySet()
        .forEach(group ->
            RandomHistory.done(
                history
                    .admin
                    .alterConsumerGroupOffsets(group, Map.of(any, new OffsetAndMetadata(start)))
                    .all()));
  }

  private void confirm(Findings allClear) throws Exception {
    StockAdmin admin = new StockAdmin(history.admin);
    assertThat(
            allClear.evidence(GroupCheck.BEFORE_LOG_START).stream()
                .map(Rewind::group)
                .collect(Collectors.toSet()))
        .as("groups before the log start")
        .isEqualTo(applications.groups.assertPositions(history.admin, clients));
    // A transaction that may be live holds read_committed back until a later step fences it.
    Set<TopicPartition> usable = new HashSet<>(admin.partitions().keySet());
    Set<String> unusable = new TreeSet<>(abandoned);
    for (BlockingTransaction running : allClear.openTransactions()) {
      assertThat(admin.ongoing()).contains(running.name());
      usable.remove(RandomHistory.kafka(running.open().id()));
      unusable.add(running.name());
    }
    clients.assertWork(usable);
    for (var producer : applications.producers().entrySet()) {
      if (!unusable.contains(producer.getKey())) {
        try (var restarted = clients.begin(producer.getKey(), producer.getValue())) {
          restarted.commitTransaction();
        }
      }
    }
  }

  private static List<PartitionHealth> outOfSync(Findings found) {
    return found.evidence(ReplicaCheck.REPLICAS_OUT_OF_SYNC).stream()
        .map(ReplicaCheck.Affected::partition)
        .toList();
  }

  private static List<dev.kafkarecovery.cluster.TopicPartition> coordinators(Findings found) {
    return found.evidence(BrokerCheck.COORDINATOR_UNAVAILABLE).stream()
        .map(one -> one.partition().id())
        .toList();
  }
}
