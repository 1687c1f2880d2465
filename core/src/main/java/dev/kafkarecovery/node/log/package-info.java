/**
 * Reads the text that a node logs, such as {@code server.log}. Partitions' logs are in {@code
 * node.disk}.
 */
package dev.kafkarecovery.node.log;
