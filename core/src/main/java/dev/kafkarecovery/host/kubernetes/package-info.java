/** Finds and follows a cluster's pods with {@code kubectl}. */
package dev.kafkarecovery.host.kubernetes;
