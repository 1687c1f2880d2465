package dev.kafkarecovery.check;

import dev.kafkarecovery.journal.repairs.FindingSummary;
import java.util.List;

/**
 * One row of a check: what is wrong, the evidence for it, and what to do next.
 *
 * @param evidence never empty
 */
public record Finding<E>(FindingKind<E> kind, List<E> evidence, FindingStep step) {
  public Severity severity() {
    return kind.severity();
  }

  /** Whether the recovery is finished without its step. */
  public boolean optional() {
    return severity() == Severity.NOTICE;
  }

  /** Whether it can hide commits that need a rewind, so that it comes first even if it waits. */
  public boolean precedesRewinds() {
    return kind.stage() == Stage.INTERNAL_TOPICS || kind.stage() == Stage.COORDINATORS;
  }

  /** Whether its step is due once those before it are taken. */
  public boolean due() {
    return !optional() && (!step.waits() || precedesRewinds());
  }

  public boolean is(FindingKind<?> other) {
    return kind.equals(other);
  }

  public List<String> subjects() {
    return evidence.stream().map(kind::subjectOf).distinct().toList();
  }

  public FindingSummary summary() {
    return new FindingSummary(kind.code(), count(), subjects());
  }

  /** It names no subject, so that a screen can ask for it in every frame. */
  public long count() {
    return kind.amount().isPresent()
        ? evidence.stream().mapToLong(kind.amount().get()).sum()
        : evidence.stream().map(kind.subject()).distinct().count();
  }
}
