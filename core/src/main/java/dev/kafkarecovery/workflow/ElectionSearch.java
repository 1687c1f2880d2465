package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionSources;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.ElectionTraces.Elected;
import dev.kafkarecovery.cluster.ElectionTraces.Searched;
import dev.kafkarecovery.cluster.ElectionTraces.Source;
import dev.kafkarecovery.cluster.ElectionTraces.Time;
import dev.kafkarecovery.cluster.ElectionTraces.Truncated;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.GroupCommit;
import dev.kafkarecovery.cluster.LeaderLog;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentHistory;
import dev.kafkarecovery.plan.ForeignElection;
import dev.kafkarecovery.plan.ForeignElection.Tail;
import dev.kafkarecovery.plan.ForeignElections;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.repair.RepairEvent;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.salvage.SavedRange;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Finds the elections that others made, and journals them unless the context is read-only. It never
 * changes the cluster. Thread-safe.
 */
public final class ElectionSearch {

  private static final Duration COMPARISON = Duration.ofSeconds(30);

  /**
   * A day less than the journalled elections are kept, so that none of those is taken for
   * another's.
   */
  private static final Duration RECENT = RepairHistory.EVIDENCE.minusDays(1);

  /**
   * What a search has found.
   *
   * @param history with the elections in it
   * @param unanswered partitions with a trace whose leaders could not be asked about it
   */
  public record Result(
      IncidentHistory history, List<Searched> searched, List<TopicPartition> unanswered) {}

  /** A disk's log, and where it leaves the leader's. */
  private record Compared(int broker, ReplicaLog log, long from, boolean intact) {}

  /** The disks of one partition, as compared in this leader epoch. */
  private record Comparison(int leaderEpoch, Set<Integer> brokers, List<Compared> logs) {}

  private final RecoveryContext context;
  private final ElectionSources sources;
  private final Map<TopicPartition, Comparison> comparisons = new HashMap<>();

  ElectionSearch(RecoveryContext context, ElectionSources sources) {
    this.context = context;
    this.sources = sources;
  }

  /**
   * Comes before the journals are read, so that these have every election of ours that it shows.
   */
  public ElectionTraces traces(ClusterHealth health) throws InterruptedException {
    return sources.read(health);
  }

  /**
   * Takes a snapshot that has the logs of the supplied disks, so that they are not compared again.
   */
  public synchronized void take(ClusterSnapshot snapshot) {
    Set<Integer> supplied = sources.onDisks().keySet();
    for (PartitionState partition : snapshot.partitions()) {
      Optional<ReplicaLog> leader = partition.log(partition.leader().orElse(-1));
      if (leader.isEmpty()) {
        continue;
      }
      Set<Integer> brokers = new HashSet<>(supplied);
      List<Compared> logs = new ArrayList<>();
      for (Replica replica : partition.replicas()) {
        if (replica.silent()) {
          brokers.remove(replica.broker());
        }
        Optional<ReplicaLog> log = replica.log().asOptional().filter(any -> replica.onDisk());
        if (log.isPresent() && log.get().lastEpoch() < partition.leaderEpoch()) {
          Truncation.divergence(leader.get(), log.get())
              .ifPresent(
                  from ->
                      logs.add(
                          new Compared(
                              replica.broker(),
                              log.get(),
                              Math.max(from, log.get().startOffset()),
                              replica.state() == Replica.State.ON_DISK)));
        }
      }
      comparisons.put(partition.id(), new Comparison(partition.leaderEpoch(), brokers, logs));
    }
  }

