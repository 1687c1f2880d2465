/**
 * What was observed of a cluster, as records. {@code Cluster} is the interface to a real one.
 *
 * <p>May import {@code common}.
 */
package dev.kafkarecovery.cluster;
