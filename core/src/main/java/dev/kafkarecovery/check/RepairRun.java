package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterRepairs;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.operation.Change;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.election.Reassignments;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A repair under way: its journal and its results. */
public final class RepairRun {
  private static final Backoff READ_BACK = new Backoff(50, 1_000);
  public static final String STOPPED = "stopped before it was sent: run it again";

  /** The steps of a repair. */
  public interface Steps {
    void run(RepairRun run) throws InterruptedException;
  }

  private final RecoveryContext context;
  private final Change change;
  private final Map<List<Object>, RepairResult> results = new LinkedHashMap<>();

  private RepairRun(RecoveryContext context, Change change) {
    this.context = context;
    this.change = change;
  }

  /** Gives a result for each change, also if the cluster or the journal fails half-way. */
  public static RepairOutcome of(RecoveryContext context, Repair repair, Steps steps)
      throws InterruptedException {
    try (Change change = context.begin(Set.of())) {
      RepairRun run = new RepairRun(context, change);
      repair.changes().forEach(run::remember);
      String why = STOPPED;
      try {
        steps.run(run);
      } catch (ClusterException
          | SalvageException
          | FileException
          | NotStartedException
          | UncheckedIOException e) {
        why = e.getMessage() + "; run it again once that is fixed";
      }
      List<RepairResult> ended = new ArrayList<>();
      for (RepairResult result : run.results.values()) {
        ended.add(
            result.status() == Status.PLANNED
                ? result.skipped(why)
                : result.status() == Status.UNVERIFIED && result.detail().isEmpty()
                    ? result.as(Status.UNVERIFIED, why)
                    : result);
      }
      return new RepairOutcome(ended);
    }
  }

  public RecoveryContext context() {
    return context;
  }

  public ClusterRepairs cluster() {
    return context.cluster().repairs();
  }

  public Duration limit() {
    return context.settings().checkTimeout();
  }

  /** Reads the assignments of these partitions' topics. */
  public ClusterHealth assignments(Collection<TopicPartition> ids) throws InterruptedException {
    return cluster()
        .assignments(ids.stream().map(TopicPartition::topic).collect(Collectors.toSet()), limit());
  }

  public Reassignments reassignments() {
    return new Reassignments(context.cluster(), change.journal(), context.settings());
  }

  /** Takes a result without journalling it. */
  public void remember(RepairResult result) {
    results.put(result.what().identity(), result);
  }

  /** Journals changes that are about to be sent, with what is needed to undo them. */
  public void sending(List<RepairResult> changes, List<? extends RepairEvent> events) {
    List<RepairResult> open =
        changes.stream().map(result -> result.as(Status.UNVERIFIED, "")).toList();
    write(open, events);
    open.forEach(this::remember);
  }

  public void report(List<RepairResult> ended, List<? extends RepairEvent> events) {
    ended.forEach(this::remember);
    write(ended, events);
  }

  /** Journals events that are no part of the repairs' own history. */
  public void record(List<? extends IncidentEvent> events) {
    change.record(events);
  }

  private void write(List<RepairResult> reported, List<? extends RepairEvent> events) {
    change.record(
        IncidentEvent.Repairs.of(
            Stream.<RepairEvent>concat(
                    events.stream(), reported.stream().map(RepairEvent.Reported::new))
                .toList()));
  }

  /** Asks until the condition holds, or the time for a verification is up. */
  public void await(Deadline.Condition condition) throws InterruptedException {
    context.ticker().after(context.settings().verifyTimeout()).poll(READ_BACK, condition);
  }

  /**
   * The result of a change that was sent and not found in place. It may yet be, if it was taken.
   */
  public static RepairResult notInPlace(RepairResult change, Answer answer) {
    return change.as(
        answer.taken() ? Status.UNVERIFIED : Status.FAILED,
        (answer.status() == Answer.Status.DONE ? "accepted, but not visible yet" : answer.text())
            + "; check, then run it again");
  }
}
