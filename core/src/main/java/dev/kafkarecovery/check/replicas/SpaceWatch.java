package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Cancels copies that would fill a volume, which would take all replicas on it offline. */
final class SpaceWatch {
  /** This part of a volume must stay free: half of what a plan keeps. */
  private static final int RESERVE = 40;

  /** KRaft keeps the replicas of a move's first step when its second is cancelled. */
  private record Copy(ReplicaMove move, long left, boolean cancellable) {}

  private static final Comparator<Copy> CANCEL_ORDER =
      Comparator.comparing((Copy copy) -> !copy.cancellable())
          .thenComparingLong(copy -> -copy.left());

  private final RepairRun run;
  private boolean tight;
  private boolean ranShort;

  SpaceWatch(RepairRun run) {
    this.run = run;
  }

  /** Whether a volume has so little to spare that it should be looked at often. */
  boolean tight() {
    return tight;
  }

  /** Whether the plan has turned out not to fit, so that no more of it is sent. */
  boolean ranShort() {
    return ranShort;
  }

  /** Gives the moves that it ended, each with a result. */
  Set<TopicPartition> relieve(
      ClusterHealth health, Collection<ReplicaMove> open, Map<Integer, DiskUsage> disks)
      throws InterruptedException {
    Map<TopicPartition, RepairResult> ended = new TreeMap<>();
    Map<TopicPartition, List<Integer>> cancel = new HashMap<>();
    tight = false;
    for (Map.Entry<Integer, DiskUsage> disk : disks.entrySet()) {
      int broker = disk.getKey();
      DiskUsage usage = disk.getValue();
      for (DiskUsage.Volume volume : usage.volumes()) {
        List<Copy> copies = new ArrayList<>();
        for (ReplicaMove move : open) {
          PartitionHealth now = health.partition(move.id()).orElse(null);
          if (volume.paths().contains(usage.places().get(move.id()))
              && now != null
              && now.copying().contains(broker)) {
            long left = size(disks, now.leader(), move) - usage.sizes().getOrDefault(move.id(), 0L);
            copies.add(
                new Copy(move, Math.max(0, left), now.reassignment().adding().contains(broker)));
          }
        }
        copies.sort(CANCEL_ORDER);
        long needed = copies.stream().mapToLong(Copy::left).sum();
        long room = volume.usableBytes() - volume.totalBytes() / RESERVE;
        tight |= 2 * needed > room;
        for (int i = 0; i < copies.size() && needed > Math.max(0, room); i++) {
          ReplicaMove move = copies.get(i).move();
          PartitionHealth now = health.partition(move.id()).orElseThrow();
          List<Integer> original =
              now.replicas().stream()
                  .filter(id -> !now.reassignment().adding().contains(id))
                  .toList();
          String detail =
              "log directory %s of broker %d is running out of space"
                  .formatted(usage.places().get(move.id()), broker);
          Status status = Status.UNVERIFIED;
          if (!copies.get(i).cancellable()) {
            detail += ", and Kafka cannot cancel this copy: free space now";
          } else if (original.stream()
              .anyMatch(id -> now.isr().contains(id) && !health.silent().contains(id))) {
            cancel.put(move.id(), original);
            status = Status.FAILED;
            needed -= copies.get(i).left();
          } else {
            detail += ", and cancelling would delete the last in-sync copy: free space now";
          }
          ended.put(move.id(), move.planned().as(status, detail));
        }
      }
    }
    ranShort |= !ended.isEmpty();
    if (!cancel.isEmpty()) {
      for (var answer : run.reassignments().cancel(cancel).entrySet()) {
        ended.computeIfPresent(
            answer.getKey(), (id, result) -> afterCancelling(result, answer.getValue()));
      }
    }
    run.report(
        List.copyOf(ended.values()),
        ended.entrySet().stream()
            .filter(entry -> entry.getValue().status() == Status.FAILED)
            .map(entry -> new RepairEvent.MoveClosed(entry.getKey()))
            .toList());
    return ended.keySet();
  }

  private static RepairResult afterCancelling(RepairResult result, Answer answer) {
    if (answer.status() == Answer.Status.DONE) {
      return result.as(
          Status.FAILED,
          "cancelled, because " + result.detail() + ": free some, then run it again");
    }
    return result.as(
        Status.UNVERIFIED,
        "%s, and it may not be cancelled (%s): free space now"
            .formatted(result.detail(), answer.text()));
  }

  private static long size(Map<Integer, DiskUsage> disks, int leader, ReplicaMove move) {
    return Optional.ofNullable(disks.get(leader))
        .map(usage -> usage.sizes().get(move.id()))
        .orElse(move.size().orElse(0));
  }
}
