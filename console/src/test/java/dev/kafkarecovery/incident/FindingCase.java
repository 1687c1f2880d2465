package dev.kafkarecovery.incident;

import static dev.kafkarecovery.incident.FindingCluster.Layout.DYNAMIC_QUORUM;
import static dev.kafkarecovery.incident.FindingCluster.Layout.ONE_BROKER;
import static dev.kafkarecovery.incident.FindingCluster.Layout.SHARED;
import static dev.kafkarecovery.incident.FindingCluster.Layout.THREE_BROKERS;
import static dev.kafkarecovery.incident.FindingCluster.Layout.TIERED;
import static dev.kafkarecovery.incident.FindingCluster.Layout.TWO_PROCESSES;
import static dev.kafkarecovery.incident.FindingCluster.Layout.ZOOKEEPER;

import java.util.Set;
import java.util.TreeSet;

/**
 * States of real brokers, each with the codes of the findings that {@code kafka-repair check}
 * reports in it. {@link FindingsIT} fails a case unless its script has confirmed exactly these
 * codes through {@link FindingChecks}.
 */
public enum FindingCase {
  LAST_IN_SYNC_REPLICA_LOST(
      SHARED,
      ReplicaFindings::lastInSyncReplicaLost,
      "OFFLINE",
      "UNSAVED_RECORDS",
      "NOT_RESTORED",
      "KEYS_REPLACED"),
  FOLLOWER_LOST(SHARED, ReplicaFindings::followerLost, "BELOW_MIN_ISR", "REPLICAS_OFFLINE"),
  FOLLOWER_DAMAGED(SHARED, ReplicaFindings::followerDamaged, "REPLICAS_FLAWED"),
  FOLLOWER_NOT_TRUNCATED(SHARED, ReplicaFindings::followerNotTruncated, "REPLICAS_FLAWED"),
  LEADER_DAMAGED_TOO(SHARED, ReplicaFindings::leaderDamagedToo, "HOLES_UNSAVED"),
  MIN_ISR_LOWERED(SHARED, ReplicaFindings::minIsrLowered, "TEMPORARY_SETTINGS"),
  WRITE_BELOW_MIN_ISR(SHARED, ReplicaFindings::writeBelowMinIsr, "HIGH_WATERMARK_BEHIND"),
  KILLED_DURING_SWAP(SHARED, ReplicaFindings::killedDuringSwap, "REPLICAS_SWAPPED"),
  THROTTLED_REPLICATION(
      SHARED,
      ReplicaFindings::throttledReplication,
      "REPLICAS_OUT_OF_SYNC",
      "REASSIGNMENTS_STALLED"),

  TIERED_LEADER_FROZEN(
      TIERED,
      TieredFindings::leaderFrozen,
      "FOLLOWERS_DELETE_BEFORE_UPLOAD",
      "REMOTE_READS_MAY_SKIP"),
  COMMITS_OF_TRUNCATED_RECORDS(
      SHARED, GroupFindings::commitsOfTruncatedRecords, "GROUPS_WILL_SKIP", "GROUPS_MOVED_ON"),
  COMMIT_PAST_LOG_END(SHARED, GroupFindings::commitPastLogEnd, "GROUPS_UNCERTAIN"),
  COMMIT_OF_DELETED_RECORDS(
      SHARED, GroupFindings::commitOfDeletedRecords, "GROUPS_BEFORE_LOG_START"),
  COMMIT_WITH_OLD_EPOCH(SHARED, GroupFindings::commitWithOldEpoch, "GROUPS_OLD_EPOCH"),
  COMMIT_AT_CORRUPT_BATCH(SHARED, GroupFindings::commitAtCorruptBatch, "GROUPS_AT_CORRUPT_BATCH"),

  TRANSACTIONS_ACROSS_ELECTION(
      SHARED,
      TransactionFindings::transactionsAcrossElection,
      "HANGING_TRANSACTIONS",
      "OPEN_TRANSACTIONS"),
  TRANSACTION_LEFT_OPEN(SHARED, TransactionFindings::transactionLeftOpen, "LONG_TRANSACTIONS"),
  TRANSACTION_STATE_SET_BACK(
      THREE_BROKERS,
      TransactionFindings::transactionStateSetBack,
      "PRODUCER_EPOCHS_SET_BACK",
      "STUCK_TRANSACTIONAL_IDS"),

