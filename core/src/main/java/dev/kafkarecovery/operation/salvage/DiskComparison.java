package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.SavedRanges;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.DiskWait;
import dev.kafkarecovery.node.disk.NodeLayout;
import dev.kafkarecovery.operation.DoubtfulDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.SaveProposal.Tail;
import dev.kafkarecovery.operation.salvage.SaveProposal.Unreadable;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.ReplicaDifferences;
import dev.kafkarecovery.plan.StartRisks;
import dev.kafkarecovery.plan.Truncation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/** Proposes what to collect from the disks of stopped brokers, for the tool and the console. */
public final class DiskComparison {
  /** How long brokers and disks may be silent when asked for their logs. */
  public static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  private final RecoveryContext context;

  public DiskComparison(RecoveryContext context) {
    this.context = context;
  }

  public RecoveryContext context() {
    return context;
  }

  /** Lets the next snapshot open the failed log directories of live brokers too. */
  public void findFailedDirectories(BrokerDisks disks) throws InterruptedException {
    disks
        .failed()
        .take(context.cluster().repairs().assignments(READ_TIMEOUT).inFailedDirectories());
  }

  /**
   * What the leaders lack of these brokers' logs, and all that their start verdicts ask to save.
   * Adds their other configured directories to the disks.
   */
  public SaveProposal propose(BrokerDisks disks, Set<Integer> brokers, Set<Integer> lost)
      throws InterruptedException {

    ClusterSnapshot nodes = context.cluster().snapshot(Targets.of(Set.of()), READ_TIMEOUT);
    Map<Integer, String> unlisted = addConfiguredDirectories(disks, brokers, nodes);
    disks.locate(nodes.brokers(), DiskWait.of(READ_TIMEOUT));
    IncidentHistory history = context.log().history();

    Set<TopicPartition> partitions = new HashSet<>();
    for (Map.Entry<Integer, DiskContents> disk : disks.listing().contents().entrySet()) {
      if (brokers.contains(disk.getKey())) {
        partitions.addAll(disk.getValue().folders().keySet());
        partitions.addAll(disks.failed().partitions(disk.getKey()));
      }
    }
    ClusterSnapshot snapshot =
        context
            .cluster()
            .snapshot(Targets.of(partitions).with(Targets.Disks.VERIFIED), READ_TIMEOUT);
    DoubtfulDisks.of(context, history).forSave(brokers).forEach(unlisted::putIfAbsent);
    Map<Integer, String> unread =
        new UnreadReplicas(context.cluster(), history, disks, snapshot, lost).of(brokers);
    return withDifferences(compare(snapshot, brokers, unlisted, unread));
  }

  /**
   * A verdict reads every directory in a broker's configuration, also if only some were named.
   *
   * @return why that failed, by broker
   */
  public static Map<Integer, String> addConfiguredDirectories(
      BrokerDisks disks, Set<Integer> brokers, ClusterSnapshot snapshot)
      throws InterruptedException {
    Map<Integer, String> failures = new TreeMap<>();
    for (Broker broker : snapshot.down()) {
      if (!brokers.contains(broker.id())) {
        continue;
      }
      try {
        for (Path directory : NodeLayout.unnamedLogDirs(disks.awaitSite(broker), broker.id())) {
          disks.add(broker.id() + "=" + directory, snapshot.clusterId());
        }
      } catch (IOException | ExecutionException | HostException | ClusterException e) {
        failures.put(broker.id(), String.valueOf(e.getMessage()));
      }
    }
    return failures;
  }

