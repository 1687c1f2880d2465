/** What the journal keeps of checks and repairs. The repairs themselves are in {@code check}. */
package dev.kafkarecovery.journal.repairs;
