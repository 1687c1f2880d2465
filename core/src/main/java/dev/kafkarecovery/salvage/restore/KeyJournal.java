package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** What the journal says about the keys of one target partition, over all attempts of a restore. */
final class KeyJournal {
  private final PartitionRestorer.Listener listener;
  private Optional<UnverifiedWrite> unverified;

  /** Present while nothing in the log hides a newer value: the producer's next sequence. */
  private OptionalInt settledAt = OptionalInt.empty();

  private boolean anyLeft;

  KeyJournal(PartitionRestorer.Listener listener, Optional<UnverifiedWrite> unverified) {
    this.listener = listener;
    this.unverified = unverified;
  }

  Optional<UnverifiedWrite> unverified() {
    return unverified;
  }

  void sending(UnverifiedWrite write) {
    if (!unverified.equals(Optional.of(write))) {
      listener.unverified(write);
      unverified = Optional.of(write);
    }
    settledAt = OptionalInt.empty();
  }

  void rewritten(int records) {
    listener.rewritten(records);
  }

  /** Names keys that only the topic's owners can put right. */
  void leave(List<String> keys) {
    if (!keys.isEmpty()) {
      listener.keysLeft(keys);
      anyLeft = true;
    }
  }

  boolean anyLeft() {
    return anyLeft;
  }

  /** Nothing in the log hides a newer value. The next batch or {@link #finish} journals that. */
  void settled(int nextSequence) {
    settledAt = OptionalInt.of(nextSequence);
  }

  /**
   * Ends a restore that read the log after {@code begun}. A batch can arrive for as long as its
   * sequence is free, so checks then go on looking for it.
   */
  void finish(Instant begun, Instant now) {
    if (settledAt.isEmpty() || unverified.isEmpty()) {
      return;
    }
    UnverifiedWrite write = unverified.get();
    boolean mayArrive = settledAt.getAsInt() == write.sequence() && !write.overdue(begun);
    if (mayArrive) {
      listener.unverified(write.awaited(now));
    } else {
      close();
    }
  }

  /** Journals that the keys need no more watching. */
  void close() {
    if (unverified.isPresent()) {
      listener.verified(unverified.get());
      unverified = Optional.empty();
    }
  }
}
