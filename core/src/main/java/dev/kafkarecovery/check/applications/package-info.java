/** What lost records mean for Kafka Connect, Kafka Streams, mirrors and schema stores. */
package dev.kafkarecovery.check.applications;
