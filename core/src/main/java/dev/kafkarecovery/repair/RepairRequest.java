package dev.kafkarecovery.repair;

import java.util.OptionalLong;
import java.util.Set;

/** What the operator, or the next step, asks a repair to do. No topics or groups means all. */
public sealed interface RepairRequest {
  /**
   * Moves the replicas of lost brokers, follows earlier moves, and restores their settings.
   *
   * @param throttle bytes per second for each broker
   */
  record Move(
      Set<Integer> lost,
      boolean internalOnly,
      boolean lowerReplicationFactor,
      OptionalLong throttle)
      implements RepairRequest {
    /** Begins no new move. */
    public static final Move CONTINUE =
        new Move(
            Set.of(),
            /* internalOnly= */ false,
            /* lowerReplicationFactor= */ false,
            OptionalLong.empty());

    public Move withLost(Set<Integer> brokers) {
      return new Move(brokers, internalOnly, lowerReplicationFactor, throttle);
    }

    public Move lowering(boolean allowed) {
      return new Move(lost, internalOnly, allowed, throttle);
    }

    public Move throttled(OptionalLong rate) {
      return new Move(lost, internalOnly, lowerReplicationFactor, rate);
    }
  }

  /** Lowers the minimum ISR of blocked topics, and advances their high watermarks. */
  record LowerMinIsr(Set<String> topics) implements RepairRequest {}

  /** Only advances high watermarks, and swaps back what a killed run left swapped. */
  record Advance(Set<String> topics) implements RepairRequest {}

  /** Restores a lowered minimum ISR. */
  record RestoreMinIsr(Set<String> topics) implements RepairRequest {}

  /** Rewinds groups. */
  record Offsets(Set<String> groups, Uncertain uncertain) implements RepairRequest {}

  /** What to do with commits that may belong to either history, and with unchecked groups. */
  enum Uncertain {
    SKIP,
    REWIND,
    KEEP
  }

  /**
   * Aborts hanging transactions.
   *
   * @param fence transactional IDs whose producers the operator declares gone; empty for none
   */
  record Transactions(Set<String> fence) implements RepairRequest {}

  /** Moves commits that only this cause speaks against. */
  record Reset(Rewind.Cause cause, Set<String> groups) implements RepairRequest {}

  /** Raises the producer epochs of the transactional IDs that were set back. */
  record RaiseEpochs() implements RepairRequest {}

  /** Has these brokers copy their followers that stand still anew. */
  record Recreate(Set<Integer> brokers) implements RepairRequest {}

  /** Records that exactly these stuck transactional IDs are no longer used. */
  record Abandon(Set<String> ids) implements RepairRequest {}

  /**
   * Records that unfinished work is to be left as it is.
   *
   * @param only salvage directories, topics or broker IDs of settings, or journals; empty for all
   */
  record Dismiss(Unfinished work, Set<String> only) implements RepairRequest {}
}
