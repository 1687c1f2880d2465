package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import dev.kafkarecovery.plan.StartRisks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The volume of a directory has no room left. */
record FullVolume(StorageDirectory directory) implements DiskFault {
  static final Cause CAUSE =
      new Cause(StartFault.FULL_VOLUME, "its volume is full")
          .withPath("%s is full")
          .sign("No space left on device")
          .sign("unsafe memory access")
          .traits(Trait.BREAKS_READING, Trait.HARMFUL_START, Trait.OF_DIRECTORY)
          .advice(
              "Enlarge the volume if you can. The recovery itself needs room. If df and df -i show room, look for a quota, or for a network volume that was cut off.")
          .warning(Warnings.NO_RESTART)
          .onDisk(
              FullVolume::find,
              "Moves to another volume what is not Kafka's or is marked for deletion, and then replicas whose leaders have all their records.");

  /** Kafka writes its checkpoints and indexes before it deletes anything. */
  private static final long LEAST_ROOM = 16L << 20;

  private static final long WANTED_ROOM = 1L << 30;
  private static final int MOST_MOVES = 50;

  private record Movable(Path path, long bytes, String reason, boolean replica) {}

  private static List<DiskFault> find(ProbeInput evidence) {
    List<DiskFault> faults = new ArrayList<>();
    for (StorageDirectory directory : evidence.directories()) {
      Host.Space space = directory.space();
      if (space.outOfInodes() || space.usableBytes() < needed(evidence, space)) {
        faults.add(new FullVolume(directory));
      }
    }
    return faults;
  }

  /** A start that ran out of room has shown that a little is not enough. */
  private static long needed(ProbeInput evidence, Host.Space space) {
    return evidence.logged().contains(CAUSE)
        ? wantedRoom(space)
        : Math.min(LEAST_ROOM, space.totalBytes() / 50);
  }

  private static long wantedRoom(Host.Space space) {
    return Math.min(WANTED_ROOM, space.totalBytes() / 10);
  }

  @Override
  public Path path() {
    return directory.path();
  }

  @Override
  public String finding() {
    Host.Space space = directory.space();
    return space.outOfInodes()
        ? "The volume has no free inode."
        : "The volume has %s of free space, of %s."
            .formatted(size(space.usableBytes()), size(space.totalBytes()));
  }

  @Override
  public Fix fix(ProbeInput evidence) throws IOException {
    Host.Space space = directory.space();
    List<FileOperation> operations = new ArrayList<>();
    List<String> advice = new ArrayList<>();
    advice.add(
        "Enlarge the volume if you can: that needs no other step. Otherwise move these to another volume:");
    long room = space.usableBytes();
    boolean replicas = false;
    for (Movable movable : movable(evidence)) {
      if (room >= wantedRoom(space) || operations.size() == MOST_MOVES) {
        break;
      }
      Path relative = directory.path().relativize(movable.path());
      Path to = Path.of(directory.path().getFileName() + "." + evidence.suffix()).resolve(relative);
      operations.add(new FileOperation.MoveOffVolume(movable.path(), to, movable.bytes()));
      advice.add("- %s, %s (%s)".formatted(relative, size(movable.bytes()), movable.reason()));
      room += movable.bytes();
      replicas |= movable.replica();
    }
    if (operations.isEmpty() || room < needed(evidence, space)) {
      return Fix.unclear(
          "Too little in this directory can be moved away: its logs may be the only copies of their records. Enlarge the volume, look for other files on it (du -x), or copy the directory to a larger one with cp -a and change log.dirs.");
    }
    return new Fix(
        operations,
        advice,
        replicas
            ? "It copies the moved replicas from their leaders again, and fills up again unless you lower their retention or reassign them first."
            : "");
  }

  /** What costs nothing first, and of each kind the largest first. */
  private List<Movable> movable(ProbeInput evidence) throws IOException {
    List<Movable> all = new ArrayList<>();
    for (String name : directory.unexpectedFiles()) {
      addUnexpected(evidence, directory.path().resolve(name), directory.entries().get(name), all);
    }
    for (LogFolder folder : directory.folders()) {
      if (folder.name().endsWith("-delete")) {
        all.add(
            new Movable(
                folder.path(), folder.bytes(), "marked for deletion", /* replica= */ false));
      } else if (leaderHasAll(evidence, folder)) {
        all.add(
            new Movable(
                folder.path(),
                folder.bytes(),
                "the leader has all its records",
                /* replica= */ true));
      } else {
        for (String name : folder.unexpected()) {
          addUnexpected(evidence, folder.path().resolve(name), folder.files().get(name), all);
        }
      }
    }
    all.sort(Comparator.comparing(Movable::replica).thenComparingLong(movable -> -movable.bytes()));
    return all;
  }

  private static void addUnexpected(
      ProbeInput evidence, Path file, Host.@Nullable Stat stat, List<Movable> all)
      throws IOException {
    // Smaller files free nothing worth a command.
    if (stat != null && stat.size() >= 4096 && evidence.disk().recordsIn(file).isEmpty()) {
      all.add(new Movable(file, stat.size(), "not Kafka's", /* replica= */ false));
    }
  }

  /** An eligible leader replica must keep its log: Kafka elects it without looking. */
  private static boolean leaderHasAll(ProbeInput evidence, LogFolder folder) {
    Optional<PartitionState> partition =
        evidence.cluster().flatMap(view -> view.partitionOf(folder));
    if (partition.isEmpty() || partition.get().inSync(evidence.node()) || !folder.hasRecords()) {
      return false;
    }
    int leader = partition.get().leader().orElse(evidence.node());
    Optional<ReplicaLog> leaders = partition.get().log(leader);
    Optional<ReplicaLog> own = folder.log();
    return leader != evidence.node()
        && leaders.isPresent()
        && own.isPresent()
        && !folder.damaged()
        && StartRisks.contains(leaders.get(), own.get());
  }

  private static String size(long bytes) {
    return bytes < 10L << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
  }
}
