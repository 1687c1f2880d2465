package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.function.Function;

/**
 * What was seen of stopped nodes' logs, and cannot be seen again once the cluster has gone on.
 * Thread-safe.
 */
public final class DiskProofs {
  private final Sightings<DiskProof> directories = new Sightings<>();
  private final Sightings<MetadataGap> metadataGaps = new Sightings<>();
  private volatile Function<String, List<FlawedReplica>> flaws = clusterId -> List.of();

  public Sightings<DiskProof> directories() {
    return directories;
  }

  public Sightings<MetadataGap> metadataGaps() {
    return metadataGaps;
  }

  /** Sets what reads the journalled flaws of a cluster ID. It is asked for each snapshot. */
  public void recallFlawsFrom(Function<String, List<FlawedReplica>> reader) {
    flaws = reader;
  }

  /** Returns the flaws that were found while the brokers ran. */
  public List<FlawedReplica> flaws(String clusterId) {
    return clusterId.isEmpty() ? List.of() : flaws.apply(clusterId);
  }

  public boolean hasNews() {
    return directories.hasNews() || metadataGaps.hasNews();
  }
}
