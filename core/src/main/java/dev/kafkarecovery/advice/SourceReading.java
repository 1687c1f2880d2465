package dev.kafkarecovery.advice;

import dev.kafkarecovery.cluster.ElectionTraces;

/**
 * How far one source of the evidence was read.
 *
 * @param node whose source it is; {@link #NO_NODE} if it belongs to none
 * @param namedSingly whether an option names this very source, and not those of all nodes
 * @param detail why it failed, or which file it is; may be empty
 */
public record SourceReading(Kind kind, int node, State state, boolean namedSingly, String detail) {
  public static final int NO_NODE = ElectionTraces.NO_NODE;

  public enum Kind {
    /** The list of all partitions, as the brokers and the controller give it. */
    METADATA,
    METADATA_LOG,
    SERVER_LOG,
    DISK,
    /** The gauges and the log that tell whether a node is starting. */
    PROGRESS,
    JOURNAL
  }

  public enum State {
    READ,
    FAILED,
    /** Its reading was not waited for, and may still be under way. */
    SKIPPED
  }
}
