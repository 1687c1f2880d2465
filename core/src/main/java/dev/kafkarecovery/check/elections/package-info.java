/** Findings about elections that others made, and about destroyed commits. */
package dev.kafkarecovery.check.elections;
