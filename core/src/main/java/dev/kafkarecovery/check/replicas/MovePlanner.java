package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.ReplicaMove;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Replaces the replicas on lost brokers, and no others. */
public final class MovePlanner {

  /**
   * The moves, most urgent first.
   *
   * @param spaceUnknown target brokers that did not report their free space
   * @param fewerRacks how many partitions end up with all replicas in one rack
   * @param tooFewBrokers whether partitions are skipped that a lower replication factor may allow
   */
  public record Plan(
      List<ReplicaMove> moves,
      List<RepairResult> skipped,
      Set<Integer> spaceUnknown,
      int fewerRacks,
      boolean tooFewBrokers) {}

  private final ClusterHealth health;
  private final Map<Integer, DiskUsage> disks;
  private final MoveRequest request;
  private final List<Integer> targets = new ArrayList<>();
  private final Map<Integer, String> racks = new HashMap<>();
  private final Map<Integer, Integer> load = new HashMap<>();
  private final Map<Integer, DiskRoom> room = new HashMap<>();
  private final List<ReplicaMove> moves = new ArrayList<>();
  private final List<RepairResult> skipped = new ArrayList<>();

  private boolean tooFewBrokers;

  private MovePlanner(ClusterHealth health, Map<Integer, DiskUsage> disks, MoveRequest request) {
    this.health = health;
    this.disks = disks;
    this.request = request;
    for (Broker broker : health.cluster().brokers()) {
      racks.put(broker.id(), broker.rack());
      // Of a broker with a failed log directory, only that directory is lost.
      if (broker.live()
          && (!request.lost().contains(broker.id())
              || Optional.ofNullable(disks.get(broker.id())).stream()
                  .flatMap(usage -> usage.directories().stream())
                  .anyMatch(LogDirectory::offline))) {
        targets.add(broker.id());
      }
    }
    disks.forEach(this::measure);
    for (PartitionHealth partition : health.partitions().values()) {
      partition.replicas().forEach(broker -> load.merge(broker, 1, Integer::sum));
      // A broker that refills a replaced disk copies too.
      for (int broker : partition.copying()) {
        DiskRoom disk = room.get(broker);
        if (disk != null) {
          disk.copying(partition.id(), size(partition.id(), partition.leader()).orElse(0));
        }
      }
    }
  }

  public static Plan plan(
      ClusterHealth health,
      Map<Integer, DiskUsage> disks,
      RepairHistory history,
      MoveRequest request) {
    MovePlanner planner = new MovePlanner(health, disks, request);
    health.where(partition -> !request.internalOnly() || partition.id().internal()).stream()
        .sorted(Comparator.comparing(ReplicaMove::urgency))
        .forEach(partition -> planner.take(partition, history));
    Set<Integer> unmeasured = new TreeSet<>();
    planner.moves.forEach(move -> unmeasured.addAll(move.added()));
    unmeasured.removeAll(planner.room.keySet());
    return new Plan(
        planner.moves,
        planner.skipped,
        unmeasured,
        (int) planner.moves.stream().filter(planner::inOneRack).count(),
        planner.tooFewBrokers);
  }

  private boolean inOneRack(ReplicaMove move) {
    return move.to().size() > 1
        && !rack(move.to().get(0)).isEmpty()
        && move.to().stream().map(this::rack).distinct().count() == 1;
  }

  private void measure(int broker, DiskUsage usage) {
    if (usage.open().isEmpty()) {
      targets.remove(Integer.valueOf(broker));
    }
    DiskRoom disk = new DiskRoom(usage);
    if (disk.known()) {
      room.put(broker, disk);
    }
  }

