package dev.kafkarecovery.cluster;

/** What stopped nodes' disks have shown, and cannot show again once the cluster has gone on. */
public record DiskProofs(Sightings<DiskProof> directories, Sightings<MetadataGap> metadataGaps) {
  public DiskProofs() {
    this(new Sightings<>(), new Sightings<>());
  }

  public boolean hasNews() {
    return directories.hasNews() || metadataGaps.hasNews();
  }
}
