package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.DoubtfulDisks;
import dev.kafkarecovery.operation.ElectionSearch;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.operation.Operation;
import dev.kafkarecovery.operation.Outcome;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.SalvageTarget;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.LogSource;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.store.FileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Saves what stopped brokers would truncate at their start. It does not change the cluster. */
public final class SaveOperation
    implements Operation<SaveOperation.Progress, SaveOperation.Collected> {

  /**
   * What was collected.
   *
   * @param after the disks as they stand now, with any damage that reading them revealed
   * @param journalFailure why the journal lacks some of it
   * @param replicas how many logs were saved
   */
  public record Collected(
      RecordSaver.Saved saved,
      SaveProposal after,
      Optional<FileException> journalFailure,
      int replicas)
      implements Outcome {
    @Override
    public boolean complete() {
      return after.whole()
          && after.running().isEmpty()
          && saved.failed().isEmpty()
          && journalFailure.isEmpty();
    }
  }

  /** How far a salvage is. */
  public record Progress(int replicas, long bytes) {}

  private final RecoveryContext context;
  private final SaveProposal proposal;
  private final Path directory;
  private final AtomicInteger replicasSaved = new AtomicInteger();
  private volatile LongSupplier bytesSaved = () -> 0;
  private volatile Optional<FileException> journalFailure = Optional.empty();

  public SaveOperation(RecoveryContext context, SaveProposal proposal, Path directory) {
    this.context = context;
    this.proposal = proposal;
    this.directory = directory;
  }

  @Override
  public Consent consent() {
    return Consent.NONE;
  }

  @Override
  public Collected dryRun() throws InterruptedException {
    try (Salvager salvager =
        new Salvager(directory, context.log().clusterId(), context.cluster()::readLog)) {
      salvager.check();
      return new Collected(
          new RecordSaver.Saved(
              salvager.unsavable(proposal.removals()), List.of(), /* wrote= */ false),
          proposal,
          unwritableJournal(),
          0);
    }
  }

  private Optional<FileException> unwritableJournal() {
    try {
      context.log().journals().check();
      return Optional.empty();
    } catch (FileException e) {
      return Optional.of(e);
    }
  }

  /** Saves the records, and journals each range as it is finished. */
  @Override
  public Collected apply(Consumer<Progress> progress, BooleanSupplier stop)
      throws InterruptedException {
    context.requireWritable();
    ClusterSnapshot before = proposal.snapshot();
    RecordSaver.Saved saved;
    LogSource logs =
        (id, topicId, broker, offset, maxBytes, timeLimit) -> {
          tell(progress);
          return context.cluster().readLog(id, topicId, broker, offset, maxBytes, timeLimit);
        };
    try (Salvager salvager =
        NotStartedException.guarding(() -> Salvager.open(directory, before.clusterId(), logs))) {
      SalvageTarget.remember(directory, context.log());
      context.configure(salvager);
      // The outages tell which incident the records belong to.
      journal(context.log().sightings(before.partitions()));
      journal(context.log().lastSeen().takeReadings(before.partitions()));
      findElections(before);
      journalAsOpen();
      // What an offline partition lacks depends on its leader, so its election journals that.
      journal(
          proposal.removals().stream()
              .filter(removal -> !removal.partition().offline())
              .flatMap(removal ->
                  RemoteRange.lost(removal.partition(), removal.election().leader()).stream())
              .map(IncidentEvent.Remote::new)
              .toList());
      bytesSaved = salvager::bytesWritten;
      salvager.reportTo(content -> {
        journal(List.of(new IncidentEvent.Saved(content, directory.toAbsolutePath().toString())));
        replicasSaved.incrementAndGet();
        tell(progress);
      });
      saved = salvager.save(proposal.removals(), stop);
    }
    if (stop.getAsBoolean() && !saved.failed().isEmpty()) {
      // Another reading would queue behind the abandoned ones.
      journalAsOpen();
      return new Collected(saved, proposal, journalFailure, replicasSaved.get());
    }
    ClusterSnapshot now =
        context.cluster().snapshot(Targets.of(Set.of()), DiskComparison.READ_TIMEOUT);
    // The search for elections may have shown that the disks are not the ones to save.
    Map<Integer, String> unlisted =
        DoubtfulDisks.of(context, context.log().history()).forSave(proposal.brokers());
    unlisted.putAll(proposal.unlisted());
    SaveProposal after =
        new SaveProposal(
            new ClusterSnapshot(
                now.clusterId(),
                now.takenAt(),
                now.brokers(),
                before.totalPartitions(),
                before.partitions(),
                Stream.concat(before.gaps().stream(), now.gaps().stream()).distinct().toList(),
                Optional.empty(),
                Optional.empty(),
                now.controllers().or(before::controllers)),
            proposal.brokers(),
            proposal.removals(),
            proposal.unsaved().stream()
                .filter(tail -> saved.failed().containsKey(tail.id()))
                .toList(),
            proposal.saved(),
            proposal.unreadable(),
            unlisted,
            proposal.unread(),
            proposal.withHoles(),
            proposal.undecided(),
            proposal.alone(),
            proposal.offloaded());
    journal(proposal.brokers().stream().map(broker -> ended(broker, after, saved)).toList());
    return new Collected(saved, after, journalFailure, replicasSaved.get());
  }

  private void journalAsOpen() {
    journal(
        proposal.brokers().stream()
            .map(broker -> new IncidentEvent.Collected(broker, /* running= */ true, List.of()))
            .toList());
  }

  /** The disks are the evidence of an election by others, and may be gone before the next check. */
  private void findElections(ClusterSnapshot snapshot) throws InterruptedException {
    Set<String> topics = new TreeSet<>();
    snapshot.partitions().stream()
        .filter(partition -> !partition.offline())
        .forEach(partition -> topics.add(partition.id().topic()));
    if (topics.isEmpty()) {
      return;
    }
    ElectionSearch search = context.electionSearch();
    search.take(snapshot);
    try {
      ClusterHealth health =
          context.cluster().repairs().assignments(topics, DiskComparison.READ_TIMEOUT);
      ElectionTraces traces = search.traces(health);
      // A topic that these directories lack may be in another one of the broker.
      if (topics.addAll(
          traces.elections().stream().map(election -> election.id().topic()).toList())) {
        health = context.cluster().repairs().assignments(topics, DiskComparison.READ_TIMEOUT);
      }
      var unused =
          search.run(
              health,
              traces,
              context.log().history(),
              ConsumerGroups.NONE,
              Map.of(),
              failure -> journalFailure = Optional.of(failure));
    } catch (ClusterException e) {
      // Saving the records matters more, and the next check with these disks searches again.
      DebugLog.failure("searching for elections by others", e);
    }
  }

  private IncidentEvent ended(int broker, SaveProposal after, RecordSaver.Saved saved) {
    boolean intact =
        !SaveProposal.damaged(after.snapshot(), broker)
            && context.sources().oldCopy(broker).isEmpty();
    Set<TopicPartition> compared =
        after.removals().stream()
            .map(removal -> removal.partition().id())
            .collect(Collectors.toSet());
    List<TopicPartition> complete = new ArrayList<>();
    List<Integer> epochs = new ArrayList<>();
    for (PartitionState partition : after.snapshot().partitions()) {
      TopicPartition id = partition.id();
      boolean onDisk =
          partition
              .replica(broker)
              .filter(replica -> replica.onDisk() && !replica.damaged())
              .isPresent();
      if (intact && onDisk && compared.contains(id) && !saved.failed().containsKey(id)) {
        complete.add(id);
        epochs.add(partition.leaderEpoch());
      }
    }
    return new IncidentEvent.Collected(
        broker,
        /* running= */ after.leavesSomeOf(broker),
        List.copyOf(complete),
        Optional.of(epochs));
  }

  /** Saving the records matters more than reporting it. */
  private void journal(List<? extends IncidentEvent> events) {
    try {
      context.log().record(events);
    } catch (FileException e) {
      journalFailure = Optional.of(e);
    }
  }

  private synchronized void tell(Consumer<Progress> progress) {
    progress.accept(new Progress(replicasSaved.get(), bytesSaved.getAsLong()));
  }

  /**
   * Saves what supplied disks hold of these partitions, unless it is saved already.
   *
   * @return the partitions that are not saved, and why
   */
  public static Map<TopicPartition, String> saveMissing(
      RecoveryContext context,
      Set<TopicPartition> partitions,
      Optional<Path> folder,
      BooleanSupplier stop)
      throws InterruptedException {
    ClusterSnapshot snapshot =
        context
            .cluster()
            .snapshot(
                Targets.of(partitions).with(Targets.Disks.READ_AGAIN), DiskComparison.READ_TIMEOUT);
    SaveProposal proposal =
        new DiskComparison(context)
            .compare(
                snapshot,
                snapshot.partitions().stream()
                    .flatMap(partition -> partition.brokers(Replica::onDisk).stream())
                    .collect(Collectors.toSet()),
                Map.of(),
                Map.of());
    Map<TopicPartition, String> unsaved = new TreeMap<>();
    for (PartitionState partition : snapshot.partitions()) {
      for (Replica replica : partition.replicas()) {
        int broker = replica.broker();
        if (DiskComparison.isUnreadable(replica)
            && (proposal.brokers().contains(broker)
                || SaveProposal.damaged(snapshot, broker)
                || replica.log().isUnknown(Reason.NOT_SUPPLIED))) {
          unsaved.put(partition.id(), "its log cannot be read from the disk of broker " + broker);
        }
      }
    }

    if (folder.isEmpty()) {
      proposal.unsaved().forEach(tail -> unsaved.put(tail.id(), "no --salvage-dir was given"));
    } else if (!proposal.unsaved().isEmpty()) {
      unsaved.putAll(
          new SaveOperation(context, proposal.onlyUnsaved(), folder.get())
              .apply(any -> {}, stop)
              .saved()
              .failed());
    }
    return unsaved;
  }
}
