/** The event loop, background jobs and dialogs that know nothing of Kafka. */
package dev.kafkarecovery.tui.widget;
