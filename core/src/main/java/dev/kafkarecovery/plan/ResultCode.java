package dev.kafkarecovery.plan;

/** What became of a planned election, and why. The names are stable, for scripts. */
public enum ResultCode {
  /** The designated leader answers as leader, or a successor with the same records does. */
  ELECTED(Outcome.ELECTED),
  /** There was a leader before anything was sent. */
  HAS_LEADER(Outcome.NOT_NEEDED),
  /** It had no leader when it was looked at first. Then the controller elected by itself. */
  CAME_BACK(Outcome.NOT_NEEDED),

  OTHER_CLUSTER(Outcome.SKIPPED),
  UNKNOWN_PARTITION(Outcome.SKIPPED),
  TOPIC_RECREATED(Outcome.SKIPPED),
  REPLICAS_CHANGED(Outcome.SKIPPED),
  /** Somebody led in between. */
  LEADER_EPOCH_CHANGED(Outcome.SKIPPED),
  NOT_A_REPLICA(Outcome.SKIPPED),
  /** The broker is not live, or the log directory is offline. */
  NOT_ONLINE(Outcome.SKIPPED),
  /** The broker does not say what its log holds. */
  LOG_UNKNOWN(Outcome.SKIPPED),
  /** The designated leader's log holds less than in the plan. */
  LOG_SHORTER(Outcome.SKIPPED),
  /** More would be lost than was accepted. */
  LOSS_GREW(Outcome.SKIPPED),
  /** The controller would elect an in-sync replica instead. */
  IN_SYNC_ONLINE(Outcome.SKIPPED),
  /** The ISR is empty and the ELR unknown: the controller could elect another. */
  ELR_UNKNOWN(Outcome.SKIPPED),
  /** A reassignment in flight removes the designated replica, or forbids the order it needs. */
  REASSIGNMENT(Outcome.SKIPPED),
  REASSIGNMENT_UNKNOWN(Outcome.SKIPPED),
  /** No live broker can take a new, empty replica. */
  NO_BROKER(Outcome.SKIPPED),
  /** A replica is online again, so that no empty ones are needed. */
  REPLICA_RETURNED(Outcome.SKIPPED),
  /** Its broker takes no replicas, so that the order cannot be changed. */
  CORDONED(Outcome.SKIPPED),
  /** Records that would be removed could not be saved first. */
  SALVAGE_FAILED(Outcome.SKIPPED),

  /** The metadata names a leader, which does not respond. Nothing was sent. */
  LEADER_NOT_RESPONDING(Outcome.SKIPPED),

  /** The controller elected by itself, and records were lost that nobody had agreed to lose. */
  CAME_BACK_WITH_LOSS(Outcome.FAILED),
  /** The cluster refused. Nothing was changed. */
  REFUSED(Outcome.FAILED),
  /** No controller took the request, however often it was sent. */
  NO_CONTROLLER(Outcome.FAILED),
  /** The controller elected another than the designated leader. */
  OTHER_LEADER(Outcome.FAILED),
  /** The metadata names the designated leader, which does not answer as leader. */
  NOT_SERVING(Outcome.UNKNOWN),
  /** It was sent, and no leader shows. It may still be elected. */
  NO_LEADER_YET(Outcome.UNKNOWN),

  /** The run was stopped before its turn. Nothing was sent. */
  NOT_STARTED(Outcome.NOT_STARTED);

  /** The kinds of ends. */
  public enum Outcome {
    ELECTED,
    NOT_NEEDED,
    /** Nothing was sent, because the plan no longer fits. */
    SKIPPED,
    FAILED,
    UNKNOWN,
    NOT_STARTED;

    /** True if the partition has a leader as wanted, or had one before. */
    public boolean success() {
      return this == ELECTED || this == NOT_NEEDED;
    }
  }

  private final Outcome outcome;

  ResultCode(Outcome outcome) {
    this.outcome = outcome;
  }

  public Outcome outcome() {
    return outcome;
  }

  /** True if the controller may have elected a leader because it was asked to. */
  public boolean sent() {
    return this == ELECTED || this == OTHER_LEADER || outcome == Outcome.UNKNOWN;
  }
}
