package dev.kafkarecovery.host;

/**
 * A host cannot be reached, which says nothing about its files. It is unchecked, so that no reader
 * takes it for a damaged log.
 */
public final class HostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The failures that a caller treats differently. */
  enum Kind {
    /** A shell was obtained, and the port that it was to connect to refused. */
    PORT_CLOSED,
    /** The server closed the connection during the login, as an overloaded one does. */
    LOGIN_DROPPED,
    /** A command failed, and gave no reason. */
    SILENT,
    OTHER
  }

  private final Kind kind;

  /**
   * @param clause the cause, and what to do about it
   */
  public HostException(String clause) {
    this(clause, Kind.OTHER);
  }

  HostException(String clause, Kind kind) {
    super(clause);
    this.kind = kind;
  }

  /** Nothing listens on the port. */
  public static HostException refused(String clause) {
    return new HostException(clause, Kind.PORT_CLOSED);
  }

  Kind kind() {
    return kind;
  }

  /** Whether a command failed without giving a reason. */
  public boolean silent() {
    return kind == Kind.SILENT;
  }
}
