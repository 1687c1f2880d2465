package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Key;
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
 * @param changes whether it leads to a change, which a read-only console refuses
 * @param minor whether the footer shows it only where there is room to spare
 */
public record Binding(
    List<Key> keys,
    String label,
    String help,
    Supplier<Optional<String>> disabled,
    boolean changes,
    boolean minor,
    Runnable action) {
  private static final Supplier<Optional<String>> ENABLED = Optional::empty;

  public static Binding of(char key, String label, String help, Runnable action) {
    return of(Key.of(key), label, help, action);
  }

  /** A key that moves something; neither footer nor help name it by itself. */
  public static Binding move(Key.Kind key, Runnable action) {
    return of(Key.of(key), "", "", action);
  }

  public static Binding of(Key.Kind key, String label, String help, Runnable action) {
    return of(Key.of(key), label, help, action);
  }

  public static Binding of(Key key, String label, String help, Runnable action) {
    return new Binding(
        List.of(key), label, help, ENABLED, /* changes= */ false, /* minor= */ false, action);
  }

  public Binding or(Key... others) {
    List<Key> all = new java.util.ArrayList<>(keys);
    all.addAll(List.of(others));
    return new Binding(List.copyOf(all), label, help, disabled, changes, minor, action);
  }

  public Binding labelled(String other) {
    return new Binding(keys, other, help, disabled, changes, minor, action);
  }

  public Binding unless(Supplier<Optional<String>> reason) {
    return new Binding(keys, label, help, reason, changes, minor, action);
  }

  public Binding changing() {
    return new Binding(keys, label, help, disabled, /* changes= */ true, minor, action);
  }

  public Binding ifRoom() {
    return new Binding(keys, label, help, disabled, changes, /* minor= */ true, action);
  }

  /** Such as {@code space}, {@code ^d} or {@code enter}. */
  public String key() {
    return keys.get(0).shown();
  }
}
