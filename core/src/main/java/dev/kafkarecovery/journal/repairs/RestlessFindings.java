package dev.kafkarecovery.journal.repairs;

import dev.kafkarecovery.journal.repairs.RepairHistory.LastCheck;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Keeps findings that change all the time from filling the journal. On a busy cluster replicas
 * leave and join the ISR between any two checks, and a console checks every few seconds.
 */
public final class RestlessFindings {
  /** So many changes in a row are journalled at once. */
  private static final int BURST = 10;

  /** After a burst, the journalled findings are at most this much out of date. */
  private static final Duration PAUSE = Duration.ofMinutes(1);

  private RestlessFindings() {}

  /**
   * Whether a later check may journal these changed findings instead. A new set of kinds cannot
   * wait, and neither can a change from or to no findings.
   *
   * @param journalled oldest first
   * @param lastEvent when the incident last had an event other than a check
   */
  public static boolean canWait(LastCheck check, List<LastCheck> journalled, Instant lastEvent) {
    if (journalled.size() < BURST) {
      return false;
    }
    List<LastCheck> burst = journalled.subList(journalled.size() - BURST, journalled.size());
    LastCheck last = burst.get(BURST - 1);
    boolean restless = burst.get(0).at().isAfter(check.at().minus(PAUSE.multipliedBy(2L * BURST)));
    boolean fresh = last.at().isAfter(lastEvent) && last.at().isAfter(check.at().minus(PAUSE));
    boolean allClear = last.findings().isEmpty() || check.findings().isEmpty();
    return restless
        && fresh
        && !allClear
        && burst.stream().anyMatch(earlier -> kinds(earlier).equals(kinds(check)));
  }

  private static Set<String> kinds(LastCheck check) {
    Set<String> kinds = new HashSet<>();
    check.findings().forEach(finding -> kinds.add(finding.kind()));
    return kinds;
  }
}
