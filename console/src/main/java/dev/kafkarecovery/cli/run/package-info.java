/**
 * The work that commands share: reading the evidence, reviewing and applying a change, and naming
 * the next step.
 */
package dev.kafkarecovery.cli.run;
