package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecord.Kind;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A task's salvaged records beside the present log of their target. */
final class Comparison implements AutoCloseable {
  final TopicRules rules;
  final BatchEncoder encoder;
  final TargetLog log;
  final RestoreTask task;

  private final TargetScans scans;
  private final Map<TopicPartition, List<RangeOutline>> outlines = new HashMap<>();
  private boolean kept;

  /** {@link TargetLog#scan} comes next. */
  Comparison(
      RetryingClient client,
      RestoreTask task,
      TargetScans scans,
      Optional<UnverifiedWrite> unverified) {
    this.scans = scans;
    this.task = task;
    rules = new TopicRules(task.topic().orElseThrow());
    encoder = new BatchEncoder(task, rules);
    for (RestoreTask.Source source : task.sources()) {
      outlines.put(
          source.id(),
          source.salvage().ranges().stream()
              .map(saved -> new RangeOutline(source.salvage().directory(), saved))
              .toList());
    }
    List<RangeOutline> home =
        task.home().map(source -> outlines.get(source.id())).orElse(List.of());
    Optional<TargetLog> earlier = scans.take(task);
    boolean resumed = false;
    try {
      resumed = earlier.isPresent() && earlier.get().resume(client, unverified);
    } finally {
      if (!resumed) {
        earlier.ifPresent(TargetLog::close);
      }
    }
    log = resumed ? earlier.orElseThrow() : new TargetLog(client, task, rules, home, unverified);
  }

  /** Ends this comparison, and leaves what it has read of the target to the next. */
  void keepLog() {
    scans.keep(task, log);
    kept = true;
  }

  RecordClassifier judge(RestoreTask.Source source) {
    return new RecordClassifier(task, source, outlines.getOrDefault(source.id(), List.of()), log);
  }

  /** Whether newer values in the target must be preserved. */
  boolean guardsKeys() {
    return rules.compacted() && !task.options().included().contains(RecordStatus.NEWER_VALUE);
  }

  /** Whether the target is read again before and after each batch. */
  boolean watchesLog() {
    return guardsKeys() || task.ordered();
  }

  /** Whether the target is replayed in order, and newer records are in it. */
  boolean outOfOrder() {
    return task.ordered() && log.writtenSince();
  }

  /** Why a record that is to be sent stops its partition. */
  Optional<RestoreBlocker> blocker(SalvagedRecord record, long nowMs) {
    if (record.kind() == Kind.OPEN && log.markers.running(record)) {
      return Optional.of(
          new RestoreBlocker(
              Cause.RUNNING_TRANSACTION,
              "the transaction of %s is still running".formatted(record.position())));
    }
    return encoder.refusal(record, nowMs);
  }

  @Override
  public void close() {
    if (!kept) {
      log.close();
    }
  }
}
