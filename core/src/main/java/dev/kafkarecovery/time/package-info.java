/** Deadlines and polling on a clock that tests can replace. */
package dev.kafkarecovery.time;
