package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.journal.IncidentEvent.ElectionsSuspected.Suspicion;
import dev.kafkarecovery.journal.IncidentEvent.LeaderVerified;
import dev.kafkarecovery.ledger.UnknownLoss;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What an incident's runs have seen for or against a loss, and no reading of epochs and log ends
 * carries.
 */
public final class LossHints {
  private record WholeLog(Instant at, String directory) {}

  private record Verified(Instant at, LeaderVerified log) {}

  private final Map<TopicPartition, List<Verified>> verified = new HashMap<>();

  /** The logs that were saved whole, and that no restore has compared with their topics since. */
  private final Map<TopicPartition, WholeLog> wholeLogs = new HashMap<>();

  private Map<TopicPartition, List<Suspicion>> suspected = Map.of();

  private final FlawedReplicas flawed = new FlawedReplicas();
  private final Set<TopicPartition> transactional = new HashSet<>();
  private final Set<TopicPartition> markersUnchecked = new TreeSet<>();
  private Map<TopicPartition, List<TransactionDoubt>> inDoubt = Map.of();

  /** By node, the partitions on its disk that the cluster lacks. */
  private final Map<Integer, List<TopicPartition>> aheadOfControllers = new HashMap<>();

  /**
   * The nodes that were ahead of the controllers and have served since, so that no later verdict on
   * their disks tells anything.
   */
  private final Map<Integer, List<TopicPartition>> startedAhead = new HashMap<>();

  LossHints() {}

  void take(IncidentEvent event, Instant at) {
    flawed.take(event);
    if (event instanceof IncidentEvent.ElectionsSuspected elections) {
      suspected = elections.open().stream().collect(Collectors.groupingBy(Suspicion::id));
    } else if (event instanceof IncidentEvent.TransactionsSeen seen) {
      transactional.addAll(seen.partitions());
      if (seen.markersSkipped()) {
        markersUnchecked.addAll(seen.partitions());
      }
    } else if (event instanceof IncidentEvent.TransactionsInDoubt found) {
      inDoubt =
          found.doubts().stream().collect(Collectors.groupingBy(doubt -> doubt.transaction().id()));
    } else if (event instanceof IncidentEvent.MetadataOlder older) {
      aheadOfControllers.remove(older.node());
      if (older.shown()) {
        aheadOfControllers.put(older.node(), older.partitions().orElse(List.of()));
      }
    } else if (event instanceof IncidentEvent.BrokerSeen seen && seen.change().serving()) {
      List<TopicPartition> discarded = aheadOfControllers.remove(seen.change().broker());
      if (discarded != null) {
        startedAhead.put(seen.change().broker(), discarded);
      }
    } else if (event instanceof LeaderVerified log) {
      verified.computeIfAbsent(log.id(), any -> new ArrayList<>()).add(new Verified(at, log));
    } else if (event instanceof IncidentEvent.WholeLogsSaved save) {
      for (TopicPartition id : save.partitions().orElse(List.of())) {
        if (!id.internal()) {
          wholeLogs.put(id, new WholeLog(at, save.directory()));
        }
      }
    } else if (event instanceof IncidentEvent.Accounted restore) {
      WholeLog log = wholeLogs.get(restore.id());
      if (log != null && restore.directories().contains(log.directory())) {
        wholeLogs.remove(restore.id());
      }
    }
  }

  /** Begins an incident. A verification or a save of whole logs can come before its first event. */
  void forget(Instant before) {
    suspected = Map.of();
    verified.values().forEach(logs -> logs.removeIf(log -> !log.at().isAfter(before)));
    aheadOfControllers.clear();
    startedAhead.clear();
    transactional.clear();
    markersUnchecked.clear();
    inDoubt = Map.of();
    wholeLogs.values().removeIf(log -> !log.at().isAfter(before));
  }

  /** Returns the full reads of a partition's leaders, oldest first. */
  public List<LeaderVerified> verified(TopicPartition id) {
    return verified.getOrDefault(id, List.of()).stream().map(Verified::log).toList();
  }

  public FlawedReplicas flawed() {
    return flawed;
  }

  public boolean transactional(TopicPartition id) {
    return transactional.contains(id);
  }

  /** Returns the partitions that a coordinator may have skipped when it ended a transaction. */
  public Set<TopicPartition> markersUnchecked() {
    return Collections.unmodifiableSet(markersUnchecked);
  }

  /** Returns the transactions that may have been committed without a marker. */
  public Set<TransactionDoubt> inDoubt() {
    return inDoubt.values().stream().flatMap(List::stream).collect(Collectors.toSet());
  }

  public List<TransactionDoubt> inDoubt(TopicPartition id) {
    return inDoubt.getOrDefault(id, List.of());
  }

  public boolean aheadOfControllers(int node) {
    return aheadOfControllers.containsKey(node);
  }

  public Set<Suspicion> suspicions() {
    return suspected.values().stream().flatMap(List::stream).collect(Collectors.toSet());
  }

  public boolean suspected(TopicPartition id) {
    return suspected.containsKey(id);
  }

  Set<UnknownLoss.Cause> causes(TopicPartition id) {
    Set<UnknownLoss.Cause> causes = EnumSet.noneOf(UnknownLoss.Cause.class);
    if (suspected(id)) {
      causes.add(UnknownLoss.Cause.LAST_LEADER_UNKNOWN);
    }
    if (!startedAhead.isEmpty() || !aheadOfControllers.isEmpty()) {
      causes.add(UnknownLoss.Cause.METADATA_OLDER);
    }
    if (inDoubt.containsKey(id)) {
      causes.add(UnknownLoss.Cause.TRANSACTION_CUT);
    }
    if (wholeLogs.containsKey(id)) {
      causes.add(UnknownLoss.Cause.WHOLE_LOGS_NOT_COMPARED);
    }
    for (LeaderVerified log : verified(id)) {
      if (!log.sharedGaps().isEmpty()) {
        causes.add(UnknownLoss.Cause.OFFSETS_SKIPPED);
      }
    }
    return causes;
  }

  /** Returns the partitions that have any of the {@link #causes}. */
  Set<TopicPartition> partitions() {
    Set<TopicPartition> ids = new HashSet<>(verified.keySet());
    ids.removeIf(id -> causes(id).isEmpty());
    ids.addAll(wholeLogs.keySet());
    flawed.all().forEach(flaw -> ids.add(flaw.id()));
    ids.addAll(suspected.keySet());
    ids.addAll(inDoubt.keySet());
    aheadOfControllers.values().forEach(ids::addAll);
    startedAhead.values().forEach(ids::addAll);
    return ids;
  }
}
