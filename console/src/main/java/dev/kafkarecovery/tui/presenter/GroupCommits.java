package dev.kafkarecovery.tui.presenter;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.tui.widget.Jobs;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The groups' commits in the offline partitions. Reading them asks every coordinator, so it happens
 * only while they are shown.
 */
public final class GroupCommits {
  private static final Duration CURRENT_FOR = Duration.ofMinutes(1);

  private record Reading(Set<TopicPartition> covered, AffectedClients clients) {
    static final Reading NONE = new Reading(Set.of(), AffectedClients.UNKNOWN);
  }

  private Reading last = Reading.NONE;
  private Instant shownUntil = Instant.MIN;
  private Instant due = Instant.MIN;
  private boolean wanted;
  private boolean reading;

  /**
   * Returns the last reading if it is recent and covers this partition, and asks for the next one.
   */
  public AffectedClients of(TopicPartition id, Instant now) {
    wanted = true;
    return now.isBefore(shownUntil) && last.covered().contains(id)
        ? last.clients()
        : AffectedClients.UNKNOWN;
  }

  /** Starts a reading if one is wanted and due. */
  public void refresh(Jobs jobs, Collector collector, List<PartitionState> offline, Instant now) {
    if (!wanted || reading || now.isBefore(due) || offline.isEmpty()) {
      return;
    }
    wanted = false;
    reading = true;
    due = now.plus(CURRENT_FOR);
    jobs.start(
        () ->
            new Reading(
                offline.stream().map(PartitionState::id).collect(Collectors.toSet()),
                collector.readCommits(offline)),
        read -> {
          reading = false;
          last = read;
          shownUntil = due.plus(CURRENT_FOR);
        },
        failure -> reading = false);
  }
}
