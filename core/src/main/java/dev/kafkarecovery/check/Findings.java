package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The result of a check: what keeps applications from working, and what is left to do.
 *
 * @param all in the order in which the repairs are safe
 * @param openTransactions also those that are no finding
 * @param optionalRecords salvaged records that are restored only if the operator chooses them
 * @param limits what this user cannot check, or what was too much to check
 * @param searched where elections by others were looked for
 */
public record Findings(
    ClusterHealth health,
    IncidentHistory incident,
    List<Finding<?>> all,
    OfflineBrokers offline,
    List<BlockingTransaction> openTransactions,
    long optionalRecords,
    List<String> limits,
    List<ElectionTraces.Searched> searched) {
  public RepairHistory history() {
    return incident.repairs();
  }

  /**
   * The report as of this check; empty if the journals have no incident, or only an earlier one
   * that has left no flawed replica.
   */
  public Optional<IncidentReport> report() {
    boolean anyFlawed = !incident.observations().hints().flawed().all().isEmpty();
    if (incident.continuedBy(health.cluster()).isEmpty() && !anyFlawed) {
      return Optional.empty();
    }
    return incident.report().map(report -> report.checked(asCheck()));
  }

  public RepairHistory.LastCheck asCheck() {
    return new RepairHistory.LastCheck(health.cluster().takenAt(), summaries());
  }

  public <E> Optional<Finding<E>> get(FindingKind<E> kind) {
    return kind.in(all);
  }

  public boolean has(FindingKind<?> kind) {
    return get(kind).isPresent();
  }

  /** None if there is no such finding. */
  public <E> List<E> evidence(FindingKind<E> kind) {
    return get(kind).map(Finding::evidence).orElse(List.of());
  }

  /** None if there is no such finding. */
  public List<String> subjects(FindingKind<?> kind) {
    return get(kind).map(Finding::subjects).orElse(List.of());
  }

  public List<FindingSummary> summaries() {
    return all.stream().map(Finding::summary).toList();
  }

  /**
   * The same with only one of these kinds, and of it only one subject.
   *
   * @param subject empty for all
   */
  public <E> Findings only(
      FindingKind<E> kind, String subject, List<? extends FindingKind<?>> among) {
    List<Finding<?>> left = new ArrayList<>(all);
    left.removeIf(finding -> among.contains(finding.kind()));
    List<E> wanted = new ArrayList<>(evidence(kind));
    wanted.removeIf(affected -> !subject.isEmpty() && !subject.equals(kind.subjectOf(affected)));
    if (!wanted.isEmpty()) {
      left.add(new Finding<>(kind, wanted, get(kind).orElseThrow().step()));
    }
    return new Findings(
        health, incident, left, offline, openTransactions, optionalRecords, limits, searched);
  }

  /** What could not be read from this source. */
  public List<String> unread(UnreadSource.Source source) {
    return evidence(UnreadSource.UNKNOWN).stream()
        .filter(unread -> unread.source() == source)
        .map(UnreadSource::what)
        .toList();
  }

  public boolean anyUnread() {
    return !health.cluster().gaps().isEmpty() || has(UnreadSource.UNKNOWN);
  }

  /** Whether nothing blocks applications and nothing is unknown. */
  public boolean applicationsWork() {
    return none(Severity.BLOCKING) && none(Severity.UNKNOWN);
  }

  /** Whether nothing is left to do either. */
  public boolean finished() {
    return applicationsWork() && none(Severity.PENDING);
  }

  private boolean none(Severity severity) {
    return all.stream().noneMatch(finding -> finding.severity() == severity);
  }
}
