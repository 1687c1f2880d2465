/** What the journals keep of checks and repairs. Sends nothing. */
package dev.kafkarecovery.repair;
