/**
 * The journal's events, what they add up to, and the data of the incident report.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code store}, {@code salvage} and
 * {@code ledger}.
 */
package dev.kafkarecovery.journal;
