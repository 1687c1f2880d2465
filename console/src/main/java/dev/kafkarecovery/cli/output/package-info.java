/**
 * What a command prints, and how its process ends: streams, JSON documents, progress and signals.
 */
package dev.kafkarecovery.cli.output;
