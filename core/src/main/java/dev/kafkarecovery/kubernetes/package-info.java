/** Finds a cluster's pods with the user's kubectl, and reaches its nodes through them. */
package dev.kafkarecovery.kubernetes;
