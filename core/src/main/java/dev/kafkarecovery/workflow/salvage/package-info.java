/** Operations that save records from disks, and write them back. */
package dev.kafkarecovery.workflow.salvage;
