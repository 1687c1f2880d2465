/** Collects the evidence once, and turns it into start verdicts and one ordered list of steps. */
package dev.kafkarecovery.advice;
