package dev.kafkarecovery.host;

/**
 * A host cannot be reached, which says nothing about its files. It is unchecked, so that no reader
 * takes it for a damaged log.
 */
public final class HostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean portClosed;

  /**
   * @param clause the cause, and what to do about it
   */
  public HostException(String clause) {
    this(clause, /* portClosed= */ false);
  }

  HostException(String clause, boolean portClosed) {
    super(clause);
    this.portClosed = portClosed;
  }

  /** Whether a shell was obtained, and the port that it was to connect to refused. */
  boolean portClosed() {
    return portClosed;
  }
}