  /**
   * Joins the traces, the disks and the journals.
   *
   * @param differing for brokers whose disks were compared already, the partitions with a tail
   * @param notJournalled takes the failure, if the journal cannot be written
   */
  public synchronized Result run(
      ClusterHealth health,
      ElectionTraces traces,
      IncidentHistory history,
      ConsumerGroups groups,
      Map<Integer, Set<TopicPartition>> differing,
      Consumer<FileException> notJournalled)
      throws InterruptedException {
    Instant now = context.log().now();
    Map<TopicPartition, ForeignElections> partitions = new TreeMap<>();
    Function<PartitionHealth, ForeignElections> open =
        partition ->
            partitions.computeIfAbsent(
                partition.id(),
                id ->
                    new ForeignElections(
                        partition, history.ownElections(partition), known(history, partition)));
    for (ForeignElection known : history.repairs().foreign().all()) {
      var unused =
          health
              .partition(known.id())
              .filter(one -> one.topicId().equals(known.topicId()))
              .map(open);
    }
    for (Elected election :
        traces.elections().stream().sorted(Comparator.comparingInt(Elected::epoch)).toList()) {
      if (recent(election.at(), now)) {
        health.partition(election.id()).ifPresent(one -> open.apply(one).add(election));
      }
    }
    Set<TopicPartition> recorded = new HashSet<>();
    partitions.forEach(
        (id, elections) -> {
          if (elections.anyRecorded()) {
            recorded.add(id);
          }
        });

    List<Searched> searched = new ArrayList<>(traces.searched());
    searched.addAll(compareDisks(health, recorded, differing));
    Map<TopicPartition, List<Compared>> disks = disks(health, recorded);
    List<Truncated> truncations =
        traces.truncations().stream().filter(one -> recent(one.at(), now)).toList();

    Map<TopicPartition, Set<Integer>> epochs = new TreeMap<>();
    partitions.forEach(
        (id, elections) -> elections.epochs().forEach(epoch -> want(epochs, id, epoch)));
    disks.forEach((id, logs) -> logs.forEach(disk -> want(epochs, id, disk.log().lastEpoch())));
    truncations.forEach(one -> want(epochs, one.id(), one.epoch()));
    epochs.keySet().removeIf(id -> health.partition(id).filter(one -> !one.offline()).isEmpty());
    Map<TopicPartition, LeaderLog> leaders =
        epochs.isEmpty()
            ? Map.of()
            : context.cluster().repairs().logs(health, epochs, context.settings().checkTimeout());

    for (Truncated one : truncations) {
      LeaderLog leader = leaders.get(one.id());
      if (leader != null) {
        open.apply(health.partition(one.id()).orElseThrow()).add(one, leader);
      }
    }
    disks.forEach(
        (id, logs) -> {
          LeaderLog leader = leaders.get(id);
          if (leader != null) {
            logs.forEach(
                disk ->
                    open.apply(health.partition(id).orElseThrow())
                        .add(tail(id, disk, logs, leader), sources.lastUsed(disk.broker())));
          }
        });
    addSalvaged(history, health, recorded, partitions);

    List<RepairEvent> news = new ArrayList<>();
    Map<TopicPartition, List<GroupCommit>> commits = commits(groups, partitions.keySet());
    partitions.forEach(
        (id, elections) -> {
          List<ForeignElection> found =
              elections.result(
                  Optional.ofNullable(leaders.get(id)), commits.getOrDefault(id, List.of()), now);
          if (!found.isEmpty() && !found.equals(history.repairs().foreign().of(id))) {
            news.add(new RepairEvent.Foreign(id, found));
          }
        });
    epochs.keySet().removeAll(leaders.keySet());
    return new Result(
        record(history, news, searched, notJournalled), searched, List.copyOf(epochs.keySet()));
  }

  private static List<ForeignElection> known(IncidentHistory history, PartitionHealth partition) {
    return history.repairs().foreign().of(partition.id()).stream()
        .filter(one -> one.topicId().equals(partition.topicId()))
        .toList();
  }

  private static boolean recent(Optional<Time> at, Instant now) {
    return at.isEmpty() || at.get().instant().isAfter(now.minus(RECENT));
  }

  private static void want(Map<TopicPartition, Set<Integer>> epochs, TopicPartition id, int epoch) {
    Set<Integer> wanted = epochs.computeIfAbsent(id, any -> new TreeSet<>());
    if (epoch >= 0) {
      wanted.add(epoch);
    }
  }

  /** Compares the logs that may tell something and were not compared under their present leader. */
  private List<Searched> compareDisks(
      ClusterHealth health,
      Set<TopicPartition> recorded,
      Map<Integer, Set<TopicPartition>> differing)
      throws InterruptedException {
    List<Searched> searched = new ArrayList<>();
    Set<TopicPartition> wanted = new HashSet<>();
    for (Map.Entry<Integer, Set<TopicPartition>> disk : sources.onDisks().entrySet()) {
      int broker = disk.getKey();
      if (health.liveBrokers().contains(broker)) {
        continue;
      }
      searched.add(new Searched(Source.DISK, broker, Optional.empty(), Optional.empty(), ""));
      Set<TopicPartition> tails = differing.getOrDefault(broker, disk.getValue());
      for (TopicPartition id : disk.getValue()) {
        Optional<PartitionHealth> partition =
            health
                .partition(id)
                .filter(one -> !one.offline() && (recorded.contains(id) || tails.contains(id)));
        if (partition.isPresent() && !compared(partition.get(), broker)) {
          wanted.add(id);
        }
      }
    }
    if (!wanted.isEmpty()) {
      take(context.cluster().snapshot(Targets.of(wanted), COMPARISON));
    }
    return searched;
  }

