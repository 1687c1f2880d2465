package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * What this run and earlier ones have seen of one kind, on its way to and from the journals.
 * Thread-safe.
 */
public final class Sightings<T> {
  private volatile Function<String, List<T>> journals = clusterId -> List.of();
  private final List<T> seen = new CopyOnWriteArrayList<>();
  private int taken;

  /**
   * Sets what reads the journalled sightings of a cluster ID. It is asked once, when they are
   * needed.
   */
  public void recallFrom(Function<String, List<T>> reader) {
    Map<String, List<T>> read = new ConcurrentHashMap<>();
    journals = clusterId -> read.computeIfAbsent(clusterId, reader);
  }

  /** Returns the sightings of earlier runs and of this one, oldest first. */
  public List<T> all(String clusterId) {
    List<T> earlier = clusterId.isEmpty() ? List.of() : journals.apply(clusterId);
    return Stream.concat(earlier.stream(), seen.stream()).toList();
  }

  public synchronized void add(T sighting) {
    seen.add(sighting);
  }

  public synchronized boolean hasNews() {
    return taken < seen.size();
  }

  /** Returns the sightings that were added since the last call. */
  public synchronized List<T> takeNews() {
    List<T> news = List.copyOf(seen.subList(taken, seen.size()));
    taken = seen.size();
    return news;
  }
}
