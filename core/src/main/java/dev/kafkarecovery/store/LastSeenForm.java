package dev.kafkarecovery.store;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.util.StdConverter;
import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.LastSeen;
import dev.kafkarecovery.cluster.ReplicaLog;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A {@link LastSeen} as files hold it. It is short, because there is one for each replica.
 *
 * @param epochs each a leader epoch and its end offset, newest first
 */
record LastSeenForm(
    @JsonProperty(required = true) int broker,
    @JsonProperty(required = true) Instant at,
    @JsonProperty(required = true) long start,
    @JsonProperty(required = true) long end,
    @JsonProperty(required = true) long hw,
    @JsonProperty(required = true) List<long[]> epochs,
    OptionalLong lastWriteMs,
    OptionalLong localStart,
    Optional<Boolean> sparse,
    Optional<Boolean> onDisk) {
  /** Makes Jackson use this form. */
  @JsonSerialize(converter = Writer.class)
  @JsonDeserialize(converter = Reader.class)
  interface MixIn {}

  static final class Writer extends StdConverter<LastSeen, LastSeenForm> {
    @Override
    public LastSeenForm convert(LastSeen seen) {
      ReplicaLog log = seen.log();
      return new LastSeenForm(
          seen.broker(),
          seen.at().truncatedTo(ChronoUnit.MILLIS),
          log.startOffset(),
          log.endOffset(),
          log.highWatermark(),
          log.epochs().stream().map(end -> new long[] {end.epoch(), end.endOffset()}).toList(),
          log.lastTimestampMs(),
          log.localStartOffset(),
          log.sparse(),
          seen.onDisk() ? Optional.of(true) : Optional.empty());
    }
  }

  static final class Reader extends StdConverter<LastSeenForm, LastSeen> {
    @Override
    public LastSeen convert(LastSeenForm form) {
      List<EpochEnd> epochs = new ArrayList<>();
      for (long[] pair : form.epochs) {
        if (pair.length != 2) {
          throw new IllegalArgumentException("each entry of epochs must be an epoch and an offset");
        }
        epochs.add(new EpochEnd((int) pair[0], pair[1]));
      }
      return new LastSeen(
          form.broker,
          form.at,
          new ReplicaLog(
              form.start,
              form.end,
              epochs,
              form.hw,
              form.lastWriteMs,
              form.localStart,
              form.sparse,
              /* epochsLost= */ Optional.empty(),
              /* mayBePurgedBefore= */ OptionalLong.empty(),
              /* mayBeCleanedBefore= */ OptionalLong.empty()),
          form.onDisk.orElse(false));
    }
  }
}
