package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TieredReplicas.Affected;
import dev.kafkarecovery.cluster.TieredReplicas.Undecided;
import dev.kafkarecovery.cluster.TieredReplicas.Unread;
import dev.kafkarecovery.cluster.TieredReplicas.UploadOffset;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What one replica of a tiered partition reports.
 *
 * @param lastUploaded the last offset that it takes for uploaded; empty if it knows none, or if
 *     that offset is not before its log end
 */
record UploadOffsets(long logStart, long localStart, OptionalLong lastUploaded) {

  /**
   * Compares a partition's followers with its leader, which does the uploads. A healthy follower
   * learns of an upload later, and deletes a segment only then, so it is never ahead of a leader
   * that was read after it.
   *
   * @param replicas by broker, including the leader
   */
  static TieredReplicas judge(
      TopicPartition id, int leader, Map<Integer, Observed<UploadOffsets>> replicas) {
    Map<Integer, UploadOffsets> followers = new TreeMap<>();
    List<Unread> unread = new ArrayList<>();
    for (var replica : new TreeMap<>(replicas).entrySet()) {
      int broker = replica.getKey();
      replica.getValue().asOptional().ifPresent(offsets -> followers.put(broker, offsets));
      replica
          .getValue()
          .why()
          .ifPresent(why -> unread.add(new Unread(id, broker, why.reason(), why.detail())));
    }
    UploadOffsets ofLeader = followers.remove(leader);
    if (ofLeader == null) {
      return new TieredReplicas(List.of(), List.of(), unread);
    }
    boolean hasUploads = ofLeader.showsUploadsFrom(ofLeader.logStart);
    if (ofLeader.lastUploaded.isEmpty()) {
      for (UploadOffsets follower : followers.values()) {
        hasUploads |= follower.showsUploadsFrom(ofLeader.logStart);
      }
      return new TieredReplicas(
          List.of(), hasUploads ? List.of(new Undecided(id, leader)) : List.of(), unread);
    }

    long uploadedEnd = Math.max(ofLeader.lastUploaded.getAsLong() + 1, ofLeader.logStart);
    List<Affected> affected = new ArrayList<>();
    List<Undecided> undecided = new ArrayList<>();
    for (var entry : followers.entrySet()) {
      UploadOffsets follower = entry.getValue();
      UploadOffset reported = follower.comparedWith(uploadedEnd);
      if (reported == UploadOffset.STALE || follower.offloadedFrom(uploadedEnd)) {
        affected.add(new Affected(id, entry.getKey(), reported, uploadedEnd, follower.localStart));
      } else if (reported == UploadOffset.NOT_REPORTED && hasUploads) {
        undecided.add(new Undecided(id, entry.getKey()));
      }
    }
    return new TieredReplicas(affected, undecided, unread);
  }

  private UploadOffset comparedWith(long uploadedEnd) {
    if (lastUploaded.isEmpty()) {
      return UploadOffset.NOT_REPORTED;
    }
    return lastUploaded.getAsLong() >= uploadedEnd ? UploadOffset.STALE : UploadOffset.CORRECT;
  }

  private boolean showsUploadsFrom(long offset) {
    return offloadedFrom(offset)
        || (lastUploaded.isPresent() && lastUploaded.getAsLong() >= offset);
  }

  /** Whether it has deleted local records from this offset on that still belong to its log. */
  private boolean offloadedFrom(long offset) {
    return localStart > Math.max(logStart, offset);
  }
}
