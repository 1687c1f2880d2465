/** The debug log, which every package may write to. */
package dev.kafkarecovery.debug;
