package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.plan.Divergence;
import dev.kafkarecovery.salvage.topics.TopicKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * What the operator has said about applications: the kinds of topics, and the steps that are done.
 */
public final class ApplicationLedger {
  private final Map<String, TopicKind> corrections = new TreeMap<>();
  private final Set<String> done = new HashSet<>();
  private final Map<TopicPartition, Integer> epochs = new HashMap<>();

  ApplicationLedger() {}

  void take(IncidentEvent event) {
    if (event instanceof IncidentEvent.Classified classified) {
      corrections.put(classified.topic(), classified.kind());
    } else if (event instanceof IncidentEvent.Dismissed dismissed
        && dismissed.work() == Unfinished.APPLICATIONS) {
      done.add(dismissed.subject());
    } else if (event instanceof IncidentEvent.Repairs repair
        && repair.event() instanceof RepairEvent.Diverged diverged) {
      Divergence divergence = diverged.divergence();
      Integer known = epochs.get(divergence.id());
      if (!divergence.branches().isEmpty() && (known == null || known < divergence.epoch())) {
        epochs.put(divergence.id(), divergence.epoch());
        lostRecords();
      }
    }
  }

  /** Which applications a topic matters to is not journalled, so each is looked at again. */
  void lostRecords() {
    done.clear();
  }

  /** The events that give the same corrections. */
  List<IncidentEvent> events() {
    List<IncidentEvent> events = new ArrayList<>();
    corrections.forEach((topic, kind) -> events.add(new IncidentEvent.Classified(topic, kind)));
    return events;
  }

  /** By topic. */
  public Map<String, TopicKind> corrections() {
    return Collections.unmodifiableMap(corrections);
  }

  /** Whether these steps were marked as done since the last election that lost records. */
  public boolean done(String subject) {
    return done.contains(subject);
  }
}
