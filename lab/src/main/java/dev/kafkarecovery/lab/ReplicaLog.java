package dev.kafkarecovery.lab;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One replica's log as its files tell it, read without any broker.
 *
 * @param logEndOffset the offset after the last record
 * @param lastWrittenEpoch the leader epoch of the last batch, local or offloaded; -1 for a log
 *     without records
 */
public record ReplicaLog(long logEndOffset, int lastWrittenEpoch) {

  private static final String SUFFIX = ".log";
  private static final int REPLACED_LIMIT = 20;

  /** The log of a partition in one of a broker's log directories; empty when none has it. */
  static Optional<ReplicaLog> read(List<Path> logDirs, String topic, int partition) {
    return read(logDirs, topic, partition, ReplicaLog::end);
  }

  /** The batches of a partition in their order; none when no log directory has it. */
  static List<LogBatch> batches(List<Path> logDirs, String topic, int partition) {
    return read(logDirs, topic, partition, ReplicaLog::batches).orElse(List.of());
  }

  /** What is read from a partition's segment files, which come by their first offset. */
  private interface Reader<T> {
    T read(List<Path> segments) throws IOException;
  }

  private static <T> Optional<T> read(
      List<Path> logDirs, String topic, int partition, Reader<T> reader) {
    for (Path logDir : logDirs) {
      Path folder = logDir.resolve(topic + "-" + partition);
      for (int left = REPLACED_LIMIT; Files.isDirectory(folder); left--) {
        try (Stream<Path> files = Files.list(folder)) {
          return Optional.of(
              reader.read(
                  files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList()));
        } catch (IOException e) {
          // Compaction replaces segments meanwhile.
          if (left == 0 || !(e instanceof NoSuchFileException)) {
            throw new LabException("Cannot read the log in " + folder + ": " + e + ".", e);
          }
        }
      }
    }
    return Optional.empty();
  }

  private static List<LogBatch> batches(List<Path> segments) throws IOException {
    List<LogBatch> batches = new ArrayList<>();
    for (Path segment : segments) {
      batches.addAll(LogBatch.in(segment));
    }
    return batches;
  }

  private static ReplicaLog end(List<Path> segments) throws IOException {
    long end = 0;
    for (int n = segments.size() - 1; n >= 0; n--) {
      List<LogBatch> batches = LogBatch.in(segments.get(n));
      if (!batches.isEmpty()) {
        LogBatch last = batches.get(batches.size() - 1);
        return new ReplicaLog(Math.max(end, last.lastOffset() + 1), last.leaderEpoch());
      }
      String base = segments.get(n).getFileName().toString().replace(SUFFIX, "");
      end = Math.max(end, Long.parseLong(base));
    }
    Map.Entry<Long, Integer> offloaded =
        segments.isEmpty()
            ? null
            : EpochCheckpoint.read(segments.get(0).resolveSibling("")).lowerEntry(end);
    return new ReplicaLog(end, offloaded == null ? -1 : offloaded.getValue());
  }
}