  private void take(PartitionHealth partition, RepairHistory history) {
    Optional<RepairEvent.Moving> journalled = history.reassignments().move(partition.id());
    if (partition.down().isEmpty() && journalled.isEmpty()) {
      return;
    }
    Predicate<Integer> lost =
        broker -> request.lost().contains(broker) && partition.down().contains(broker);
    List<Integer> from = partition.target();
    // The metadata can still show a move that the controller has just completed.
    Optional<RepairEvent.Moving> own =
        journalled.filter(move ->
            Set.copyOf(from).equals(Set.copyOf(move.to()))
                || (!partition.reassignment().inFlight()
                    && from.containsAll(move.to())
                    && from.stream()
                        .allMatch(id -> move.to().contains(id) || move.from().contains(id))
                    && from.size() > move.from().size()));
    OptionalLong size = size(partition.id(), partition.leader());
    if (own.isPresent() && own.get().to().stream().noneMatch(lost)) {
      moves.add(
          new ReplicaMove(partition, own.get().from(), own.get().to(), size, /* resumed= */ true));
      return;
    }
    if (journalled
            .filter(move -> ReplicaMove.partlySent(partition, move.from(), move.to()))
            .isPresent()
        && history.reassignments().partlySent(partition).isEmpty()
        && partition.reassignment().inFlight()
        && Collections.disjoint(from, partition.down())) {
      // The broker that held a place has returned, so the first step is all that is needed.
      moves.add(
          new ReplicaMove(partition, journalled.get().from(), from, size, /* resumed= */ true));
      return;
    }
    Optional<RepairEvent.Moving> begun =
        history
            .reassignments()
            .partlySent(partition)
            .filter(move -> move.to().stream().noneMatch(lost));
    if (begun.isPresent() && continued(partition, begun.get(), size)) {
      return;
    }
    if (partition.replicas().stream().noneMatch(lost)) {
      begun.ifPresent(move ->
          skip(
              partition,
              "its earlier move cannot go on, because it has no leader or a target is down, full or cordoned: plan it again with --lost-brokers"));
      return;
    }
    if (partition.offline()) {
      skip(partition, "it has no leader: elect one first");
    } else if (!health.reassignmentsKnown()) {
      skip(partition, "reassignments in flight could not be listed: run the check for the cause");
    } else if (!partition.replicas().containsAll(partition.reassignment().adding())) {
      skip(partition, "the metadata does not show its reassignment yet: run it again");
    } else if (partition.reassignment().inFlight() && from.stream().noneMatch(lost)) {
      skip(partition, "another reassignment is already moving it");
    } else {
      place(partition, from, new ArrayList<>(from.stream().filter(lost.negate()).toList()), size);
    }
  }

  /** Plans the rest of a partly sent move, if its remaining targets can still take it. */
  private boolean continued(PartitionHealth partition, RepairEvent.Moving move, OptionalLong size) {
    List<Integer> rest =
        move.to().stream().filter(id -> !partition.replicas().contains(id)).toList();
    if (partition.offline()
        || !targets.containsAll(rest)
        || !rest.stream().allMatch(id -> fits(id, size) && !health.silent().contains(id))) {
      return false;
    }
    rest.forEach(broker -> occupy(broker, size));
    moves.add(new ReplicaMove(partition, move.from(), move.to(), size, /* resumed= */ false));
    return true;
  }

  private boolean fits(int broker, OptionalLong size) {
    DiskRoom disk = room.get(broker);
    return disk == null || disk.fits(size.orElse(0));
  }

  private void occupy(int broker, OptionalLong size) {
    load.merge(broker, 1, Integer::sum);
    Optional.ofNullable(room.get(broker)).ifPresent(disk -> disk.take(size.orElse(0)));
  }

  private void place(
      PartitionHealth partition, List<Integer> from, List<Integer> to, OptionalLong size) {
    List<Integer> free = new ArrayList<>(targets);
    free.removeAll(to);
    free.removeAll(partition.down());
    int factor = Math.min(from.size(), to.size() + free.size());
    if (factor == 0 || (factor < from.size() && !request.lowerReplicationFactor())) {
      tooFewBrokers = true;
      skip(
          partition,
          "too few live brokers for its replication factor: add a broker, or allow --lower-replication-factor");
      return;
    }
    // A broker that is silent or full is no reason to keep fewer replicas.
    boolean silent = free.removeAll(health.silent());
    free.removeIf(broker -> !fits(broker, size));
    if (to.size() + free.size() < factor) {
      skip(
          partition,
          silent
              ? "a broker that it needs is not responding: try again when it does"
              : "it may not fit into the log directory that Kafka picks (5 % is kept free): free some space, add a broker, or run this again after the other moves");
      return;
    }
    while (to.size() < factor) {
      Integer next =
          Collections.min(
              free,
              Comparator.comparingLong((Integer broker) ->
                      to.stream().filter(other -> rack(other).equals(rack(broker))).count())
                  .thenComparing(broker -> load.getOrDefault(broker, 0))
                  .thenComparing(broker -> broker));
      free.remove(/* element */ next);
      to.add(next);
      occupy(next, size);
    }
    List<Integer> before =
        ReplicaMove.cancelsFirst(partition, to)
            ? partition.replicas().stream()
                .filter(broker -> !partition.reassignment().adding().contains(broker))
                .toList()
            : from;
    moves.add(new ReplicaMove(partition, before, List.copyOf(to), size, /* resumed= */ false));
  }

  private void skip(PartitionHealth partition, String why) {
    skipped.add(ReplicaMove.planned(partition.id(), List.of(), List.of()).skipped(why));
  }

  private String rack(int broker) {
    return racks.getOrDefault(broker, "");
  }

  private OptionalLong size(TopicPartition id, int broker) {
    return Optional.ofNullable(disks.get(broker))
        .map(usage -> usage.sizes().get(id))
        .map(OptionalLong::of)
        .orElse(OptionalLong.empty());
  }
}
