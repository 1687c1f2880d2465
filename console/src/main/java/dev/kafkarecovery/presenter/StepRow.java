package dev.kafkarecovery.presenter;

import dev.kafkarecovery.finding.Kind;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.Families;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.stream.Stream;

/**
 * A step after the elections, as a row of the main screen.
 *
 * @param key keeps the cursor on it while rows come and go
 * @param order lower comes first; see {@link #order(Kind)}
 * @param progress from 0 to 1 while it runs
 * @param ready whether the cursor should offer it as the next step
 * @param details what it means, then who is affected
 * @param review empty if there is nothing to review
 */
public record StepRow(
    String key,
    int order,
    String problem,
    String effect,
    String next,
    Role role,
    OptionalDouble progress,
    boolean ready,
    List<String> details,
    Optional<Runnable> review) {
  /** The place of a finding, with room for other steps before and after it. */
  static int order(Kind<?> kind) {
    return 10 * Families.kinds().indexOf(kind);
  }

  /** The same row while or after it is worked on, with a new first part of its details. */
  public StepRow showing(String state, OptionalDouble part, List<String> news) {
    return new StepRow(
        key,
        order,
        problem,
        effect,
        state,
        role,
        part,
        ready && part.isEmpty(),
        Stream.concat(news.stream(), details.stream()).toList(),
        review);
  }
}
