package dev.kafkarecovery.salvage;

import dev.kafkarecovery.cluster.EpochRange;

/**
 * Where a restore has written records back to their own partition. A later election can truncate
 * that copy.
 *
 * @param exact whether the two ranges match offset by offset. Otherwise the copy lies somewhere in
 *     its range, among other records
 */
public record RestoredCopy(EpochRange original, EpochRange copy, boolean exact) {}
