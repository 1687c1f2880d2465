package dev.kafkarecovery.workflow.salvage;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.RecordSaver.Removal;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.DamageSearch;
import dev.kafkarecovery.workflow.RecoveryContext;
import dev.kafkarecovery.workflow.SavedRanges;
import dev.kafkarecovery.workflow.salvage.CollectProposal.Tail;
import dev.kafkarecovery.workflow.salvage.CollectProposal.Unreadable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;

/** Compares the disks of stopped brokers with the leaders. */
public record DiskComparison(RecoveryContext context) {
  /** How long brokers and disks may take to describe their logs. */
  public static final Duration LOOK = Duration.ofSeconds(30);

  /** Reads these partitions from the cluster and the disks, and compares them. */
  public CollectProposal compare(Set<TopicPartition> onDisks, Set<Integer> brokers)
      throws InterruptedException {
    return compare(context.cluster().snapshot(Targets.of(onDisks), LOOK), brokers);
  }

  /** Compares the disks in a snapshot with the present or recommended leaders. */
  public CollectProposal compare(ClusterSnapshot snapshot, Set<Integer> brokers) {
    SavedRanges saved = new SavedRanges(context.log().history());
    List<Removal> removals = new ArrayList<>();
    List<Tail> unsaved = new ArrayList<>();
    List<Unreadable> unreadable = new ArrayList<>();
    List<TopicPartition> undecided = new ArrayList<>();
    Set<Integer> withHoles = new TreeSet<>();
    int truncated = 0;
    int alone = 0;
    boolean offloaded = false;
    for (PartitionState partition : snapshot.partitions()) {
      TopicPartition id = partition.id();
      partition.replicas().stream()
          .filter(
              one ->
                  brokers.contains(one.broker())
                      && !one.readable()
                      && !one.log().isUnknown(Reason.NO_REPLICA))
          .forEach(one -> unreadable.add(new Unreadable(id, one)));
      OptionalInt next =
          partition.offline()
              ? RecoveryPlanner.SNAPSHOT_ONLY.decide(partition).leader()
              : partition.leader();
      if (partition.offline() && Collections.disjoint(brokers, partition.assignment())) {
        // The log of a former replica is compared only with a leader.
        undecided.add(id);
      } else if (next.isPresent()) {
        int leader = next.getAsInt();
        // Other live replicas follow the leader, and may be behind for a moment.
        List<Replica> compared =
            partition.replicas().stream()
                .filter(one -> one.broker() == leader || one.onDisk())
                .toList();
        removals.add(
            new Removal(
                partition.withReplicas(compared),
                new PlannedElection(id, leader, Optional.empty(), "")));
        for (int broker : partition.brokers(Replica::onDisk)) {
          Optional<Tail> tail = truncated(partition, leader, broker);
          if (tail.isPresent()) {
            truncated++;
            OptionalLong from = tail.get().from();
            if (from.isEmpty()
                || !saved.hold(
                    new LogTail(
                        id, partition.topicId(), broker, from.getAsLong(), tail.get().to()))) {
              unsaved.add(tail.get());
            }
          }
          long localStart =
              partition.log(broker).map(log -> log.localStartOffset().orElse(0)).orElse(0L);
          if (saved.of(id).stream()
              .anyMatch(
                  one ->
                      one.range().broker() == broker
                          && one.deleted().stream().anyMatch(hole -> hole.to() > localStart))) {
            withHoles.add(broker);
          }
          offloaded |= Truncation.offloaded(partition, leader, broker) > 0;
        }
      } else if (partition.replicas().stream().anyMatch(Replica::online)) {
        undecided.add(id);
      } else {
        alone++;
      }
    }
    return new CollectProposal(
        snapshot,
        brokers,
        removals,
        unsaved,
        truncated - unsaved.size(),
        unreadable,
        withHoles,
        undecided,
        alone,
        offloaded);
  }

