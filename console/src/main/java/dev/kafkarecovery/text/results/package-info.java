/** The results of changes, and the incident report. */
package dev.kafkarecovery.text.results;
