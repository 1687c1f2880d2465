package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import dev.kafkarecovery.plan.RemoteRange;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.StatusRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Where the records that one partition lost are now.
 *
 * @param statuses every saved record once, however many replicas held it
 * @param gone lost offsets that were not saved
 * @param interrupted a restore began and did not record its end, so it may have written more
 * @param stoppedBy why the last restore did not finish
 * @param remote what is still to be copied from remote storage
 * @param intactRemote offsets that the leader has only there, in segments within its own history
 * @param untracked set if a release that did not journal it may have saved and restored records
 */
@JsonPropertyOrder({"partition", "fates"})
public record SalvageBalance(
    int partition,
    @JsonIgnore List<StatusRange> statuses,
    List<Gone> gone,
    boolean interrupted,
    Optional<String> stoppedBy,
    @JsonIgnore List<RemoteRange> remote,
    @JsonIgnore long intactRemote,
    @JsonIgnore Optional<IncidentEvent.Untracked> untracked) {
  /**
   * Lost offsets that no salvage directory holds. What is unknown is empty.
   *
   * @param toOffset exclusive
   * @param unreadBrokers whose disks may still hold them
   */
  public record Gone(
      OptionalLong fromOffset,
      OptionalLong toOffset,
      OptionalLong offsets,
      List<Integer> unreadBrokers) {
    static Gone somewhere(OptionalLong offsets) {
      return new Gone(OptionalLong.empty(), OptionalLong.empty(), offsets, List.of());
    }

    static Gone of(Offsets range) {
      return new Gone(
          OptionalLong.of(range.from()),
          OptionalLong.of(range.to()),
          OptionalLong.of(range.to() - range.from()),
          List.of());
    }
  }

  /** Released schemas know applications' own topics only as internal ones. */
  @JsonProperty("fates")
  List<StatusRange> releasedStatuses() {
    List<StatusRange> released = new ArrayList<>();
    for (StatusRange range : statuses) {
      boolean ofApplication =
          range.status() == RecordStatus.APPLICATION_STATE
              || range.status() == RecordStatus.OUT_OF_ORDER;
      released.add(ofApplication ? range.withStatus(RecordStatus.INTERNAL) : range);
    }
    return released;
  }

  public long records(RecordStatus status) {
    return statuses.stream()
        .filter(range -> range.status() == status)
        .mapToLong(StatusRange::records)
        .sum();
  }

  /** How many of these offsets were last seen in remote storage. */
  public long remote(Gone lost) {
    long offsets = 0;
    for (RemoteRange range : remote) {
      if (range.lost()) {
        long to = Math.min(range.to(), lost.toOffset().orElse(0));
        offsets += Math.max(0, to - Math.max(range.from(), lost.fromOffset().orElse(0)));
      }
    }
    return offsets;
  }
}
