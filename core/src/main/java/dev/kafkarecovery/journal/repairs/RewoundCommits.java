package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairHistory.CommitKey;
import dev.kafkarecovery.plan.Divergence;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The commits that were rewound. A rewind is a commit too, so a truncation of {@code
 * __consumer_offsets} can bring the old one back.
 */
final class RewoundCommits {

  private final Map<CommitKey, RepairEvent.CommitSeen> rewound = new HashMap<>();
  private final Map<CommitKey, RepairEvent.CommitSeen> mayBeBack = new HashMap<>();

  /**
   * Takes a commit that is no longer suspect.
   *
   * @param seen what the journal had about it
   */
  void closed(RepairEvent.CommitClosed closed, Optional<RepairEvent.CommitSeen> seen) {
    CommitKey key = new CommitKey(closed.group(), closed.id());
    RepairEvent.CommitSeen old = seen.orElse(mayBeBack.get(key));
    mayBeBack.remove(key);
    if (old != null && closed.kept().isEmpty()) {
      // The group can also read up to the same offset again, so a second rewind is never certain.
      rewound.put(
          key,
          new RepairEvent.CommitSeen(
              old.group(),
              old.id(),
              old.offset(),
              old.rewindTo(),
              old.epoch(),
              /* predates= */ false,
              old.epochless()));
    }
  }

  void diverged(Divergence divergence) {
    if (divergence.id().topic().equals(ClusterHealth.OFFSETS) && !divergence.branches().isEmpty()) {
      mayBeBack.putAll(rewound);
      rewound.clear();
    }
  }

  Optional<RepairEvent.CommitSeen> mayBeBack(String group, TopicPartition id) {
    return Optional.ofNullable(mayBeBack.get(new CommitKey(group, id)));
  }
}
