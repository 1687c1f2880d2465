/**
 * {@code Collector} reads every source, and {@code Advisor} gives the verdicts and the steps.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code store}, {@code host}, {@code
 * node}, {@code salvage}, {@code journal}, {@code operation} and {@code check}.
 */
package dev.kafkarecovery.advice;
