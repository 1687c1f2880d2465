package dev.kafkarecovery.ledger;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * How one outage of a partition ended, by the journalled elections and the traces of others'.
 *
 * @param epoch the leader epoch while it was offline
 * @param leader who was elected; empty if it is only known who led some time later
 * @param unread the brokers whose logs the election went without
 * @param notBefore a time at which it had not happened yet
 * @param lastInSync by the controller's record of an election by others; otherwise empty
 */
public record LeaderChange(
    int epoch,
    Kind kind,
    OptionalInt leader,
    List<Integer> unread,
    Optional<Instant> notBefore,
    List<Integer> lastInSync) {
  /** Who gave the partition its leader. */
  public enum Kind {
    NOT_YET,
    ELECTED,
    RECREATED_EMPTY,
    ELECTED_BY_OTHERS,
    /** No election is known, as when an in-sync broker was started. */
    RETURNED
  }

  public boolean byUs() {
    return kind == Kind.ELECTED || kind == Kind.RECREATED_EMPTY;
  }
}
