/** The main screen with its panes and dialogs. */
package dev.kafkarecovery.tui.screen;
