/**
 * Recognizes the topics of Connect, Streams and other applications that interpret their records.
 */
package dev.kafkarecovery.salvage.topics;
