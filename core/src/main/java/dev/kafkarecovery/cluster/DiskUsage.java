package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A live broker's log directories, and some of its replicas.
 *
 * @param sizes the local size of each in bytes
 * @param places the log directory of each
 * @param future the copies of those that the broker is moving to another of its directories
 */
public record DiskUsage(
    List<LogDirectory> directories,
    Map<TopicPartition, Long> sizes,
    Map<TopicPartition, String> places,
    Map<TopicPartition, Replica.Storage> future) {

  /** Directories on one volume report the same size, and about the same free space. */
  private static final long SAME_FREE_BYTES = 64L << 20;

  /** Log directories that share their free space. */
  public record Volume(List<String> paths, long usableBytes, long totalBytes) {}

  /** The directories that take new replicas. */
  public List<LogDirectory> open() {
    return directories.stream().filter(dir -> !dir.offline() && !dir.cordoned()).toList();
  }

  /**
   * The volumes of the directories that are online; none before Kafka 3.3, which does not tell
   * their space.
   */
  public List<Volume> volumes() {
    List<Volume> volumes = new ArrayList<>();
    for (LogDirectory dir : directories) {
      if (dir.offline() || dir.usableBytes().isEmpty()) {
        continue;
      }
      long usable = dir.usableBytes().getAsLong();
      long total = dir.totalBytes().orElse(0);
      volumes.stream()
          .filter(volume ->
              volume.totalBytes == total
                  && Math.abs(volume.usableBytes - usable) <= Math.min(SAME_FREE_BYTES, total / 20))
          .findFirst()
          .ifPresentOrElse(
              same -> {
                same.paths.add(dir.path());
                volumes.set(
                    volumes.indexOf(same),
                    new Volume(same.paths, Math.min(usable, same.usableBytes), total));
              },
              () -> volumes.add(new Volume(new ArrayList<>(List.of(dir.path())), usable, total)));
    }
    return volumes;
  }
}
