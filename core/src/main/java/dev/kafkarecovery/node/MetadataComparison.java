package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.MetadataGap;
import dev.kafkarecovery.cluster.MetadataGap.Position;
import dev.kafkarecovery.cluster.MetadataGap.State;
import dev.kafkarecovery.cluster.Sightings;
import dev.kafkarecovery.node.causes.ClusterView;
import dev.kafkarecovery.node.disk.MetadataEpochs;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.MetadataRecords;
import dev.kafkarecovery.node.disk.MetadataTail;
import dev.kafkarecovery.node.disk.MetadataTraces;
import dev.kafkarecovery.node.disk.NodeDisk;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Finds what a stopped node's metadata log has and the running controllers lack. A failover drops
 * uncommitted records, so their absence alone proves nothing.
 */
public final class MetadataComparison {

  /** A sole voter commits each append by flushing it, before it makes the next. */
  private static final Duration SOLE_VOTER_TAIL = Duration.ofMillis(1200);

  /** From Kafka 3.7 on, a leader without a majority resigns after 1.5 fetch timeouts, or 3 s. */
  private static final Duration USUAL_TAIL = Duration.ofSeconds(4);

  /** Allows for a fetch timeout of many times the default. */
  private static final Duration LONGEST_TAIL = Duration.ofMinutes(4);

  private static final int METADATA_VERSION_3_7 = 15;

  private final NodeDisk disk;
  private final MetadataFolder folder;
  private final MetadataRecords own;
  private final ClusterView cluster;
  private final Controllers quorum;
  private final MetadataEpochs live;

  private MetadataComparison(NodeDisk disk, ClusterView cluster, MetadataEpochs live) {
    this.disk = disk;
    this.cluster = cluster;
    this.live = live;
    folder = disk.metadata().orElseThrow();
    own = folder.records().orElseThrow();
    quorum = cluster.controllers().orElseThrow();
  }

  /**
   * Returns the gap that is seen now or still stands, and adds any change to the known ones.
   * Blocks.
   *
   * @param live of a running node that follows the active controller, or unknown
   */
  public static Optional<MetadataGap> gap(
      NodeDisk disk,
      Optional<ClusterView> cluster,
      MetadataEpochs live,
      Sightings<MetadataGap> known) {
    MetadataRecords own = MetadataAge.intactLog(disk).orElse(null);
    if (own == null) {
      return Optional.empty();
    }
    String clusterId =
        cluster
            .map(view -> view.snapshot().clusterId())
            .orElseGet(() -> disk.directories().get(0).meta().clusterId());
    Optional<MetadataGap> earlier =
        known.all(clusterId).stream()
            .filter(gap -> gap.node() == disk.node() && gap.last().equals(last(own)))
            .reduce((older, newer) -> newer)
            .filter(gap -> gap.state() != MetadataGap.State.CLOSED);
    Optional<ClusterView> active =
        cluster.filter(view ->
            ClusterLookup.hasController(view.snapshot())
                && !view.controllers().orElseThrow().zooKeeper());
    if (active.isEmpty() || disk.running()) {
      return earlier;
    }
    Optional<MetadataGap> now = new MetadataComparison(disk, active.get(), live).after(earlier);
    if (!now.equals(earlier)) {
      known.add(now.orElseGet(() -> earlier.orElseThrow().closed()));
    }
    return now;
  }

  /**
   * Returns what one of these logs has gone on without, while no broker tells who leads. The quorum
   * guide then decides which history is kept.
   */
  static Optional<MetadataGap> withoutCluster(
      NodeDisk disk, MetadataRecords own, List<MetadataEpochs> controllers) {
    boolean voter = disk.metadata().orElseThrow().voters().containsKey(disk.node());
    return own.tail()
        .followedFor(USUAL_TAIL)
        .filter(record -> !voter && controllers.stream().anyMatch(log -> log.wentOnWithout(record)))
        .map(record -> new MetadataGap(disk.node(), last(own), record, State.SUSPECTED));
  }

  private static Position last(MetadataRecords log) {
    return new Position(log.epoch(), log.endOffset() - 1);
  }

  private Optional<MetadataGap> after(Optional<MetadataGap> earlier) {
    return earlier
        .filter(gap -> gap.state() == State.PROVEN && !isBack(gap.missing()))
        .or(() -> provenMissing().map(record -> gapAt(record, State.PROVEN)))
        .or(() ->
            canCompareTail()
                ? Optional.empty()
                : earlier.filter(gap -> gap.state() == State.SUSPECTED).or(this::suspected));
  }

  private MetadataGap gapAt(Position missing, State state) {
    return new MetadataGap(disk.node(), last(own), missing, state);
  }

  /** Controllers that get the newer log back elect a leader, in a later epoch. */
  private boolean isBack(Position record) {
    return quorum.epoch() > record.epoch() && live.has(record);
  }

  private boolean canCompareTail() {
    return isBack(last(own)) || live.lacks(last(own));
  }

  private Optional<Position> provenMissing() {
    Optional<Position> end =
        Optional.of(last(own)).filter(record -> record.offset() >= 0 && lacks(record));
    return folder
        .epochs()
        .begunAgainIn(live)
        .or(() -> committedByAge().filter(this::lacks))
        .or(() -> own.tail().snapshot().filter(this::lacks))
        // No leader drops records of its own epoch, and no broker acts on uncommitted ones.
        .or(() ->
            end.filter(record ->
                record.epoch() == quorum.epoch()
                    || MetadataAge.newerLogs(disk, cluster).isPresent()))
        .or(this::usedProducerIds);
  }

  private Optional<Position> committedByAge() {
    if (quorum.members().size() == 1 && folder.voters().size() <= 1) {
      return own.tail().followedFor(SOLE_VOTER_TAIL);
    }
    return own.metadataVersion() >= METADATA_VERSION_3_7
        ? own.tail().followedFor(LONGEST_TAIL)
        : Optional.empty();
  }

  /**
   * A block of IDs is handed out once it is committed. The data are searched only if one is
   * missing.
   */
  private Optional<Position> usedProducerIds() {
    List<MetadataTail.ProducerIds> missing =
        own.tail().producerIds().stream().filter(block -> lacks(block.position())).toList();
    if (missing.isEmpty()) {
      return Optional.empty();
    }
    List<MetadataTraces.Log> logs = MetadataTraces.of(disk).logs();
    return missing.stream()
        .filter(block ->
            logs.stream()
                .anyMatch(
                    log -> log.producerId() >= block.first() && log.producerId() < block.next()))
        .map(MetadataTail.ProducerIds::position)
        .reduce((older, newer) -> newer);
  }

  /** A voter that was cut off as the leader often has a long tail. */
  private Optional<MetadataGap> suspected() {
    return own.tail()
        .followedFor(USUAL_TAIL)
        .filter(record -> !quorum.voters().containsKey(disk.node()) && lacks(record))
        .map(record -> gapAt(record, State.SUSPECTED));
  }

  private boolean lacks(Position record) {
    return live.lacks(record)
        || quorum.members().stream()
            .anyMatch(voter ->
                voter.id() == quorum.leader()
                    && voter.endOffset() > 0
                    && voter.endOffset() <= record.offset());
  }
}
