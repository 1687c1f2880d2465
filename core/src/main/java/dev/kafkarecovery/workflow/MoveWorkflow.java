package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ControllerAnswer;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.Reassignments;
import dev.kafkarecovery.files.Json;
import dev.kafkarecovery.files.TextFile;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.repair.MovePlanner;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.RepairResult.Status;
import dev.kafkarecovery.repair.ReplicaMove;
import dev.kafkarecovery.repair.ReplicaMove.Urgency;
import dev.kafkarecovery.repair.Throttle;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Moves replicas from lost brokers to live ones, and restores temporary settings afterwards. */
public final class MoveWorkflow implements Repair {
  private final RecoveryContext context;
  private final Findings findings;
  private final MovePlanner.Request request;
  private final Set<TopicPartition> onDisks;
  private final MovePlanner.Plan plan;
  private final List<RepairResult> changes = new ArrayList<>();
  private volatile Optional<MoveTracker> tracker = Optional.empty();

  private MoveWorkflow(
      RecoveryContext context,
      Findings findings,
      MovePlanner.Request request,
      Set<TopicPartition> onDisks,
      MovePlanner.Plan plan) {
    this.context = context;
    this.findings = findings;
    this.request = request;
    this.onDisks = onDisks;
    this.plan = plan;
    plan.moves().forEach(move -> changes.add(move.planned()));
    changes.addAll(plan.skipped());
    if (plan.moves().isEmpty()) {
      new SettingsWorkflow(context, findings, key -> true)
          .changes().stream().filter(one -> one.status() == Status.PLANNED).forEach(changes::add);
    }
  }

  /**
   * Reads sizes and free space, and plans.
   *
   * @param onDisks the partitions on supplied disks, whose records are salvaged first
   */
  public static MoveWorkflow propose(
      RecoveryContext context,
      Findings findings,
      MovePlanner.Request request,
      Set<TopicPartition> onDisks)
      throws InterruptedException {
    ClusterHealth health = findings.health();
    Set<TopicPartition> sized =
        health
            .where(
                one ->
                    !one.down().isEmpty()
                        || one.reassignment().inFlight()
                        || findings.history().move(one.id()).isPresent())
            .stream()
            .map(PartitionHealth::id)
            .collect(Collectors.toSet());
    MovePlanner.Plan plan =
        MovePlanner.plan(
            health,
            context.cluster().repairs().disks(health, sized, RepairCheck.limit(context)),
            findings.history(),
            request);
    if (plan.moves().stream().anyMatch(move -> !move.resumed())
        && context.cluster().deniesChanges(RepairCheck.limit(context))) {
      plan =
          new MovePlanner.Plan(
              List.of(),
              Stream.concat(
                      plan.moves().stream()
                          .map(
                              move ->
                                  move.planned()
                                      .skipped("missing ALTER permission on the cluster")),
                      plan.skipped().stream())
                  .toList(),
              Set.of(),
              0);
    }
    return new MoveWorkflow(context, findings, request, onDisks, plan);
  }

  public MovePlanner.Plan plan() {
    return plan;
  }

