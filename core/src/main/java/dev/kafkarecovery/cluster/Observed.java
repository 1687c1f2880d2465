package dev.kafkarecovery.cluster;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * A value that was read, or why it is unknown. What is unknown is never a number.
 *
 * @param <T> the type of the value
 */
public sealed interface Observed<T> {
  /** The value was read. */
  record Known<T>(T value) implements Observed<T> {
    /** Written out because the generated methods delay the first election. */
    @Override
    public boolean equals(Object other) {
      return other instanceof Known<?> that && Objects.equals(value, that.value);
    }

    @Override
    public int hashCode() {
      return Objects.hashCode(value);
    }
  }

  /**
   * The value could not be read.
   *
   * @param detail what the other side or the network said, such as {@code no answer within 5 s};
   *     may be empty, holds no secret
   */
  record Unknown<T>(Reason reason, String detail) implements Observed<T> {}

  /** Why a value is unknown. */
  enum Reason {
    NOT_REQUESTED,
    /** The broker accepts connections and gave no answer in time. */
    NOT_RESPONDING,
    UNREACHABLE,
    /** The broker is fenced, or not registered. */
    NOT_LIVE,
    /** The broker has not loaded this log yet. */
    RECOVERING,
    LOG_DIR_OFFLINE,
    /** The broker has no replica of this partition, or one of an earlier topic of that name. */
    NO_REPLICA,
    /** The log is in none of the supplied log directories, and the broker may have others. */
    NOT_SUPPLIED,
    NOT_AUTHORIZED,
    /** The broker does not know the request. */
    UNSUPPORTED,
    FAILED
  }

  static <T> Observed<T> known(T value) {
    return new Known<>(value);
  }

  static <T> Observed<T> unknown(Reason reason, String detail) {
    return new Unknown<>(reason, detail);
  }

  default boolean isKnown() {
    return this instanceof Known;
  }

  /** The value, or empty if it is unknown. */
  default Optional<T> asOptional() {
    return this instanceof Known<T> known ? Optional.of(known.value()) : Optional.empty();
  }

  /** Why it is unknown, or empty if it is known. */
  default Optional<Unknown<T>> why() {
    return this instanceof Unknown<T> unknown ? Optional.of(unknown) : Optional.empty();
  }

  default boolean isUnknown(Reason reason) {
    return this instanceof Unknown<T> unknown && unknown.reason() == reason;
  }

  default <R> Observed<R> map(Function<? super T, ? extends R> change) {
    return flatMap(value -> known(change.apply(value)));
  }

  default <R> Observed<R> flatMap(Function<? super T, Observed<R>> change) {
    if (this instanceof Known<T> known) {
      return change.apply(known.value());
    }
    Unknown<T> unknown = (Unknown<T>) this;
    return new Unknown<>(unknown.reason(), unknown.detail());
  }
}
