package dev.kafkarecovery.node.log;

/** What a broker's log tells of its disk, the worst last. */
public enum DiskTrouble {
  NONE,
  /** Kafka has met a corrupt file. */
  DAMAGE,
  /** A read or a write has failed, and nothing but the disk is known to be the cause. */
  IO_ERROR
}
