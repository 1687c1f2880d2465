/**
 * The verbs, their options and their output. Only this package uses picocli and {@code kafka}.
 *
 * <p>May import {@code text}, {@code tui} and core.
 */
package dev.kafkarecovery.cli;
