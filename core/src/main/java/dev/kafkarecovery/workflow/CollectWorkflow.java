package dev.kafkarecovery.workflow;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.RecordSaver;
import dev.kafkarecovery.execute.RecordSaver.Removal;
import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.JournalFolder;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.Salvage;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.workflow.CollectProposal.Tail;
import dev.kafkarecovery.workflow.CollectProposal.Unreadable;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Saves what stopped brokers would truncate at their start. It does not change the cluster. */
public final class CollectWorkflow {
  /** How long brokers and disks may take to describe their logs. */
  public static final Duration LOOK = Duration.ofSeconds(30);

  /**
   * What was collected.
   *
   * @param after the disks as they stand now, with any damage that reading them revealed
   * @param journalFailure why the journal lacks some of it
   */
  public record Collected(
      RecordSaver.Saved saved, CollectProposal after, Optional<FileException> journalFailure) {
    public boolean complete() {
      return after.whole() && after.running().isEmpty() && saved.failed().isEmpty();
    }
  }

  /** How far a salvage is. */
  public record Progress(int replicas, long bytes) {}

  private final RecoveryContext context;
  private final Instant opened;
  private final AtomicInteger replicasSaved = new AtomicInteger();
  private volatile LongSupplier bytesSaved = () -> 0;
  private volatile Optional<FileException> journalFailure = Optional.empty();

  public CollectWorkflow(RecoveryContext context) {
    this.context = context;
    opened = context.log().now();
  }

  /** A run folder of this workflow's own in the context's salvage directory. */
  public Optional<Path> runFolder() {
    return context.salvageDirectory().map(root -> root.resolve(JournalFolder.stamp(opened) + "-0"));
  }

  /** Reads these partitions from the cluster and the disks, and compares them. */
  public CollectProposal propose(Set<TopicPartition> onDisks, Set<Integer> brokers)
      throws InterruptedException {
    return propose(context.cluster().snapshot(Targets.of(onDisks), LOOK), brokers);
  }

  /** Compares the disks in a snapshot with the present or recommended leaders. */
  public CollectProposal propose(ClusterSnapshot snapshot, Set<Integer> brokers) {
    Map<TopicPartition, List<SavedRange>> saved = savedRanges();
    List<Removal> removals = new ArrayList<>();
    List<Tail> unsaved = new ArrayList<>();
    List<Unreadable> unreadable = new ArrayList<>();
    List<TopicPartition> undecided = new ArrayList<>();
    Set<Integer> withHoles = new TreeSet<>();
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
          unsaved(partition, leader, broker, saved.getOrDefault(id, List.of()))
              .ifPresent(unsaved::add);
          long localStart =
              partition.log(broker).map(log -> log.localStartOffset().orElse(0)).orElse(0L);
          if (saved.getOrDefault(id, List.of()).stream()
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
        snapshot, brokers, removals, unsaved, unreadable, withHoles, undecided, alone, offloaded);
  }

  private static Optional<Tail> unsaved(
      PartitionState partition, int leader, int broker, List<SavedRange> saved) {
    Optional<ReplicaLog> log = partition.log(broker);
    long end = log.map(ReplicaLog::endOffset).orElse(0L);
    OptionalLong from =
        log.flatMap(disk -> partition.log(leader).map(kept -> Truncation.offset(kept, disk)))
            .orElse(OptionalLong.empty());
    boolean safe =
        from.isPresent()
            && (from.getAsLong() == end
                || saved.stream()
                    .map(SavedRange::range)
                    .anyMatch(
                        range ->
                            range.broker() == broker
                                && range.topicId().equals(partition.topicId())
                                && range.from() <= from.getAsLong()
                                && range.to() == end));
    return safe ? Optional.empty() : Optional.of(new Tail(partition.id(), broker, from, end));
  }

  /** The ranges of this incident whose files are still in place. */
  private Map<TopicPartition, List<SavedRange>> savedRanges() {
    Map<TopicPartition, List<SavedRange>> ranges = new HashMap<>();
    for (Path directory : context.log().history().salvage().directories()) {
      try {
        for (SavedRange saved : Salvage.read(directory).ranges()) {
          if (saved.files().stream()
              .allMatch(
                  file ->
                      saved.directory(directory).resolve(file.name()).toFile().length()
                          == file.bytes())) {
            ranges.computeIfAbsent(saved.range().partition(), id -> new ArrayList<>()).add(saved);
          }
        }
      } catch (SalvageException e) {
        // Records in a directory that was moved or damaged count as not saved.
      }
    }
    return ranges;
  }

