package dev.kafkarecovery.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * A kind of finding. Each is a constant of its family.
 *
 * @param <E> its evidence, of which there is one for each thing that is affected
 * @param code its name in JSON and journals, which must not change
 * @param subject names the partition, group or other thing
 * @param amount what a piece of evidence counts as; empty to count the subjects
 */
public record FindingKind<E>(
    String code,
    Severity severity,
    Stage stage,
    Function<E, ?> subject,
    Optional<ToLongFunction<E>> amount) {
  public FindingKind(String code, Severity severity, Stage stage, Function<E, ?> subject) {
    this(code, severity, stage, subject, Optional.empty());
  }

  public String subjectOf(E evidence) {
    return String.valueOf(subject.apply(evidence));
  }

  /** The finding of this kind among these. */
  @SuppressWarnings("unchecked") // A finding has the evidence of its kind.
  public Optional<Finding<E>> in(List<? extends Finding<?>> findings) {
    for (Finding<?> finding : findings) {
      if (finding.kind().code().equals(code)) {
        return Optional.of((Finding<E>) finding);
      }
    }
    return Optional.empty();
  }

  @Override
  public String toString() {
    return code;
  }
}
