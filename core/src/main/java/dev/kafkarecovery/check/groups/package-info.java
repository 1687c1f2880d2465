/** Committed offsets that a group should not continue from, and their repairs. */
package dev.kafkarecovery.check.groups;
