package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.UnverifiedWrite;
import java.util.List;
import java.util.Optional;

/** What the journal says about the keys of one target partition, over all attempts of a restore. */
final class KeyJournal {
  private final PartitionRestorer.Listener listener;
  private Optional<UnverifiedWrite> unverified;
  private boolean settled;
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
    settled = false;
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

  /** Nothing sent so far hides a newer value. The next batch or {@link #finish} journals that. */
  void settled() {
    settled = true;
  }

  void finish() {
    if (settled && unverified.isPresent()) {
      listener.verified();
      unverified = Optional.empty();
    }
  }
}
