package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A partition has a log in two directories. */
record DuplicatePartition(LogFolder first, LogFolder second) implements DiskFault {
  static final Cause CAUSE =
      new Cause("duplicate-partition", "a partition is in two directories")
          .withPath("%s exists twice")
          .sign("Duplicate log directories for", "found in both (/.*?) and /.*?\\. It is likely")
          .advice("The two copies have to be compared before one is set aside.")
          .warning(
              "Kafka's message says to delete one: do not. The older copy can hold records that the other lacks.")
          .onDisk(
              DuplicatePartition::find,
              "Moves the older copy out, unless it has records that no other log has.");

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    if (evidence.directories().size() < 2 || !evidence.disk().layout().uncertainty().isEmpty()) {
      return faults;
    }
    Map<TopicPartition, LogFolder> seen = new HashMap<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (Map.Entry<TopicPartition, LogFolder> log : directory.logs().entrySet()) {
        LogFolder first = seen.putIfAbsent(log.getKey(), log.getValue());
        if (first != null) {
          faults.add(new DuplicatePartition(first, log.getValue()));
        }
      }
    }
    faults.sort(Comparator.comparing(DiskFault::path));
    return faults;
  }

  @Override
  public Path path() {
    return second.path();
  }

  @Override
  public String finding() {
    return "This copy %s. The other, %s, %s."
        .formatted(extent(second), first.path(), extent(first));
  }

  private static String extent(LogFolder folder) {
    return folder
        .log()
        .map(log ->
            "has offsets %d to %d and ends in epoch %d"
                .formatted(log.startOffset(), log.endOffset(), log.lastEpoch()))
        .orElse(folder.hasRecords() ? "cannot be read" : "is empty");
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    if (!evidence.disk().layout().configured() && !evidence.logged().contains(CAUSE)) {
      return Fix.unclear(
          "One of the two directories may be a backup that the broker does not use. Name only those in its log.dirs, and add a --broker-log with its failed start. If it uses both and has not been started, compare the copies with kafka-dump-log.sh, and move the older out of its log directory.");
    }
    Optional<LogFolder> older = older(evidence);
    if (older.isEmpty()) {
      return Fix.unclear(
          "It is not clear which copy is current. Compare their partition.metadata with kafka-topics.sh --describe, and their records with kafka-dump-log.sh. Then move the other out of its log directory.");
    }
    return Fix.of(
        evidence.moveOut(older.get().path()),
        "Set the older copy aside: %s.".formatted(older.get().path()),
        "");
  }

  private Optional<LogFolder> older(ProbeInput evidence) {
    if (!first.topicId().equals(second.topicId())) {
      boolean bothKnown = first.topicId().isPresent() && second.topicId().isPresent();
      boolean firstCurrent =
          evidence.cluster().flatMap(view -> view.partitionOf(first)).isPresent();
      boolean secondCurrent =
          evidence.cluster().flatMap(view -> view.partitionOf(second)).isPresent();
      return bothKnown && (firstCurrent || secondCurrent)
          ? Optional.of(firstCurrent ? second : first)
          : Optional.empty();
    }
    if (!first.hasRecords() || !second.hasRecords()) {
      return Optional.of(second.hasRecords() ? first : second);
    }
    if (first.log().isEmpty() || second.log().isEmpty()) {
      return Optional.empty();
    }
    ReplicaLog other = second.log().get();
    // An interrupted move leaves a copy with the same end, and fewer segments.
    boolean firstIsOlder =
        first.log().get().sameEnd(other)
            ? !first.hasSegmentsOf(second)
            : first.log().get().endsBefore(other.lastEpoch(), other.endOffset());
    return Optional.of(firstIsOlder ? first : second);
  }
}
