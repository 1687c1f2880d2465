package dev.kafkarecovery.check;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far replicas have been copied.
 *
 * @param fraction from 0 to 1; by bytes where they are known, else by partitions
 * @param blocked how many partitions are below the minimum ISR that they had at the review
 * @param timeBlocked until none is
 */
public record MoveProgress(
    int done,
    int total,
    OptionalLong bytesLeft,
    double fraction,
    Optional<Duration> timeLeft,
    int blocked,
    Optional<Duration> timeBlocked) {}
