/** What every operation shares: its interface, context and journal. */
package dev.kafkarecovery.workflow;
