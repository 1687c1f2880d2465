/**
 * The journal's events, what they add up to, and the data of the incident report.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code store} and {@code salvage}.
 */
package dev.kafkarecovery.journal;
