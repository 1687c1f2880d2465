package dev.kafkarecovery.check;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.groups.OffsetsRepair;
import dev.kafkarecovery.check.groups.UncertainCommitPolicy;
import dev.kafkarecovery.check.replicas.MinIsrRepair;
import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.SettingsRepair;
import dev.kafkarecovery.check.transactions.TransactionsRepair;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeRepairs;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.BrokerWait;
import dev.kafkarecovery.operation.election.ElectionOperation;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.RecoveryPlanner;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;

/** A cluster with a minimum ISR of 2, and new processes that share its journal. */
public final class RepairRig {
  public static final TopicPartition ORDERS = new TopicPartition("orders", 0);

  public Instant now = Instant.parse("2026-11-30T04:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  public final FakeCluster cluster = new FakeCluster(clock);
  public final FakeRepairs kafka = cluster.repairs();
  public Duration patience = Duration.ofMillis(80);
  private final Path folder;

  public RepairRig(Path folder) {
    this.folder = folder;
    kafka.defaultMinIsr = OptionalInt.of(2);
  }

  public RecoveryContext context() {
    return new RecoveryContext(
        cluster,
        new IncidentLog(
            new JournalStore(Optional.of(folder.resolve("journal.jsonl")), folder, folder, clock),
            FakeCluster.ID),
        Optional.empty(),
        Optional.empty(),
        new ExecutionSettings(0, Duration.ofSeconds(1), patience, 100),
        ElectionSources.NONE);
  }

  public Findings check() throws InterruptedException {
    return Advised.collector(context()).check(Collector.Scope.ONCE);
  }

  public Findings watched() throws InterruptedException {
    return Advised.collector(context()).check(Collector.Scope.WATCHED);
  }

  /** The repair that the next step of this finding names. */
  public Repair step(FindingKind<?> kind) throws InterruptedException {
    Findings found = watched();
    return Advised.collector(context())
        .propose(found, step(found, kind).repair().orElseThrow(), Set.of());
  }

  public static FindingStep step(Findings found, FindingKind<?> kind) {
    return found.get(kind).orElseThrow().step();
  }

  public List<FindingKind<?>> kinds() throws InterruptedException {
    return check().all().stream().<FindingKind<?>>map(Finding::kind).toList();
  }

  public List<Rewind> rewinds() throws InterruptedException {
    return GroupCheck.rewinds(check());
  }

  public static List<FindingAction> actions(Findings found) {
    return found.all().stream().map(one -> one.step().action()).toList();
  }

  public void elect() throws InterruptedException {
    ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO);
    List<Decision> decisions =
        snapshot.partitions().stream()
            .map(new RecoveryPlanner(Set.of(3, 4), Map.of(), Map.of())::decide)
            .toList();
    ElectionOperation.propose(
            context(),
            ElectionOperation.plan(snapshot, decisions, Set.of(3, 4), Map.of(), Map.of()),
            snapshot,
            decisions,
            OptionalLong.empty(),
            BrokerWait.NONE)
        .apply(any -> {}, () -> false);
  }

  public MoveRepair move(boolean lower, OptionalLong throttle) throws InterruptedException {
    return proposeMove(
        context(),
        check(),
        new MoveRequest(Set.of(3, 4), /* internalOnly= */ false, lower, throttle),
        Set.of());
  }

  public OffsetsRepair offsets(UncertainCommitPolicy uncertain) throws InterruptedException {
    return (OffsetsRepair)
        Advised.collector(context())
            .propose(check(), new OffsetsRepair.RewindRequest(Set.of(), uncertain), Set.of());
  }

  public TransactionsRepair transactions(String... fence) throws InterruptedException {
    return (TransactionsRepair)
        Advised.collector(context())
            .propose(check(), new TransactionsRepair.Request(Set.of(fence)), Set.of());
  }

  public MinIsrRepair minIsr() throws InterruptedException {
    return new MinIsrRepair(context(), check(), topic -> true);
  }

  public SettingsRepair restore() throws InterruptedException {
    return new SettingsRepair(context(), check(), key -> true);
  }

  /** Gives each result as {@code STATUS subject change detail}. */
  public static List<String> apply(Repair repair) throws InterruptedException {
    return lines(repair.apply(any -> {}, () -> false).results());
  }

  public static List<String> lines(List<RepairResult> results) {
    return results.stream()
        .map(one ->
            String.join(" ", one.status().name(), one.subject(), one.change(), one.detail())
                .strip())
        .toList();
  }

  public static MoveRepair proposeMove(
      RecoveryContext context, Findings found, MoveRequest request, Set<TopicPartition> onDisks)
      throws InterruptedException {
    return (MoveRepair) Advised.collector(context).propose(found, request, onDisks);
  }
}
