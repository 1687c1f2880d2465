package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a replica's log held when it was read last.
 *
 * @param onDisk whether it was read from the disk of a stopped broker
 */
public record LastSeen(int broker, Instant at, ReplicaLog log, boolean onDisk) {
  /** Stands for a broker that was found to have no log, so that an earlier reading is void. */
  static final ReplicaLog NO_LOG = new ReplicaLog(0, 0, List.of(), -1, OptionalLong.empty());

  public LastSeen seenAt(Instant time) {
    return new LastSeen(broker, time, log, onDisk);
  }
}
