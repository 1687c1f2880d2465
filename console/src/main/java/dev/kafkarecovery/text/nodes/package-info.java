/** The words for brokers, controllers and pods, and for the verdicts on their starts. */
package dev.kafkarecovery.text.nodes;
