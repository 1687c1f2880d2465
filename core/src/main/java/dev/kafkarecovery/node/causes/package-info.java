/**
 * The causes of a failed start: their signs in the log, their probes of the disk, and their fixes.
 */
package dev.kafkarecovery.node.causes;