  private boolean compared(PartitionHealth partition, int broker) {
    Comparison last = comparisons.get(partition.id());
    return last != null
        && last.leaderEpoch() == partition.leaderEpoch()
        && last.brokers().contains(broker);
  }

  /** A log without a tail matters only where an election is known. */
  private Map<TopicPartition, List<Compared>> disks(
      ClusterHealth health, Set<TopicPartition> recorded) {
    Map<TopicPartition, List<Compared>> disks = new HashMap<>();
    comparisons.forEach(
        (id, comparison) -> {
          boolean current =
              health
                  .partition(id)
                  .filter(one -> one.leaderEpoch() == comparison.leaderEpoch())
                  .isPresent();
          boolean anyTail =
              comparison.logs().stream().anyMatch(disk -> disk.from() < disk.log().endOffset());
          if (current && (anyTail || recorded.contains(id))) {
            disks.put(id, comparison.logs());
          }
        });
    return disks;
  }

  private Tail tail(TopicPartition id, Compared disk, List<Compared> others, LeaderLog leader) {
    ReplicaLog log = disk.log();
    long from = Math.min(disk.from(), log.endOffset());
    long leaderEnd = leader.endOf(log.lastEpoch()).map(EpochEnd::endOffset).orElse(from);
    OptionalInt droppedBefore = OptionalInt.empty();
    for (Compared other : others) {
      long shared = Truncation.divergence(other.log(), log).orElse(log.endOffset());
      boolean bothHaveTails = from < log.endOffset() && other.from() < other.log().endOffset();
      // What it shares with a newer disk is a part of that one's tail.
      if (bothHaveTails && other.log().lastEpoch() > log.lastEpoch() && shared < log.endOffset()) {
        from = Math.max(from, shared);
        droppedBefore =
            OptionalInt.of(
                Math.min(other.log().lastEpoch(), droppedBefore.orElse(Integer.MAX_VALUE)));
      }
    }
    long committed =
        Math.min(log.endOffset(), sources.checkpointedHighWatermark(disk.broker(), id).orElse(0));
    return new Tail(
        disk.broker(),
        Source.DISK,
        log.lastEpoch(),
        leaderEnd,
        from,
        log.endOffset(),
        Math.max(from, committed),
        disk.intact(),
        log.sparse().isPresent(),
        droppedBefore);
  }

  private static void addSalvaged(
      IncidentHistory history,
      ClusterHealth health,
      Set<TopicPartition> recorded,
      Map<TopicPartition, ForeignElections> partitions) {
    if (recorded.isEmpty()) {
      return;
    }
    SavedRanges saved = new SavedRanges(history);
    for (TopicPartition id : recorded) {
      List<SavedRange.Offsets> remote =
          history.salvage().segments(id).map(IncidentEvent.Segments::lost).orElse(List.of());
      for (SavedRange one : saved.of(id)) {
        // The newest records are never in remote storage, so a range that ends there is no whole
        // log.
        boolean onlySegments =
            remote.stream().anyMatch(offsets -> offsets.to() >= one.range().to());
        if (!onlySegments
            && one.range().topicId().equals(health.partition(id).orElseThrow().topicId())) {
          Objects.requireNonNull(partitions.get(id))
              .addSalvaged(one.range().broker(), one.range().from(), one.range().to());
        }
      }
    }
  }

  private static Map<TopicPartition, List<GroupCommit>> commits(
      ConsumerGroups groups, Set<TopicPartition> wanted) {
    Map<TopicPartition, List<GroupCommit>> commits = new HashMap<>();
    for (ConsumerGroups.Group group :
        wanted.isEmpty() ? List.<ConsumerGroups.Group>of() : groups.groups()) {
      group
          .commits()
          .forEach(
              (id, commit) -> {
                if (wanted.contains(id)) {
                  commits.computeIfAbsent(id, any -> new ArrayList<>()).add(commit);
                }
              });
    }
    return commits;
  }

  private IncidentHistory record(
      IncidentHistory history,
      List<RepairEvent> news,
      List<Searched> searched,
      Consumer<FileException> notJournalled) {
    if (news.isEmpty()) {
      return history;
    }
    List<IncidentEvent> events = new ArrayList<>(IncidentEvent.Repairs.of(news));
    events.add(new IncidentEvent.Repairs(new RepairEvent.SourcesSearched(searched)));
    if (context.readOnly().isEmpty()) {
      try {
        context.log().record(events);
        return context.history();
      } catch (FileException e) {
        notJournalled.accept(e);
      }
    }
    history.addUnjournalled(context.log().now(), events);
    return history;
  }
}
