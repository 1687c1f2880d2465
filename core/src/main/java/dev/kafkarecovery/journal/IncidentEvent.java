package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.EmptiedLog;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.journal.file.JournalReader;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.ledger.LeaderAnswer;
import dev.kafkarecovery.ledger.PartitionReading;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.salvage.RestoredCopy;
import dev.kafkarecovery.salvage.SavedContent;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.salvage.UnverifiedWrite;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.store.Json;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/** A fact about an incident. Events are appended to the journal and never changed. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "type")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "offline", value = IncidentEvent.Offline.class),
  @JsonSubTypes.Type(name = "silence", value = IncidentEvent.Silence.class),
  @JsonSubTypes.Type(name = "read", value = IncidentEvent.Read.class),
  @JsonSubTypes.Type(name = "answered", value = IncidentEvent.Answered.class),
  @JsonSubTypes.Type(name = "files-missing", value = IncidentEvent.FilesMissing.class),
  @JsonSubTypes.Type(name = "decided", value = IncidentEvent.Decided.class),
  @JsonSubTypes.Type(name = "settled", value = IncidentEvent.Settled.class),
  @JsonSubTypes.Type(name = "saved", value = IncidentEvent.Saved.class),
  @JsonSubTypes.Type(name = "restored", value = IncidentEvent.Restored.class),
  @JsonSubTypes.Type(name = "accounted", value = IncidentEvent.Accounted.class),
  @JsonSubTypes.Type(name = "keys-unverified", value = IncidentEvent.KeysUnverified.class),
  @JsonSubTypes.Type(name = "keys-verified", value = IncidentEvent.KeysVerified.class),
  @JsonSubTypes.Type(name = "keys-left", value = IncidentEvent.KeysLeft.class),
  @JsonSubTypes.Type(name = "collected", value = IncidentEvent.Collected.class),
  @JsonSubTypes.Type(name = "repair", value = IncidentEvent.Repairs.class),
  @JsonSubTypes.Type(name = "order", value = IncidentEvent.Order.class),
  @JsonSubTypes.Type(name = "noted", value = IncidentEvent.Noted.class),
  @JsonSubTypes.Type(name = "broker", value = IncidentEvent.BrokerSeen.class),
  @JsonSubTypes.Type(name = "in-sync-since", value = IncidentEvent.InSyncSince.class),
  @JsonSubTypes.Type(name = "declared", value = IncidentEvent.Declared.class),
  @JsonSubTypes.Type(name = "disk", value = IncidentEvent.DiskSupplied.class),
  @JsonSubTypes.Type(name = "remote", value = IncidentEvent.Remote.class),
  @JsonSubTypes.Type(name = "segments", value = IncidentEvent.Segments.class),
  @JsonSubTypes.Type(name = "untracked", value = IncidentEvent.Untracked.class),
  @JsonSubTypes.Type(name = "unsaved", value = IncidentEvent.Unsaved.class),
  @JsonSubTypes.Type(name = "leader-verified", value = IncidentEvent.LeaderVerified.class),
  @JsonSubTypes.Type(name = "replica-flawed", value = IncidentEvent.ReplicaFlawed.class),
  @JsonSubTypes.Type(name = "emptied", value = IncidentEvent.Emptied.class),
  @JsonSubTypes.Type(name = "metadata-older", value = IncidentEvent.MetadataOlder.class),
  @JsonSubTypes.Type(name = "suspected", value = IncidentEvent.ElectionsSuspected.class),
  @JsonSubTypes.Type(name = "transactional", value = IncidentEvent.TransactionsSeen.class),
  @JsonSubTypes.Type(name = "in-doubt", value = IncidentEvent.TransactionsInDoubt.class),
  @JsonSubTypes.Type(name = "whole-logs", value = IncidentEvent.WholeLogsSaved.class),
  @JsonSubTypes.Type(name = "quorum", value = IncidentEvent.QuorumSeen.class),
  @JsonSubTypes.Type(name = "quorum-rebuilt", value = IncidentEvent.QuorumRebuilt.class),
  @JsonSubTypes.Type(name = "voter-rebuilt", value = IncidentEvent.VoterRebuilt.class),
  @JsonSubTypes.Type(name = "classified", value = IncidentEvent.Classified.class),
  @JsonSubTypes.Type(name = "dismissed", value = IncidentEvent.Dismissed.class)
})
public sealed interface IncidentEvent {
  /** A partition was seen without a leader. The leader epoch tells its outages apart. */
  record Offline(TopicPartition id, int leaderEpoch, Instant since) implements IncidentEvent {}

  /** The logs of a partition were read. */
  record Read(PartitionReading reading) implements IncidentEvent {}

  /**
   * All that a leader and its followers share with some disks was read.
   *
   * @param brokers those of the live replicas and of the disks
   * @param until the end of the shared offsets
   * @param holes what it does not serve, and a disk has; a run without an end begins at a corrupt
   *     batch
   * @param sharedGaps what it and the disks all lack, in a topic that is not compacted
   */
  record LeaderVerified(
      TopicPartition id,
      String topicId,
      int leaderEpoch,
      List<Integer> brokers,
      long until,
      List<SavedRange.Offsets> holes,
      List<SavedRange.Offsets> sharedGaps)
      implements IncidentEvent {}

  /** A follower lacks records of its leader, or a check has found that it no longer does. */
  record ReplicaFlawed(FlawedReplica replica, boolean ended) implements IncidentEvent {}

  /**
   * An emptied log has still to be compared with a leader, or its broker has left the partition.
   */
  record Emptied(EmptiedLog log, boolean left) implements IncidentEvent {}

  /**
   * Whether a stopped node's disk shows that the controllers run from older metadata. Its start
   * removes that evidence.
   *
   * @param partitions those on its disk that the cluster lacks
   */
  record MetadataOlder(int node, boolean shown, Optional<List<TopicPartition>> partitions)
      implements IncidentEvent {}

  /**
   * Partitions of the incident whose leaders know a transactional producer.
   *
   * @param markersSkipped whether the coordinators may have skipped them while they were offline
   */
  record TransactionsSeen(List<TopicPartition> partitions, boolean markersSkipped)
      implements IncidentEvent {}

  /** Transactions that may have been committed without a marker. Replaces the last such event. */
  record TransactionsInDoubt(List<TransactionDoubt> doubts) implements IncidentEvent {}

  /** The unclean elections that no source has proven or ruled out. Replaces the last such event. */
  record ElectionsSuspected(List<Suspicion> open) implements IncidentEvent {
    /**
     * A partition may have got its leader without the records of this broker.
     *
     * @param rejoined whether the broker was in sync since, so that its disk tells nothing
     */
    public record Suspicion(TopicPartition id, int broker, boolean rejoined) {}
  }

  /** A partition's leader was asked which records it has. */
  record Answered(LeaderAnswer answer) implements IncidentEvent {}

  /**
   * The files of these saves, which are given without their details, are gone. Replaces the
   * partition's last such event.
   */
  record FilesMissing(TopicPartition id, List<Saved> saves) implements IncidentEvent {}

  /**
   * No broker answered, so that it is unknown which partitions were offline.
   *
   * @param disksCompared present if the stopped brokers' disks were compared meanwhile
   */
  record Silence(Instant since, Instant until, Optional<Boolean> disksCompared)
      implements IncidentEvent {
    /** The time that covers both. */
    public Silence with(Silence other) {
      return new Silence(
          since.isBefore(other.since) ? since : other.since,
          until.isAfter(other.until) ? until : other.until,
          disksCompared.flatMap(both -> other.disksCompared));
    }
  }

  /**
   * The operator agreed to an election. Written before anything is sent.
   *
   * @param overrides the recommended leader, if another was chosen
   * @param empty whether the leader is a new, empty replica
   * @param lastLeader present if the election goes without the log of that broker
   */
  record Decided(
      TopicPartition id,
      int leader,
      OptionalInt overrides,
      String note,
      boolean empty,
      Impact impact,
      Optional<ElectionTraces.Leadership> lastLeader)
      implements IncidentEvent {}

  /**
   * An election ended, or a partition got a leader without one.
   *
   * @param impact of a leader other than the one decided on, if its log could be judged
   */
  record Settled(
      TopicPartition id,
      Instant at,
      ResultCode code,
      OptionalInt leader,
      String detail,
      Optional<Impact> impact)
      implements IncidentEvent {
    public static Settled of(ElectionResult result, Instant at, AffectedClients clients) {
      Optional<Impact> impact = OtherLeader.of(result).map(leader -> leader.impact(clients));
      return new Settled(result.id(), at, result.code(), result.leader(), result.detail(), impact);
    }

    /** Whether the leader came back with a log that was read before, and lacks nothing of it. */
    boolean returnedWhole() {
      return code == ResultCode.CAME_BACK
          && leader.isPresent()
          && impact.isPresent()
          && impact.get().loss().none()
          && impact.get().unreadLeader().isEmpty();
    }

    /** The divergence of a leader other than the one decided on. */
    public static Optional<RepairEvent> divergence(ElectionResult result) {
      return OtherLeader.of(result).map(leader -> new RepairEvent.Diverged(leader.divergence()));
    }
  }

  /** Records were saved in a salvage directory. */
  record Saved(RecordSpan span, String directory, Optional<SavedContent.Detail> detail)
      implements IncidentEvent {
    public Saved(RecordSpan span, String directory) {
      this(span, directory, Optional.empty());
    }

    Saved withoutDetail() {
      return new Saved(span, directory);
    }

    public Saved(SavedContent content, String directory) {
      this(content.span(), directory, Optional.of(content.detail()));
    }
  }

  /**
   * The salvage of a stopped broker's disk began or ended.
   *
   * @param running also at the end of a run that could not find, read or save one of its logs
   * @param complete the partitions of which the disk holds nothing unsaved
   * @param leaderEpochs theirs at that time, in the same order; empty before release 0.7.0
   */
  record Collected(
      int broker,
      boolean running,
      List<TopicPartition> complete,
      Optional<List<Integer>> leaderEpochs)
      implements IncidentEvent {
    public Collected(int broker, boolean running, List<TopicPartition> complete) {
      this(broker, running, complete, Optional.empty());
    }
  }

  /**
   * What a restore found or did with a partition's saved records. For the offsets that it names, it
   * replaces earlier events.
   *
   * @param topic to which the records go
   * @param running whether more records are about to be sent
   * @param copies where the restored records are; empty before release 0.7.0, and for another topic
   * @param topicId of the saved records; empty before release 0.7.0
   */
  record Accounted(
      TopicPartition id,
      String topic,
      List<String> directories,
      @JsonProperty("fates") List<StatusRange> statuses,
      boolean running,
      Optional<String> stoppedBy,
      Optional<List<RestoredCopy>> copies,
      Optional<String> topicId)
      implements IncidentEvent {}

  /** A restore is about to write to a compacted partition. Replaces that partition's last one. */
  record KeysUnverified(UnverifiedWrite write) implements IncidentEvent {}

  /** A partition's unverified write hides no newer value, except as {@link KeysLeft} says. */
  record KeysVerified(UnverifiedWrite write) implements IncidentEvent {}

  /** A restore may have replaced newer values of these keys, and cannot write them again. */
  record KeysLeft(TopicPartition id, List<String> keys) implements IncidentEvent {}

  /** Saved records were produced to a topic and acknowledged. */
  record Restored(RecordSpan span, String topic) implements IncidentEvent {}

  /** A replica order was left changed, or one that was left has been dealt with. */
  record Order(OrderResult result) implements IncidentEvent {}

  /** Evidence for the repairs after the elections, or one of their changes. */
  record Repairs(RepairEvent event) implements IncidentEvent {
    public static List<Repairs> of(List<RepairEvent> events) {
      return events.stream().map(Repairs::new).toList();
    }
  }

  /** The KRaft quorum was seen without a leader, or with one again. */
  record QuorumSeen(boolean active) implements IncidentEvent {}

  /**
   * The operator was given the steps that replace a voter's metadata log, or remove its broker
   * role.
   */
  record VoterRebuilt(int node) implements IncidentEvent {}

  /**
   * The operator was given the steps to rebuild a lost quorum from one node's metadata log.
   *
   * @param lostTopics topics on the nodes' disks that the copy lacks
   * @param unread nodes whose metadata logs were not read, and may be newer
   */
  record QuorumRebuilt(
      int source, int epoch, long endOffset, Set<String> lostTopics, Set<Integer> unread)
      implements IncidentEvent {}

  /** The operator said what a topic is for. */
  record Classified(String topic, TopicKind kind) implements IncidentEvent {}

  /** Something else that a run reported. */
  record Noted(Note note) implements IncidentEvent {}

  /** A broker went down or came back. */
  record BrokerSeen(Uptimes.Change change) implements IncidentEvent {}

  /** The operator declared a broker lost, or took that back. */
  record Declared(int broker, boolean lost) implements IncidentEvent {
    public static List<Declared> lost(Collection<Integer> brokers) {
      return brokers.stream()
          .sorted()
          .map(broker -> new Declared(broker, /* lost= */ true))
          .toList();
    }
  }

  /**
   * A run was given a log directory of a stopped broker.
   *
   * @param replaces present if the broker's earlier directories no longer count
   */
  record DiskSupplied(int broker, String directory, Optional<Boolean> replaces)
      implements IncidentEvent {}

  /**
   * A broker was in sync before an outage that began after it was declared lost, or after its disk
   * was supplied. It may have served unseen, so neither holds any longer.
   */
  record InSyncSince(int broker) implements IncidentEvent {}

  /** Offsets that an election or a disk has only in remote storage. */
  record Remote(RemoteRange range) implements IncidentEvent {}

  /**
   * A partition's remote segments were compared with its leader.
   *
   * @param nextLeader present if the partition was offline
   * @param segments those that hold the lost offsets
   * @param lost offsets that the leader lacks and no disk has
   * @param intact offsets that the leader has only in segments which lie within its own history
   * @param saved the lost offsets that a salvage directory holds
   * @param dismissed offsets that the operator will not copy
   * @param listedInEpoch the partition's leader epoch when all its segments were listed, or the
   *     unlisted ones given up
   */
  record Segments(
      TopicPartition id,
      OptionalInt nextLeader,
      List<RemoteSegment> segments,
      List<Offsets> lost,
      List<Offsets> intact,
      List<Offsets> saved,
      List<Offsets> dismissed,
      OptionalInt listedInEpoch)
      implements IncidentEvent {}

  /**
   * A release before 0.3.0 elected this partition. It did not journal restores.
   *
   * @param directory where it began to save records, if it journalled that
   * @param offsets the most that one replica had to save
   */
  record Untracked(TopicPartition id, Optional<String> directory, OptionalLong offsets)
      implements IncidentEvent {}

  /**
   * The disks of stopped brokers were compared with the cluster.
   *
   * @param found records that their brokers would remove, and that were not known before
   * @param saved those known before that a salvage directory now holds
   */
  record Unsaved(List<LogTail> found, List<LogTail> saved) implements IncidentEvent {}

  /**
   * A save of whole logs began or ended. No leader was compared, so its records count in no total.
   *
   * @param saved the {@link UnsavedFolder#subject} of each folder that the salvage directory holds
   * @param partitions of the saved folders; empty in older journals
   */
  record WholeLogsSaved(
      String directory,
      List<String> saved,
      List<UnsavedFolder> unsaved,
      Optional<List<TopicPartition>> partitions)
      implements IncidentEvent {}

  /** The operator no longer wants to be told of this. */
  record Dismissed(Unfinished work, String subject) implements IncidentEvent {
    /** Returns the report's note on it. */
    Note note(String by) {
      String wording =
          switch (work) {
            case RECORDS -> "%s decided not to restore the remaining records in %s";
            case UNSAVED -> "%s decided not to save the records of %s";
            case FOLDERS -> "%s copied or gave up the unsaved folder %s";
            case SETTINGS -> "%s decided to keep the temporary %s";
            case JOURNALS -> "%s decided to go on without %s";
            case APPLICATIONS -> "%s marked the steps for %s as done";
            case KEYS -> "%s decided to leave the keys that a restore may have replaced in %s";
          };
      return new Note(Note.Kind.DISMISSED, wording.formatted(by, subject));
    }
  }

  /**
   * Appends events to a journal, in lines of bounded size.
   *
   * @throws UncheckedIOException if it cannot be written
   */
  static void append(Journal journal, String clusterId, List<? extends IncidentEvent> events) {
    for (List<? extends IncidentEvent> chunk : Chunks.of(events, 10_000)) {
      // Jackson writes the type names for an array, and not for a list of an erased type.
      journal.write(
          JournalReader.HISTORY,
          new TreeMap<>(
              Map.of(
                  "clusterId",
                  clusterId,
                  "events",
                  Json.written(chunk.toArray(IncidentEvent[]::new)))));
    }
  }
}
