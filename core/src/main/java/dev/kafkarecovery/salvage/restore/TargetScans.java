package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.topics.TopicKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps what a review has read of its target partitions, so that the restore, or a review with
 * other options, reads only what has arrived since. Thread-safe: a log has one user at a time.
 */
public final class TargetScans implements AutoCloseable {
  /** All of a task that the reading of its target depends on. */
  private record Basis(
      String topicId,
      Map<String, String> config,
      TopicKind kind,
      Map<TopicPartition, SourceTopic> sources,
      List<SavedRange> home) {
    static Basis of(RestoreTask task) {
      TopicClient.TopicInfo topic = task.topic().orElseThrow();
      return new Basis(
          topic.topicId(),
          topic.config(),
          task.purpose().kind(),
          SourceTopic.of(task),
          task.home().map(source -> source.salvage().ranges()).orElse(List.of()));
    }
  }

  private record Scan(Basis basis, TargetLog log) {}

  private final Map<TopicPartition, Scan> scans = new HashMap<>();
  private boolean closed;

  synchronized void keep(RestoreTask task, TargetLog log) {
    if (closed) {
      log.close();
      return;
    }
    log.park();
    Scan replaced = scans.put(task.target(), new Scan(Basis.of(task), log));
    if (replaced != null) {
      replaced.log().close();
    }
  }

  /** Hands over the log that was kept for such a task. */
  synchronized Optional<TargetLog> take(RestoreTask task) {
    Scan scan = scans.remove(task.target());
    if (scan == null) {
      return Optional.empty();
    }
    if (!scan.basis().equals(Basis.of(task))) {
      scan.log().close();
      return Optional.empty();
    }
    return Optional.of(scan.log());
  }

  @Override
  public synchronized void close() {
    closed = true;
    scans.values().forEach(scan -> scan.log().close());
    scans.clear();
  }
}
