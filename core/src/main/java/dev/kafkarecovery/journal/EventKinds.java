package dev.kafkarecovery.journal;

import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.plan.ExternalElection;
import java.util.List;

/** Tells the events that begin or prolong an incident from those that do not. */
final class EventKinds {
  private EventKinds() {}

  static boolean readWithoutCluster(IncidentEvent event) {
    return event instanceof IncidentEvent.Read read && read.reading().leaderEpoch() < 0;
  }

  static boolean isCheck(IncidentEvent event) {
    return event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.Checked;
  }

  /** The proven elections by others that an event lists. */
  static List<ExternalElection> externalElections(IncidentEvent event) {
    if (event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.ExternalElectionsFound found) {
      return found.elections().stream().filter(ExternalElection::proven).toList();
    }
    return List.of();
  }

  /** Whether an event may be recorded outside any incident. */
  static boolean passive(IncidentEvent event) {
    return event instanceof IncidentEvent.BrokerSeen
        || (event instanceof IncidentEvent.Read && !readWithoutCluster(event))
        || event instanceof IncidentEvent.Answered
        || event instanceof IncidentEvent.ElectionsSuspected
        || event instanceof IncidentEvent.LeaderVerified
        || event instanceof IncidentEvent.ReplicaFlawed
        || event instanceof IncidentEvent.Emptied
        || event instanceof IncidentEvent.MetadataOlder
        || event instanceof IncidentEvent.TransactionsSeen
        || (event instanceof IncidentEvent.TransactionsInDoubt found && found.doubts().isEmpty())
        || event instanceof IncidentEvent.FilesMissing
        || event instanceof IncidentEvent.Declared
        || event instanceof IncidentEvent.DiskSupplied
        || event instanceof IncidentEvent.InSyncSince
        || event instanceof IncidentEvent.Unsaved
        || event instanceof IncidentEvent.WholeLogsSaved
        || (event instanceof IncidentEvent.Repairs repair
            && (repair.event() instanceof RepairEvent.GroupsStored
                || repair.event() instanceof RepairEvent.CommitsLost
                || repair.event() instanceof RepairEvent.SourcesSearched
                || (repair.event() instanceof RepairEvent.ExternalElectionsFound
                    && externalElections(event).isEmpty())));
  }
}
