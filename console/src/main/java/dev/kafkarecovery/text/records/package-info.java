/** The words for saving and restoring records. */
package dev.kafkarecovery.text.records;
