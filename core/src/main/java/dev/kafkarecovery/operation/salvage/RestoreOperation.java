package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.KeyLedger;
import dev.kafkarecovery.operation.Change;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.restore.PartitionRestorer;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.restore.RestoreLock;
import dev.kafkarecovery.salvage.restore.RestoreTask;
import dev.kafkarecovery.salvage.restore.RestoreWorkers;
import dev.kafkarecovery.salvage.restore.RetryingClient;
import dev.kafkarecovery.salvage.restore.TargetScans;
import dev.kafkarecovery.store.FileException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Writes salvaged records back: each once, and in the order of its partition. */
public final class RestoreOperation implements Operation<RestoreProgress, RestoreProgress> {
  private final RecoveryContext context;
  private final RestorePlanner planner;
  private final RestoreProposal proposal;
  private final TargetScans scans;

  /** Continues the reading that the proposal has left in {@code scans}. */
  public RestoreOperation(RecoveryContext context, RestoreProposal proposal, TargetScans scans) {
    this.scans = scans;
    this.context = context;
    this.proposal = proposal;
    planner = new RestorePlanner(context);
  }

  @Override
  public Consent consent() {
    if (proposal.records() > 0) {
      return Consent.typed("restore " + proposal.records());
    }
    return proposal.hasWork() ? Consent.typed("restore keys") : Consent.NONE;
  }

  @Override
  public RestoreProgress dryRun() {
    return new RestoreProgress(0, 0, Optional.empty(), /* throttled= */ false, proposal.blockers());
  }

  /**
   * Restores what was proposed, and journals what is left out. A partition that fails stops there,
   * and the others go on.
   */
  @Override
  public RestoreProgress apply(Consumer<RestoreProgress> listener, BooleanSupplier stop)
      throws InterruptedException {
    RestoreTally progress = new RestoreTally(listener);
    try (Change change = context.begin(Set.of());
        RestoreLock lock = NotStartedException.guarding(this::lock)) {
      Consumer<List<IncidentEvent>> journal = events -> record(change, events);
      try {
        journal.accept(corrections());
        journal.accept(reviewedStatuses());
      } catch (UncheckedIOException e) {
        throw new NotStartedException(new FileException(String.valueOf(e.getMessage()), e));
      }
      for (PartitionReview review : proposal.partitions()) {
        if (!review.hasWork()) {
          review.blocker().ifPresent(why -> progress.stopped(review.task().target(), why));
        }
      }
      if (!proposal.hasWork()) {
        return progress.now();
      }
      Set<String> recreated =
          NotStartedException.guarding(() -> planner.recreatedSince(proposal, stop));
      boolean plain = proposal.options().plain();
      LongSupplier newId =
          () -> planner.ask("no producer ID was granted", TopicClient::newProducerId, stop);
      RestoreLock.Producer producer =
          NotStartedException.guarding(() ->
              plain
                  ? new RestoreLock.Producer(newId.getAsLong(), /* reused= */ false)
                  : lock.producer(context.log().clusterId(), newId));
      // Read under the lock: another restore may have been killed since the review.
      KeyLedger keys = context.log().history().salvage().keys();
      new RestoreWorkers(
              context.cluster(),
              plain ? 1 : RestorePlanner.THREADS,
              () -> stop.getAsBoolean() || (plain && !progress.now().blockers().isEmpty()))
          .run(
              toWrite(plain),
              PartitionReview::task,
              (client, review) -> {
                if (!recreated.contains(review.task().target().topic())) {
                  return restore(client, review, keys, producer, journal, progress);
                }
                progress.stopped(
                    review.task().target(),
                    new RestoreBlocker(
                        Cause.RECREATED, "its topic was deleted or recreated since the review"));
                return Optional.empty();
              },
              (review, blocker) -> progress.stopped(review.task().target(), blocker));
      return progress.now();
    }
  }

  private RestoreLock lock() {
    List<RestoreTask> tasks = proposal.partitions().stream().map(PartitionReview::task).toList();
    return RestoreLock.acquire(
        RestorePlanner.directories(tasks, context.log().history().salvage().keys()),
        planner.spareLockFolder());
  }

  private List<IncidentEvent> reviewedStatuses() {
    List<IncidentEvent> events = new ArrayList<>();
    for (PartitionReview review : proposal.partitions()) {
      events.addAll(
          RestoreRecorder.events(
              review.task(),
              review.statuses(),
              review.copies(),
              /* running= */ false,
              review.blocker()));
    }
    return events;
  }

  private List<IncidentEvent> corrections() {
    List<IncidentEvent> events = new ArrayList<>();
    proposal
        .options()
        .choices()
        .corrections()
        .forEach((topic, kind) -> events.add(new IncidentEvent.Classified(topic, kind)));
    return events;
  }

  /** Logs that are replayed in order come first, unless the run resumes by position. */
  private List<PartitionReview> toWrite(boolean plain) {
    List<PartitionReview> reviews = new ArrayList<>(proposal.partitions());
    reviews.removeIf(partition -> !partition.hasWork());
    if (!plain) {
      reviews.sort(Comparator.comparing(partition -> !partition.task().ordered()));
    }
    return reviews;
  }

  private Optional<RestoreBlocker> restore(
      RetryingClient client,
      PartitionReview review,
      KeyLedger keys,
      RestoreLock.Producer producer,
      Consumer<List<IncidentEvent>> journal,
      RestoreTally progress) {
    RestoreRecorder recorder =
        new RestoreRecorder(review.task(), journal, progress, context.ticker());
    Optional<RestoreBlocker> blocker = Optional.empty();
    try {
      journal.accept(
          RestoreRecorder.events(
              review.task(), Map.of(), List.of(), /* running= */ true, Optional.empty()));
      blocker =
          PartitionRestorer.restore(
              client,
              review.task(),
              scans,
              RestorePlanner.interrupted(review.task(), keys),
              producer,
              context.log().journals().clock(),
              recorder);
      blocker = blocker.or(() -> review.blocker().filter(why -> why.cause() == Cause.MISSING_FILE));
      recorder.ended(blocker);
    } catch (UncheckedIOException e) {
      if (blocker.isEmpty()) {
        blocker =
            Optional.of(new RestoreBlocker(Cause.LOCAL_FAILURE, String.valueOf(e.getMessage())));
      }
    }
    blocker.ifPresent(why -> progress.stopped(review.task().target(), why));
    return blocker;
  }

  private static void record(Change change, List<IncidentEvent> events) {
    // An event can have hundreds of ranges.
    Chunks.of(events, 100).forEach(change::record);
  }
}
