/** The words for each kind of finding. */
package dev.kafkarecovery.text.findings;
