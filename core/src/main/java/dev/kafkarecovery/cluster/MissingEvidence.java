package dev.kafkarecovery.cluster;

/**
 * Something that a snapshot does not show, so that it may look better than the cluster is.
 *
 * @param subject a broker's id or a topic's name; empty where the kind says it all
 * @param detail what the other side or the network said; may be empty, holds no secret
 */
public record MissingEvidence(Kind kind, String subject, String detail) {
  /** The detail for the disk of a broker that serves. Saved snapshots have no kind for that. */
  public static final String LIVE = "it is live and is queried directly";

  public boolean isDiskOfLiveBroker() {
    return kind == Kind.LOG_DIRS && detail.equals(LIVE);
  }

  /** What is missing. */
  public enum Kind {
    /** A problem that a saved snapshot describes only in words. */
    OTHER,
    /** A live broker did not say what its logs hold. */
    BROKER_LOGS,
    /** A live broker does not answer at its advertised address. Without a subject, none does. */
    UNREACHABLE,
    /** The right DESCRIBE on a topic is missing. */
    TOPIC,
    /** There may be topics that this user is not shown, and so offline partitions. */
    HIDDEN_TOPICS,
    /**
     * No controller responds: nothing can be elected, and the metadata may be old. The subject, if
     * any, is a ZooKeeper-mode controller that is unreachable from here.
     */
    CONTROLLER,
    /** A broker's add-on, JMX port or metrics page did not answer as it should. */
    PROGRESS,
    /** Log directories of a stopped broker, or some of what is in them, are not read. */
    LOG_DIRS,
    /** Nobody named these directories, and nothing shows that the broker last ran on them. */
    GUESSED_LOG_DIRS,
    /** A file in a stopped broker's log directory was ignored. All records can still be read. */
    LOG_FILE,
    /** A stopped broker lacks records of offline partitions that were not asked for. */
    KEEP_DOWN,
    /** Kafka elects a replica that is not in sync by itself. The subject, if any, is its broker. */
    UNCLEAN_ELECTION
  }
}
