package dev.kafkarecovery.operation;

import java.util.Optional;

/**
 * What the operator has to answer before an operation is applied.
 *
 * @param asked false if the cluster does not change
 * @param words what has to be typed; empty if a plain yes is enough
 */
public record Consent(boolean asked, Optional<String> words) {
  public static final Consent NONE = new Consent(/* asked= */ false, Optional.empty());
  public static final Consent YES = new Consent(/* asked= */ true, Optional.empty());

  public static Consent typed(String words) {
    return new Consent(/* asked= */ true, Optional.of(words));
  }
}
