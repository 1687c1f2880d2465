package dev.kafkarecovery.advice;

/**
 * What electing a leader for every offline partition would truncate.
 *
 * @param saved the records that were saved ahead of that, and can be put back
 * @param leftOut the others that were saved
 * @param upperBound whether the unsaved offsets may hold fewer records
 * @param unknown whether there may be more
 */
public record RecordsAtRisk(
    long unsaved, long saved, long leftOut, boolean upperBound, boolean unknown) {}
