package dev.kafkarecovery.cluster;

import java.util.OptionalInt;

/** A committed offset, with the leader epoch of the record before it if the client sent one. */
public record GroupCommit(long offset, OptionalInt epoch, String metadata) {}
