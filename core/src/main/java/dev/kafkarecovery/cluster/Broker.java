package dev.kafkarecovery.cluster;

import java.util.List;
import java.util.Optional;

/**
 * A broker that is registered, or that a replica list names.
 *
 * @param host empty where the broker is not registered
 * @param port 0 where the broker is not registered
 * @param rack empty where none is set
 * @param logDirs empty if unknown
 */
public record Broker(
    int id, String host, int port, String rack, State state, Optional<List<LogDirectory>> logDirs) {
  public Broker(int id, String host, int port, String rack, State state) {
    this(id, host, port, rack, state, Optional.empty());
  }

  /** What the controller says of a broker. */
  public enum State {
    /** Registered and unfenced. It may still not respond. */
    LIVE,
    /** Registered and fenced: stopped, starting, or cut off. */
    FENCED,
    NOT_REGISTERED,
    /** Fenced or not registered. Brokers before KIP-1073 do not say which. */
    NOT_LIVE
  }

  public boolean live() {
    return state == State.LIVE;
  }
}
