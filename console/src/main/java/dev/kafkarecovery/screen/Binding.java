package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A key and what it does. The footer, the help and the keyboard all go by this.
 *
 * @param keys that do the same; the first one is shown
 * @param label for the footer; empty to leave it out there
 * @param help a clause for the help; empty to leave it out there
 * @param disabled why it does nothing now; empty if it does
 */
record Binding(
    List<Key> keys,
    String label,
    String help,
    Supplier<Optional<String>> disabled,
    Runnable action) {
  private static final Supplier<Optional<String>> ENABLED = Optional::empty;

  static Binding of(char key, String label, String help, Runnable action) {
    return of(Key.of(key), label, help, action);
  }

  /** A key that moves something; neither footer nor help name it by itself. */
  static Binding move(Key.Kind key, Runnable action) {
    return of(Key.of(key), "", "", action);
  }

  static Binding of(Key.Kind key, String label, String help, Runnable action) {
    return of(Key.of(key), label, help, action);
  }

  static Binding of(Key key, String label, String help, Runnable action) {
    return new Binding(List.of(key), label, help, ENABLED, action);
  }

  Binding or(Key... others) {
    List<Key> all = new java.util.ArrayList<>(keys);
    all.addAll(List.of(others));
    return new Binding(List.copyOf(all), label, help, disabled, action);
  }

  Binding labelled(String other) {
    return new Binding(keys, other, help, disabled, action);
  }

  Binding unless(Supplier<Optional<String>> reason) {
    return new Binding(keys, label, help, reason, action);
  }

  /** Such as {@code space}, {@code ^d} or {@code enter}. */
  String key() {
    return keys.get(0).shown();
  }
}
