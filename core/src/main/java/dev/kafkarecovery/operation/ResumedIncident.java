package dev.kafkarecovery.operation;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.LastSeenState;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.plan.LeaderChoices;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a console takes over from the journals when it connects.
 *
 * @param since when the incident was first seen; empty if none is going on
 * @param overtaken the brokers whose declarations and disks have just ended
 * @param outages the last one of each partition in that incident
 * @param unread what could not be read of the journals
 */
public record ResumedIncident(
    Optional<Instant> since,
    List<Declarations.Lost> lost,
    List<Declarations.Disk> disks,
    Set<Integer> overtaken,
    LeaderChoices choices,
    Map<TopicPartition, Outage> outages,
    List<String> unread) {
  public static ResumedIncident of(RecoveryContext context, ClusterSnapshot now) {
    IncidentHistory history = context.history();
    LastSeenState lastSeen = context.log().lastSeen();
    Optional<Instant> since = history.continuedBy(now);
    Set<Integer> overtaken = context.endOvertakenDeclarations(history, now);
    Declarations declared = history.declarations(now);
    return new ResumedIncident(
        since,
        declared.unended(now),
        declared.disks(now),
        overtaken,
        lastSeen.choices(now, history),
        since.isPresent() ? history.outages() : Map.of(),
        Stream.concat(history.unreadable().stream(), lastSeen.unread().stream()).toList());
  }
}
