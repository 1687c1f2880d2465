package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionSettings;
import dev.kafkarecovery.files.JournalStore;
import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.MovePlanner;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.workflow.BrokerWait;
import dev.kafkarecovery.workflow.ElectionWorkflow;
import dev.kafkarecovery.workflow.EmptyReplicasWorkflow;
import dev.kafkarecovery.workflow.IncidentLog;
import dev.kafkarecovery.workflow.MinIsrWorkflow;
import dev.kafkarecovery.workflow.MoveWorkflow;
import dev.kafkarecovery.workflow.OffsetsWorkflow;
import dev.kafkarecovery.workflow.Proposal;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.Repair;
import dev.kafkarecovery.workflow.RepairCheck;
import dev.kafkarecovery.workflow.TransactionsWorkflow;
import dev.kafkarecovery.workflow.Workflow;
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

  private final KafkaCluster cluster;
  private final RandomHistory history;
  private final RandomApplications applications;
  private final RecoveryContext context;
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
    JournalStore journals = new JournalStore(Optional.empty(), state, state, Clock.systemUTC());
    String clusterId = cluster.snapshot(Targets.of(Set.of()), LIMIT).clusterId();
    context =
        new RecoveryContext(
            cluster,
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
    if (random.nextBoolean()) {
      found = apply(new MinIsrWorkflow(context, found, topic -> true), found);
    }
    OptionalLong throttle = random.nextBoolean() ? OptionalLong.of(10 << 20) : OptionalLong.empty();
    var request =
        new MovePlanner.Request(
            lost, /* internalOnly= */ false, /* lowerReplicationFactor= */ true, throttle);
    for (int round = 0; round < ROUNDS && !found.finished(); round++) {
      found = apply(MoveWorkflow.propose(context, found, request, Set.of()), found);
      found =
          apply(
              new OffsetsWorkflow(
                  context, found, found.rewinds(), Set.of(), OffsetsWorkflow.Uncertain.REWIND),
              found);
      found =
          apply(
              new TransactionsWorkflow(context, found, found.transactions(), goneProducers(found)),
              found);
    }
    assertThat(found.finished()).as("left after the repair: %s", found.rows()).isTrue();
    assertThat(admin.assignments())
        .allSatisfy((id, replicas) -> assertThat(replicas).as("%s", id).noneMatch(lost::contains));
    assertThat(admin.settings()).isEqualTo(settings);
    return "repaired %s, %d all-clears".formatted(seen, allClears);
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
    var election = new ElectionWorkflow(context, BrokerWait.NONE);
    RecoveryPlan plan = ElectionWorkflow.plan(snapshot, decisions, lost, Map.of(), Map.of());
    elect(election, election.propose(plan, snapshot, decisions, OptionalLong.empty()));
    var empty = new EmptyReplicasWorkflow(context);
    elect(empty, empty.propose(snapshot, decisions, lost, Map.of()));
  }

  private void elect(Workflow workflow, Proposal proposal) throws InterruptedException {
    List<String> results = new ArrayList<>();
    workflow
        .apply(proposal, ExecutionListener.NONE, () -> false)
        .report()
        .results()
        .forEach(one -> results.add(one.id() + " " + one.code()));
    history.say("", workflow.getClass().getSimpleName() + ": " + results);
  }

  private Findings apply(Repair repair, Findings before) throws Exception {
    if (repair.changes().isEmpty()) {
      return before;
    }
    List<RepairResult> results = repair.apply(() -> false);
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
    Findings found = new RepairCheck(context).afterChange();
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
