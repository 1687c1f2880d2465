package dev.kafkarecovery.journal;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.ElectionTraces;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The brokers that the operator declared lost, and the disks that were supplied. */
public final class Declarations {
  /**
   * A broker that was declared lost.
   *
   * @param by {@code user@host}
   * @param holds false once the broker has served again, or the incident has rested for a day
   */
  public record Lost(int broker, Instant at, String by, boolean holds) {
    Lost ended() {
      return new Lost(broker, at, by, /* holds= */ false);
    }
  }

  /** A log directory of a stopped broker. */
  public record Disk(int broker, String directory, Instant at) {}

  private final Map<Integer, Lost> lost = new TreeMap<>();
  private final Map<String, Disk> disks = new TreeMap<>();

  Declarations() {}

  void take(IncidentEvent event, Instant at, String by) {
    if (event instanceof IncidentEvent.Declared declared) {
      if (declared.lost()) {
        lost.put(declared.broker(), new Lost(declared.broker(), at, by, /* holds= */ true));
      } else {
        lost.remove(declared.broker());
      }
    } else if (event instanceof IncidentEvent.DiskSupplied disk) {
      if (disk.replaces().orElse(false)) {
        disks.values().removeIf(earlier -> earlier.broker() == disk.broker());
      }
      disks.put(disk.directory(), new Disk(disk.broker(), disk.directory(), at));
    } else if (event instanceof IncidentEvent.InSyncSince since) {
      end(since.broker());
    } else if (event instanceof IncidentEvent.BrokerSeen seen && seen.change().serving()) {
      int broker = seen.change().broker();
      lost.computeIfPresent(
          broker,
          (id, declaration) ->
              declaration.at().isAfter(seen.change().at()) ? declaration : declaration.ended());
      disks.values().removeIf(disk -> disk.broker() == broker);
    }
  }

  /** What was decided before this time is no longer resumed. */
  void end(Instant before) {
    lost.replaceAll((id, declared) -> declared.at().isAfter(before) ? declared : declared.ended());
    disks.values().removeIf(disk -> !disk.at().isAfter(before));
  }

  /** What was decided before this time belongs to an earlier incident. */
  void forget(Instant before) {
    end(before);
    lost.values().removeIf(declared -> !declared.at().isAfter(before));
  }

  /** Every declaration of the incident, by broker. */
  public List<Lost> all() {
    return List.copyOf(lost.values());
  }

  /** Returns the declarations that count now. That of a broker which is starting is suspended. */
  public List<Lost> holding(ClusterSnapshot now, Map<Integer, BrokerRecovery> nodes) {
    Set<Integer> starting = BrokerRecovery.startingSoundly(nodes);
    return unended(now).stream().filter(declared -> !starting.contains(declared.broker())).toList();
  }

  /** Returns the brokers of {@link #holding}. */
  public Set<Integer> lostBrokers(ClusterSnapshot now, Map<Integer, BrokerRecovery> nodes) {
    Set<Integer> brokers = new TreeSet<>();
    holding(now, nodes).forEach(declared -> brokers.add(declared.broker()));
    return brokers;
  }

  /**
   * Returns the declarations whose brokers were not seen to serve since, suspended ones included.
   */
  public List<Lost> unended(ClusterSnapshot now) {
    return all().stream()
        .filter(declared ->
            declared.holds() && now.broker(declared.broker()).filter(now::responds).isEmpty())
        .toList();
  }

  /** The brokers that are declared lost or have a disk. */
  Set<Integer> brokers() {
    Set<Integer> brokers = new TreeSet<>();
    lost.values().stream().filter(Lost::holds).forEach(declared -> brokers.add(declared.broker()));
    disks.values().forEach(disk -> brokers.add(disk.broker()));
    return brokers;
  }

  void end(int broker) {
    lost.computeIfPresent(broker, (id, declared) -> declared.ended());
    disks.values().removeIf(disk -> disk.broker() == broker);
  }

  /** Ends the declarations from before an election for which their brokers were in sync. */
  void overtakenBy(ElectionTraces.Elected election) {
    Instant latest = election.at().map(ElectionTraces.Time::latest).orElse(Instant.MAX);
    for (int broker : election.lastInSync()) {
      lost.computeIfPresent(
          broker, (id, declared) -> declared.at().isBefore(latest) ? declared.ended() : declared);
    }
  }

  /** The disks of brokers that are not live. */
  public List<Disk> disks(ClusterSnapshot now) {
    return disks.values().stream()
        .filter(disk -> now.broker(disk.broker()).filter(Broker::live).isEmpty())
        .toList();
  }
}
