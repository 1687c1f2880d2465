/** The add-on of a broker; see docs/reference/addon.md. */
package dev.kafkarecovery.addon;
