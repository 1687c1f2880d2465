package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.salvage.LogSource;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.salvage.SavedContent;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Saves the lost records of segments that were copied from remote storage. It does not change the
 * cluster.
 */
public final class SegmentOperation implements Operation<Long, SegmentOperation.Collected> {
  /**
   * What was collected.
   *
   * @param after what is still only in remote storage
   * @param failed why a partition's records are not saved
   * @param offsets how many offsets were only in remote storage, and are saved now
   */
  public record Collected(
      RemoteSurvey after,
      Map<TopicPartition, String> failed,
      long offsets,
      Optional<FileException> journalFailure)
      implements Outcome {
    @Override
    public boolean complete() {
      boolean nothingRead = after.losses().isEmpty() && !after.unread().isEmpty();
      return !nothingRead
          && after.missing() == 0
          && after.uncompared().isEmpty()
          && failed.isEmpty()
          && journalFailure.isEmpty();
    }
  }

  private final RecoveryContext context;
  private final RemoteSurvey survey;
  private final Path directory;
  private volatile Optional<FileException> journalFailure = Optional.empty();

  public SegmentOperation(RecoveryContext context, RemoteSurvey survey, Path directory) {
    this.context = context;
    this.survey = survey;
    this.directory = directory;
  }

  @Override
  public Consent consent() {
    return Consent.NONE;
  }

  @Override
  public Collected dryRun() {
    try (Salvager salvager =
        new Salvager(directory, context.log().clusterId(), context.cluster()::readLog)) {
      salvager.check();
    }
    journal(context.log().journals()::check);
    return outcome(Map.of());
  }

  /** Its progress is the bytes that are written. */
  @Override
  public Collected apply(Consumer<Long> progress, BooleanSupplier stop)
      throws InterruptedException {
    context.requireWritable();
    Map<TopicPartition, RemoteLoss.Join> joins = new TreeMap<>();
    survey.losses().forEach(loss -> loss.join().ifPresent(join -> joins.put(loss.id(), join)));
    Map<TopicPartition, String> failed = new TreeMap<>();
    journal(() -> survey.record(context.log(), /* dismiss= */ false));
    if (!joins.isEmpty()) {
      LogSource logs =
          (id, topicId, broker, offset, maxBytes, timeLimit) ->
              Objects.requireNonNull(joins.get(id))
                  .log()
                  .readLog(id, topicId, broker, offset, maxBytes, timeLimit);
      try (Salvager salvager =
          NotStartedException.guarding(
              () -> Salvager.open(directory, context.log().clusterId(), logs))) {
        salvager.reportTo(this::journalSaved);
        for (RemoteLoss.Join join : joins.values()) {
          salvager
              .save(join.range(), join.election(), stop, gap -> {})
              .ifPresent(why -> failed.put(join.range().partition(), why));
          progress.accept(salvager.bytesWritten());
        }
      }
      journal(() -> survey.joined(failed.keySet()).record(context.log(), /* dismiss= */ false));
    }
    return outcome(failed);
  }

  private void journalSaved(SavedContent content) {
    IncidentEvent event = new IncidentEvent.Saved(content, directory.toAbsolutePath().toString());
    journal(() -> context.log().record(List.of(event)));
  }

  private Collected outcome(Map<TopicPartition, String> failed) {
    RemoteSurvey after = survey.joined(failed.keySet());
    return new Collected(after, failed, survey.missing() - after.missing(), journalFailure);
  }

  /** Saving the records matters more than reporting it. */
  private void journal(Runnable write) {
    try {
      write.run();
    } catch (FileException e) {
      journalFailure = Optional.of(e);
    }
  }
}
