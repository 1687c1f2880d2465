package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.JoinedLog;
import dev.kafkarecovery.salvage.RemoteMetadata;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Compares the remote segments of tiered partitions with their present or recommended leaders. */
public final class RemoteComparison {
  private final RecoveryContext context;
  private final IncidentHistory history;

  /** No disk tells what these partitions had in remote storage. */
  private final Set<TopicPartition> unread;

  private final Map<TopicPartition, List<SavedRange>> saved = new HashMap<>();

  /**
   * @param directory a salvage directory that the journal may not know
   */
  public RemoteComparison(RecoveryContext context, Optional<Path> directory) {
    this.context = context;
    history = context.log().history();
    unread = history.repairs().withUnreadLogs();
    Set<Path> directories = new LinkedHashSet<>();
    directory.ifPresent(path -> directories.add(path.toAbsolutePath()));
    directories.addAll(history.salvage().directories());
    directories.forEach(this::addSaved);
  }

  private void addSaved(Path directory) {
    try {
      SalvageContents salvage = SalvageContents.read(directory);
      for (SavedRange range : salvage.ranges()) {
        Path folder = range.directory(directory);
        if (range.files().stream()
            .allMatch(file -> folder.resolve(file.name()).toFile().length() == file.bytes())) {
          saved
              .computeIfAbsent(range.range().partition(), id -> new ArrayList<>())
              .add(
                  new SavedRange(
                      range.range(),
                      range.savedAt(),
                      range.deleted(),
                      range.files(),
                      range.election(),
                      Optional.of(directory.toString()),
                      range.lastEpoch(),
                      range.lostSegments()));
        }
      }
    } catch (SalvageException e) {
      // Records in a directory that is new, moved or damaged count as not saved.
    }
  }

  /**
   * Reads the metadata, the leaders and the disks, and writes nothing.
   *
   * @param suspects partitions to compare even if the metadata has no segment of them. The offline
   *     ones are always compared
   * @param all whether to compare every partition that has remote segments too
   */
  public RemoteSurvey compare(Set<TopicPartition> suspects, boolean all, CopiedSegments copies)
      throws InterruptedException {
    Set<TopicPartition> ids = new TreeSet<>(suspects);
    Set<TopicPartition> journalled = history.salvage().tiered();
    ids.addAll(journalled);
    ids.addAll(unread);
    ids.addAll(context.cluster().offline(DiskComparison.READ_TIMEOUT).keySet());
    Set<Long> sizes = copies.sizes();
    try (TopicClient client = context.cluster().topicClient()) {
      RemoteMetadata metadata =
          metadata(
              client,
              segment -> all || ids.contains(segment.id()) || sizes.contains(segment.bytes()));

      Map<TopicPartition, List<RemoteSegment>> segments =
          metadata.segments().stream().collect(Collectors.groupingBy(RemoteSegment::id));
      ids.addAll(segments.keySet());
      Set<String> topics =
          segments.keySet().stream().map(TopicPartition::topic).collect(Collectors.toSet());
      CopiedSegments identified = copies.identifiedBy(metadata);
      ClusterSnapshot snapshot =
          context.cluster().snapshot(Targets.of(ids), DiskComparison.READ_TIMEOUT);
      List<RemoteLoss> losses = new ArrayList<>();
      List<TopicPartition> uncompared = new ArrayList<>();
      for (PartitionState partition : snapshot.partitions()) {
        List<RemoteSegment> own =
            segments.getOrDefault(partition.id(), List.of()).stream()
                .filter(segment -> segment.topicId().equals(partition.topicId()))
                .toList();
        boolean tiered =
            !own.isEmpty()
                || (unread.contains(partition.id()) && topics.contains(partition.id().topic()))
                || journalled.contains(partition.id())
                || partition.replicas().stream()
                    .flatMap(replica -> replica.log().asOptional().stream())
                    .anyMatch(log -> log.localStartOffset().isPresent());
        if (!tiered) {
          continue;
        }
        OptionalInt leader = DiskComparison.nextLeader(partition);
        if (leader.isEmpty() || partition.log(leader.getAsInt()).isEmpty()) {
          uncompared.add(partition.id());
          continue;
        }
        LeaderEpochs epochs =
            new LeaderEpochs(
                partition.log(leader.getAsInt()).orElseThrow(),
                epoch ->
                    partition.offline()
                        ? OptionalLong.empty()
                        : client.epochEnd(partition.id(), epoch));
        try {
          compare(partition, leader.getAsInt(), epochs, own, identified).ifPresent(losses::add);
        } catch (TopicClient.Failure e) {
          uncompared.add(partition.id());
        }
      }
      losses.sort(Comparator.comparing(RemoteLoss::id));
      return new RemoteSurvey(
          snapshot.partitions(),
          losses,
          unharmed(snapshot, losses),
          metadata.unread(),
          uncompared,
          identified.refused());
    }
  }

  /** Returns the offline partitions that may be tiered, and in which nothing was found to copy. */
  private List<RemoteLoss> unharmed(ClusterSnapshot snapshot, List<RemoteLoss> losses) {
    Set<TopicPartition> harmed = losses.stream().map(RemoteLoss::id).collect(Collectors.toSet());
    Map<String, TopicPolicy> policies = context.cluster().topicPolicies();
    List<RemoteLoss> unharmed = new ArrayList<>();
    for (PartitionState partition : snapshot.partitions()) {
      if (partition.offline()
          && !harmed.contains(partition.id())
          && RemoteRange.mayExist(partition.id(), policies, /* clusterTiered= */ true)) {
        DiskComparison.nextLeader(partition)
            .ifPresent(leader -> unharmed.add(RemoteLoss.none(partition, leader)));
      }
    }
    return unharmed;
  }

