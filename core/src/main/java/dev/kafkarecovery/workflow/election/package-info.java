/** Operations that give partitions leaders, or put replica orders back. */
package dev.kafkarecovery.workflow.election;
