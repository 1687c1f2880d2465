/** The commands and scripts for other programs that are printed for the operator to run. */
package dev.kafkarecovery.text.shell;
