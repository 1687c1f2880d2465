/** Reads the log directories and metadata logs of stopped nodes. */
package dev.kafkarecovery.node.disk;
