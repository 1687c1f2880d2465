package dev.kafkarecovery.cluster;

import java.util.function.Function;

/**
 * What was seen of stopped nodes' logs, and cannot be seen again once the cluster has gone on.
 * Thread-safe.
 */
public final class DiskProofs {
  private final Sightings<DiskProof> directories = new Sightings<>();
  private final Sightings<MetadataGap> metadataGaps = new Sightings<>();
  private volatile Function<String, KnownFlaws> flaws = clusterId -> KnownFlaws.NONE;

  public Sightings<DiskProof> directories() {
    return directories;
  }

  public Sightings<MetadataGap> metadataGaps() {
    return metadataGaps;
  }

  /** Sets what reads the journalled flaws of a cluster ID. It is asked for each snapshot. */
  public void recallFlawsFrom(Function<String, KnownFlaws> reader) {
    flaws = reader;
  }

  public KnownFlaws flaws(String clusterId) {
    return clusterId.isEmpty() ? KnownFlaws.NONE : flaws.apply(clusterId);
  }

  public boolean hasNews() {
    return directories.hasNews() || metadataGaps.hasNews();
  }
}
