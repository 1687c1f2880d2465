/**
 * Messages, tables and printed commands, as pure functions that decide nothing.
 *
 * <p>May import core, except {@code kafka}.
 */
package dev.kafkarecovery.text;