  OFFSETS_FOLLOWER_LOST(SHARED, CoordinatorFindings::offsetsFollowerLost, "INTERNAL_BELOW_MIN_ISR"),
  OFFSETS_SET_BACK(SHARED, CoordinatorFindings::offsetsSetBack, "GROUPS_SET_BACK"),
  SHARE_STATE_LOST(THREE_BROKERS, CoordinatorFindings::shareStateLost, "GROUPS_UNCHECKED"),
  COORDINATOR_CANNOT_LOAD(
      TWO_PROCESSES, CoordinatorFindings::coordinatorCannotLoad, "COORDINATOR_UNAVAILABLE"),
  TOO_FEW_BROKERS(
      ONE_BROKER,
      CoordinatorFindings::tooFewBrokers,
      "INTERNAL_TOPIC_MISSING",
      "TRANSACTIONS_CANNOT_START"),

  // The shared cluster's metadata log has the elections of other cases.
  ELECTED_BY_KAFKAS_TOOL(
      THREE_BROKERS,
      ElectionFindings::electedByKafkasTool,
      "UNCLEAN_ELECTIONS",
      "OLD_LEADERS_UNREAD"),
  ELECTION_SHOWN_BY_DISK(
      SHARED, ElectionFindings::onlyTheDiskShowsTheElection, "COMMITTED_RECORDS_DROPPED"),
  OFFSETS_DESTROYED(THREE_BROKERS, ElectionFindings::offsetsDestroyed, "COMMITS_DESTROYED"),
  DISK_REPLACED(THREE_BROKERS, ElectionFindings::diskReplaced, "LED_FROM_NEW_DISK"),
  DISK_EMPTIED_UNDER_ZOOKEEPER(ZOOKEEPER, ElectionFindings::diskEmptied, "LED_FROM_NEW_DISK"),
  LOG_SET_ASIDE(THREE_BROKERS, ElectionFindings::logSetAside, "STRAY_LOGS"),
  APPLICATIONS_LOSE_RECORDS(
      SHARED,
      ApplicationFindings::applicationsLoseRecords,
      "APPLICATIONS_MUST_WAIT",
      "APPLICATION_TOPICS_TRUNCATED",
      "CONNECTOR_POSITIONS",
      "STREAMS_STATE",
      "GROUPS_WILL_REPEAT"),
  DAMAGED_JOURNAL(SHARED, ClusterFindings::damagedJournal, "UNKNOWN"),
  LOST_QUORUM(SHARED, ClusterFindings::lostQuorum, "NO_CONTROLLER"),
  ZOOKEEPER_DOWN(ZOOKEEPER, ControllerFindings::zooKeeperDown, "ZOOKEEPER_SUSPECTED"),
  DISK_OF_ANOTHER_QUORUM(
      SHARED, ControllerFindings::diskOfAnotherQuorum, "TOPICS_UNKNOWN", "UNSAVED_FOLDERS"),
  ADDRESS_OF_ANOTHER_CLUSTER(
      ONE_BROKER, ControllerFindings::addressOfAnotherCluster, "DIFFERENT_CLUSTERS"),
  VOTER_LOSES_ITS_DISK(
      DYNAMIC_QUORUM,
      ControllerFindings::voterLosesItsDisk,
      "VOTERS_MISSING",
      "VOTERS_REPLACED",
      "REBUILD_UNFINISHED"),
  EXCHANGED_ADDRESSES(SHARED, ClusterFindings::exchangedAddresses, "LEADERS_NOT_SERVING"),
  COPIED_ADDRESS(SHARED, ClusterFindings::copiedAddress, "SAME_ADVERTISED_ADDRESS");

  /** Brings a healthy cluster into the state, and confirms its findings. */
  interface Script {
    void run(FindingCluster cluster, FindingChecks checks) throws Exception;
  }

  private final FindingCluster.Layout layout;
  private final Script script;
  private final Set<String> findings;

  FindingCase(FindingCluster.Layout layout, Script script, String... findings) {
    this.layout = layout;
    this.script = script;
    this.findings = Set.of(findings);
  }

  /** The codes of all findings that have a case. This starts no cluster. */
  public static Set<String> codes() {
    Set<String> codes = new TreeSet<>();
    for (FindingCase one : values()) {
      codes.addAll(one.findings);
    }
    return codes;
  }

  /** The codes of the findings that this case produces. */
  public Set<String> findings() {
    return findings;
  }

  FindingCluster.Layout layout() {
    return layout;
  }

  Script script() {
    return script;
  }
}
