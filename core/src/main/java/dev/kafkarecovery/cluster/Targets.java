package dev.kafkarecovery.cluster;

import java.util.Optional;
import java.util.Set;

/**
 * Which partitions to look at.
 *
 * @param listed these, offline or not; empty for every partition without a leader. An empty set is
 *     no partition at all, never all of them
 * @param disks how the supplied disks of stopped brokers are read for them
 */
public record Targets(Optional<Set<TopicPartition>> listed, Disks disks) {
  public static final Targets ALL_OFFLINE = new Targets(Optional.empty());

  /** How the disks of stopped brokers are read. */
  public enum Disks {
    /** A slow disk is not waited for, and shows as unread until a later snapshot. */
    IN_BACKGROUND,
    /** The disks with replicas of the partitions are waited for while their bytes arrive. */
    AWAITED,
    /** They are awaited, and offline partitions show the damage that a start would truncate at. */
    VERIFIED,
    /** They are awaited, and the ends of their logs are read again unless that was just done. */
    READ_AGAIN
  }

  public Targets(Optional<Set<TopicPartition>> listed) {
    this(listed, Disks.AWAITED);
  }

  public Targets {
    listed = listed.map(Set::copyOf);
  }

  public static Targets of(Set<TopicPartition> partitions) {
    return new Targets(Optional.of(partitions));
  }

  public Targets with(Disks reading) {
    return new Targets(listed, reading);
  }
}
