package dev.kafkarecovery.advice;

/** What a {@link Step} asks for. Within a stage, steps are taken in this order. */
public enum Action {
  HOLD_POD,
  /** Its pod is held, but may be replaced by one that starts. */
  RESTORE_HOLD,
  /** It is starting, although its verdict speaks against that. */
  STOP_STARTING,
  /** It was the last leader, and serves again without its records. */
  STOP_EMPTY_LEADER,
  ADD_READER,
  /** Before an election, in place of a hold that would end the quorum. */
  AWAIT_VOTER,
  /** A node has met a quorum that lacks its metadata. */
  KEEP_ALL_DOWN,
  RESTORE_CONTROLLER,
  /** No broker answers, and the nodes have given up for want of a controller. */
  START_CONTROLLERS,
  SAVE_DIFFERENCES,
  START,
  START_AT_RISK,
  SAVE,
  /** The same while no broker answers, so that there is no leader to compare with. */
  SAVE_LATER,
  FIX,
  FIX_LOG,
  SUPPLY_DIRS,
  REPAIR_DIRS,
  AWAIT_VERDICT,
  READ_DISK,
  /** Its disk was read, and its verdict is unknown all the same. */
  SETTLE_VERDICT,
  /** A process runs on its disk, and nothing shows that it is starting. */
  CHECK_PROCESS,
  /** No broker answers, so no start can be shown to be safe. */
  START_UNCOMPARED,
  WAIT,
  /** They were started, and none answers yet. */
  AWAIT_ANSWER,
  INSPECT,
  COPY_SEGMENTS,
  ELECT,
  KEEP_DOWN,
  /** The alternative to the steps for brokers that offline partitions wait for. */
  DECLARE_LOST,
  RECREATE,
  AWAIT_LEADER,
  AWAIT_ELECTIONS,
  /** The findings are unknown or out of date. */
  CHECK,
  /** The step that a finding names. */
  FINDING,
  RESTORE_ORDER,
  /** The pod of a node that nobody is told to start is still held. */
  END_HOLD,
  RESUME_OPERATOR,
  /** A source that the operator named could not be read. */
  READ_SOURCES,
  /** The incident has an election by others, and no source shows whether there are more. */
  SEARCH_ELECTIONS;

  public boolean starts() {
    return this == START || this == START_AT_RISK || this == START_UNCOMPARED;
  }

  public boolean stops() {
    return this == HOLD_POD || this == STOP_STARTING || this == STOP_EMPTY_LEADER;
  }
}
