package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.files.JournalStore;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.RepairRequest;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.ReplicaMove;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.election.BrokerWait;
import dev.kafkarecovery.workflow.election.ElectionWorkflow;
import dev.kafkarecovery.workflow.election.EmptyReplicasWorkflow;
import dev.kafkarecovery.workflow.election.LeaderWorkflow;
import dev.kafkarecovery.workflow.repair.AbandonWorkflow;
import dev.kafkarecovery.workflow.repair.MinIsrWorkflow;
import dev.kafkarecovery.workflow.repair.MoveWorkflow;
import dev.kafkarecovery.workflow.repair.OffsetsWorkflow;
import dev.kafkarecovery.workflow.repair.Repair;
import dev.kafkarecovery.workflow.repair.RepairCheck;
import dev.kafkarecovery.workflow.repair.TransactionsWorkflow;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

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
  private final KillPoints killPoints = new KillPoints();
  private boolean killing;
  private final Set<Integer> lost = new TreeSet<>(RandomHistory.BROKERS);
  private final StockClients clients;
  private final Set<Finding.Kind> seen = EnumSet.noneOf(Finding.Kind.class);
  private int allClears;

  RandomRepair(
      Lab lab,
      KafkaCluster cluster,
      RandomHistory history,
      RandomApplications applications,
      Path state)
      throws InterruptedException {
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
        ExecutionSettings.DEFAULT);
  }

  /** Returns what the checks found. */
  String run(Random random) throws Exception {
    StockAdmin admin = new StockAdmin(history.admin);
    Set<String> settings = admin.settings();
    check();
    electRemaining();
    Findings found = check();
    killing = random.nextInt(3) > 0;
    if (random.nextBoolean()) {
      found = apply((context, now) -> new MinIsrWorkflow(context, now, topic -> true), found);
    }
    OptionalLong throttle = random.nextBoolean() ? OptionalLong.of(10 << 20) : OptionalLong.empty();
    var request =
        new RepairRequest.Move(
            lost, /* internalOnly= */ false, /* lowerReplicationFactor= */ true, throttle);
    List<ReplicaMove> reviewed =
        MoveWorkflow.propose(context(cluster), found, request, Set.of()).plan().moves();
    for (int round = 0; round < ROUNDS && !found.finished(); round++) {
      found = apply((context, now) -> MoveWorkflow.propose(context, now, request, Set.of()), found);
      found =
          apply(
              (context, now) ->
                  new OffsetsWorkflow(
                      context, now, now.rewinds(), Set.of(), RepairRequest.Uncertain.REWIND),
              found);
      found =
          apply(
              (context, now) ->
                  new TransactionsWorkflow(context, now, now.transactions(), goneProducers(now)),
              found);
    }
    found.stuck().forEach(clients::assertCannotStart);
    found = apply((context, now) -> new AbandonWorkflow(context, now.stuck()), found);
    found = awaitFollowers(found);
    assertThat(found.rows())
        .as("left after the repair")
        .allMatch(
            row ->
                row.kind().severity() == Finding.Severity.NOTICE
                    || row.kind() == Finding.Kind.REPLICAS_OUT_OF_SYNC);
    assertThat(admin.assignments())
        .allSatisfy((id, replicas) -> assertThat(replicas).as("%s", id).noneMatch(lost::contains));
    assertThat(admin.settings()).isEqualTo(settings);
    for (ReplicaMove move : reviewed) {
      assertThat(found.health().partition(move.id()).orElseThrow().replicas())
          .as("replicas of %s", move.id())
          .hasSameSizeAs(move.to());
    }
    return "repaired %s, %d kills, %d all-clears".formatted(seen, killPoints.kills(), allClears);
  }

  /** Only the followers that Kafka was seen to give up on may stay behind. */
  private Findings awaitFollowers(Findings last) throws Exception {
    long end = System.nanoTime() + LIMIT.toNanos();
    Findings found = last;
    while (!found.partitions(Finding.Kind.REPLICAS_OUT_OF_SYNC).stream()
        .allMatch(one -> history.stuck.contains(one.id()))) {
      assertThat(end - System.nanoTime()).as("time for followers: %s", found.rows()).isPositive();
      found = check();
    }
    return found;
  }

  /** The application's transactional ID, and its producer ID if the coordinator has lost that. */
  private Set<String> goneProducers(Findings found) {
    Set<String> names = new TreeSet<>(Set.of(applications.transactionalId()));
    found.transactions().stream()
        .filter(one -> one.verdict() == BlockingTransaction.Verdict.UNLISTED)
        .forEach(one -> names.add(one.name()));
    return names;
  }

  /** The applications' and internal partitions, and those without a live replica. */
  private void electRemaining() throws InterruptedException {
    ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, LIMIT);
    var decisions = new RecoveryPlanner(lost, Map.of()).decide(snapshot);
    RecoveryPlan plan = ElectionWorkflow.plan(snapshot, decisions, lost, Map.of(), Map.of());
    elect(
        ElectionWorkflow.propose(
            context(cluster), plan, snapshot, decisions, OptionalLong.empty(), BrokerWait.NONE));
    elect(EmptyReplicasWorkflow.propose(context(cluster), snapshot, decisions, lost, Map.of()));
  }

  private void elect(LeaderWorkflow workflow) throws InterruptedException {
    List<String> results = new ArrayList<>();
    workflow
        .apply(any -> {}, () -> false)
        .report()
        .results()
        .forEach(one -> results.add(one.id() + " " + one.code()));
    history.say("", workflow.getClass().getSimpleName() + ": " + results);
  }

  private Findings apply(Proposer step, Findings before) throws Exception {
    Repair repair = step.propose(context(killing ? killPoints.around(cluster) : cluster), before);
    if (repair.changes().isEmpty()) {
      return before;
    }
    List<RepairResult> results;
    try {
      results = repair.apply(any -> {}, () -> false).results();
    } catch (FakeRepairs.Killed e) {
      history.say("", repair.getClass().getSimpleName() + " was killed");
      assertThat(killPoints.kills()).as("repeated runs make progress").isLessThan(MOST_KILLS);
      Thread.sleep(RESTART_MS);
      return apply(step, check());
    }
    history.say(
        "",
        "%s: %d changes, unsuccessful: %s"
            .formatted(
                repair.getClass().getSimpleName(),
                results.size(),
                results.stream().filter(one -> !one.success()).toList()));
    return check();
  }

  private Findings check() throws Exception {
    Findings found = new RepairCheck(context(cluster)).confirmed();
    history.say("", "check: " + found.rows());
    found.rows().forEach(row -> seen.add(row.kind()));
    if (found.applicationsWork()) {
      allClears++;
      applications.assertNothingSkipped(history.admin, clients);
      clients.assertWork(new StockAdmin(history.admin).partitions().keySet());
    }
    return found;
  }
}
