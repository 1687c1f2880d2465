package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Access;
import dev.kafkarecovery.lab.LineSpeed;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * What makes an incident's small logs as costly to read as large ones.
 *
 * @param line the line to the node's shell; empty for a login without SSH
 * @param budget the bytes that the product verifies unasked; empty for its default
 * @param cautious the operator accepts an offer to verify even without a reason to expect damage
 */
record AdviceLimits(Optional<LineSpeed> line, Optional<Integer> budget, boolean cautious) {
  private static final List<LineSpeed> LINES =
      List.of(LineSpeed.of(40, 10), LineSpeed.of(100, 1), LineSpeed.of(200, 0.1));

  /** The largest budget covers some of a broker's logs, and the others none. */
  private static final List<Integer> BUDGETS = List.of(0, 4_000, 500_000);

  static AdviceLimits draw(SplittableRandom random, Access access) {
    Optional<LineSpeed> line = oneOf(random, 50, LINES).filter(any -> access != Access.LOG_DIRS);
    return new AdviceLimits(line, oneOf(random, 60, BUDGETS), random.nextBoolean());
  }

  private static <T> Optional<T> oneOf(SplittableRandom random, int percent, List<T> values) {
    T value = values.get(random.nextInt(values.size()));
    return random.nextInt(100) < percent ? Optional.of(value) : Optional.empty();
  }

  @Override
  public String toString() {
    return line.map(AdviceLimits::describe).orElse("no line")
        + budget.map(bytes -> ", budget " + bytes).orElse("")
        + (cautious ? ", cautious" : "");
  }

  private static String describe(LineSpeed speed) {
    return "line of %d ms and %d kB/s"
        .formatted(speed.roundTrip().toMillis(), speed.bytesPerSecond() / 1000);
  }
}
