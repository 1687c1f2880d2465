package dev.kafkarecovery.cluster;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A broker that is registered, or that a replica list names.
 *
 * @param host empty where the broker is not registered
 * @param port 0 where the broker is not registered
 * @param rack empty where none is set
 * @param logDirs empty if unknown
 * @param unreachable set if the metadata lists it as live, but it did not answer from here
 * @param uptime set if it was seen to go down lately
 */
public record Broker(
    int id,
    String host,
    int port,
    String rack,
    State state,
    Optional<List<LogDirectory>> logDirs,
    Optional<Unreachable> unreachable,
    Optional<Uptime> uptime) {
  /**
   * The record of an unstable broker.
   *
   * @param since when it was first seen in its present state
   * @param drops how often it was seen to go down within {@link Uptimes#WINDOW}
   */
  public record Uptime(Instant since, int drops) {}

  /**
   * No answer came from the advertised address.
   *
   * @param leads the partitions of the requested topics whose leader it is in the metadata
   */
  public record Unreachable(String detail, List<TopicPartition> leads) {
    public Unreachable {
      leads = List.copyOf(leads);
    }
  }

  public Broker(int id, String host, int port, String rack, State state) {
    this(id, host, port, rack, state, Optional.empty(), Optional.empty(), Optional.empty());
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

  /** A node that the metadata does not list. */
  public static Broker unknown(int id) {
    return new Broker(id, "", 0, "", State.NOT_REGISTERED);
  }

  public boolean live() {
    return state == State.LIVE;
  }

  /** Live in the metadata, and it answered from here. */
  public boolean serving() {
    return live() && unreachable.isEmpty();
  }

  /** The advertised address as {@code host:port}. */
  public String address() {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  public Broker with(Unreachable why) {
    return new Broker(id, host, port, rack, state, logDirs, Optional.of(why), uptime);
  }

  Broker with(Uptime record) {
    return new Broker(id, host, port, rack, state, logDirs, unreachable, Optional.of(record));
  }

  /** Whether it may be recovering its logs, and no source is set up to show it. */
  public boolean needsProgressSource(Optional<BrokerRecovery> recovery) {
    return !live()
        && state() != State.NOT_REGISTERED
        && recovery
            .map(known -> known.timeLeft().isUnknown(Observed.Reason.NOT_REQUESTED))
            .orElse(true);
  }
}
