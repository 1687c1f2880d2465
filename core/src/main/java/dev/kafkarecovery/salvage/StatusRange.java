package dev.kafkarecovery.salvage;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * Salvaged records of one leader epoch that share a status, by their original offsets.
 *
 * @param toOffset the offset after the last record
 * @param mixed whether records with other statuses lie between them
 */
public record StatusRange(
    @JsonProperty("fate") RecordStatus status,
    int broker,
    int leaderEpoch,
    long fromOffset,
    long toOffset,
    long records,
    boolean mixed) {
  public StatusRange withStatus(RecordStatus other) {
    return new StatusRange(other, broker, leaderEpoch, fromOffset, toOffset, records, mixed);
  }
}
