/**
 * Pure decisions on leaders and broker starts, and the results of elections.
 *
 * <p>May import {@code common} and {@code cluster}.
 */
package dev.kafkarecovery.plan;
