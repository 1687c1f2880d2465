/** Converts what earlier releases stored to today's model, while it is read. */
package dev.kafkarecovery.legacy;
