package dev.kafkarecovery.check;

/** What the {@link FindingStep} of a finding does. */
public enum FindingAction {
  // The controller and its quorum.

  RESTORE_CONTROLLER(Mode.IN_ORDER),
  CHECK_ZOOKEEPER(Mode.IF_POSSIBLE),
  COMPARE_METADATA(Mode.IN_ORDER),
  /** The bootstrap addresses have to answer for one cluster. */
  RECONCILE_CLUSTERS(Mode.IN_ORDER),
  FINISH_REBUILD(Mode.IN_ORDER),
  RESTORE_VOTERS(Mode.IF_POSSIBLE),

  // Live brokers.

  /** Leaders that refuse clients have to be repaired or stopped. */
  FIX_LEADERS(Mode.IF_POSSIBLE),
  FIX_ADDRESSES(Mode.IF_POSSIBLE),
  ADD_BROKERS(Mode.IF_POSSIBLE),
  /** They have failed or do not answer. */
  FIX_COORDINATORS(Mode.IF_POSSIBLE),
  /** They show old commits until their next write. */
  REFRESH_COORDINATORS(Mode.IN_ORDER),
  /** Only while their brokers say that they are loading. */
  AWAIT_COORDINATORS(Mode.WAIT),

  // Leaders and replicas.

  ELECT(Mode.IF_POSSIBLE),
  /** If the brokers that are down will not come back. */
  MOVE(Mode.IN_ORDER),
  CONTINUE_MOVE(Mode.IN_ORDER),
  LOWER_MIN_ISR(Mode.IN_ORDER),
  ADVANCE(Mode.IN_ORDER),
  SWAP_BACK(Mode.IN_ORDER),
  RECREATE(Mode.IN_ORDER),
  /** What keeps followers from copying has to be removed by hand. */
  FIX_FOLLOWERS(Mode.IF_POSSIBLE),
  /** Followers that delete too early must not lead, and a restart corrects their upload offsets. */
  PROTECT_UPLOADS(Mode.IF_POSSIBLE),
  /** Replicas with a hole or a corrupt batch have to copy their logs again. */
  REPLACE_REPLICAS(Mode.IF_POSSIBLE),
  /** Saves from a stopped broker's disk what every in-sync replica lacks. */
  VERIFY_LEADERS(Mode.IF_POSSIBLE),
  AWAIT_FOLLOWERS(Mode.WAIT),
  AWAIT_REASSIGNMENT(Mode.WAIT),
  AWAIT_WRITE(Mode.WAIT),
  /** Their leaders have to answer first. */
  AWAIT_LEADERS(Mode.WAIT),

  // Elections by others.

  READ_DISKS(Mode.IF_POSSIBLE),
  SAVE_STRAYS(Mode.IF_POSSIBLE),
  FIND_OLD_DISK(Mode.IN_ORDER),
  REPORT(Mode.IN_ORDER),
  SET_OFFSETS(Mode.IN_ORDER),

  // Consumer groups.

  REWIND(Mode.IN_ORDER),
  STOP_AND_REWIND(Mode.IN_ORDER),
  REWIND_OR_KEEP(Mode.IN_ORDER),
  /** Once the operator has checked the groups by hand. */
  ACCEPT(Mode.IN_ORDER),
  /** To a follower that has the batch intact. */
  MOVE_LEADERSHIP(Mode.IF_POSSIBLE),
  SKIP_CORRUPT_BATCH(Mode.IF_POSSIBLE),
  RESET_TO_LOG_START(Mode.IF_POSSIBLE),
  RESET_TO_EPOCH_END(Mode.IF_POSSIBLE),
  TELL_OWNERS(Mode.IN_ORDER),

  // Transactions.

  ABORT(Mode.IN_ORDER),
  /** If the producers are gone. */
  FENCE(Mode.IF_POSSIBLE),
  AWAIT_TRANSACTIONS(Mode.WAIT),
  RAISE_EPOCHS(Mode.IN_ORDER),
  /** By a change of leadership, after which they send their markers again. */
  RELOAD_COORDINATORS(Mode.IF_POSSIBLE),
  /** Once the applications have new IDs. */
  ABANDON(Mode.IF_POSSIBLE),

  // Applications.

  KEEP_STOPPED(Mode.BY_APPLICATION_OWNER),
  RESTORE_POSITIONS(Mode.BY_APPLICATION_OWNER),
  RESTORE_STATE(Mode.BY_APPLICATION_OWNER),
  SKIP_INPUT(Mode.BY_APPLICATION_OWNER),
  SKIP_RESTORED(Mode.BY_APPLICATION_OWNER),
  FOLLOW_AND_MARK(Mode.BY_APPLICATION_OWNER),

  // Unfinished work.

  /** Saves what stopped brokers would truncate. */
  COLLECT(Mode.IF_POSSIBLE),
  /** Their brokers have started, and so have truncated them. */
  ACCEPT_LOSS(Mode.IF_POSSIBLE),
  /** The folders that a save of whole logs has left have to be copied by hand. */
  COPY_FOLDERS(Mode.IF_POSSIBLE),
  RESTORE_RECORDS(Mode.IN_ORDER),
  /** A repeated restore writes the values again that an interrupted one has replaced. */
  FINISH_RESTORE(Mode.IN_ORDER),
  /** Only the applications can write the newest values of these keys again. */
  REPORT_KEYS(Mode.IF_POSSIBLE),
  RESTORE_SETTINGS(Mode.IN_ORDER),
  /** Where the lowered minimum ISR is the only one that can be met. */
  KEEP_SETTINGS(Mode.IN_ORDER),
  /** What could not be read has to become readable. */
  AWAIT_ANSWERS(Mode.WAIT);

  /** How a step is taken. */
  private enum Mode {
    /** It is taken before any later step. */
    IN_ORDER,
    /** It takes a decision or work by hand, which may be impossible, so it hides no later step. */
    IF_POSSIBLE,
    /** An application's step hides neither another's nor the repairs of the cluster. */
    BY_APPLICATION_OWNER,
    WAIT
  }

  private final Mode mode;

  FindingAction(Mode mode) {
    this.mode = mode;
  }

  boolean waits() {
    return mode == Mode.WAIT;
  }

  /** Whether later steps are offered although this one has not been taken. */
  public boolean allowsLaterSteps() {
    return mode == Mode.IF_POSSIBLE || mode == Mode.BY_APPLICATION_OWNER;
  }

  /** Whether its command must not be given to scripts, although it is no repair. */
  public boolean needsOperator() {
    return mode == Mode.BY_APPLICATION_OWNER;
  }
}
