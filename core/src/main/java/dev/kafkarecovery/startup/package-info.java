/** Finds out from a broker's log and disk why it does not start, and how long it needs. */
package dev.kafkarecovery.startup;
