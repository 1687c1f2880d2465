/**
 * The full-screen console. Its subpackages, the lowest first: {@code terminal}, {@code widget},
 * {@code review}, {@code presenter} and {@code screen}.
 *
 * <p>May import {@code text} and core, except {@code kafka}.
 */
package dev.kafkarecovery.tui;
