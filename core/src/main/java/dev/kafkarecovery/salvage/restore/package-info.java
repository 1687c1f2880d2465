/** Compares salvaged records with their target partitions, and writes the missing ones in order. */
package dev.kafkarecovery.salvage.restore;