  /** The live metadata, with the segments that the journal has kept. */
  private RemoteMetadata metadata(TopicClient client, Predicate<RemoteSegment> wanted)
      throws InterruptedException {
    RemoteMetadata live = live(client, wanted);
    Map<String, RemoteSegment> byId = new LinkedHashMap<>();
    live.segments().forEach(segment -> byId.put(segment.segmentId(), segment));
    for (TopicPartition id : history.salvage().tiered()) {
      for (RemoteSegment earlier :
          history.salvage().segments(id).map(IncidentEvent.Segments::segments).orElse(List.of())) {
        byId.merge(earlier.segmentId(), earlier, (now, before) -> now.reaching(before.state()));
      }
    }
    return new RemoteMetadata(List.copyOf(byId.values()), live.unread());
  }

  private RemoteMetadata live(TopicClient client, Predicate<RemoteSegment> wanted)
      throws InterruptedException {
    TopicClient.TopicInfo topic;
    try {
      topic = client.describe(Set.of(RemoteMetadata.TOPIC)).get(RemoteMetadata.TOPIC);
    } catch (TopicClient.Failure e) {
      return new RemoteMetadata(
          List.of(),
          List.of("%s cannot be described: %s".formatted(RemoteMetadata.TOPIC, e.getMessage())));
    }
    if (topic == null) {
      return new RemoteMetadata(
          List.of(),
          List.of(RemoteMetadata.TOPIC + " does not exist, or this user may not describe it"));
    }
    Set<TopicPartition> ids = new HashSet<>();
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      ids.add(new TopicPartition(RemoteMetadata.TOPIC, partition));
    }
    List<PartitionState> partitions =
        context.cluster().snapshot(Targets.of(ids), DiskComparison.READ_TIMEOUT).partitions();
    if (partitions.size() < ids.size()) {
      return new RemoteMetadata(
          List.of(),
          List.of("not all partitions of %s were described".formatted(RemoteMetadata.TOPIC)));
    }
    return RemoteMetadata.read(partitions, context.cluster()::readLog, wanted);
  }

  private Optional<RemoteLoss> compare(
      PartitionState partition,
      int leader,
      LeaderEpochs epochs,
      List<RemoteSegment> segments,
      CopiedSegments copies)
      throws InterruptedException {
    TopicPartition id = partition.id();
    List<SavedRange> ranges =
        saved.getOrDefault(id, List.of()).stream()
            .filter(range -> range.range().topicId().equals(partition.topicId()))
            .toList();
    LostHistory lostHistory = new LostHistory(partition, leader, epochs, segments, ranges);
    List<Offsets> remote = new ArrayList<>(lostHistory.remote());
    List<Offsets> atRisk = new ArrayList<>();
    List<RemoteRange> known =
        new ArrayList<>(history.salvage().remote(id).all(OptionalInt.of(leader)));
    if (partition.offline()) {
      RemoteRange.of(partition, leader).stream().filter(range -> !range.lost()).forEach(known::add);
    }
    known.forEach(
        range -> (range.lost() ? remote : atRisk).add(new Offsets(range.from(), range.to())));
    // An earlier comparison, with another candidate, has to be replaced.
    if (remote.isEmpty()
        && atRisk.isEmpty()
        && history.salvage().segments(id).isEmpty()
        && !unread.contains(id)) {
      return Optional.empty();
    }
    List<Offsets> lost = RemoteLoss.without(remote, lostHistory.local());
    List<Offsets> held = new ArrayList<>();
    lostHistory.saved().forEach(range -> held.addAll(held(range)));
    List<Offsets> unverified = RemoteLoss.without(atRisk, lostHistory.intact());
    return Optional.of(
        new RemoteLoss(
            id,
            partition.topicId(),
            partition.offline() ? OptionalInt.of(leader) : OptionalInt.empty(),
            lost,
            RemoteLoss.without(lost, RemoteLoss.without(lost, held)),
            lostHistory.segments().stream()
                .filter(segment -> RemoteLoss.overlaps(segment.offsets(), lost))
                .toList(),
            lostHistory.abandoned(),
            unverified,
            RemoteLoss.without(atRisk, unverified),
            join(lostHistory, lost, copies)));
  }

  private static List<Offsets> held(SavedRange saved) {
    return new Offsets(saved.range().from(), saved.range().to()).without(saved.deleted());
  }

  /** Empty unless it has remote offsets, and more than any one saved range. */
  private Optional<RemoteLoss.Join> join(
      LostHistory lostHistory, List<Offsets> lost, CopiedSegments copies)
      throws InterruptedException {
    if (lostHistory.range().isEmpty()) {
      return Optional.empty();
    }
    TruncatedRange range = lostHistory.range().get();
    JoinedLog log = new JoinedLog(range, lostHistory.pieces(copies), context.cluster()::readLog);
    boolean hasRemote = log.held().stream().anyMatch(part -> RemoteLoss.overlaps(part, lost));
    boolean isSaved =
        lostHistory.saved().stream()
            .anyMatch(savedRange -> RemoteLoss.without(log.held(), held(savedRange)).isEmpty());
    if (!hasRemote || isSaved) {
      return Optional.empty();
    }
    return Optional.of(
        new RemoteLoss.Join(
            range, lostHistory.election(history.offlineEpochs(range.partition())), log));
  }
}
