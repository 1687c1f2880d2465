package dev.kafkarecovery.startup.causes;

import dev.kafkarecovery.cluster.StartFault;

/**
 * A cause as a broker's log shows it.
 *
 * @param path empty if the line names none
 * @param line shortened and without secrets, so no decision may rest on it
 * @param retried the broker tries again after it
 */
public record LoggedFault(Cause cause, String path, String line, boolean retried) {
  public LoggedFault(Cause cause, String path, String line) {
    this(cause, path, line, /* retried= */ false);
  }

  public LoggedFault withPath(String other) {
    return new LoggedFault(cause, other, line, retried);
  }

  public StartFault shown() {
    return cause.fault(path).withLogLine(line);
  }
}
