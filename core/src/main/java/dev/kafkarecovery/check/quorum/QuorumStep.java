package dev.kafkarecovery.check.quorum;

import java.util.EnumSet;
import java.util.List;

/**
 * The one thing that the operator does next.
 *
 * @param nodes those that it concerns; may be empty
 * @param reason a clause; may be empty
 */
public record QuorumStep(Kind kind, List<Integer> nodes, String reason) {
  /** Its names are part of the JSON output. */
  public enum Kind {
    DONE,
    /**
     * The steps are not known to be right here. It names nodes only for a {@link StaleCopy}: those
     * with logs to save.
     */
    REFUSE,
    /** More nodes have to be read. */
    READ,
    /** The nodes have the metadata of different quorums. */
    CHOOSE,
    STOP,
    /** The operator has to say that these nodes' metadata logs are lost. */
    DECLARE,
    /** Logs of topics that the metadata lacks, or else the records in which replicas differ. */
    SAVE,
    CORRECT_VOTERS,
    /**
     * Sets aside what the node has in place of the log, and removes a broker role that could do
     * harm.
     */
    PREPARE,
    COPY,
    /** Gives the node its IDs and its epoch, without which Kafka does not start it. */
    FORMAT,
    REMOVE_BROKER_ROLE,
    START,
    /** The node's start verdict has the next step. */
    HOLD,
    WAIT,
    /** A dynamic quorum exchanges the node's old directory ID for its new one. */
    REPLACE_VOTER,
    ADD_VOTER,
    /** Partitions need a leader before the brokers of these nodes return without their records. */
    ELECT,
    RESTORE_BROKER_ROLE;

    /** Whether the operator runs a script on the node. */
    boolean hasScript() {
      return EnumSet.of(CORRECT_VOTERS, PREPARE, FORMAT, REMOVE_BROKER_ROLE, RESTORE_BROKER_ROLE)
          .contains(this);
    }
  }

  static QuorumStep of(Kind kind, int node) {
    return new QuorumStep(kind, List.of(node), "");
  }

  static QuorumStep of(Kind kind, int node, String reason) {
    return new QuorumStep(kind, List.of(node), reason);
  }

  static QuorumStep refuse(String reason) {
    return new QuorumStep(Kind.REFUSE, List.of(), reason);
  }

  public int node() {
    return nodes.get(0);
  }
}
