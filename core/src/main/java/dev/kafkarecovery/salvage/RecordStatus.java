package dev.kafkarecovery.salvage;

import java.util.Set;

/** What became of a salvaged record. */
public enum RecordStatus {
  /** Missing from its topic, and still to be restored. */
  PENDING,
  RESTORED,
  /** Restored earlier, and since removed by retention or compaction. Journalled as RESTORED. */
  REMOVED_SINCE,
  /** Produced to another topic than its own. */
  COPIED,
  /** The leader has it at its original offset. */
  NOT_TRUNCATED,
  /** Its producer sent it again: producer ID, content, and sequence or timestamp match. */
  RESENT,
  /** Another salvaged record is a later or earlier copy of it. */
  DUPLICATE,
  ABORTED,
  /** Neither the salvage nor the leader has the end of its transaction. */
  OPEN_TRANSACTION,
  /** An earlier election had already dropped it. */
  ABANDONED,
  /** The leader has equal content from another producer session, or cannot be compared. */
  POSSIBLY_RESENT,
  /** Its key has a newer value in the compacted topic. */
  NEWER_VALUE,
  /** A newer tombstone of its key may have been cleaned from the compacted topic. */
  POSSIBLY_DELETED,
  /** It belongs to one of Kafka's own topics, which are never restored. */
  INTERNAL,
  /** An application's position or derived state, which is restored only if its topic is named. */
  APPLICATION_STATE,
  /** Its application replays the topic in order, and has written to it since. */
  OUT_OF_ORDER;

  /** The uncertain classes that the console restores only if the operator chooses them. */
  public static final Set<RecordStatus> OPTIONAL =
      Set.of(ABANDONED, POSSIBLY_RESENT, OPEN_TRANSACTION, POSSIBLY_DELETED);
}
