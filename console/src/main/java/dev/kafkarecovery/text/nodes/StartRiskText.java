package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.util.Collection;

/** A sentence for each risk of starting a broker. {@link VerdictText} puts them together. */
public final class StartRiskText {
  private static final String COST =
      "A start truncates records that an unclean election left only there, and with an empty disk it can make other replicas truncate.";
  public static final String WITHOUT_DISKS =
      "If no disk can be read, start only the last leader of offline partitions, on its own volumes. Any other broker needs a copy of its volumes first, and leaders for its partitions.";

  static final String SUPPLY_DISK =
      "--broker-shell or --log-dirs does that. "
          + COST
          + " If you have neither, a copy of its volumes keeps its own records.";

  private StartRiskText() {}

  /**
   * The speed of the line is not known beforehand, so the time is given for a slow one and for a
   * disk.
   */
  public static String costOfVerifying(long bytes) {
    if (bytes < 10_000_000) {
      return Words.size(bytes) + " of reading";
    }
    return "%s of reading: %s at 10 MB/s, %s at 200 MB/s"
        .formatted(
            Words.size(bytes),
            Words.duration(Duration.ofSeconds(bytes / 10_000_000)),
            Words.duration(Duration.ofSeconds(bytes / 200_000_000)));
  }

  /** Words {@link StartRisk.Kind#DISCARDS_LOGS}. */
  public static String discarded(Collection<TopicPartition> ids) {
    return "a start discards %s, which the cluster lacks and only save --whole-logs copies. Unless those topics were deleted, the controllers may run from a backup: run kafka-recovery quorum first."
        .formatted(Words.partitions(ids));
  }

  /** Words {@link StartRisk.Kind#ELECTION_SUSPECTED}. */
  public static String suspected(Collection<TopicPartition> ids) {
    return "somebody may have elected a stale replica in %s. The broker's return would then lose records, so read or copy the disk first, or rule that out with --metadata-log."
        .formatted(Words.partitions(ids));
  }

