package dev.kafkarecovery.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Passes {@link DiskProof}s between the disks and the journals. Thread-safe. */
public final class DiskProofs {
  private record Journals(
      Function<String, List<DiskProof>> reader, Map<String, List<DiskProof>> read) {}

  private volatile Journals journals =
      new Journals(clusterId -> List.of(), new ConcurrentHashMap<>());
  private final List<DiskProof> news = new ArrayList<>();
  private final MetadataGaps metadataGaps = new MetadataGaps();

  /**
   * Sets what reads the journalled proofs of a cluster ID. It is asked once, when they are needed.
   */
  public void recallFrom(Function<String, List<DiskProof>> reader) {
    journals = new Journals(reader, new ConcurrentHashMap<>());
  }

  /** The proofs of earlier runs, oldest first. */
  public List<DiskProof> earlier(String clusterId) {
    Journals source = journals;
    return clusterId.isEmpty()
        ? List.of()
        : source.read().computeIfAbsent(clusterId, source.reader());
  }

  public synchronized void add(DiskProof proof) {
    news.add(proof);
  }

  /** The proofs that were added since the last call. */
  public synchronized List<DiskProof> takeNews() {
    List<DiskProof> taken = List.copyOf(news);
    news.clear();
    return taken;
  }

  /** What the disks' metadata logs have shown. */
  public MetadataGaps metadataGaps() {
    return metadataGaps;
  }
}
