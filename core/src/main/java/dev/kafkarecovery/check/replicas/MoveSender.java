package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Compares reviewed moves with the cluster again, journals them and sends them. */
final class MoveSender {
  private final RepairRun run;

  /** The moves of which only the first step was sent. */
  private final List<ReplicaMove> partlySent = new ArrayList<>();

  private final Set<TopicPartition> unanswered = new HashSet<>();

  MoveSender(RepairRun run) {
    this.run = run;
  }

  /** Whether the reply to the last request for this partition was lost. */
  boolean unanswered(TopicPartition id) {
    return unanswered.contains(id);
  }

  /**
   * Sends each move, or its first step if it has one.
   *
   * @param unsaved why partitions could not be salvaged
   * @return the moves that may be in flight afterwards
   */
  List<ReplicaMove> begin(List<ReplicaMove> wave, Map<TopicPartition, String> unsaved)
      throws InterruptedException {
    ClusterHealth now = read(wave);
    List<ReplicaMove> inFlight = new ArrayList<>();
    List<ReplicaMove> ready = new ArrayList<>();
    for (ReplicaMove move : wave) {
      String whyUnsaved = unsaved.get(move.id());
      if (move.resumed()) {
        inFlight.add(move);
      } else if (whyUnsaved != null) {
        run.remember(move.planned().skipped("the supplied disk is not salvaged: " + whyUnsaved));
      } else {
        Optional<String> change = changed(move, now, after -> asReviewed(move, after));
        if (change.isPresent()) {
          run.remember(move.planned().skipped(change.get() + ": run it again for a new plan"));
        } else {
          ready.add(move);
        }
      }
    }
    run.sending(
        List.of(),
        ready.stream()
            .map(move -> new RepairEvent.Moving(move.id(), move.from(), move.to()))
            .toList());
    Stream.concat(ready.stream(), inFlight.stream())
        .forEach(move -> run.remember(move.planned().as(Status.UNVERIFIED, "")));
    run.report(cancelEarlier(ready), List.of());

    Map<TopicPartition, Answer> answers =
        new HashMap<>(assign(ready, move -> move.firstStep().orElse(move.to()), now));
    List<ReplicaMove> whole = new ArrayList<>();
    for (ReplicaMove move : ready) {
      Answer answer = Objects.requireNonNull(answers.get(move.id()));
      if (answer.taken()) {
        move.firstStep().ifPresent(step -> partlySent.add(move));
      } else if (move.firstStep().isPresent() && answer.status() == Answer.Status.REFUSED) {
        // A first step names a lost broker, which may be unregistered or cordoned.
        whole.add(move);
      }
    }
    answers.putAll(assign(whole, ReplicaMove::to, now));
    inFlight.addAll(withoutRefused(ready, answers, now));
    return inFlight;
  }

  /**
   * Sends the rest of the moves that began with a first step.
   *
   * @param open whether a move has no result yet
   * @return the partitions whose moves stay incomplete
   */
  Set<TopicPartition> complete(Predicate<ReplicaMove> open, BooleanSupplier stop)
      throws InterruptedException {
    List<ReplicaMove> waiting = partlySent.stream().filter(open).toList();
    Set<TopicPartition> unsent =
        waiting.stream().map(ReplicaMove::id).collect(Collectors.toCollection(HashSet::new));
    partlySent.clear();
    if (waiting.isEmpty() || stop.getAsBoolean()) {
      run.report(
          waiting.stream().map(move -> incomplete(move, "it was stopped")).toList(), List.of());
      return unsent;
    }
    ClusterHealth now = read(waiting);
    List<ReplicaMove> ready = new ArrayList<>();
    List<RepairResult> left = new ArrayList<>();
    for (ReplicaMove move : waiting) {
      changed(move, now, move::partlySent)
          .ifPresentOrElse(why -> left.add(incomplete(move, why)), () -> ready.add(move));
    }
    run.report(left, List.of());
    withoutRefused(ready, assign(ready, ReplicaMove::to, now), now)
        .forEach(move -> unsent.remove(move.id()));
    return unsent;
  }

  private static RepairResult incomplete(ReplicaMove move, String why) {
    return move.planned()
        .as(
            Status.UNVERIFIED,
            "only the replicas that min ISR needs were requested, because %s: run it again for the rest"
                .formatted(why));
  }

  private ClusterHealth read(Collection<ReplicaMove> moves) throws InterruptedException {
    return run.assignments(moves.stream().map(ReplicaMove::id).toList());
  }

  private Map<TopicPartition, Answer> assign(
      List<ReplicaMove> moves, Function<ReplicaMove, List<Integer>> replicas, ClusterHealth now)
      throws InterruptedException {
    return run.reassignments()
        .assign(
            moves.stream().collect(Collectors.toMap(ReplicaMove::id, replicas)),
            moves.stream()
                .collect(
                    Collectors.toMap(
                        ReplicaMove::id, move -> now.partition(move.id()).orElseThrow().target())));
  }

