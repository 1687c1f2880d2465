/**
 * Copies records that would be truncated into files, and reads those files.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan} and {@code store}.
 */
package dev.kafkarecovery.salvage;
