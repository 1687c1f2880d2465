/**
 * Implements {@code Cluster} over Kafka's protocol. No other package sends Kafka requests.
 *
 * <p>May import {@code common}, {@code cluster}, {@code plan}, {@code host} and {@code node}.
 */
package dev.kafkarecovery.kafka;
