/**
 * Finds what blocks applications. Each package below is one family of findings, with its repairs.
 */
package dev.kafkarecovery.check;
