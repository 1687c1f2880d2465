package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * When topics accepted {@code acks=all} writes again, by the journalled checks. A leader is not
 * enough for that: the ISR has to meet the minimum too.
 *
 * <p>A check shows a topic to be writable if it read everything, named all the partitions that
 * refuse writes, and named none of that topic. Any other check that does not name the topic says
 * nothing about it.
 */
public final class WriteAccess {
  /** The codes of the findings whose partitions refuse writes. */
  public static final Set<String> REFUSING =
      Set.of("OFFLINE", "INTERNAL_BELOW_MIN_ISR", "BELOW_MIN_ISR", "LEADERS_NOT_SERVING");

  /** The codes of the findings that may hide those. */
  public static final Set<String> HIDING = Set.of("UNKNOWN", "NO_CONTROLLER");

  /**
   * What the checks saw of a topic. With neither time, it is unknown.
   *
   * @param writableAt when it was first seen to accept writes, with no refusal since
   * @param refusedAt the last check that saw it refuse writes, if none saw it accept them since
   */
  public record Seen(Optional<Instant> writableAt, Optional<Instant> refusedAt) {}

  private record Check(Instant at, Set<String> refusing, boolean complete) {}

  private final IncidentReport report;
  private final List<Check> checks = new ArrayList<>();

  public WriteAccess(IncidentReport report) {
    this.report = report;
    for (RepairHistory.LastCheck check : report.checks()) {
      Set<String> refusing = new HashSet<>();
      boolean complete = true;
      for (FindingSummary finding : check.findings()) {
        if (REFUSING.contains(finding.kind())) {
          for (String subject : finding.subjects()) {
            TopicPartition.parse(subject).ifPresent(id -> refusing.add(id.topic()));
          }
          complete &= finding.subjects().size() >= finding.count();
        }
        complete &= !HIDING.contains(finding.kind());
      }
      checks.add(new Check(check.at(), refusing, complete));
    }
  }

  public Seen of(IncidentReport.Topic topic) {
    Optional<Instant> led = IncidentReport.ended(topic.latest());
    if (led.isEmpty()) {
      return new Seen(Optional.empty(), Optional.empty());
    }
    Instant offline = Instant.MIN;
    for (Outage outage : topic.latest()) {
      offline = later(offline, outage.offlineSince());
    }
    Optional<Instant> writable = Optional.empty();
    Optional<Instant> refused = Optional.empty();
    for (Check check : checks) {
      if (check.at().isBefore(offline)) {
        continue;
      }
      if (check.refusing().contains(topic.topic())) {
        writable = Optional.empty();
        refused = Optional.of(check.at()).filter(at -> !at.isBefore(led.get()));
      } else if (check.complete() && writable.isEmpty()) {
        writable = Optional.of(later(check.at(), led.get()));
        refused = Optional.empty();
      }
    }
    return new Seen(writable, refused);
  }

  /** When the last topic with an outage was seen to accept writes; empty if one was not. */
  public Optional<Instant> allWritableAt() {
    Optional<Instant> last = Optional.empty();
    for (IncidentReport.Topic topic : report.topics()) {
      if (topic.latest().stream().allMatch(outage -> outage.state() == Outage.State.DELETED)) {
        continue;
      }
      Optional<Instant> writable = of(topic).writableAt();
      if (writable.isEmpty()) {
        return Optional.empty();
      }
      last = Optional.of(later(last.orElse(Instant.MIN), writable.get()));
    }
    return last;
  }

  private static Instant later(Instant instant, Instant other) {
    return instant.isAfter(other) ? instant : other;
  }
}
