package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.causes.Cause;
import dev.kafkarecovery.node.causes.Causes;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.causes.DiskFault;
import dev.kafkarecovery.node.causes.Fix;
import dev.kafkarecovery.node.causes.ProbeInput;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.plan.StartRisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Finds the faults of a disk, and tries their remedies on a view of it in memory.
 *
 * <ol>
 *   <li>Each cause in turn probes the disk as the remedies before it would leave it.
 *   <li>If every fault has operations, all probes run again on the result, and must find nothing.
 *   <li>The result gets a start verdict, which also counts the records that were set aside.
 *   <li>Followers that lack records of their leaders are set aside too, to be copied again.
 * </ol>
 *
 * @param verdict on the disk as it is
 * @param remedy empty unless all faults would be gone
 */
record Rehearsal(List<StartFault> faults, StartVerdict verdict, Optional<Remedy> remedy) {
  private static final String BY_HAND =
      "Keep it stopped meanwhile, and run this again before its start. Delete nothing, and in a container move files only to a volume.";

  static Rehearsal of(ProbeInput evidence) throws IOException {
    List<StartFault> faults = new ArrayList<>();
    List<FileOperation> operations = new ArrayList<>();
    Set<String> costs = new LinkedHashSet<>();
    ProbeInput rehearsed = evidence;
    boolean complete = true;
    for (Cause cause : Causes.ALL) {
      List<FileOperation> next = new ArrayList<>();
      for (DiskFault fault : find(cause, rehearsed)) {
        Fix fix = fix(fault, rehearsed);
        StartFault found = cause.fault(fault.path().toString(), fault.finding(), fix.advice());
        faults.add(fix.operations().isEmpty() ? found.withAdvice(BY_HAND) : found);
        complete &= !fix.operations().isEmpty();
        next.addAll(fix.operations());
        costs.add(fix.cost());
      }
      if (!next.isEmpty()) {
        operations.addAll(next);
        try {
          rehearsed = rehearsed.with(rehearsed.disk().after(next));
        } catch (IOException e) {
          complete = false;
        }
      }
    }
    StartVerdict verdict = DiskVerdict.of(evidence);
    StartVerdict after = verdict;
    if (!faults.isEmpty()) {
      verdict = unrepaired(verdict);
      if (!complete || anyFault(rehearsed)) {
        return new Rehearsal(faults, verdict, Optional.empty());
      }
      after =
          DiskVerdict.of(rehearsed).with(recordsSetAside(evidence, rehearsed.disk(), operations));
    }
    for (StartRisk risk : after.risks()) {
      if (risk.kind() == StartRisk.Kind.INCOMPLETE_FOLLOWER) {
        for (TopicPartition id : risk.partitions()) {
          rehearsed.disk().logs(id).forEach(log -> operations.add(evidence.moveOut(log.path())));
        }
        costs.add(
            "Logs that could lead without some records are moved aside, and copied again from their leaders (%s)."
                .formatted(risk.detail()));
      }
    }
    if (operations.isEmpty()) {
      return new Rehearsal(faults, verdict, Optional.empty());
    }
    // What only those logs have stays in the verdict, so it is saved before they are moved.
    after = after.without(StartRisk.Kind.INCOMPLETE_FOLLOWER);
    costs.remove("");
    try {
      return new Rehearsal(
          faults,
          verdict,
          Optional.of(
              RemedyConditions.of(
                  evidence.disk(), evidence.user(), operations, List.copyOf(costs), after)));
    } catch (RemedyConditions.NotLastingException e) {
      faults.replaceAll(fault ->
          fault.withAdvice(
              "There is no script: %s. Copy the log directory to a volume, and run this again on that."
                  .formatted(e.getMessage())));
      return new Rehearsal(faults, verdict, Optional.empty());
    }
  }

  /** The repair decides which logs Kafka loads, and so in what leaderless replicas differ. */
  private static StartVerdict unrepaired(StartVerdict verdict) {
    List<LogTail> certain = new ArrayList<>(verdict.unsaved());
    certain.removeIf(tail -> verdict.offline().contains(tail.id()));
    return verdict
        .withUnsaved(certain)
        .with(List.of(StartRisk.of(StartRisk.Kind.NOT_REPAIRED, "")));
  }

  private static List<DiskFault> find(Cause cause, ProbeInput evidence) throws IOException {
    return cause.probe().isPresent() ? cause.probe().get().find(evidence) : List.of();
  }

  private static Fix fix(DiskFault fault, ProbeInput evidence) {
    try {
      return fault.fix(evidence);
    } catch (IOException e) {
      String advice = "It could not be read in full (%s). Read it as a user who may, such as root.";
      return new Fix(List.of(), List.of(advice.formatted(e.getMessage())), "");
    }
  }

  private static boolean anyFault(ProbeInput evidence) throws IOException {
    for (Cause cause : Causes.ALL) {
      if (!find(cause, evidence).isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Each log that leaves the directories must be contained in one that stays, or in its leader's.
   */
  private static List<StartRisk> recordsSetAside(
      ProbeInput before, NodeDisk after, List<FileOperation> operations) throws IOException {
    Set<Path> putBack = new HashSet<>();
    for (FileOperation operation : operations) {
      if (operation instanceof FileOperation.Move move
          && after.directoryOf(move.to()).isPresent()) {
        putBack.add(move.path());
      }
    }
    List<StartRisk> risks = new ArrayList<>();
    for (FileOperation operation : operations) {
      Path path = operation.path();
      boolean folderLeaves =
          after.stat(path).isEmpty()
              && before.disk().stat(path).filter(Host.Stat::directory).isPresent();
      for (LogFolder log : folderLeaves ? before.disk().logsIn(path) : List.<LogFolder>of()) {
        boolean dispensable =
            !log.hasRecords()
                || putBack.contains(log.path())
                || log.name().equals(MetadataFolder.NAME)
                || log.name().endsWith("-delete");
        if (!dispensable && !keptElsewhere(before, after, log)) {
          risks.add(StartRisk.of(StartRisk.Kind.SETS_RECORDS_ASIDE, log.path().toString()));
          return risks;
        }
      }
    }
    return risks;
  }

  private static boolean keptElsewhere(ProbeInput evidence, NodeDisk after, LogFolder copy) {
    Optional<ReplicaLog> log = copy.log();
    if (log.isEmpty() || copy.damaged()) {
      return false;
    }
    TopicPartition id = copy.partition().orElseThrow();
    for (LogFolder kept : after.logs(id)) {
      boolean contained =
          kept.log().filter(replicaLog -> StartRisks.contains(replicaLog, log.get())).isPresent();
      if (contained
          && kept.topicId().equals(copy.topicId())
          && !kept.damaged()
          && kept.hasSegmentsOf(copy)) {
        return true;
      }
    }
    if (evidence.cluster().isEmpty() || copy.topicId().isEmpty()) {
      return false;
    }
    ClusterView cluster = evidence.cluster().get();
    Optional<PartitionState> partition = cluster.partitionOf(copy);
    if (partition.isEmpty()) {
      // Its topic was deleted, unless the folder's name is not that of its partition.
      return cluster.snapshot().partitions().stream()
              .noneMatch(state -> state.topicId().equals(copy.topicId().get()))
          && (cluster.partitions().containsKey(id) || copy.name().equals(id.toString()));
    }
    int leader = partition.get().leader().orElse(after.node());
    return leader != after.node()
        && partition
            .get()
            .log(leader)
            .filter(replicaLog -> StartRisks.contains(replicaLog, log.get()))
            .isPresent();
  }
}
