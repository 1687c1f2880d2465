package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;

/**
 * Where a restore has written records back to their own partition. A later election can truncate
 * that copy.
 *
 * @param exact whether the two ranges match offset by offset. Otherwise the copy lies somewhere in
 *     its range, among other records
 */
public record RestoredCopy(EpochRange original, EpochRange copy, boolean exact) {
  /** Returns the originals of a part of the copy; all of them if that is not exact. */
  public EpochRange originalOf(EpochRange part) {
    return exact ? moved(part, copy, original) : original;
  }

  /** Returns the copies of a part of the original; all of them if that is not exact. */
  public EpochRange copyOf(EpochRange part) {
    return exact ? moved(part, original, copy) : copy;
  }

  private static EpochRange moved(EpochRange part, EpochRange from, EpochRange to) {
    long shift = to.from() - from.from();
    return new EpochRange(to.epoch(), part.from() + shift, part.to() + shift);
  }
}
