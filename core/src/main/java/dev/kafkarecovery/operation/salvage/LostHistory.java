package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.plan.Truncation;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.JoinedLog;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.salvage.SavedBatches;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.TruncatedRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * The newest history of a tiered partition that its leader lacks. Disks, saved ranges and remote
 * segments each show a part of one. They are taken newest first, and a part that contradicts those
 * before it is of another history.
 */
final class LostHistory {
  /**
   * What one source shows.
   *
   * @param lack where the leader begins to lack it
   * @param to exclusive
   */
  private record Part(
      int broker,
      List<EpochRange> epochs,
      LeaderEpochs.Lack lack,
      long to,
      Optional<ReplicaLog> log,
      Optional<SavedRange> saved,
      Optional<RemoteSegment> segment) {
    int lastEpoch() {
      return epochs.isEmpty() ? ReplicaLog.NO_EPOCH : epochs.get(epochs.size() - 1).epoch();
    }
  }

  private final PartitionState partition;
  private final int leader;
  private final LeaderEpochs leaderEpochs;
  private final List<Part> parts = new ArrayList<>();
  private final List<RemoteSegment> kept = new ArrayList<>();
  private final List<RemoteSegment> others = new ArrayList<>();
  private long from = Long.MAX_VALUE;

  /**
   * @param saved ranges whose folders are absolute
   */
  LostHistory(
      PartitionState partition,
      int leader,
      LeaderEpochs leaderEpochs,
      List<RemoteSegment> segments,
      List<SavedRange> saved)
      throws InterruptedException {
    this.partition = partition;
    this.leader = leader;
    this.leaderEpochs = leaderEpochs;
    List<Part> all = new ArrayList<>();
    addReplicas(all);
    addSaved(saved, all);
    for (RemoteSegment segment : segments) {
      Optional<LeaderEpochs.Lack> lack = leaderEpochs.lack(segment.epochs());
      if (lack.isPresent()) {
        all.add(
            new Part(
                segment.broker(),
                segment.epochs(),
                lack.get(),
                segment.to(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(segment)));
      } else {
        kept.add(segment);
      }
    }
    all.sort(Comparator.comparingInt(Part::lastEpoch).thenComparingLong(Part::to).reversed());
    choose(all);
  }

  private void addReplicas(List<Part> all) {
    ReplicaLog ofLeader = partition.log(leader).orElseThrow();
    for (Replica replica : partition.replicas()) {
      // A live follower of a leader has truncated its log, or is about to.
      if (!replica.log().isKnown()
          || !(replica.onDisk() || (replica.online() && partition.offline()))) {
        continue;
      }
      ReplicaLog log = replica.log().asOptional().orElseThrow();
      long truncation = Truncation.offset(ofLeader, log).orElse(log.endOffset());
      if (truncation < log.endOffset()) {
        // A live broker was not asked for all its epochs.
        List<EpochRange> epochs =
            replica.onDisk()
                ? EpochRange.of(log)
                : List.of(new EpochRange(log.lastEpoch(), log.endOffset() - 1, log.endOffset()));
        all.add(
            new Part(
                replica.broker(),
                epochs,
                new LeaderEpochs.Lack(truncation, /* exact= */ true),
                log.endOffset(),
                Optional.of(log),
                Optional.empty(),
                Optional.empty()));
      }
    }
  }

  private void addSaved(List<SavedRange> saved, List<Part> all) throws InterruptedException {
    for (SavedRange savedRange : saved) {
      TruncatedRange range = savedRange.range();
      List<EpochRange> epochs = SavedBatches.epochs(Path.of(""), savedRange);
      boolean leaderHasIt =
          !epochs.isEmpty()
              && leaderEpochs.lack(epochs).isEmpty()
              && range.to() > partition.log(leader).orElseThrow().startOffset();
      if (!leaderHasIt) {
        all.add(
            new Part(
                range.broker(),
                epochs,
                new LeaderEpochs.Lack(range.from(), /* exact= */ true),
                range.to(),
                Optional.empty(),
                Optional.of(savedRange),
                Optional.empty()));
      }
    }
  }

  private void choose(List<Part> newestFirst) {
    Map<Integer, EpochRange> lineage = new HashMap<>();
    boolean exact = false;
    for (Part part : newestFirst) {
      boolean fits = !(exact && part.to() <= from);
      for (EpochRange range : part.epochs()) {
        fits &= lineage.values().stream().noneMatch(range::contradicts);
      }
      if (!fits) {
        part.segment().ifPresent(others::add);
        continue;
      }
      parts.add(part);
      for (EpochRange range : part.epochs()) {
        lineage.merge(
            range.epoch(),
            range,
            (epochRange, other) ->
                new EpochRange(
                    epochRange.epoch(),
                    Math.min(epochRange.from(), other.from()),
                    Math.max(epochRange.to(), other.to())));
      }
      if (!exact || part.segment().isEmpty()) {
        from = Math.min(from, part.lack().from());
        exact |= part.lack().exact();
      }
    }
    // Where retention has left the leader nothing in common with a disk, older segments are lost
    // too.
    for (RemoteSegment segment : List.copyOf(kept)) {
      if (segment.to() > from
          && segment.epochs().stream().allMatch(range -> range.within(diskEpochs()))) {
        kept.remove(segment);
        parts.add(
            new Part(
                segment.broker(),
                segment.epochs(),
                new LeaderEpochs.Lack(from, /* exact= */ true),
                segment.to(),
                Optional.empty(),
                Optional.empty(),
                Optional.of(segment)));
      }
    }
  }

  /** All epochs of this history, if a disk has it. */
  private List<EpochRange> diskEpochs() {
    for (Part part : parts) {
      if (part.log().isPresent() && partition.replica(part.broker()).orElseThrow().onDisk()) {
        return part.epochs();
      }
    }
    return List.of();
  }

  /** Its remote segments, in the order of their offsets. */
  List<RemoteSegment> segments() {
    return parts.stream()
        .flatMap(part -> part.segment().stream())
        .sorted(Comparator.comparingLong(RemoteSegment::from))
        .toList();
  }

  /** Segments of histories that an earlier election dropped. */
  List<RemoteSegment> abandoned() {
    return others;
  }

  /** The offsets that the leader has in uploaded segments which lie wholly in its own history. */
  List<Offsets> intact() {
    return kept.stream()
        .filter(segment -> segment.state() == RemoteSegment.State.COPIED)
        .map(RemoteSegment::offsets)
        .toList();
  }

  /** The lost offsets that segments hold, or that a replica has only in remote storage. */
  List<Offsets> remote() {
    List<Offsets> remote = new ArrayList<>();
    for (Part part : parts) {
      long to =
          part.segment().isPresent()
              ? part.to()
              : part.log().map(log -> log.localStartOffset().orElse(0)).orElse(0L);
      long start =
          Math.max(from, part.segment().map(RemoteSegment::from).orElse(part.lack().from()));
      if (start < to) {
        remote.add(new Offsets(start, to));
      }
    }
    return remote;
  }

  /** The offsets that a readable replica has in its own files. */
  List<Offsets> local() {
    return parts.stream().filter(part -> part.log().isPresent()).map(LostHistory::local).toList();
  }

  private static Offsets local(Part part) {
    ReplicaLog log = part.log().orElseThrow();
    return new Offsets(log.localStartOffset().orElse(log.startOffset()), log.endOffset());
  }

  List<SavedRange> saved() {
    return parts.stream().flatMap(part -> part.saved().stream()).toList();
  }

  /**
   * The replica under whose name it is saved: the longest one, or else the one that uploaded it.
   */
  private Part replica() {
    return parts.stream().filter(part -> part.segment().isEmpty()).findFirst().orElse(parts.get(0));
  }

  /** Empty if nothing shows a lost history. */
  Optional<TruncatedRange> range() {
    if (parts.isEmpty()) {
      return Optional.empty();
    }
    long to = parts.stream().mapToLong(Part::to).max().orElseThrow();
    OptionalLong leaderEnd =
        savedAtElection()
            .map(range -> range.range().leaderEnd())
            .orElse(
                OptionalLong.of(
                    partition.offline() ? partition.log(leader).orElseThrow().endOffset() : from));
    return Optional.of(
        new TruncatedRange(
            partition.id(), partition.topicId(), replica().broker(), leader, from, to, leaderEnd));
  }

  private Optional<SavedRange> savedAtElection() {
    return saved().stream()
        .filter(
            range -> range.election().isPresent() && range.range().broker() == replica().broker())
        .findFirst();
  }

  /**
   * @param outages the leader epochs at which the partition was seen offline
   */
  Optional<SavedRange.Election> election(Set<Integer> outages) {
    Part replica = replica();
    long to = range().orElseThrow().to();
    boolean wholeTail = replica.segment().isEmpty() && replica.to() == to;
    if (wholeTail && savedAtElection().isPresent()) {
      return savedAtElection().flatMap(SavedRange::election);
    }
    int lastEpoch = parts.get(0).lastEpoch();
    if (partition.offline()) {
      boolean abandoned =
          partition.log(leader).orElseThrow().lastEpoch() > lastEpoch
              && lastEpoch != ReplicaLog.NO_EPOCH;
      return Optional.of(
          new SavedRange.Election(
              partition.leaderEpoch(),
              abandoned ? from : to,
              wholeTail && partition.lastInSync().contains(replica.broker())));
    }
    if (wholeTail) {
      return Optional.empty();
    }
    // The log went on after its last segment. Only an election can say so, and it keeps a restore
    // from ending its open transactions by the new leader's markers.
    int offlineEpoch =
        outages.stream()
            .filter(epoch -> epoch >= lastEpoch)
            .min(Integer::compare)
            .orElse(lastEpoch);
    return Optional.of(new SavedRange.Election(offlineEpoch, to, /* inSync= */ false));
  }

  /** What there is of it in salvage directories, in these copies, and in the replica's own log. */
  List<JoinedLog.Piece> pieces(CopiedSegments copies) {
    List<JoinedLog.Piece> pieces = new ArrayList<>();
    for (SavedRange saved : saved()) {
      for (SavedRange.SavedFile file : saved.files()) {
        pieces.add(
            new JoinedLog.Piece(
                new Offsets(file.firstOffset(), file.lastOffset() + 1),
                Optional.of(saved.directory(Path.of("")).resolve(file.name()))));
      }
    }
    segments().forEach(segment -> copies.of(segment).ifPresent(pieces::add));
    pieces.addAll(copies.unlistedOf(partition.id(), partition.topicId(), diskEpochs()));
    if (!parts.isEmpty() && replica().log().isPresent()) {
      pieces.add(new JoinedLog.Piece(local(replica()), Optional.empty()));
    }
    return pieces;
  }
}
