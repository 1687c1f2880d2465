package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.file.FileJournal;
import dev.kafkarecovery.journal.file.Journal;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** An operation under way, with its open journal. Thread-safe. */
public final class Change implements AutoCloseable {
  private final RecoveryContext context;
  private final FileJournal journal;
  private final Optional<SalvageTarget> salvage;
  private final List<IncidentEvent> unwritten = new ArrayList<>();

  Change(RecoveryContext context, FileJournal journal, Optional<SalvageTarget> salvage) {
    this.context = context;
    this.journal = journal;
    this.salvage = salvage;
  }

  /** Where this change saves records. */
  public Optional<SalvageTarget> salvage() {
    return salvage;
  }

  public Path file() {
    return journal.file();
  }

  /** Writes the pending events before each request, so that no request lacks its decision. */
  public Journal journal() {
    return (event, fields) -> {
      record(List.of());
      journal.write(event, fields);
    };
  }

  /** Keeps events until the next request or {@link #record}. */
  public synchronized void add(List<? extends IncidentEvent> events) {
    unwritten.addAll(events);
  }

  /**
   * Journals these events at once, after the pending ones.
   *
   * @throws UncheckedIOException if it cannot
   */
  public synchronized void record(List<? extends IncidentEvent> events) {
    add(events);
    context.log().append(journal, unwritten);
    unwritten.clear();
  }

  /**
   * These partitions may have new leaders, so their logs must be saved to a new folder next time.
   */
  public void elected(Collection<TopicPartition> partitions) {
    context.elected(partitions);
  }

  @Override
  public void close() {
    context.ended();
    journal.close();
  }
}
