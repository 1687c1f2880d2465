package dev.kafkarecovery.salvage;

/**
 * Salvaged records of one leader epoch that share a fate, by their original offsets.
 *
 * @param toOffset the offset after the last record
 * @param mixed whether records with other fates lie between them
 */
public record FateRange(
    Fate fate,
    int broker,
    int leaderEpoch,
    long fromOffset,
    long toOffset,
    long records,
    boolean mixed) {
  public FateRange withFate(Fate other) {
    return new FateRange(other, broker, leaderEpoch, fromOffset, toOffset, records, mixed);
  }
}
