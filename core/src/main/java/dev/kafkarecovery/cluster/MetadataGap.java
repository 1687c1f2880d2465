package dev.kafkarecovery.cluster;

/**
 * A record of a stopped node's metadata log that the running controllers lack. They write on, which
 * can hide that, so it is journalled.
 *
 * @param last the last record of the node's log, which tells whether that log has changed since
 */
public record MetadataGap(int node, Position last, Position missing, State state) {

  /** A record of a metadata log, with the epoch of the leader that wrote it. */
  public record Position(int epoch, long offset) {}

  /** What is known of the missing record. */
  public enum State {
    /** A leader without a majority may have written it. */
    SUSPECTED,
    /** No failover explains its absence. */
    PROVEN,
    /** The controllers have it again, or a failover explains its absence. */
    CLOSED
  }

  public MetadataGap closed() {
    return new MetadataGap(node, last, missing, State.CLOSED);
  }
}
