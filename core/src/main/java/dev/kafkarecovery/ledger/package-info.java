/**
 * What was seen of a partition's logs, and which of their records the leaders have kept. Pure.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan} and {@code salvage}.
 */
package dev.kafkarecovery.ledger;
