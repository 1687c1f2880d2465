/**
 * Reads files and opens connections, here or through a shell on a node's host.
 *
 * <p>May import {@code common}, {@code cluster} and {@code store}.
 */
package dev.kafkarecovery.host;
