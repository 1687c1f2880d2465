/** The steps that bring back a KRaft quorum or a voter. */
package dev.kafkarecovery.check.quorum;
