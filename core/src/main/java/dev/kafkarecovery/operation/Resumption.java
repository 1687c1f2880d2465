package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.Witness;
import dev.kafkarecovery.plan.LeaderChoices;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a console takes over from the journals when it connects.
 *
 * @param since when the incident was first seen; empty if none is going on
 * @param outages the last one of each partition in that incident
 * @param unread what could not be read of the journals
 */
public record Resumption(
    Optional<Instant> since,
    List<Declarations.Lost> lost,
    List<Declarations.Disk> disks,
    LeaderChoices choices,
    Map<TopicPartition, Outage> outages,
    List<String> unread) {
  public static Resumption of(RecoveryContext context, ClusterSnapshot now) {
    IncidentHistory history = context.history();
    Witness witness = context.log().witness();
    Optional<Instant> since = history.continuedBy(now);
    Declarations declared = history.declarations(now);
    return new Resumption(
        since,
        declared.holding(now),
        declared.disks(now),
        witness.choices(now, history),
        since.isPresent() ? history.outages() : Map.of(),
        Stream.concat(history.unreadable().stream(), witness.unread().stream()).toList());
  }
}
