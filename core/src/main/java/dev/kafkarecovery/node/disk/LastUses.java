package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.DiskProofs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Whether stopped brokers last ran on their log directories, by this run's readings and by the
 * journals.
 */
final class LastUses {
  /** One state of a directory: a start on it, or another volume at its path, gives another. */
  private record Volume(int broker, String directory, long servedAtSecond) {
    static Volume of(DirectoryLogs disk) {
      return new Volume(disk.broker(), disk.key(), disk.servedAtSecond());
    }
  }

  /** The directories that nobody named, by {@link DirectoryLogs#key}. */
  private final Set<String> guessed = ConcurrentHashMap.newKeySet();

  private final Map<Volume, LastUse> known = new ConcurrentHashMap<>();
  private final DiskProofs proofs = new DiskProofs();

  private final IntPredicate configured;

  /**
   * @param configured whether a broker's configuration lists the directories that are read of it
   */
  LastUses(IntPredicate configured) {
    this.configured = configured;
  }

  DiskProofs proofs() {
    return proofs;
  }

  void found(DirectoryLogs disk, boolean named) {
    if (named) {
      guessed.remove(disk.key());
    } else {
      guessed.add(disk.key());
    }
  }

  void forget(int broker) {
    known.keySet().removeIf(volume -> volume.broker() == broker);
  }

  boolean guessed(DirectoryLogs disk) {
    return guessed.contains(disk.key());
  }

  /** Judges a broker's directories. The evidence ends with an election, so the results are kept. */
  void update(StoppedBroker broker, Function<DirectoryLogs, LastOutage> outage) {
    List<DirectoryLogs> behind = new ArrayList<>();
    for (DirectoryLogs disk : broker.disks()) {
      LastOutage last = outage.apply(disk);
      if (LastUse.of(disk, last) == LastUse.BEHIND) {
        behind.add(disk);
      } else {
        update(disk, last);
      }
    }
    // A confirmation ends with its outage, and must not leave a doubt about a sibling behind.
    if (!anyConfirmed(broker)) {
      behind.forEach(disk -> update(disk, outage.apply(disk)));
    }
  }

  private boolean anyConfirmed(StoppedBroker broker) {
    return broker.disks().stream().anyMatch(disk -> of(disk) == LastUse.CONFIRMED);
  }

  private void update(DirectoryLogs disk, LastOutage outage) {
    Volume volume = Volume.of(disk);
    if (known.get(volume) == LastUse.CONFIRMED) {
      return;
    }
    List<DiskProof.Offline> outages = outage.offline();
    LastUse now = LastUse.of(disk, outage);
    if (now != LastUse.CONFIRMED
        && !outages.isEmpty()
        && earlier(disk).stream().anyMatch(proof -> proof.confirms(outages))) {
      known.put(volume, LastUse.CONFIRMED);
    } else if (isNews(now, disk) && known.put(volume, now) != now) {
      boolean current = now == LastUse.CONFIRMED;
      proofs.add(
          new DiskProof(
              disk.broker(),
              disk.key(),
              disk.servedAtSecond(),
              current,
              now == LastUse.SUSPECT,
              current ? outages : List.of()));
    }
  }

  /** Elections remove evidence, so weaker evidence against a directory replaces no stronger one. */
  private boolean isNews(LastUse now, DirectoryLogs disk) {
    return now != LastUse.UNKNOWN && !(now == LastUse.SUSPECT && of(disk) == LastUse.OUTDATED);
  }

  List<DirectoryLogs> oldCopies(int id, StoppedBroker broker) {
    return LastUse.oldCopies(broker, this::of, disk -> !guessed(disk), () -> configured.test(id));
  }

  /** Returns the directories that nobody named, unless one of the broker's is confirmed. */
  List<DirectoryLogs> unconfirmed(StoppedBroker broker) {
    return anyConfirmed(broker)
        ? List.of()
        : broker.disks().stream().filter(this::guessed).toList();
  }

  private LastUse of(DirectoryLogs disk) {
    LastUse seen = known.get(Volume.of(disk));
    if (seen != null) {
      return seen;
    }
    List<DiskProof> earlier = earlier(disk);
    if (earlier.isEmpty() || earlier.get(earlier.size() - 1).current()) {
      return LastUse.UNKNOWN;
    }
    if (!disk.closedCleanly()) {
      return LastUse.BEHIND;
    }
    return earlier.get(earlier.size() - 1).onlySuspect() ? LastUse.SUSPECT : LastUse.OUTDATED;
  }

  /** The journalled proofs about this state of the directory, oldest first. */
  private List<DiskProof> earlier(DirectoryLogs disk) {
    Volume volume = Volume.of(disk);
    return proofs.earlier(disk.clusterId()).stream()
        .filter(
            proof ->
                volume.equals(
                    new Volume(proof.broker(), proof.directory(), proof.servedAtSecond())))
        .toList();
  }
}