  private static Optional<Tail> truncated(PartitionState partition, int leader, int broker) {
    Optional<ReplicaLog> log = partition.log(broker);
    long end = log.map(ReplicaLog::endOffset).orElse(0L);
    OptionalLong from =
        log.flatMap(disk -> partition.log(leader).map(kept -> Truncation.offset(kept, disk)))
            .orElse(OptionalLong.empty());
    return from.equals(OptionalLong.of(end))
        ? Optional.empty()
        : Optional.of(new Tail(partition.id(), broker, from, end));
  }

  /** Adds what other replicas truncate if Kafka elects the broker of a disk when it returns. */
  public CollectProposal withFollowers(CollectProposal proposal) {
    List<Removal> removals = new ArrayList<>(proposal.removals());
    List<Tail> unsaved = new ArrayList<>(proposal.unsaved());
    Map<TopicPartition, PartitionState> partitions = new HashMap<>();
    proposal
        .snapshot()
        .partitions()
        .forEach(partition -> partitions.put(partition.id(), partition));
    record Log(TopicPartition id, int broker) {}
    Set<Log> planned = new HashSet<>();
    unsaved.forEach(tail -> planned.add(new Log(tail.id(), tail.broker())));
    for (int leader : proposal.brokers()) {
      for (LogTail tail : StartRisks.of(leader, proposal.snapshot(), Map.of()).unsaved()) {
        if (tail.broker() == leader || !planned.add(new Log(tail.id(), tail.broker()))) {
          continue;
        }
        PartitionState partition = Objects.requireNonNull(partitions.get(tail.id()));
        List<Replica> both =
            List.of(
                partition.replica(leader).orElseThrow(),
                partition.replica(tail.broker()).orElseThrow());
        removals.add(
            new Removal(
                partition.withReplicas(both),
                new PlannedElection(tail.id(), leader, Optional.empty(), "")));
        unsaved.add(new Tail(tail.id(), tail.broker(), OptionalLong.of(tail.from()), tail.to()));
      }
    }
    return proposal.with(removals, unsaved);
  }

  /**
   * Adds what follows a damage in the logs that have no live replica: their brokers may truncate
   * them there. Reads those logs in full.
   */
  public CollectProposal withDamagedLogs(CollectProposal proposal) throws InterruptedException {
    List<Removal> removals = new ArrayList<>(proposal.removals());
    List<Tail> unsaved = new ArrayList<>(proposal.unsaved());
    List<Unreadable> unreadable = new ArrayList<>(proposal.unreadable());
    for (PartitionState partition : proposal.snapshot().partitions()) {
      for (Replica disk :
          partition.offline() && partition.replicas().stream().noneMatch(Replica::online)
              ? partition.replicas()
              : List.<Replica>of()) {
        if (!disk.onDisk()) {
          continue;
        }
        ReplicaLog log = disk.log().asOptional().orElseThrow();
        Observed<OptionalLong> damage =
            DamageSearch.first(context.cluster()::readLog, partition, disk.broker());
        damage
            .why()
            .ifPresent(
                why ->
                    unreadable.add(
                        new Unreadable(
                            partition.id(),
                            disk.withLog(Observed.unknown(why.reason(), why.detail())))));
        damage
            .asOptional()
            .orElse(OptionalLong.empty())
            .ifPresent(
                from -> {
                  // Its future leader is the broker itself, with what it keeps.
                  Replica kept =
                      disk.withLog(
                          Replica.State.FENCED,
                          Observed.known(
                              new ReplicaLog(
                                  log.startOffset(), from, List.of(), from, OptionalLong.empty())));
                  removals.add(
                      new Removal(
                          partition.withReplicas(List.of(kept, disk)),
                          new PlannedElection(
                              partition.id(), disk.broker(), Optional.empty(), "")));
                  unsaved.add(
                      new Tail(
                          partition.id(), disk.broker(), OptionalLong.of(from), log.endOffset()));
                });
      }
    }
    return new CollectProposal(
        proposal.snapshot(),
        proposal.brokers(),
        removals,
        unsaved,
        proposal.saved(),
        unreadable,
        proposal.withHoles(),
        proposal.undecided(),
        proposal.alone(),
        proposal.offloaded());
  }
}
