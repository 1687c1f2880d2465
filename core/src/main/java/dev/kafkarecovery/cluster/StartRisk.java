package dev.kafkarecovery.cluster;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One reason for a {@link StartVerdict}.
 *
 * @param partitions those that it concerns; may be empty
 * @param brokers the other brokers that it concerns; may be empty
 * @param detail a clause; may be empty
 * @param bytes how much has to be read to rule it out, if reading does that
 * @param config the configuration file that was read, and does not rule it out
 */
public record StartRisk(
    Kind kind,
    List<TopicPartition> partitions,
    List<Integer> brokers,
    String detail,
    OptionalLong bytes,
    Optional<String> config) {
  /** The worst first. */
  public enum Kind {

    /** Kafka would elect it, and replicas with newer records would truncate to its log. */
    TRUNCATES_OTHERS(StartVerdict.Kind.KEEP_DOWN),
    /** The same where a replica that is down should lead, or no replica is live. */
    TRUNCATES_STOPPED(StartVerdict.Kind.KEEP_DOWN),
    /** The same for offline partitions that a snapshot does not list. */
    TRUNCATES_UNLISTED(StartVerdict.Kind.KEEP_DOWN),
    /** Stopped brokers have better logs and no replica is live, so it leads if those are lost. */
    BETTER_LOG_STOPPED(StartVerdict.Kind.KEEP_DOWN),

    /** It is not in sync, and {@code unclean.leader.election.enable} would make it the leader. */
    STALE_LEADER(StartVerdict.Kind.KEEP_DOWN),
    /** Its return would make Kafka elect a live broker that lost its records. */
    ELECTS_EMPTY_BROKER(StartVerdict.Kind.KEEP_DOWN),
    /** It alone is in sync, and Kafka may elect a stale replica while it restarts. */
    REPLACED_BY_STALE(StartVerdict.Kind.KEEP_DOWN),
    /** It would remove its logs of offline partitions that were moved away from it. */
    REMOVES_FORMER_REPLICA(StartVerdict.Kind.KEEP_DOWN),
    /** It would remove logs of topics that the cluster may never have had. */
    TOPICS_UNKNOWN(StartVerdict.Kind.KEEP_DOWN),
    /** Logs or a log directory that it had are gone. */
    DATA_MISSING(StartVerdict.Kind.KEEP_DOWN),
    /** Its pod would format an empty volume, while partitions of it have no leader. */
    CLAIMS_EMPTY(StartVerdict.Kind.KEEP_DOWN),
    /** Its metadata log is missing, or is not this cluster's. */
    HARMS_QUORUM(StartVerdict.Kind.KEEP_DOWN),
    /** Its disk is newer than the metadata that it would run with. */
    METADATA_OLDER(StartVerdict.Kind.KEEP_DOWN),
    /** A remedy would set aside records that no remaining log has. */
    SETS_RECORDS_ASIDE(StartVerdict.Kind.KEEP_DOWN),
    /** It would rejoin the ISR without records that its leader has. */
    INCOMPLETE_FOLLOWER(StartVerdict.Kind.KEEP_DOWN),
    /** Its emptied logs would skip the next leader's first records, and wait to be moved aside. */
    EMPTIED_AWAITS_LEADER(StartVerdict.Kind.KEEP_DOWN),
    /** Its compacted logs may lack keys of the next leader, and wait to be moved aside. */
    COMPACTED_AWAITS_LEADER(StartVerdict.Kind.KEEP_DOWN),
    /**
     * Its logs differ from a next leader's that has lost its epochs, and wait to be moved aside.
     */
    DIVERGED_AWAITS_LEADER(StartVerdict.Kind.KEEP_DOWN),
    /** Its disk has a fault. */
    NOT_REPAIRED(StartVerdict.Kind.KEEP_DOWN),
    /**
     * It starts without a verdict, after an election that has cut its log unread, or those of the
     * live brokers that this names.
     */
    ELECTED_UNREAD(StartVerdict.Kind.UNKNOWN),
    /** Its disk is unread, and brokers that had fallen behind it lead some of its partitions. */
    ELECTION_SUSPECTED(StartVerdict.Kind.UNKNOWN),
    BEING_READ(StartVerdict.Kind.UNKNOWN),
    /** Its disk is unread now. An earlier run has read it, and left no records unsaved. */
    SAVED_EARLIER(StartVerdict.Kind.UNKNOWN),
    DISK_NOT_READ(StartVerdict.Kind.UNKNOWN),
    /** A process holds its lock. */
    RUNNING(StartVerdict.Kind.UNKNOWN),
    /** Its process has no broker role. The risks to records are those of a later broker start. */
    CONTROLLER_ONLY(StartVerdict.Kind.UNKNOWN),
    /** That process retries a start which a fault of its disk keeps from succeeding. */
    STUCK(StartVerdict.Kind.UNKNOWN),
    /** The directories that were read may not be those that it uses. */
    DIRECTORIES_UNCONFIRMED(StartVerdict.Kind.UNKNOWN),
    /** Logs that may begin in tiered storage have no epochs, so as leader it would delete those. */
    TIERED_EPOCHS_MISSING(StartVerdict.Kind.UNKNOWN),
    /** Logs of its replicas are in none of the directories that were read. */
    LOGS_NOT_FOUND(StartVerdict.Kind.UNKNOWN),
    /** Kafka would elect it without its log, which may be lost or on a volume that is not there. */
    LEADS_EMPTY(StartVerdict.Kind.UNKNOWN),
    /** Its log, or the one to compare it with, could not be read. */
    NOT_COMPARED(StartVerdict.Kind.UNKNOWN),
    /** Its log shows a fault that makes a start harmful, and nothing shows that it is repaired. */
    REPAIR_NOT_VISIBLE(StartVerdict.Kind.UNKNOWN),
    /** No broker answers, or no controller does. */
    NO_CLUSTER(StartVerdict.Kind.UNKNOWN),
    /**
     * Its logs have holes that unread replicas may fill. No comparison shows a live leader's hole.
     */
    HOLE_BESIDE_UNREAD(StartVerdict.Kind.UNKNOWN),
    /** Stopped replicas of its offline partitions were neither read nor declared lost. */
    REPLICAS_UNREAD(StartVerdict.Kind.UNKNOWN),
    /** A journal that could not be read may hold a warning. */
    JOURNAL_UNREAD(StartVerdict.Kind.UNKNOWN),
    /** It may have the last copy of records that every in-sync replica lacks. */
    MAY_FILL_HOLE(StartVerdict.Kind.UNKNOWN),
    /** Its return can make Kafka elect a live broker whose log is known to have a hole. */
    ELECTS_HOLED_BROKER(StartVerdict.Kind.UNKNOWN),
    /** Logs of it are not plain. */
    UNUSUAL_LOG(StartVerdict.Kind.UNKNOWN),
    /** Segments that Kafka will recover may be damaged, which would cost records. */
    SEGMENTS_NOT_VERIFIED(StartVerdict.Kind.UNKNOWN),

    /** Its host kept running, but only its log could show that no disk error has stopped it. */
    DISK_ERROR_UNKNOWN(StartVerdict.Kind.SAFE),
    /** Its logs were read and compared although its process runs. */
    COMPARED_WHILE_RUNNING(StartVerdict.Kind.SAFE),
    /** The last leader is stopped and has all records, so it had better be started first. */
    OTHERS_ARE_NEWER(StartVerdict.Kind.SAFE),

    /** Live replicas with emptied logs would follow it without its first records. */
    EMPTY_FOLLOWER_SKIPS(StartVerdict.Kind.SAFE),
    /** Live replicas with compacted logs may follow it without some of its keys. */
    FOLLOWER_MAY_LOSE_KEYS(StartVerdict.Kind.SAFE),
    /** It has lost its leader epochs, so live replicas would follow it with other records. */
    FOLLOWER_KEEPS_DIFFERING(StartVerdict.Kind.SAFE),
    /** It is not in sync for offline partitions, so its start does not end their outage. */
    NOT_IN_SYNC(StartVerdict.Kind.SAFE),
    /** It truncates writes that were under way when it handed over the leadership. */
    TRUNCATES_IN_FLIGHT(StartVerdict.Kind.SAFE),
    /** Its start truncates only what a former leader wrote above its high watermark. */
    DROPS_UNCOMMITTED(StartVerdict.Kind.SAFE),
    /** It has records before its leader's log start that are within their retention time. */
    DELETED_EARLY(StartVerdict.Kind.SAFE),
    /**
     * It discards logs that the cluster lacks. A deletion and controllers from a recent backup look
     * the same.
     */
    DISCARDS_LOGS(StartVerdict.Kind.SAFE),
    /** It truncates records that somebody chose not to save. */
    TRUNCATES_DISMISSED(StartVerdict.Kind.SAFE);

    private final StartVerdict.Kind verdict;

    Kind(StartVerdict.Kind verdict) {
      this.verdict = verdict;
    }

    /** The best verdict that a node with this risk can get. */
    public StartVerdict.Kind verdict() {
      return verdict;
    }

    /** Whether the node has to stay down until the brokers that the risk names lead. */
    public boolean awaitsBrokers() {
      return this == TRUNCATES_STOPPED
          || this == BETTER_LOG_STOPPED
          || this == EMPTIED_AWAITS_LEADER
          || this == COMPACTED_AWAITS_LEADER
          || this == DIVERGED_AWAITS_LEADER;
    }
  }

  public StartRisk {
    partitions = List.copyOf(partitions);
    brokers = List.copyOf(brokers);
  }

  public StartRisk(
      Kind kind, List<TopicPartition> partitions, List<Integer> brokers, String detail) {
    this(kind, partitions, brokers, detail, OptionalLong.empty(), Optional.empty());
  }

  public static StartRisk of(Kind kind, String detail) {
    return new StartRisk(kind, List.of(), List.of(), detail);
  }

  /** Returns this risk as one that stands although that configuration file was read. */
  public StartRisk despite(Optional<Path> file) {
    return new StartRisk(kind, partitions, brokers, detail, bytes, file.map(Path::toString));
  }
}
