package dev.kafkarecovery.node.progress;

/**
 * An option has a value that cannot be used. The message names the option and what to write, and
 * holds no secret.
 */
public final class InvalidOptionException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final String problem;

  /**
   * @param option as the operator writes it, such as {@code --jmx}
   */
  public InvalidOptionException(String option, String problem) {
    super(option + ": " + problem);
    this.problem = problem;
  }

  /** The message without the option. */
  public String problem() {
    return problem;
  }
}
