package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.LabException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * What every replica of one partition must hold after several leaders, worked out from who was up
 * and who wrote: no broker is asked. A generation is the time of one leader; Kafka gives each a
 * leader epoch of its own, later ones a higher one.
 */
final class LogHistory {

  private final List<Integer> replicas;

  /** By replica: which generation wrote the offsets below a key, from the key before it on. */
  private final Map<Integer, NavigableMap<Long, Integer>> logs = new TreeMap<>();

  private final Map<Integer, Long> starts = new TreeMap<>();
  private Set<Integer> inSync;
  private Optional<Integer> leader;
  private int generation;

  /**
   * A partition that was just created with all its brokers up.
   *
   * @param replicas in assignment order; the first leads
   */
  LogHistory(List<Integer> replicas) {
    this.replicas = List.copyOf(replicas);
    inSync = Set.copyOf(replicas);
    leader = Optional.of(replicas.get(0));
    replicas.forEach(id -> logs.put(id, new TreeMap<>()));
  }

  /**
   * Other brokers are up now. A live member of the in-sync replicas leads; without one, the first
   * live replica does if it is elected uncleanly, and else nobody. Live replicas follow.
   */
  void enter(Set<Integer> up, boolean electUncleanly) {
    Optional<Integer> before = leader;
    Set<Integer> candidates = new HashSet<>(inSync);
    candidates.retainAll(up);
    if (candidates.isEmpty() && electUncleanly) {
      candidates.addAll(up);
    }
    leader =
        before
            .filter(candidates::contains)
            .or(() -> replicas.stream().filter(candidates::contains).findFirst());
    leader.ifPresent(now -> {
      if (!leader.equals(before)) {
        generation++;
      }
      inSync = new HashSet<>(replicas);
      inSync.retainAll(up);
      copy(log(now));
      deletedBefore(start(now));
    });
  }

  private void copy(NavigableMap<Long, Integer> log) {
    inSync.forEach(id -> logs.put(id, new TreeMap<>(log)));
  }

  /** The leader, or empty when the partition is offline. */
  Optional<Integer> leader() {
    return leader;
  }

  /** Counts offsets that the leader wrote and all in sync have; throws when nobody leads. */
  void wrote(long offsets) {
    NavigableMap<Long, Integer> log =
        log(leader.orElseThrow(() -> new LabException("Nobody leads, so nothing can be written.")));
    long end = end(log);
    // What one leader writes is one run.
    log.remove(end, generation);
    log.put(end + offsets, generation);
    copy(log);
  }

  private NavigableMap<Long, Integer> log(int replica) {
    return Objects.requireNonNull(logs.get(replica));
  }

  private static long end(NavigableMap<Long, Integer> log) {
    return log.isEmpty() ? 0 : log.lastKey();
  }

  /** Moves the log start of the replicas in sync. */
  void deletedBefore(long offset) {
    inSync.forEach(id -> starts.put(id, offset));
  }

  long start(int replica) {
    return starts.getOrDefault(replica, 0L);
  }

  /**
   * The first offset that a follower removes if another replica is elected, or its log end. It
   * removes everything if the logs diverge before the start of the elected one.
   */
  long cut(int elected, int follower) {
    long common = 0;
    while (common < end(log(follower))
        && generationAt(elected, common) == generationAt(follower, common)) {
      common++;
    }
    return common < start(elected) ? start(follower) : Math.max(common, start(follower));
  }

  /** Stops predicting the log of a replica that is down for good. */
  void forget(int replica) {
    logs.remove(replica);
  }

  /** The log ends of all replicas. */
  Map<Integer, Long> ends() {
    Map<Integer, Long> ends = new TreeMap<>();
    logs.forEach((id, log) -> ends.put(id, end(log)));
    return ends;
  }

  /** Who wrote what a replica holds, in the order of its offsets. */
  List<Integer> generations(int replica) {
    return List.copyOf(log(replica).values());
  }

  /** Who wrote an offset of a replica; -1 for one that it does not hold. */
  int generationAt(int replica, long offset) {
    Map.Entry<Long, Integer> run = log(replica).higherEntry(offset);
    return run == null ? -1 : run.getValue();
  }
}
