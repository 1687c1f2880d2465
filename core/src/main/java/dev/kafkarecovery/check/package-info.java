/**
 * Findings and their repairs. This package has the shared types, and each subpackage one family.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code store}, {@code host}, {@code
 * node}, {@code salvage}, {@code journal} and {@code operation}.
 */
package dev.kafkarecovery.check;
