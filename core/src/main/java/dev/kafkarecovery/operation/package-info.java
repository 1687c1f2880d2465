/**
 * Changes that are reviewed, journalled, sent once and read back.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code store}, {@code host}, {@code
 * node}, {@code salvage} and {@code journal}.
 */
package dev.kafkarecovery.operation;
