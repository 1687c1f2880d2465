/**
 * Reads and writes plans, snapshots and settings.
 *
 * <p>May import {@code common}, {@code cluster} and {@code plan}.
 */
package dev.kafkarecovery.store;
