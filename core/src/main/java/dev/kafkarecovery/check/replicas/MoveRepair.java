package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import dev.kafkarecovery.journal.repairs.ReplicaMove.Urgency;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.TextFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Moves replicas from lost brokers to live ones, and restores temporary settings afterwards. */
public final class MoveRepair implements Repair {
  private final RecoveryContext context;
  private final Findings findings;
  private final RepairInput input;
  private final MoveRequest request;
  private final Set<TopicPartition> onDisks;
  private final MovePlanner.Plan plan;
  private final List<RepairResult> changes = new ArrayList<>();

  private MoveRepair(RepairInput input, MoveRequest request, MovePlanner.Plan plan) {
    context = input.context();
    findings = input.findings();
    this.input = input;
    onDisks = input.onDisks();
    this.request = request;
    this.plan = plan;
    plan.moves().forEach(move -> changes.add(move.planned()));
    changes.addAll(plan.skipped());
    if (plan.moves().isEmpty()) {
      new SettingsRepair(context, findings, key -> true)
          .changes().stream()
              .filter(result -> result.status() == Status.PLANNED)
              .forEach(changes::add);
    }
  }

  /** Reads sizes and free space, and plans. */
  static MoveRepair propose(RepairInput input, MoveRequest request) throws InterruptedException {
    RecoveryContext context = input.context();
    Findings findings = input.findings();
    ClusterHealth health = findings.health();

    MovePlanner.Plan plan =
        MovePlanner.plan(
            health,
            context.cluster().repairs().disks(health, context.settings().checkTimeout()),
            findings.history(),
            request);
    if (plan.moves().stream().anyMatch(move -> !move.resumed())
        && context.cluster().deniesChanges(context.settings().checkTimeout())) {
      List<RepairResult> skipped = new ArrayList<>();
      for (ReplicaMove move : plan.moves()) {
        skipped.add(move.planned().skipped("missing ALTER permission on the cluster"));
      }
      skipped.addAll(plan.skipped());
      plan =
          new MovePlanner.Plan(
              List.of(), List.copyOf(skipped), Set.of(), 0, /* tooFewBrokers= */ false);
    }
    return new MoveRepair(input, request, plan);
  }

  public MovePlanner.Plan plan() {
    return plan;
  }

  /** The moves of Kafka's own topics alone; empty if there are none, or no others. */
  public Optional<MoveRepair> internalPart() {
    List<ReplicaMove> internal =
        plan.moves().stream().filter(move -> move.id().internal()).toList();
    if (internal.isEmpty() || internal.size() == plan.moves().size()) {
      return Optional.empty();
    }
    return Optional.of(
        new MoveRepair(
            input,
            request,
            new MovePlanner.Plan(
                internal,
                List.of(),
                plan.spaceUnknown(),
                plan.fewerRacks(),
                plan.tooFewBrokers())));
  }

  /** Whether consent to this plan is consent to that later one. */
  public boolean covers(MoveRepair later) {
    boolean riskier =
        later.plan.moves().stream().anyMatch(ReplicaMove::cancelsFirst)
            || !plan.spaceUnknown().containsAll(later.plan.spaceUnknown())
            || (salvagesFirst() && !later.salvagesFirst());
    return !riskier && new HashSet<>(changes).containsAll(later.changes);
  }

  public MoveRequest request() {
    return request;
  }

  /** Those of the request, without the live ones of which only a log directory is lost. */
  public Set<Integer> lostBrokers() {
    return request.lost().stream()
        .filter(id -> !findings.offline().failedDirs().containsKey(id))
        .collect(Collectors.toSet());
  }

  public Findings findings() {
    return findings;
  }

  public boolean salvagesFirst() {
    return plan.moves().stream().anyMatch(move -> onDisks.contains(move.id()));
  }

  /** How many partitions would get a lower replication factor. */
  public long lowered() {
    return plan.moves().stream()
        .filter(move -> move.lowersReplicationFactor() && !move.resumed())
        .count();
  }

  /**
   * Writes the plan for {@code kafka-reassign-partitions.sh}.
   *
   * @throws FileException if the file exists or cannot be written
   */
  public void export(Path file) {
    record Assignment(String topic, int partition, List<Integer> replicas) {}
    record Document(int version, List<Assignment> partitions) {}
    List<Assignment> assignments = new ArrayList<>();
    for (ReplicaMove move : plan.moves()) {
      assignments.add(new Assignment(move.id().topic(), move.id().partition(), move.to()));
    }
    TextFile.write(file, Json.text(new Document(1, assignments)), /* overwrite= */ false);
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    long deleting = plan.moves().stream().filter(ReplicaMove::deletesInSyncReplica).count();
    String words =
        ((lowered() > 0 ? "lower " + lowered() : "") + (deleting > 0 ? " cancel " + deleting : ""))
            .strip();
    return words.isEmpty() ? Consent.YES : Consent.typed(words);
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          run.record(IncidentEvent.Declared.lost(lostBrokers()));
          if (request.throttle().isEmpty()
              || TemporarySettings.set(
                  run, Throttle.settings(plan.moves(), request.throttle().getAsLong()), Map.of())) {
            move(run, progress, stop);
          } else {
            plan.moves()
                .forEach(
                    move -> run.remember(move.planned().skipped("the throttle could not be set")));
          }
          // A minimum ISR that is still needed is no failure of the move; the check shows it.
          TemporarySettings.restore(run, key -> !key.isMinIsr() || !stop.getAsBoolean())
              .forEach((setting, why) -> {
                if (!setting.key().isMinIsr()) {
                  run.remember(TemporarySettings.restoring(setting).skipped(why));
                }
              });
        });
  }

  private void move(RepairRun run, Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    MoveSender sender = new MoveSender(run);
    MoveTracker moves = new MoveTracker(run, plan.moves(), sender::unanswered, progress, stop);
    Optional<Path> folder = context.collectFolder();

    for (Urgency urgency : Urgency.values()) {
      if (urgency == Urgency.OTHER) {
        synchronized (context.assignmentLock()) {
          moves.lastStepSent(
              sender.complete(moves::follows, () -> stop.getAsBoolean() || moves.ranShort()));
        }
      }

      List<ReplicaMove> wave =
          plan.moves().stream()
              .filter(move -> ReplicaMove.urgency(move.partition()) == urgency)
              .toList();
      if (moves.ranShort()) {
        for (ReplicaMove move : wave) {
          if (!move.resumed()) {
            run.remember(
                move.planned().skipped("a volume ran short of space: run it again for a new plan"));
          }
        }
        continue;
      }
      if (wave.isEmpty() || stop.getAsBoolean()) {
        continue;
      }
      Set<TopicPartition> toSave =
          wave.stream()
              .filter(move -> !move.resumed())
              .map(ReplicaMove::id)
              .filter(onDisks::contains)
              .collect(Collectors.toSet());
      Map<TopicPartition, String> unsaved =
          toSave.isEmpty() ? Map.of() : SaveOperation.saveMissing(context, toSave, folder, stop);
      if (!stop.getAsBoolean()) {
        synchronized (context.assignmentLock()) {
          moves.follow(wave, sender.begin(wave, unsaved));
        }
      }
      moves.awaitWritable();
      if (urgency == Urgency.INTERNAL
          && wave.size() < plan.moves().size()
          && wave.stream().anyMatch(move -> move.partition().belowMinIsr())) {
        // All commits can be read now, and the blocked logs have not grown past them yet.
        input.recheck().confirmed();
      }
    }
    moves.awaitAll();
  }
}
