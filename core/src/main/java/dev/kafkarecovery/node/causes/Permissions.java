package dev.kafkarecovery.node.causes;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.node.causes.Cause.Trait;
import dev.kafkarecovery.node.disk.KafkaFiles;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The broker's user cannot use some of its files, as after a start or a copy as root. The user's
 * groups and ACLs are not known.
 *
 * @param path the first of those files
 */
record Permissions(Path path, long user, int count, List<FileOperation> operations)
    implements DiskFault {
  static final Cause CAUSE =
      new Cause("permissions", "it lacks a file permission")
          .withPath("no permission for %s")
          .sign("AccessDeniedException", "AccessDeniedException: (/[^\"\\n]*?)(?:[\"\\n]|\\s*$)")
          .sign("(Permission denied)", "Exception: (/.*?) \\(Permission denied")
          .sign("is not a readable log directory", "Exception: (/.*?) is not a readable")
          .sign("Could not read file", "Could not read file (/[^\"\\n]*?)(?:[\"\\n]|\\.?\\s*$)")
          .sign("IOException: Permission denied")
          .sign("Operation not permitted", "()(?:IO|FileSystem)Exception: ")
          .sign("AccessDeniedException")
          .traits(Trait.BREAKS_READING)
          .advice(
              "Give that file back to the broker's user. This is common after a start or a copy as root, and with a new image that runs as another user. A log names only the first such file: check the owner of all files in log.dirs, and how the volume is mounted.")
          .warning("Do not start it as root: that leaves more such files.")
          .onDisk(new Finder(), "Gives the files that the broker cannot use to its user.");

  private static final int SET_GROUP_ID = 02000;

  private static final class Finder implements Probe {
    @Override
    public List<DiskFault> find(ProbeInput evidence) {
      List<DiskFault> faults = new ArrayList<>();
      long user = evidence.user();
      // A broker replaces this file in each of its directories every few seconds.
      boolean ranAsUser =
          evidence.directories().stream()
              .map(directory -> directory.entries().get(KafkaFiles.HIGH_WATERMARKS))
              .anyMatch(stat -> stat != null && stat.owner() == user);
      for (StorageDirectory directory : evidence.directories()) {
        // A broker that runs as root has written such a directory, and needs no permission.
        boolean runsAsRoot =
            !ranAsUser
                && !directory.folders().isEmpty()
                && directory.folders().stream().allMatch(folder -> folder.stat().owner() == 0)
                && !evidence.logged().contains(CAUSE);
        // A refusal speaks against the group's permissions, unless fsGroup has set them up.
        boolean groupCounts =
            !evidence.logged().contains(CAUSE) || (directory.stat().mode() & SET_GROUP_ID) != 0;
        if (user != 0 && !runsAsRoot) {
          new Search(user, groupCounts).in(directory).ifPresent(faults::add);
        }
      }
      return faults;
    }

    @Override
    public boolean conclusive(ProbeInput evidence) {
      return evidence.user() != 0;
    }
  }

  private static final class Search {
    private final long user;
    private final boolean groupCounts;
    private final List<Path> denied = new ArrayList<>();
    private final List<FileOperation> operations = new ArrayList<>();

    Search(long user, boolean groupCounts) {
      this.groupCounts = groupCounts;
      this.user = user;
    }

    Optional<DiskFault> in(StorageDirectory directory) {
      check(directory.path(), "", directory.stat(), /* owned= */ false);
      Set<String> unexpected = Set.copyOf(directory.unexpectedFiles());
      directory
          .entries()
          .forEach((name, stat) -> {
            if (!stat.directory() && !unexpected.contains(name)) {
              check(directory.path(), name, stat, /* owned= */ false);
            }
          });
      directory.folders().forEach(this::check);
      return denied.isEmpty()
          ? Optional.empty()
          : Optional.of(new Permissions(denied.get(0), user, denied.size(), operations));
    }

    private void check(LogFolder folder) {
      long owner = folder.stat().owner();
      boolean whole =
          owner != user
              && denies(folder.stat(), "")
              && folder.files().values().stream()
                  .allMatch(stat -> stat.owner() == owner && !stat.directory());
      if (whole) {
        operations.add(
            new FileOperation.ChangeOwner(folder.path(), /* withFiles= */ true, owner, user));
      }
      check(folder.path(), "", folder.stat(), whole);
      folder
          .files()
          .forEach((name, stat) -> {
            if (!stat.directory() && !folder.unexpected().contains(name)) {
              check(folder.path(), name, stat, whole);
            }
          });
    }

    /**
     * @param name empty for the folder itself
     * @param owned an operation gives it to the user already
     */
    private void check(Path folder, String name, Host.Stat stat, boolean owned) {
      if (!denies(stat, name)) {
        return;
      }
      Path path = folder.resolve(name);
      denied.add(path);
      if (stat.owner() != user && !owned) {
        operations.add(
            new FileOperation.ChangeOwner(path, /* withFiles= */ false, stat.owner(), user));
      }
      int mode = stat.mode() & 07777;
      int usable = mode | (needed(stat, name) << 6);
      if (usable != mode) {
        operations.add(new FileOperation.ChangeMode(path, mode, usable));
      }
    }

    private boolean denies(Host.Stat stat, String name) {
      int ofGroup = groupCounts ? stat.mode() >> 3 : 0;
      int granted = stat.owner() == user ? stat.mode() >> 6 : stat.mode() | ofGroup;
      return (granted & needed(stat, name)) != needed(stat, name);
    }

    /** Kafka replaces its small files, and writes in place only to segments and its lock. */
    private static int needed(Host.Stat stat, String name) {
      if (stat.directory()) {
        return 7;
      }
      return name.equals(KafkaFiles.LOCK) || name.endsWith(".log") || name.endsWith("index")
          ? 6
          : 4;
    }
  }

  @Override
  public String finding() {
    return "User %d runs the broker, by its files or its log, but cannot use %s%s."
        .formatted(user, path, count == 1 ? "" : " and %d more".formatted(count - 1));
  }

  @Override
  public Fix fix(ProbeInput evidence) {
    return new Fix(
        operations,
        List.of(
            "Give the files back to the broker's user. This is common after a start or a copy as root."),
        "");
  }
}
