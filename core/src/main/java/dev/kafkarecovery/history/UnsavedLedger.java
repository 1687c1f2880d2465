package dev.kafkarecovery.history;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.repair.Unfinished;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The records on stopped brokers that were seen to be unsaved. They outlast their incident. */
public final class UnsavedLedger {
  private final Set<LogTail> open = new LinkedHashSet<>();

  /** By their ranges. */
  private final Map<LogTail, LogTail> dismissed = new LinkedHashMap<>();

  UnsavedLedger() {}

  void take(IncidentEvent event) {
    if (event instanceof IncidentEvent.Unsaved unsaved) {
      open.addAll(unsaved.found());
      unsaved.saved().forEach(open::remove);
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
    dismissed
        .values()
        .forEach(
            tail -> events.add(new IncidentEvent.Dismissed(Unfinished.UNSAVED, tail.subject())));
    return events;
  }
}
