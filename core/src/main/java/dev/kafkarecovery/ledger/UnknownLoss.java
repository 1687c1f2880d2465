package dev.kafkarecovery.ledger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** A reason why the counts of these topics may be incomplete. */
public record UnknownLoss(Cause cause, Set<String> topics, Set<Integer> brokers) {
  /** What is missing, which also tells what would settle it. */
  public enum Cause {
    /** A leader was elected without the logs of these stopped brokers. */
    DISK_NOT_READ,
    /**
     * These brokers may have followed the new leader, and truncated, before their logs were read.
     */
    READ_TOO_LATE,
    /** The logs of these brokers were damaged or gone, or came from what may be an old copy. */
    LOG_DAMAGED,
    /** No leader has said yet which of the records it has. */
    LEADER_NOT_ASKED,
    /** The leader could not tell, as when retention had passed those offsets. */
    NOT_COMPARABLE,
    /** No log shows what a change of leader has truncated. */
    NOT_COUNTED,
    /** A transaction may have been committed, and its marker truncated or never written. */
    TRANSACTION_CUT,
    /**
     * The live logs of these brokers have a corrupt batch, or a hole that no restore has filled
     * with plain records.
     */
    REPLICA_FLAWED,
    /**
     * These in-sync brokers returned unread, and nothing rules out an unclean election before that.
     */
    RETURNED_UNREAD,
    /**
     * These brokers' emptied logs have led, and nothing rules out a stale leader before that, whose
     * first records they would have skipped.
     */
    EMPTIED_LOG_LED,
    /**
     * A disk, a commit or the metadata point to a truncation, and nothing shows that the last
     * leader had no more.
     */
    LAST_LEADER_UNKNOWN,
    /** Logs were saved whole, and no restore has compared them with their topics. */
    WHOLE_LOGS_NOT_COMPARED,
    /** A leader and the disks all skip offsets, in a topic that is not compacted now. */
    OFFSETS_SKIPPED,
    /** A stopped node was ahead of the controllers, which may lack whole topics. */
    METADATA_OLDER,
    /** Saved records count as unsaved, because their files are not where they were. */
    FILES_MISSING;

    /** Whether there is a reason to think that more was lost than is counted. */
    public boolean alarming() {
      return this != RETURNED_UNREAD && this != FILES_MISSING && !suspect();
    }

    /** Whether a leader may lack batches that nobody has read. */
    public boolean truncatedUnseen() {
      return this == DISK_NOT_READ
          || this == READ_TOO_LATE
          || this == LOG_DAMAGED
          || this == NOT_COUNTED;
    }

    /** Whether a list of the unclean elections can settle it, and no disk can. */
    public boolean needsElections() {
      return this == RETURNED_UNREAD || this == EMPTIED_LOG_LED;
    }

    /** Whether something hints at a loss, and may have a harmless explanation too. */
    public boolean suspect() {
      return this == LAST_LEADER_UNKNOWN
          || this == EMPTIED_LOG_LED
          || this == WHOLE_LOGS_NOT_COMPARED
          || this == OFFSETS_SKIPPED
          || this == METADATA_OLDER;
    }
  }

  /** Joins those of the same cause and brokers. */
  public static List<UnknownLoss> joined(Collection<UnknownLoss> all) {
    Map<UnknownLoss, Set<String>> topics = new LinkedHashMap<>();
    for (UnknownLoss loss : all) {
      topics
          .computeIfAbsent(
              new UnknownLoss(loss.cause, Set.of(), loss.brokers), any -> new TreeSet<>())
          .addAll(loss.topics);
    }
    List<UnknownLoss> joined = new ArrayList<>();
    topics.forEach((key, names) -> joined.add(new UnknownLoss(key.cause, names, key.brokers)));
    joined.sort(Comparator.comparing(UnknownLoss::cause));
    return List.copyOf(joined);
  }
}
