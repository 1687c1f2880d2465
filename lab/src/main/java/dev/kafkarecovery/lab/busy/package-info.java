/** The scenario {@code busy}: a cluster of real size under traffic, its outages, and its judge. */
package dev.kafkarecovery.lab.busy;
