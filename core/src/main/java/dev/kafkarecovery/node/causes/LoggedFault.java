package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.StartFault;

/**
 * A cause as a broker's log shows it.
 *
 * @param path empty if the line names none
 * @param line shortened and without secrets, so no decision may rest on it
 */
public record LoggedFault(Cause cause, String path, String line, Cause.Weight weight) {
  public boolean retried() {
    return weight == Cause.Weight.RETRIED;
  }

  public LoggedFault withPath(String other) {
    return new LoggedFault(cause, other, line, weight);
  }

  public StartFault shown() {
    return cause.fault(path).withLogLine(line);
  }
}
