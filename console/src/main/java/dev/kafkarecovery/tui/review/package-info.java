/** The confirmation of a change, and the pages above it. */
package dev.kafkarecovery.tui.review;
