package dev.kafkarecovery.check.groups;

/**
 * A group whose commits were, or may have been, rolled back by an election of an internal topic.
 *
 * @param where the partition of that topic, or the topic itself
 * @param offsets how far it is behind its salvaged commits, if that is its state
 */
public record LostCommits(String group, State state, String where, long offsets) {
  /** What is known about it. */
  public enum State {
    POSSIBLY_LOST,
    /** The same, and its latest commits are above the high watermark. */
    POSSIBLY_LOST_AND_HIDDEN,
    ACKNOWLEDGEMENTS_POSSIBLY_LOST,
    /** In some partitions, all its commits are gone. */
    NO_COMMIT_LEFT,
    BEHIND_SALVAGED_COMMITS,
    /** It has reached its salvaged commits, but one of them may have been a reset. */
    PAST_SALVAGED_COMMITS
  }
}