  public MovePlanner.Request request() {
    return request;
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
    TextFile.write(
        file,
        Json.text(
            new Document(
                1,
                plan.moves().stream()
                    .map(
                        move -> new Assignment(move.id().topic(), move.id().partition(), move.to()))
                    .toList())),
        /* overwrite= */ false);
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Optional<String> consent() {
    return lowered() == 0 ? Optional.empty() : Optional.of("lower " + lowered());
  }

  @Override
  public Optional<MoveProgress> progress() {
    return tracker.flatMap(MoveTracker::progress);
  }

  @Override
  public List<RepairResult> apply(BooleanSupplier stop) throws InterruptedException {
    return RepairRun.of(
        context,
        this,
        run -> {
          if (request.throttle().isEmpty()
              || TemporarySettings.set(
                  run, Throttle.settings(plan.moves(), request.throttle().getAsLong()), Map.of())) {
            move(run, stop);
          } else {
            plan.moves()
                .forEach(
                    move -> run.remember(move.planned().skipped("the throttle could not be set")));
          }
          // A minimum ISR that is still needed is no failure of the move; the check shows it.
          TemporarySettings.restore(run, key -> !key.isMinIsr() || !stop.getAsBoolean())
              .forEach(
                  (setting, why) -> {
                    if (!setting.key().isMinIsr()) {
                      run.remember(TemporarySettings.restoring(setting).skipped(why));
                    }
                  });
        });
  }

  private void move(RepairRun run, BooleanSupplier stop) throws InterruptedException {
    MoveTracker moves = new MoveTracker(run, plan.moves(), stop);
    tracker = Optional.of(moves);
    CollectWorkflow collect = new CollectWorkflow(context);
    for (Urgency urgency : Urgency.values()) {
      List<ReplicaMove> wave =
          plan.moves().stream()
              .filter(move -> ReplicaMove.urgency(move.partition()) == urgency)
              .toList();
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
          toSave.isEmpty() ? Map.of() : collect.saveMissing(toSave, stop);
      if (!stop.getAsBoolean()) {
        moves.follow(wave, send(run, wave, unsaved));
      }
      moves.awaitWritable();
      if (urgency == Urgency.INTERNAL
          && wave.size() < plan.moves().size()
          && wave.stream().anyMatch(move -> move.partition().belowMinIsr())) {
        // All commits can be read now, and the blocked logs have not grown past them yet.
        new RepairCheck(context).afterChange();
      }
    }
    moves.awaitAll();
  }

  /** Gives the moves that may be in flight afterwards. */
  private List<ReplicaMove> send(
      RepairRun run, List<ReplicaMove> wave, Map<TopicPartition, String> unsaved)
      throws InterruptedException {
    ClusterHealth now =
        run.cluster()
            .assignments(
                wave.stream().map(move -> move.id().topic()).collect(Collectors.toSet()),
                run.limit());
    List<ReplicaMove> inFlight =
        new ArrayList<>(wave.stream().filter(ReplicaMove::resumed).toList());
    List<ReplicaMove> ready = new ArrayList<>();
    wave.stream()
        .filter(move -> !move.resumed())
        .forEach(
            move ->
                Optional.ofNullable(unsaved.get(move.id()))
                    .map(why -> "the supplied disk is not salvaged: " + why)
                    .or(() -> changed(move, now).map(why -> why + ": run it again for a new plan"))
                    .ifPresentOrElse(
                        why -> run.remember(move.planned().skipped(why)), () -> ready.add(move)));
    run.sending(
        List.of(),
        ready.stream()
            .map(move -> new RepairEvent.Moving(move.id(), move.from(), move.to()))
            .toList());
    Stream.concat(ready.stream(), inFlight.stream())
        .forEach(move -> run.remember(move.planned().as(Status.UNVERIFIED, "")));
    List<RepairResult> refused = cancelEarlier(run, ready);
    Map<TopicPartition, ControllerAnswer> answers =
        Reassignments.send(
            context.cluster(),
            run.requests(),
            context.settings(),
            ready.stream().collect(Collectors.toMap(ReplicaMove::id, ReplicaMove::to)),
            ready.stream().collect(Collectors.toMap(ReplicaMove::id, ReplicaMove::from)));

    for (ReplicaMove move : ready) {
      ControllerAnswer answer = Objects.requireNonNull(answers.get(move.id()));
      switch (answer.status()) {
        case DONE, NOT_NEEDED, UNKNOWN -> inFlight.add(move);
        case REFUSED, NOT_TAKEN, TOO_LARGE ->
            refused.add(
                move.planned()
                    .as(
                        Status.FAILED,
                        answer.text()
                            + answer
                                .refusedBroker()
                                .map(
                                    broker ->
                                        broker.getValue() == Replica.Restriction.UNREGISTERED
                                            ? " Declare that broker lost too."
                                            : " Uncordon one of its log directories.")
                                .orElse("")));
      }
    }
    run.report(refused, List.of());
    return inFlight;
  }

  /**
   * Removes the moves whose earlier reassignment could not be cancelled, and gives their results.
   */
  private static List<RepairResult> cancelEarlier(RepairRun run, List<ReplicaMove> ready)
      throws InterruptedException {
    Set<TopicPartition> ids =
        ready.stream()
            .filter(ReplicaMove::cancelsFirst)
            .map(ReplicaMove::id)
            .collect(Collectors.toSet());
    Map<TopicPartition, String> errors =
        ids.isEmpty() ? Map.of() : run.cluster().cancel(ids, run.limit());
    List<RepairResult> refused = new ArrayList<>();
    ready.stream()
        .filter(move -> errors.containsKey(move.id()))
        .forEach(
            move ->
                refused.add(
                    RepairRun.notInPlace(
                        move.planned(), Optional.ofNullable(errors.get(move.id())))));
    ready.removeIf(move -> errors.containsKey(move.id()));
    return refused;
  }

  private static Optional<String> changed(ReplicaMove move, ClusterHealth now) {
    PartitionHealth before = move.partition();
    PartitionHealth after = now.partitions().get(move.id());
    if (!now.reassignmentsKnown()) {
      return Optional.of("the controller did not list the reassignments");
    }
    if (after == null
        || !after.topicId().equals(before.topicId())
        || !after.replicas().equals(before.replicas())
        || !after.reassignment().equals(before.reassignment())) {
      return Optional.of("its assignment changed since the review");
    }
    if (move.cancelsFirst() && Collections.disjoint(move.from(), after.isr())) {
      return Optional.of(
          "only new replicas are in sync, so its earlier move cannot be cancelled; add a broker");
    }
    if (after.offline()) {
      return Optional.of("it lost its leader");
    }
    if (before.down().stream()
        .anyMatch(broker -> !move.to().contains(broker) && !after.down().contains(broker))) {
      return Optional.of("a broker that was declared lost is back");
    }
    return move.added().stream()
        .filter(id -> now.cluster().broker(id).filter(Broker::live).isEmpty())
        .findFirst()
        .map(id -> "broker %d went down".formatted(id));
  }
}
