package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.PartitionRestorer;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Journals the restore of one target partition while it runs, so that a kill loses little. */
final class RestoreRecorder implements PartitionRestorer.Listener {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  private final RestoreTask task;
  private final Consumer<List<IncidentEvent>> journal;
  private final RestoreTally progress;
  private final Map<TopicPartition, List<StatusRange>> unwritten = new HashMap<>();
  private final Set<RestoredCopy> copies = new LinkedHashSet<>();
  private Deadline due;

  RestoreRecorder(
      RestoreTask task,
      Consumer<List<IncidentEvent>> journal,
      RestoreTally progress,
      Ticker ticker) {
    due = ticker.after(Duration.ZERO);
    this.task = task;
    this.journal = journal;
    this.progress = progress;
  }

  /** An event for each source partition of a task. */
  static List<IncidentEvent> events(
      RestoreTask task,
      Map<TopicPartition, List<StatusRange>> statuses,
      List<RestoredCopy> copies,
      boolean running,
      Optional<RestoreBlocker> blocker) {
    return task.sources().stream()
        .<IncidentEvent>map(source ->
            new IncidentEvent.Accounted(
                source.id(),
                task.target().topic(),
                source.directories().stream().map(Path::toString).toList(),
                statuses.getOrDefault(source.id(), List.of()),
                running,
                blocker.map(RestoreBlocker::detail),
                source.id().equals(task.target()) && !copies.isEmpty()
                    ? Optional.of(copies)
                    : Optional.empty(),
                Optional.of(source.salvage().ranges().get(0).range().topicId())))
        .toList();
  }

  @Override
  public void settled(TopicPartition source, List<StatusRange> statuses) {
    unwritten.put(source, statuses);
  }

  @Override
  public void acknowledged(int records, Position last, Duration throttle) {
    progress.add(records, last, throttle);
    if (due.passed()) {
      journal.accept(events(task, unwritten, List.of(), /* running= */ true, Optional.empty()));
      unwritten.keySet().retainAll(Set.of(last.partition()));
      due = due.ticker().after(INTERVAL);
    }
  }

  @Override
  public void located(List<RestoredCopy> more) {
    copies.addAll(more);
  }

  @Override
  public void unverified(UnverifiedWrite write) {
    journal.accept(List.of(new IncidentEvent.KeysUnverified(write)));
  }

  @Override
  public void verified(UnverifiedWrite write) {
    journal.accept(List.of(new IncidentEvent.KeysVerified(write)));
  }

  @Override
  public void rewritten(int records) {
    progress.addRewritten(records);
  }

  @Override
  public void keysLeft(List<String> keys) {
    journal.accept(List.of(new IncidentEvent.KeysLeft(task.target(), keys)));
  }

  void ended(Optional<RestoreBlocker> blocker) {
    journal.accept(events(task, unwritten, List.copyOf(copies), /* running= */ false, blocker));
  }
}
