/** Proposes, sends and verifies elections, with the reassignments around them. */
package dev.kafkarecovery.operation.election;
