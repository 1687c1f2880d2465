/**
 * Why a stopped node does not start, and what its start would do.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan} and {@code host}.
 */
package dev.kafkarecovery.node;
