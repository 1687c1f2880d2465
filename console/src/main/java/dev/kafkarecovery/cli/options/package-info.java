/**
 * The options that commands share, the settings file, and the sources and journals that they name.
 */
package dev.kafkarecovery.cli.options;
