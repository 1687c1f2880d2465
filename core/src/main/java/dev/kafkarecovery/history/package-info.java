/** The incident's history: typed journal events, and the report that follows from them. */
package dev.kafkarecovery.history;
