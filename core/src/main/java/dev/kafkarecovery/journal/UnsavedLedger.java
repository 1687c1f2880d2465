package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.plan.ExternalElection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** The records on stopped brokers that were seen to be unsaved. They outlast their incident. */
public final class UnsavedLedger {
  private final Set<LogTail> open = new LinkedHashSet<>();

  /** By their ranges. */
  private final Map<LogTail, LogTail> dismissed = new LinkedHashMap<>();

  /**
   * Those that a check of this incident saw. A check also journals which partitions are offline.
   */
  private final Set<LogTail> checked = new LinkedHashSet<>();

  /** The folders that saves of whole logs have left, by their subjects. */
  private final Map<String, UnsavedFolder> folders = new TreeMap<>();

  /** The tails of each of the collections above by partition, once they are asked for. */
  private final Map<String, Map<TopicPartition, List<LogTail>>> byPartition =
      new ConcurrentHashMap<>();

  UnsavedLedger() {}

  void take(IncidentEvent event) {
    byPartition.clear();
    if (event instanceof IncidentEvent.Unsaved unsaved) {
      open.addAll(unsaved.found());
      unsaved.saved().forEach(open::remove);
      unsaved.saved().forEach(checked::remove);
    } else if (event instanceof IncidentEvent.WholeLogsSaved save) {
      save.saved().forEach(folders::remove);
      save.unsaved().forEach(folder -> folders.put(folder.subject(), folder));
    } else if (event instanceof IncidentEvent.Dismissed done && done.work() == Unfinished.FOLDERS) {
      folders.remove(done.subject());
    } else if (EventKinds.isCheck(event)) {
      checked.addAll(open);
    } else if (event instanceof IncidentEvent.Dismissed done && done.work() == Unfinished.UNSAVED) {
      open.stream()
          .filter(tail -> tail.subject().equals(done.subject()))
          .forEach(tail -> dismissed.put(tail.range(), tail));
      open.removeIf(this::isDismissed);
    }
  }

  /** Neither saved nor dismissed, as far as the journals know. */
  public Set<LogTail> open() {
    return Collections.unmodifiableSet(open);
  }

  /** The folders that no save of whole logs has saved, unless they are dismissed. */
  public List<UnsavedFolder> folders() {
    return List.copyOf(folders.values());
  }

  void newIncident() {
    checked.clear();
    byPartition.clear();
  }

  /** What the checks of this incident found unsaved, also if it was dismissed since. */
  Map<TopicPartition, List<LogTail>> checked() {
    return grouped("checked", checked);
  }

  List<LogTail> checked(TopicPartition id) {
    return checked().getOrDefault(id, List.of());
  }

  List<LogTail> openIn(TopicPartition id) {
    return grouped("open", open).getOrDefault(id, List.of());
  }

  List<LogTail> dismissed(TopicPartition id) {
    return grouped("dismissed", dismissed.values()).getOrDefault(id, List.of());
  }

  private Map<TopicPartition, List<LogTail>> grouped(String name, Collection<LogTail> tails) {
    return byPartition.computeIfAbsent(
        name, any -> tails.stream().collect(Collectors.groupingBy(LogTail::id)));
  }

  /**
   * Returns the tails that were seen on disks, unless they are dismissed or their brokers serve
   * again.
   */
  List<LogTail> savable(TopicPartition id, List<Outage> outages, Uptimes uptimes) {
    List<LogTail> tails = new ArrayList<>(openIn(id));
    for (ExternalElection election :
        outages.stream().flatMap(outage -> outage.external().stream()).toList()) {
      for (ExternalElection.Tail tail : election.tails()) {
        if (!tail.truncated()) {
          tails.add(new LogTail(id, election.topicId(), tail.broker(), tail.from(), tail.to()));
        }
      }
    }
    tails.removeIf(tail -> isDismissed(tail) || uptimes.serving(tail.broker()));
    return tails;
  }

  /** Whether some are open, and the checks of this incident saw none of them. */
  boolean allNew() {
    return !open.isEmpty() && Collections.disjoint(checked, open);
  }

  public boolean isDismissed(LogTail tail) {
    LogTail known = dismissed.get(tail.range());
    return known != null && tail.mayEndIn(known.epoch());
  }

  /** The events that give the same state. */
  List<IncidentEvent> events() {
    List<LogTail> all = new ArrayList<>(open);
    all.addAll(dismissed.values());
    List<IncidentEvent> events = new ArrayList<>();
    if (!all.isEmpty()) {
      events.add(new IncidentEvent.Unsaved(all, List.of()));
    }
    for (var tail : dismissed.values()) {
      events.add(new IncidentEvent.Dismissed(Unfinished.UNSAVED, tail.subject()));
    }
    if (!folders.isEmpty()) {
      events.add(new IncidentEvent.WholeLogsSaved("", List.of(), folders(), Optional.empty()));
    }
    return events;
  }
}
