package dev.kafkarecovery.cluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** When brokers were seen to go down and to come back. Not thread-safe. */
public final class Uptimes {
  /** A broker that went down within this time is unstable. */
  public static final Duration WINDOW = Duration.ofMinutes(30);

  private static final int MOST_CHANGES = 100;

  /** A broker was first seen in this state. One that does not respond is not serving. */
  public record Change(int broker, boolean serving, Instant at) {}

  private final Map<Integer, List<Change>> brokers = new TreeMap<>();

  /** Gives whether that is news. */
  public boolean take(Change change) {
    List<Change> changes = brokers.computeIfAbsent(change.broker(), any -> new ArrayList<>());
    if (last(change.broker())
        .filter(last -> last.serving() == change.serving() || last.at().isAfter(change.at()))
        .isPresent()) {
      return false;
    }
    changes.add(change);
    if (changes.size() > MOST_CHANGES) {
      changes.remove(0);
    }
    return true;
  }

  private Optional<Change> last(int broker) {
    List<Change> changes = brokers.getOrDefault(broker, List.of());
    return changes.isEmpty() ? Optional.empty() : Optional.of(changes.get(changes.size() - 1));
  }

  /** When it was last seen. */
  public boolean serving(int broker) {
    return last(broker).filter(Change::serving).isPresent();
  }

  /** Returns when a broker was last seen to come back; {@link Instant#MIN} if it never was. */
  public Instant lastReturn(int broker) {
    return brokers.getOrDefault(broker, List.of()).stream()
        .skip(1)
        .filter(Change::serving)
        .map(Change::at)
        .reduce(Instant.MIN, (earlier, later) -> later);
  }

  public boolean allServing() {
    return brokers.keySet().stream().flatMap(id -> last(id).stream()).allMatch(Change::serving);
  }

  /** By broker, and then by time. The first sighting of a broker is no change. */
  public List<Change> changesAfter(Instant time) {
    return brokers.values().stream()
        .flatMap(changes -> changes.stream().skip(1))
        .filter(change -> change.at().isAfter(time))
        .toList();
  }

  /**
   * Takes in a snapshot, and gives it with each broker's {@link Broker.Uptime}.
   *
   * @param news takes the brokers whose state has changed
   */
  public ClusterSnapshot withDowntimes(ClusterSnapshot snapshot, Consumer<Change> news) {
    if (snapshot.bootstrapOnly()) {
      // That is a fault of the way to the brokers.
      return snapshot;
    }
    List<Broker> described = new ArrayList<>();
    for (Broker broker : snapshot.brokers()) {
      Change now = new Change(broker.id(), snapshot.responds(broker), snapshot.takenAt());
      if (take(now)) {
        news.accept(now);
      }
      Instant recent = snapshot.takenAt().minus(WINDOW);
      int drops =
          (int)
              brokers.getOrDefault(broker.id(), List.of()).stream()
                  .skip(1)
                  .filter(change -> !change.serving() && change.at().isAfter(recent))
                  .count();
      described.add(
          drops == 0
              ? broker
              : broker.with(new Broker.Uptime(last(broker.id()).orElseThrow().at(), drops)));
    }
    return snapshot.withBrokers(described);
  }
}
