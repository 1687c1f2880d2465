package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;

/** The {@link MetadataGap}s that this run and earlier ones have seen. Thread-safe. */
public final class MetadataGaps {

  private volatile Function<String, List<MetadataGap>> journals = clusterId -> List.of();
  private final List<MetadataGap> seen = new CopyOnWriteArrayList<>();
  private int taken;

  /** Sets what reads the journalled gaps of a cluster ID, oldest first. It is asked once. */
  public void recallFrom(Function<String, List<MetadataGap>> reader) {
    Map<String, List<MetadataGap>> read = new ConcurrentHashMap<>();
    journals = clusterId -> read.computeIfAbsent(clusterId, reader);
  }

  /** The gap that stands for a node whose metadata log ends with this record. */
  public Optional<MetadataGap> open(String clusterId, int node, MetadataGap.Position last) {
    List<MetadataGap> earlier = clusterId.isEmpty() ? List.of() : journals.apply(clusterId);
    return Stream.concat(earlier.stream(), seen.stream())
        .filter(gap -> gap.node() == node && gap.last().equals(last))
        .reduce((older, newer) -> newer)
        .filter(gap -> gap.state() != MetadataGap.State.CLOSED);
  }

  public synchronized void add(MetadataGap gap) {
    seen.add(gap);
  }

  public synchronized boolean hasNews() {
    return taken < seen.size();
  }

  /** The gaps that were added since the last call. */
  public synchronized List<MetadataGap> takeNews() {
    List<MetadataGap> news = List.copyOf(seen.subList(taken, seen.size()));
    taken = seen.size();
    return news;
  }
}
