/** The check, and the operations that repair what it finds. */
package dev.kafkarecovery.workflow.repair;
