/** The console's state, and a presenter for each kind of operation. */
package dev.kafkarecovery.tui.presenter;
