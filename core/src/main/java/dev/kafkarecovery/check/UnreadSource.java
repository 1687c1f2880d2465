package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.MissingEvidence;
import java.util.Optional;

/**
 * Something that a check could not read, so that other findings may be hidden.
 *
 * @param what a sentence; for a gap, its kind and subject; for a journal, the place in it
 */
public record UnreadSource(Source source, String what) {
  public static final FindingKind<UnreadSource> UNKNOWN =
      new FindingKind<>("UNKNOWN", Severity.UNKNOWN, Stage.UNREAD, UnreadSource::what);

  /** Where it is missing. */
  public enum Source {
    /** One of the snapshot's gaps. */
    GAP,
    CHECK,
    JOURNAL
  }

  public static UnreadSource of(MissingEvidence gap) {
    return new UnreadSource(Source.GAP, (gap.kind() + " " + gap.subject()).strip());
  }

  /** The gap that {@link #of} gave this subject, as a journal has it. */
  public static Optional<MissingEvidence> gapOf(String subject) {
    String[] parts = subject.split(" ", 2);
    for (MissingEvidence.Kind kind : MissingEvidence.Kind.values()) {
      if (kind.name().equals(parts[0])) {
        return Optional.of(new MissingEvidence(kind, parts.length > 1 ? parts[1] : "", ""));
      }
    }
    return Optional.empty();
  }
}
