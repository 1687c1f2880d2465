/** Reads files and opens connections where brokers run: here, or through a shell there. */
package dev.kafkarecovery.host;
