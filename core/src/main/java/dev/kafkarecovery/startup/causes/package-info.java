/** One entry for each reason why a node does not start. */
package dev.kafkarecovery.startup.causes;