  /** Reports the moves that the controller did not take, and gives the others. */
  private List<ReplicaMove> withoutRefused(
      List<ReplicaMove> sent, Map<TopicPartition, Answer> answers, ClusterHealth now) {
    List<ReplicaMove> inFlight = new ArrayList<>();
    List<RepairResult> refused = new ArrayList<>();
    for (ReplicaMove move : sent) {
      Answer answer = Objects.requireNonNull(answers.get(move.id()));
      if (answer.status() == Answer.Status.UNKNOWN) {
        unanswered.add(move.id());
      } else {
        unanswered.remove(move.id());
      }
      if (answer.taken()) {
        inFlight.add(move);
      } else {
        refused.add(move.planned().as(Status.FAILED, answer.text() + advice(move, answer, now)));
      }
    }
    run.report(refused, List.of());
    return inFlight;
  }

  /** A sentence to append to the controller's refusal; may be empty. */
  private static String advice(ReplicaMove move, Answer refusal, ClusterHealth now) {
    if (refusal.refusedBroker().isPresent()) {
      return refusal.refusedBroker().get().getValue() == Replica.Restriction.UNREGISTERED
          ? " Declare that broker lost too."
          : " Uncordon one of its log directories.";
    }
    PartitionHealth partition = now.partition(move.id()).orElseThrow();
    for (int broker : move.added()) {
      if (partition.down().contains(broker)) {
        return " Bring broker %d back once check says that is safe, or declare it lost too."
            .formatted(broker);
      }
    }
    return "";
  }

  /**
   * Cancels earlier reassignments and reads that back. Removes the moves for which it was not seen,
   * and gives their results.
   */
  private List<RepairResult> cancelEarlier(List<ReplicaMove> ready) throws InterruptedException {
    List<ReplicaMove> open =
        new ArrayList<>(ready.stream().filter(ReplicaMove::cancelsFirst).toList());
    if (open.isEmpty()) {
      return List.of();
    }
    Map<TopicPartition, Answer> answers =
        run.reassignments()
            .cancel(open.stream().collect(Collectors.toMap(ReplicaMove::id, ReplicaMove::from)));
    Function<ReplicaMove, Answer> answer = move -> Objects.requireNonNull(answers.get(move.id()));
    run.await(() -> {
      ClusterHealth now = read(open);
      open.removeIf(move -> cancelled(move, now));
      return open.stream().map(answer).noneMatch(Answer::taken);
    });
    ready.removeAll(open);
    return open.stream()
        .map(move -> {
          RepairResult result = RepairRun.notInPlace(move.planned(), answer.apply(move));
          return result.as(
              result.status(), "the cancellation of its earlier move: " + result.detail());
        })
        .toList();
  }

  private static boolean cancelled(ReplicaMove move, ClusterHealth now) {
    return now.reassignmentsKnown()
        && now.partition(move.id())
            .filter(partition ->
                !partition.reassignment().inFlight()
                    && Set.copyOf(partition.replicas()).equals(Set.copyOf(move.from())))
            .isPresent();
  }

  /** A first step from an earlier run may complete during the review. */
  private static boolean asReviewed(ReplicaMove move, PartitionHealth after) {
    PartitionHealth before = move.partition();
    return move.partlySent(before)
        ? move.partlySent(after)
        : after.topicId().equals(before.topicId())
            && after.replicas().equals(before.replicas())
            && after.reassignment().equals(before.reassignment());
  }

  private static Optional<String> changed(
      ReplicaMove move, ClusterHealth now, Predicate<PartitionHealth> expected) {
    PartitionHealth before = move.partition();
    PartitionHealth after = now.partitions().get(move.id());
    if (!now.reassignmentsKnown()) {
      return Optional.of("the controller did not list the reassignments");
    }
    if (after == null || !expected.test(after)) {
      return Optional.of("its assignment changed since the review");
    }
    if (move.cancelsFirst() && Collections.disjoint(move.from(), after.isr())) {
      return Optional.of(
          "only new replicas are in sync, so its earlier move cannot be cancelled; add a broker");
    }
    if (move.cancelsFirst()
        && !move.deletesInSyncReplica()
        && !Collections.disjoint(after.reassignment().adding(), after.isr())) {
      return Optional.of(
          "a replica that cancelling its earlier move would delete has caught up since the review");
    }
    // A broker that has just died is still in the ISR.
    if (move.cancelsFirst()
        && move.from().stream().filter(after.isr()::contains).allMatch(now.silent()::contains)) {
      return Optional.of(
          "no original in-sync replica responds, so cancelling its earlier move could delete the last copy");
    }
    if (after.offline()) {
      return Optional.of("it lost its leader");
    }
    if (before.down().stream()
        .anyMatch(broker ->
            !move.to().contains(broker)
                && after.replicas().contains(broker)
                && !after.down().contains(broker))) {
      return Optional.of("a broker that was declared lost is back");
    }
    return move.added().stream()
        .filter(id -> !move.partlySent(after) || !after.replicas().contains(id))
        .filter(id -> now.cluster().broker(id).filter(Broker::live).isEmpty())
        .findFirst()
        .map(id -> "broker %d went down".formatted(id));
  }
}
