package dev.kafkarecovery.finding;

/** The order in which findings are listed, and in which their repairs are safe. */
public enum Stage {
  /** Nothing can be changed without a controller. */
  CONTROLLER,
  /** Before they write again: an application that goes on can make a restore impossible. */
  STOPPED_APPLICATIONS,
  /** Before a broker starts and truncates them. */
  UNSAVED_RECORDS,
  ELECTIONS,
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
