/** Proposes and runs the saving and restoring of records. */
package dev.kafkarecovery.operation.salvage;
