package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Nothing can be learned from a cluster, or nothing sent. The message is a sentence, no secrets.
 */
public final class ClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The kind of failure. */
  public enum Kind {
    /** The client properties cannot be used; nothing was sent. */
    CONFIGURATION,
    /** No broker could be reached, or it speaks something else. */
    CONNECTION,
    /** The login was refused, or a right is missing. */
    AUTHORIZATION
  }

  /**
   * An address that was asked in vain.
   *
   * @param detail a clause without secrets
   */
  public record Attempt(String address, Result result, String detail) {}

  /** What became of an attempt. */
  public enum Result {
    /** The host answered that nothing listens on the port. */
    REFUSED,
    /** No connection came about, and it may be for another reason. */
    NO_CONNECTION,
    NO_RESPONSE,
    LOGIN_REJECTED,
    FAILED
  }

  private final Kind kind;
  private final transient List<Attempt> attempts;

  public ClusterException(Kind kind, String message) {
    super(message);
    this.kind = kind;
    attempts = List.of();
  }

  /** When no broker answers. */
  public ClusterException(Kind kind, List<Attempt> attempts) {
    super(
        attempts.stream()
            .map(attempt -> attempt.address() + ": " + attempt.detail())
            .collect(Collectors.joining("; ", "no broker could be reached: ", "")));
    this.kind = kind;
    this.attempts = List.copyOf(attempts);
  }

  public ClusterException(Kind kind, String message, Throwable cause) {
    super(message, cause);
    this.kind = kind;
    attempts = List.of();
  }

  /** Empty unless the failure is that no broker answers. */
  public List<Attempt> attempts() {
    return attempts;
  }

  public Kind kind() {
    return kind;
  }

  /** Whether an address merely took too long, as it does on an overloaded machine. */
  public boolean onlySilence() {
    boolean anySilent = false;
    for (Attempt attempt : attempts) {
      if (attempt.result() == Result.LOGIN_REJECTED || attempt.result() == Result.FAILED) {
        return false;
      }
      anySilent |= attempt.result() == Result.NO_RESPONSE;
    }
    return anySilent;
  }
}
