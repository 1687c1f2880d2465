package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.DiskProof;
import dev.kafkarecovery.cluster.DiskProofs;
import dev.kafkarecovery.cluster.KnownFlaws;
import dev.kafkarecovery.cluster.ReplacedLeader;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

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
  private final Supplier<String> answered;

  /**
   * @param configured whether a broker's configuration lists the directories that are read of it
   * @param answered the ID of the cluster, for a directory that is read without its own
   */
  LastUses(IntPredicate configured, Supplier<String> answered) {
    this.answered = answered;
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
    IdentityHashMap<DirectoryLogs, LastUse> uses = new IdentityHashMap<>();
    broker.disks().forEach(disk -> uses.put(disk, judge(disk, outage.apply(disk))));
    boolean anyConfirmed = uses.containsValue(LastUse.CONFIRMED);
    for (DirectoryLogs disk : broker.disks()) {
      LastUse now = Objects.requireNonNull(uses.get(disk));
      // A confirmation ends with its outage, and must not leave a doubt about a sibling behind.
      boolean outweighed = now == LastUse.BEHIND && anyConfirmed;
      if (!outweighed && isNews(now, disk) && known.put(Volume.of(disk), now) != now) {
        journal(disk, now, outage.apply(disk));
      }
    }
  }

  /** Judges a directory by this outage, unless it was confirmed before the first elections. */
  LastUse judge(DirectoryLogs disk, LastOutage outage) {
    boolean confirmed =
        known.get(Volume.of(disk)) == LastUse.CONFIRMED || confirmedEarlier(disk, outage);
    return confirmed ? LastUse.CONFIRMED : LastUse.of(disk, outage);
  }

  private boolean confirmedEarlier(DirectoryLogs disk, LastOutage outage) {
    return !outage.offline().isEmpty()
        && earlier(disk).stream().anyMatch(proof -> proof.confirms(outage.offline()));
  }

  private void journal(DirectoryLogs disk, LastUse use, LastOutage outage) {
    if (!confirmedEarlier(disk, outage)) {
      boolean current = use == LastUse.CONFIRMED;
      proofs
          .directories()
          .add(
              new DiskProof(
                  disk.broker(),
                  disk.key(),
                  disk.servedAtSecond(),
                  current,
                  use == LastUse.SUSPECT,
                  current ? outage.offline() : List.of()));
    }
  }

  /** Judges a broker's directories by the leaders that elections have replaced. */
  void testAgainst(StoppedBroker broker, List<ReplacedLeader> leaders) {
    update(
        broker,
        disk ->
            LastOutage.before(
                leaders, disk, () -> guessed(disk) || configured.test(disk.broker())));
  }

  /** Returns what the journals know of the replicas in a broker's cluster. */
  KnownFlaws flaws(StoppedBroker broker) {
    return broker.disks().isEmpty()
        ? KnownFlaws.NONE
        : proofs.flaws(clusterId(broker.disks().get(0)));
  }

  private String clusterId(DirectoryLogs disk) {
    return disk.clusterId().isEmpty() ? answered.get() : disk.clusterId();
  }

  /** Takes over what is confirmed there, for another view of the same directories. */
  void inheritConfirmations(LastUses other) {
    proofs.recallFlawsFrom(other.proofs::flaws);
    proofs
        .directories()
        .recallFrom(
            id -> other.proofs.directories().all(id).stream().filter(DiskProof::current).toList());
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
    return LastUse.anyConfirmed(broker, this::of)
        ? List.of()
        : broker.disks().stream().filter(this::guessed).toList();
  }

  /**
   * Whether each directory with logs has both its broker's last leader epoch and the shutdown after
   * that.
   */
  boolean stoppedOn(StoppedBroker broker) {
    return broker.disks().stream()
        .filter(disk -> !disk.logs().isEmpty())
        .allMatch(disk -> disk.closedCleanly() && known.get(Volume.of(disk)) == LastUse.CONFIRMED);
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

  /** The proofs about this state of the directory, oldest first. */
  private List<DiskProof> earlier(DirectoryLogs disk) {
    Volume volume = Volume.of(disk);
    return proofs.directories().all(clusterId(disk)).stream()
        .filter(proof ->
            volume.equals(new Volume(proof.broker(), proof.directory(), proof.servedAtSecond())))
        .toList();
  }
}
