package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The steps that an operator took. A step that comes again with nothing changed fails the test. */
final class TakenSteps {
  private static final int MOST_STEPS = 20;

  private final Lab lab;
  private final List<String> names = new ArrayList<>();
  private final Set<String> states = new HashSet<>();

  TakenSteps(Lab lab) {
    this.lab = lab;
  }

  /** Notes a step before it is taken, with the text that tells it from others of its name. */
  void add(String name, String text) {
    List<Integer> running = lab.brokerIds().stream().filter(lab::isRunning).toList();
    if (!states.add(name + text + running)) {
      throw new AssertionError(
          "After %s, %s repeats with nothing changed: %s".formatted(names, name, text));
    }
    names.add(name);
    assertThat(names).as("the steps do not end").hasSizeLessThanOrEqualTo(MOST_STEPS);
  }

  List<String> names() {
    return List.copyOf(names);
  }
}