  /**
   * Explains a risk of a start.
   *
   * @param noBlindStart whether a start without reading the disk must not be offered
   */
  public static String reason(StartRisk risk, boolean noBlindStart) {
    String partitions = Words.few(ComputedList.of(risk.partitions(), TopicPartition::toString));
    String brokers = Words.brokers(risk.brokers());
    return switch (risk.kind()) {
      case TRUNCATES_OTHERS ->
          "Kafka could elect it for %s without all the records, and the other replicas would truncate to its log. Elect another replica of these partitions first."
              .formatted(partitions);
      case TRUNCATES_STOPPED ->
          "Kafka could elect it for %s without all the records, and the other replicas would truncate to its log. Bring %s back first, and let it lead. If that is impossible, elect another replica, or create empty ones."
              .formatted(partitions, risk.brokers().isEmpty() ? "another replica" : brokers);
      case BETTER_LOG_STOPPED ->
          "Kafka could elect it for %s without all the records, and the other replicas would truncate to its log. Bring %s back first, and let it lead. If that is impossible, save what can be read, and declare %s lost."
              .formatted(partitions, brokers, brokers);
      case INCOMPLETE_FOLLOWER ->
          "its logs of %s lack records that their leaders have (%s), and it could lead with them later. Once it is stopped, move those folders out of the log directory, so that they are copied again."
              .formatted(partitions, risk.detail());
      case EMPTIED_AWAITS_LEADER ->
          "its logs of %s were emptied, so it would not copy the earlier records that %s has, and could lead without them later. Let these partitions get a leader first; its verdict then has the repair."
              .formatted(partitions, brokers);
      case COMPACTED_AWAITS_LEADER ->
          "its compacted logs of %s would be truncated to those of %s, and could lead later without any value for some keys. Let these partitions get a leader first; its verdict then has the repair."
              .formatted(partitions, brokers);
      case DIVERGED_AWAITS_LEADER ->
          "its logs of %s differ from those of %s, which has lost its leader epochs, so it would not truncate them and could lead with other records later. Let these partitions get a leader first; its verdict then has the repair."
              .formatted(partitions, brokers);
      case TIERED_EPOCHS_MISSING ->
          "its logs of %s have no leader-epoch-checkpoint. If they begin in tiered storage, Kafka deletes the remote segments once it leads. Restore the file from a backup or from a replica with the same log, or let another replica lead and move these folders out of the log directory."
              .formatted(partitions);
      case TRUNCATES_UNLISTED ->
          "it lacks records of offline partitions that are not listed here, %s. Bring those online first."
              .formatted(risk.detail());
      case LEADS_EMPTY ->
          "it would lead %s without its log, which no other replica has. Check that all its volumes are mounted. If that data is gone for good, a start loses nothing more, and the partitions begin empty; elect --create-empty-replicas does the same on a live broker."
              .formatted(partitions);
      case STALE_LEADER ->
          "it is not in sync, and Kafka would elect it by itself, since unclean.leader.election.enable is true (%s). Bring the last in-sync broker back first, or set that to false."
              .formatted(risk.detail());
      case REPLACED_BY_STALE ->
          "only it is in sync for %s, and Kafka may elect a stale replica meanwhile. Let another catch up, or set unclean.leader.election.enable to false%s, and check again."
              .formatted(partitions, risk.detail().isEmpty() ? "" : " (" + risk.detail() + ")");
      case ELECTS_EMPTY_BROKER ->
          "%s restarted without its records of %s, and Kafka may elect it when another replica returns. Stop %s first."
              .formatted(brokers, partitions, brokers);
      case REMOVES_FORMER_REPLICA ->
          "it would remove its logs of %s, which were moved away from it and have no leader now. Bring those online first."
              .formatted(partitions);
      case TOPICS_UNKNOWN ->
          "this cluster has none of the topics in %s, so Kafka would remove or misuse those logs. Check that the right volume is mounted. %s %s compares the nodes, and %s saves these logs."
              .formatted(
                  risk.detail(),
                  QuorumText.NEW_QUORUM,
                  Verb.QUORUM.command(),
                  Verb.SAVE.command("--whole-logs"));
      case DATA_MISSING ->
          "%s, so it could lead with empty logs. Check that the right volumes are mounted, and name all its directories. If a volume is lost for good, format its replacement, and run this again."
              .formatted(
                  risk.partitions().isEmpty()
                      ? risk.detail()
                      : "its logs of %s are missing".formatted(partitions));
      case CLAIMS_EMPTY ->
          "its volume seems empty. Its pod would format it, and the other replicas could then truncate to it. Check that the right volumes are bound; --log-dirs names an unusual path. If its data is lost for good, declare it lost, and bring its partitions online first.";
      case HARMS_QUORUM ->
          "%s. Name its metadata.log.dir in --log-dirs, and check that the right volume is mounted. If the log is lost, %s gives the steps."
              .formatted(risk.detail(), Verb.QUORUM.command());
      case METADATA_OLDER ->
          "%s. The metadata may be from a backup: Kafka would then set logs aside, and drop acknowledged writes as duplicates. Bring back the newest metadata; with KRaft, %s gives the steps, and needs a running node's metadata log to see that it is back. If it is lost, %s saves the records."
              .formatted(
                  risk.partitions().isEmpty()
                      ? risk.detail()
                      : "its logs of %s are of partitions or leader epochs that %s does not have"
                          .formatted(partitions, risk.detail()),
                  Verb.QUORUM.command(),
                  Verb.SAVE.command("--whole-logs"));
      case SETS_RECORDS_ASIDE ->
          "%s holds records that no other log is known to have. Compare them with kafka-dump-log.sh, and keep a copy before you move it."
              .formatted(risk.detail());
      case NOT_REPAIRED -> "its disk is not repaired. Repair it, then run this again.";
      case ELECTED_UNREAD ->
          !risk.brokers().isEmpty()
              ? "%s may have records from before an unclean election, and would truncate them when this one leads again."
                  .formatted(brokers)
              : "another replica was elected without its log. Unless it has served or was compared since, its disk may have the only copy of acknowledged records.";
      case ELECTION_SUSPECTED -> suspected(risk.partitions());
      case SAVED_EARLIER ->
          "records were saved from its disk earlier in this incident, and none that were seen there are left unsaved. The disk or the leaders may have changed since: give the disk again to confirm that.";
      case JOURNAL_UNREAD ->
          "a journal could not be read, and may tell of records that this disk no longer shows.";
      case BEING_READ -> "its disk is still being compared with the cluster.";
      case DISK_NOT_READ ->
          risk.detail().isEmpty()
              ? "its disk was not compared with the cluster. " + (noBlindStart ? COST : SUPPLY_DISK)
              : "its disk was not read in full (%s). %s".formatted(risk.detail(), COST);
      case DISK_ERROR_UNKNOWN ->
          "this assumes that no disk error stopped it, which no log confirms. Give its current --broker-log, or verify its logs of %s with --verify-disks (%s): Kafka deletes all records after a damaged batch."
              .formatted(partitions, costOfVerifying(risk.bytes().orElse(0)));
      case STUCK -> "it cannot serve before its disk is repaired.";
      case CONTROLLER_ONLY -> "that process is a controller only, which truncates no partition.";
      case COMPARED_WHILE_RUNNING -> "its logs were compared all the same.";
      case RUNNING -> "a process already runs on its disk.";
      case DIRECTORIES_UNCONFIRMED ->
          "the directories that were read may not be those that it uses: %s. Name exactly its log.dirs and metadata.log.dir, as in --log-dirs ID=DIR,ID=DIR."
              .formatted(risk.detail());
      case LOGS_NOT_FOUND ->
          "its logs of %s are in none of the directories that were read. Name its other directories. If it has none, those logs are gone: add a --broker-log with a start in it, which shows that. Where those partitions have leaders, a start copies them again."
              .formatted(partitions);
      case NOT_COMPARED ->
          risk.partitions().isEmpty()
              ? risk.detail() + ", so a start could truncate records unseen."
              : "its logs of %s could not be read or compared%s, so a start could truncate records. Run this again. If it stays so, copy those folders on each of the brokers, and then start it."
                  .formatted(
                      partitions, risk.brokers().isEmpty() ? "" : " with those on " + brokers);
      case REPAIR_NOT_VISIBLE ->
          "its last start failed because %s, and the directories that were read do not show whether that is repaired. Once it is, run this again without its log, or name that directory too."
              .formatted(risk.detail());
      case NO_CLUSTER ->
          "%s, so its logs were not compared with the leaders'. A start truncates records that an unclean election left only on its disk. If the cluster needs this broker to come back, copy its disk first if there may have been one."
              .formatted(risk.detail());
      case REPLICAS_UNREAD ->
          "the logs of %s on %s were not read, and may have records that the next leader lacks. Do not start or restart %s before its own verdict. To rule this out, let its disk be read, or declare it lost (b in the console)."
              .formatted(partitions, brokers, brokers);
      case HOLE_BESIDE_UNREAD ->
          "records are missing within its logs of %s, and %s, which was not read, may have them. Add that disk, or declare it lost (b in the console). If you start this broker without, consumers skip those records, and no later check can tell."
              .formatted(partitions, brokers);
      case MAY_FILL_HOLE ->
          "it may have the last copy of records that are missing from %s, and a start can remove those. Save them first, with --verify-leaders."
              .formatted(partitions);
      case ELECTS_HOLED_BROKER ->
          "%s has a hole in %s, and Kafka may elect it when this one returns. Consumers would skip the missing records. Stop those consumers first. A later step asks you to replace that replica; resume them after that."
              .formatted(brokers, partitions);
      case UNUSUAL_LOG ->
          "its logs of %s are unusual (%s), so records may be missing from them."
              .formatted(partitions, risk.detail());
      case OTHERS_ARE_NEWER ->
          "%s was the last leader of %s, and has all their records. Start it before this one if its own verdict allows that: nothing has to be saved or restored for them then."
              .formatted(brokers, partitions);
      case FOLLOWER_MAY_LOSE_KEYS -> new FollowerText(brokers, partitions, "first").losesKeys();
      case FOLLOWER_KEEPS_DIFFERING ->
          new FollowerText(brokers, partitions, "first").keepsDiffering();
      case EMPTY_FOLLOWER_SKIPS -> new FollowerText(brokers, partitions, "first").skipsRecords();
      case NOT_IN_SYNC -> "it is not in sync for %s, which may stay offline.".formatted(partitions);
      case DROPS_UNCOMMITTED ->
          "what is truncated of %s lies above a former leader's high watermark. It may have been acknowledged with acks=1, and with acks=all only if an election was unclean."
              .formatted(partitions);
      case DELETED_EARLY ->
          "it has older records of %s that the leader has deleted, although the present retention would keep them. The incident's sum may not count those."
              .formatted(partitions);
      case TRUNCATES_IN_FLIGHT ->
          "as after any controlled shutdown, it truncates only the writes to %s that were under way and never committed. Producers with acks=1 may have taken them for written."
              .formatted(partitions);
      case DISCARDS_LOGS -> discarded(risk.partitions());
      case TRUNCATES_DISMISSED ->
          "it truncates records of %s that were dismissed and never saved. Until it starts, kafka-recovery save can still save them."
              .formatted(partitions);
      case SEGMENTS_NOT_VERIFIED ->
          "a power cut or a disk error cannot be ruled out, and its logs of %s were not verified. Kafka deletes all records after a damaged batch. A process that was only killed leaves no such damage.%s"
              .formatted(
                  risk.partitions().isEmpty() ? "some partitions" : partitions,
                  risk.bytes().isPresent()
                      ? " To verify them takes %s."
                          .formatted(costOfVerifying(risk.bytes().getAsLong()))
                      : "");
    };
  }
}
