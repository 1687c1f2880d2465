package dev.kafkarecovery.check;

import dev.kafkarecovery.cluster.Gap;
import java.util.Optional;

/**
 * Something that a check could not read, so that other findings may be hidden.
 *
 * @param what a sentence; for a gap, its kind and subject; for a journal, the place in it
 */
public record Unread(Source source, String what) {
  public static final Kind<Unread> UNKNOWN =
      new Kind<>("UNKNOWN", Severity.UNKNOWN, Stage.UNREAD, Unread::what);

  /** Where it is missing. */
  public enum Source {
    /** One of the snapshot's gaps. */
    GAP,
    CHECK,
    JOURNAL
  }

  public static Unread of(Gap gap) {
    return new Unread(Source.GAP, (gap.kind() + " " + gap.subject()).strip());
  }

  /** The gap that {@link #of} gave this subject, as a journal has it. */
  public static Optional<Gap> gapOf(String subject) {
    String[] parts = subject.split(" ", 2);
    for (Gap.Kind kind : Gap.Kind.values()) {
      if (kind.name().equals(parts[0])) {
        return Optional.of(new Gap(kind, parts.length > 1 ? parts[1] : "", ""));
      }
    }
    return Optional.empty();
  }
}
