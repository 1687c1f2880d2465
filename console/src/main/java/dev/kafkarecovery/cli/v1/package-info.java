/** Version 1 of the JSON output. */
package dev.kafkarecovery.cli.v1;
