package dev.kafkarecovery.check;

/** The order of all steps, and of the findings. */
public enum Stage {
  /** What does harm without anybody's doing. */
  STOPS,
  /** Nothing can be changed without a controller. */
  CONTROLLER,
  /** Before they write again: an application that goes on can make a restore impossible. */
  STOPPED_APPLICATIONS,
  /** Before a broker starts and truncates them. */
  UNSAVED_RECORDS,
  /** They make elections needless. */
  SAFE_STARTS,
  LOSSLESS_ELECTIONS,
  /** Those that were in sync last, whose return avoids a loss. */
  AWAITED_BROKERS,
  /** Logs that may reduce a loss. */
  OTHER_LOGS,
  /** Kafka may delete them after an election. */
  REMOTE_SEGMENTS,
  ELECTIONS,
  /** For the partitions that are still offline, and the brokers that had to wait. */
  AFTER_ELECTIONS,
  /** Faults of live brokers, which no repair can work around. */
  BROKERS,
  /** Offsets cannot be changed while {@code __consumer_offsets} refuses writes. */
  INTERNAL_TOPICS,
  COORDINATORS,
  /** Before producers resume: once a log has grown past a stale commit, its group skips records. */
  REWINDS,
  WRITES,
  /** An abort marker needs the minimum ISR. */
  TRANSACTIONS,
  /** Wrong values are being served, and the cleaner may remove the right ones. */
  REPLACED_KEYS,
  READS,
  ASSIGNMENTS,
  OFFLINE_REPLICAS,
  FOLLOWERS,
  /** It writes with {@code acks=all}, and rewound groups read the records. */
  RESTORE,
  /** Their steps depend on what was restored. */
  APPLICATIONS,
  SETTINGS,
  UNREAD,
  NOTICES
}
