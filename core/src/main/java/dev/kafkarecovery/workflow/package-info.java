/** Everything between a decision and its result, shared by the tools and the console. */
package dev.kafkarecovery.workflow;
