package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Kafka has renamed a log that the node has to serve, as it does after a start under another ID.
 *
 * @param strays of one partition
 */
record StrayLog(TopicPartition id, List<LogFolder> strays) implements DiskFault {
  static final Cause CAUSE =
      new Cause(StartFault.STRAY_LOG, "a log that it needs is set aside")
          .withPath("%s is set aside")
          .warning(
              "Do not rename the folder by hand: retention can delete the log 30 s after the start.")
          .onDisk(
              StrayLog::find,
              "Gives the folder its name back, unless another broker leads the partition or this one has newer records.");

  private static final String MAY_BE_OLD =
      "The partition may have had a leader since this log was used, so it may be an old copy.";

  private static List<DiskFault> find(ProbeInput evidence) {
    Map<TopicPartition, List<LogFolder>> strays = new TreeMap<>();
    for (StorageDirectory directory : evidence.directories()) {
      for (LogFolder folder : directory.folders()) {
        if (folder.stray() && folder.hasRecords() && needed(evidence, folder)) {
          strays
              .computeIfAbsent(folder.anyPartition().orElseThrow(), any -> new ArrayList<>())
              .add(folder);
        }
      }
    }
    List<DiskFault> faults = new ArrayList<>();
    strays.forEach((id, folders) -> faults.add(new StrayLog(id, folders)));
    return faults;
  }

  private static boolean needed(ProbeInput evidence, LogFolder stray) {
    TopicPartition id = stray.anyPartition().orElseThrow();
    boolean mayBeElsewhere =
        !evidence.disk().layout().missing().isEmpty() || !evidence.disk().unread().isEmpty();
    return !mayBeElsewhere
        && evidence.assigned(id, stray)
        && !evidence.ledByAnother(id)
        && evidence.disk().logs(id).stream().allMatch(StrayLog::neverWritten);
  }

  private static boolean neverWritten(LogFolder log) {
    return log.segments().equals(Map.of(0L, 0L));
  }

  @Override
  public Path path() {
    return strays.get(0).path();
  }

  @Override
  public String finding() {
    return "Kafka would serve %s without these records.".formatted(id);
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    if (strays.size() > 1) {
      return Fix.unclear(
          "Several folders hold this partition. Compare them with kafka-dump-log.sh, move all but the one to serve out of the log directory, keep them, and run this again.");
    }
    boolean current = hasLastEpoch(evidence);
    if (!current && mayBeOnAnotherVolume(evidence)) {
      return Fix.unclear(
          MAY_BE_OLD
              + " The current log may be on a volume that is not mounted, or not named here: check all of them. If that log is gone for good, save this one with kafka-recovery save --whole-logs, and move it out of the log directory.");
    }
    List<FileOperation> operations = new ArrayList<>();
    evidence.disk().logs(id).forEach(empty -> operations.add(evidence.moveOut(empty.path())));
    operations.add(new FileOperation.Move(path(), path().resolveSibling(id.toString())));
    return new Fix(
        operations,
        List.of("The log has to get its name back.", current ? "" : MAY_BE_OLD),
        "Records that were deleted with kafka-delete-records.sh can reappear in such a log.");
  }

  /** The end of a leadership takes one more epoch. */
  private boolean hasLastEpoch(ProbeInput evidence) {
    Optional<Integer> epoch =
        evidence
            .cluster()
            .map(view -> view.partitions().get(id))
            .map(PartitionState::leaderEpoch)
            .or(() ->
                evidence
                    .records()
                    .flatMap(records -> records.leaderEpoch(topicId(), id.partition())));
    return epoch.isPresent()
        && strays.get(0).lastEpoch().orElse(Integer.MIN_VALUE) >= epoch.get() - 1;
  }

  private boolean mayBeOnAnotherVolume(ProbeInput evidence) {
    String own = evidence.disk().directoryOf(path()).orElseThrow().meta().directoryId();
    Optional<String> assigned =
        evidence.records().flatMap(records -> records.directoryId(topicId(), id.partition()));
    boolean mayHaveOthers =
        evidence.directories().size() > 1 || !evidence.disk().layout().complete();
    return assigned.isPresent() ? !assigned.get().equals(own) : mayHaveOthers;
  }

  private String topicId() {
    return strays.get(0).topicId().orElseThrow();
  }
}
