/** The event loop, background jobs, and the screens that know nothing of Kafka. */
package dev.kafkarecovery.ui;
