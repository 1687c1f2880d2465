package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Set;

/**
 * What offline partitions have shown about a stopped broker's log directory. Their elections remove
 * that evidence, so it is journalled.
 *
 * @param servedAtSecond when a broker last wrote the directory's high watermarks, which tells two
 *     volumes at one path apart; 0 without that file
 * @param current true if the broker last ran on the directory, and false for an old copy
 * @param onlySuspect whether the real directory could look as old
 * @param outages the broker's partitions that were offline when a current directory was read
 */
public record DiskProof(
    int broker,
    String directory,
    long servedAtSecond,
    boolean current,
    boolean onlySuspect,
    List<Offline> outages) {
  /** A partition without a leader. The leader epoch tells its outages apart. */
  public record Offline(TopicPartition id, int leaderEpoch) {}

  /**
   * Whether the directory is current for these outages. Before a later one, the broker may have run
   * on another directory.
   */
  public boolean confirms(List<Offline> now) {
    return current && Set.copyOf(outages).containsAll(now);
  }
}