  /** Compares the disks in a snapshot with the present or recommended leaders. */
  SaveProposal compare(
      ClusterSnapshot snapshot,
      Set<Integer> brokers,
      Map<Integer, String> unlisted,
      Map<Integer, String> unread) {
    SavedRanges saved = new SavedRanges(context.log().history());
    Map<String, TopicPolicy> policies = context.cluster().topicPolicies();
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
      for (Replica replica : partition.replicas()) {
        if (brokers.contains(replica.broker()) && isUnreadable(replica)) {
          unreadable.add(new Unreadable(id, replica));
        }
      }
      OptionalInt next = nextLeader(partition);
      if (partition.offline() && Collections.disjoint(brokers, partition.assignment())) {
        // The log of a former replica is compared only with a leader.
        undecided.add(id);
      } else if (next.isPresent()) {
        int leader = next.getAsInt();
        // Other live replicas follow the leader, and may be behind for a moment.
        List<Replica> compared =
            partition.replicas().stream()
                .filter(replica ->
                    replica.broker() == leader
                        || (replica.onDisk()
                            && !expired(partition, replica, policies, snapshot.takenAt())))
                .toList();
        removals.add(
            new Removal(
                partition.withReplicas(compared),
                new PlannedElection(id, leader, Optional.empty(), ""),
                Map.of()));
        for (int broker : partition.withReplicas(compared).brokers(Replica::onDisk)) {
          Replica replica = partition.replica(broker).orElseThrow();
          OptionalLong from = Truncation.offset(partition, leader, broker);
          long end = partition.log(broker).map(ReplicaLog::endOffset).orElse(0L);
          if (!from.equals(OptionalLong.of(end))) {
            truncated++;
            if (from.isEmpty() || !saved.hold(LogTail.of(partition, replica, from.getAsLong()))) {
              unsaved.add(new Tail(id, broker, from, end, !partition.offline()));
            }
          }
          if (savedWithHoles(saved, partition, broker)) {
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
    return new SaveProposal(
        snapshot,
        brokers,
        removals,
        unsaved,
        truncated - unsaved.size(),
        unreadable,
        unlisted,
        unread,
        withHoles,
        undecided,
        alone,
        offloaded);
  }

  /**
   * A broker that was down for longer than a topic's retention, or during a purge, has a whole log
   * that nobody wants.
   */
  private static boolean expired(
      PartitionState partition, Replica stopped, Map<String, TopicPolicy> policies, Instant now) {
    Optional<TopicPolicy> policy = Optional.ofNullable(policies.get(partition.id().topic()));
    return ReplicaDifferences.expired(partition, stopped, policy, now);
  }

  /** The present leader, or else the recommended one. */
  static OptionalInt nextLeader(PartitionState partition) {
    return partition.offline()
        ? RecoveryPlanner.SNAPSHOT_ONLY.decide(partition).leader()
        : partition.leader();
  }

  static boolean isUnreadable(Replica replica) {
    return !replica.readable() && !replica.log().isUnknown(Reason.NO_REPLICA);
  }

  private static boolean savedWithHoles(SavedRanges saved, PartitionState partition, int broker) {
    long localStart = partition.log(broker).map(log -> log.localStartOffset().orElse(0)).orElse(0L);
    return saved.of(partition.id()).stream()
        .filter(range -> range.range().broker() == broker)
        .flatMap(range -> range.deleted().stream())
        .anyMatch(hole -> hole.to() > localStart);
  }

  /** Adds what the start verdicts ask for, now or by the journals. */
  private SaveProposal withDifferences(SaveProposal proposal) {
    Map<TopicPartition, PartitionState> partitions = new TreeMap<>();
    for (PartitionState partition : proposal.snapshot().partitions()) {
      partitions.put(partition.id(), partition);
    }
    IncidentHistory history = context.log().history();
    List<LogTail> tails = new ArrayList<>(history.unsaved().open());
    tails.removeIf(tail -> !stillOnDisk(tail, partitions.get(tail.id())));
    for (int broker : proposal.brokers()) {
      tails.addAll(
          StartRisks.toSave(broker, proposal.snapshot(), context.cluster().topicPolicies()));
    }

    Map<TopicPartition, Removal> removals = new LinkedHashMap<>();
    proposal.removals().forEach(removal -> removals.put(removal.partition().id(), removal));
    record Log(TopicPartition id, int broker) {}
    Map<Log, Tail> unsaved = new LinkedHashMap<>();
    proposal.unsaved().forEach(tail -> unsaved.put(new Log(tail.id(), tail.broker()), tail));
    SavedRanges saved = new SavedRanges(history);
    for (LogTail tail : LogTail.longest(tails)) {
      PartitionState partition = Objects.requireNonNull(partitions.get(tail.id()));
      removals.put(tail.id(), including(removals.get(tail.id()), partition, tail));
      if (!saved.hold(tail)) {
        Log log = new Log(tail.id(), tail.broker());
        Tail planned = unsaved.get(log);
        long from =
            planned == null ? tail.from() : Math.min(tail.from(), planned.from().orElse(tail.to()));
        unsaved.put(
            log,
            new Tail(
                tail.id(), tail.broker(), OptionalLong.of(from), tail.to(), /* atStart= */ true));
      }
    }
    return proposal.with(List.copyOf(removals.values()), List.copyOf(unsaved.values()));
  }

  private static boolean stillOnDisk(LogTail tail, @Nullable PartitionState partition) {
    return partition != null && tail.endsDiskLogOf(partition);
  }

  /** The removal that saves this tail too. Without a next leader, the tail's broker stands in. */
  private static Removal including(
      @Nullable Removal planned, PartitionState partition, LogTail tail) {
    Set<Replica> replicas = new LinkedHashSet<>();
    Map<Integer, Long> differences = new HashMap<>();
    PlannedElection election = new PlannedElection(tail.id(), tail.broker(), Optional.empty(), "");
    if (planned != null) {
      replicas.addAll(planned.partition().replicas());
      differences.putAll(planned.differences());
      election = planned.election();
    }
    replicas.add(partition.replica(tail.broker()).orElseThrow());
    differences.put(tail.broker(), tail.from());
    return new Removal(partition.withReplicas(List.copyOf(replicas)), election, differences);
  }
}
