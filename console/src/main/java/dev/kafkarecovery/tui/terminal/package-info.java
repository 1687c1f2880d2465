/** Canvas, keys and colours. Only this package uses Lanterna. */
package dev.kafkarecovery.tui.terminal;
