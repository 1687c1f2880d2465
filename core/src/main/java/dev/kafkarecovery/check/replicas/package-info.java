/** Partitions that lack a leader or in-sync replicas, and their repairs. */
package dev.kafkarecovery.check.replicas;
