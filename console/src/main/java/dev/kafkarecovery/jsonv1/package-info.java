/** The adapter that prints today's results as the JSON documents of version 1. */
package dev.kafkarecovery.jsonv1;
