/** Reads the progress of log recovery from JMX or an exporter. */
package dev.kafkarecovery.node.progress;
