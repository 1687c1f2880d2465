/** The words for offline partitions, their replicas, and what an election costs. */
package dev.kafkarecovery.text.partitions;
