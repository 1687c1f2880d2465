package dev.kafkarecovery.repair;

import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/** What the operator, or the next step, asks a repair to do. No topics or groups means all. */
public sealed interface RepairRequest {
  /**
   * The form of this request that a script may run unread. Empty if it rests on something that only
   * the operator can confirm or decide.
   */
  Optional<RepairRequest> unattended();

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

    /** Whoever scripts a recovery has given up the brokers that are down (docs/repair.md). */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  /** Lowers the minimum ISR of blocked topics, and advances their high watermarks. */
  record LowerMinIsr(Set<String> topics) implements RepairRequest {
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  /** Only advances high watermarks, and swaps back what a killed run left swapped. */
  record Advance(Set<String> topics) implements RepairRequest {
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  /** Restores a lowered minimum ISR. */
  record RestoreMinIsr(Set<String> topics) implements RepairRequest {
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(this);
    }
  }

  /** Rewinds groups. */
  record Offsets(Set<String> groups, Uncertain uncertain) implements RepairRequest {
    /** Whether to risk repeating records or skipping them is a decision. */
    @Override
    public Optional<RepairRequest> unattended() {
      return uncertain == Uncertain.SKIP ? Optional.of(this) : Optional.empty();
    }
  }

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
  record Transactions(Set<String> fence) implements RepairRequest {
    /** Declares no producer gone. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.of(new Transactions(Set.of()));
    }
  }

  /** Moves commits that only this cause speaks against. */
  record Reset(Rewind.Cause cause, Set<String> groups) implements RepairRequest {
    /** Only its owners know whether a group can skip or repeat these records. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  /** Raises the producer epochs of the transactional IDs that were set back. */
  record RaiseEpochs() implements RepairRequest {
    /** It fences producers, which have to be stopped first. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  /** Has these brokers copy their followers that stand still anew. */
  record Recreate(Set<Integer> brokers) implements RepairRequest {
    /** It deletes replicas, and only their brokers' logs prove that they have failed. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  /** Records that exactly these stuck transactional IDs are no longer used. */
  record Abandon(Set<String> ids) implements RepairRequest {
    /** The cluster does not show whether the applications have new IDs. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }

  /**
   * Records that unfinished work is to be left as it is.
   *
   * @param only salvage directories, topics or broker IDs of settings, or journals; empty for all
   */
  record Dismiss(Unfinished work, Set<String> only) implements RepairRequest {
    /** It ends a finding without repairing it. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }
  }
}
