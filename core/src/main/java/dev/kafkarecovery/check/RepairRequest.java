package dev.kafkarecovery.check;

import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** What the operator, or a next step, asks a repair to do. No topics or groups means all. */
public interface RepairRequest {
  /**
   * The arguments of {@code kafka-repair}.
   *
   * @param fixed the subcommand and the options that need no quoting
   * @param option is repeated for each of the names, which are users' text
   */
  record Arguments(String fixed, String option, Set<String> names) {
    public Arguments(String fixed) {
      this(fixed, "", Set.of());
    }
  }

  /** Works out the changes. Changes nothing. */
  Repair propose(RepairInput input) throws InterruptedException;

  Arguments arguments();

  /**
   * The form of this request that a script may run unread. Empty if it rests on something that only
   * the operator can confirm or decide.
   */
  Optional<RepairRequest> unattended();

  /** Whether something could not be read, so that its repair may miss some of its work. */
  default boolean mayMissWork(Findings findings) {
    return findings.anyUnread();
  }

  /** Whether its review needs a check that has watched the followers. */
  default boolean needsWatchedFollowers() {
    return false;
  }

  /**
   * What the console reviews for one finding, if the repair covers several.
   *
   * @param subject a group or a transactional ID; empty for all
   */
  default Findings narrowed(Findings findings, FindingKind<?> kind, String subject) {
    return findings;
  }

  /** Selects these names, or all if there are none. */
  static Predicate<String> among(Set<String> names) {
    return name -> names.isEmpty() || names.contains(name);
  }
}