  /**
   * Saves the records, and journals each range as it is finished.
   *
   * @throws SalvageException if the directory cannot be used
   */
  public Collected apply(CollectProposal proposal, Path directory, BooleanSupplier stop)
      throws InterruptedException {
    ClusterSnapshot before = proposal.snapshot();
    RecordSaver.Saved saved;
    replicasSaved.set(0);
    journalFailure = Optional.empty();
    try (Salvager salvager =
        Salvager.open(directory, before.clusterId(), context.cluster()::readLog)) {
      // The outages tell which incident the records belong to.
      journal(context.log().sightings(before.partitions()));
      journal(
          proposal.brokers().stream()
              .map(broker -> new IncidentEvent.Collected(broker, /* running= */ true, List.of()))
              .toList());
      bytesSaved = salvager::bytesWritten;
      salvager.reportTo(
          content -> {
            journal(
                List.of(new IncidentEvent.Saved(content, directory.toAbsolutePath().toString())));
            replicasSaved.incrementAndGet();
          });
      saved = salvager.save(proposal.removals(), stop);
    }
    ClusterSnapshot now = context.cluster().snapshot(Targets.of(Set.of()), LOOK);
    CollectProposal after =
        new CollectProposal(
            new ClusterSnapshot(
                now.clusterId(),
                now.takenAt(),
                now.brokers(),
                before.totalPartitions(),
                before.partitions(),
                Stream.concat(before.gaps().stream(), now.gaps().stream()).distinct().toList()),
            proposal.brokers(),
            proposal.removals(),
            proposal.unsaved().stream()
                .filter(tail -> saved.failed().containsKey(tail.id()))
                .toList(),
            proposal.unreadable(),
            proposal.withHoles(),
            proposal.undecided(),
            proposal.alone(),
            proposal.offloaded());
    journal(proposal.brokers().stream().map(broker -> ended(broker, after, saved)).toList());
    return new Collected(saved, after, journalFailure);
  }

  private static IncidentEvent ended(int broker, CollectProposal after, RecordSaver.Saved saved) {
    boolean sound = !CollectProposal.damaged(after.snapshot(), broker);
    Set<TopicPartition> compared =
        after.removals().stream().map(one -> one.partition().id()).collect(Collectors.toSet());
    return new IncidentEvent.Collected(
        broker,
        /* running= */ false,
        after.snapshot().partitions().stream()
            .filter(
                one ->
                    one.replica(broker)
                        .filter(replica -> sound && replica.state() == Replica.State.ON_DISK)
                        .isPresent())
            .map(PartitionState::id)
            .filter(id -> compared.contains(id) && !saved.failed().containsKey(id))
            .toList());
  }

  /** Saving the records matters more than reporting it. */
  private void journal(List<? extends IncidentEvent> events) {
    try {
      context.log().record(events);
    } catch (FileException e) {
      journalFailure = Optional.of(e);
    }
  }

  /** For any thread, while {@link #apply} runs. */
  public Progress progress() {
    return new Progress(replicasSaved.get(), bytesSaved.getAsLong());
  }

  /**
   * Saves what supplied disks hold of these partitions, unless it is saved already.
   *
   * @return the partitions that are not saved, and why
   */
  Map<TopicPartition, String> saveMissing(Set<TopicPartition> partitions, BooleanSupplier stop)
      throws InterruptedException {
    ClusterSnapshot snapshot = context.cluster().snapshot(Targets.of(partitions), LOOK);
    CollectProposal proposal =
        propose(
            snapshot,
            snapshot.partitions().stream()
                .flatMap(one -> one.brokers(Replica::onDisk).stream())
                .collect(Collectors.toSet()));
    Map<TopicPartition, String> unsaved = new TreeMap<>();
    for (PartitionState partition : snapshot.partitions()) {
      partition.replicas().stream()
          .filter(
              one ->
                  !one.readable()
                      && !one.log().isUnknown(Reason.NO_REPLICA)
                      && (proposal.brokers().contains(one.broker())
                          || CollectProposal.damaged(snapshot, one.broker())
                          || one.log().isUnknown(Reason.NOT_SUPPLIED)))
          .forEach(
              one ->
                  unsaved.put(
                      partition.id(),
                      "its log cannot be read from the disk of broker " + one.broker()));
    }
    Optional<Path> folder = runFolder();
    if (folder.isEmpty()) {
      proposal.unsaved().forEach(tail -> unsaved.put(tail.id(), "no --salvage-dir was given"));
    } else if (!proposal.unsaved().isEmpty()) {
      unsaved.putAll(apply(proposal.onlyUnsaved(), folder.get(), stop).saved().failed());
    }
    return unsaved;
  }
}
