package dev.kafkarecovery.node;

import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.host.ContainerCommand;
import dev.kafkarecovery.host.Host;
import dev.kafkarecovery.host.Mounts;
import dev.kafkarecovery.host.ShellHost;
import dev.kafkarecovery.node.disk.KafkaFiles;
import dev.kafkarecovery.node.disk.LogFolder;
import dev.kafkarecovery.node.disk.MetaProperties;
import dev.kafkarecovery.node.disk.MetadataFolder;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.node.disk.StorageDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Works out who has to run a remedy, and what must still be true when it runs. */
public final class RemedyConditions {
  private static final int LARGEST_FILE = 32 << 20;

  /** An operation would write to storage that ends with the shell. */
  static final class NotLastingException extends IOException {
    private static final long serialVersionUID = 1;

    NotLastingException(Path path) {
      super(path + " is on none of the container's volumes, so a change to it would not last");
    }
  }

  private final NodeDisk disk;
  private final Mounts mounts;
  private final long user;
  private final Map<Path, Remedy.Precondition> preconditions = new LinkedHashMap<>();
  private final Map<Path, FileOperation.Write> writes = new HashMap<>();
  private final List<FileOperation> operations = new ArrayList<>();
  private boolean needsRoot;

  private RemedyConditions(NodeDisk disk, long user) {
    this.disk = disk;
    this.user = user;
    mounts = disk.host().mounts();
  }

  /**
   * The same for a node whose directories may not exist yet.
   *
   * @param user the node's own
   */
  public static Remedy of(
      NodeDisk disk,
      long user,
      List<FileOperation> operations,
      List<String> costs,
      StartVerdict after)
      throws IOException {
    RemedyConditions found = new RemedyConditions(disk, user);
    for (StorageDirectory directory : disk.directories()) {
      found.require(directory.path());
    }
    for (FileOperation operation : operations) {
      found.take(operation);
    }
    boolean temporary = found.mounts.temporary();
    return new Remedy(
        temporary ? "" : disk.host().name(),
        found.needsRoot ? Remedy.User.ROOT : found.named(),
        disk.layout().directories(),
        List.copyOf(found.preconditions.values()),
        found.operations,
        costs,
        after,
        Optional.empty(),
        temporary ? Optional.of(container(disk)) : Optional.empty());
  }

  private static Remedy.Container container(NodeDisk disk) throws IOException {
    Map<Path, String> digests = new TreeMap<>();
    for (StorageDirectory directory : disk.directories()) {
      for (String name : List.of(MetaProperties.FILE, KafkaFiles.HIGH_WATERMARKS)) {
        if (directory.entries().containsKey(name)) {
          Path file = directory.path().resolve(name);
          digests.put(file, sha256(disk.host().head(file, LARGEST_FILE)));
        }
      }
    }
    Optional<String> shell =
        disk.host() instanceof ShellHost host
            ? new ContainerCommand(host.command().words()).forRepair()
            : Optional.empty();
    return new Remedy.Container(shell, digests);
  }

  private static String sha256(byte[] content) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  private void take(FileOperation operation) throws IOException {
    Path path = operation.path();
    if (operation instanceof FileOperation.Write write) {
      FileOperation.Write earlier = writes.get(path);
      // Two faults of one file: its last content counts, and its first is the one to back up.
      FileOperation.Write merged =
          new FileOperation.Write(
              path,
              write.lines(),
              earlier == null ? write.backup() : earlier.backup(),
              write.owner());
      operations.remove(earlier);
      writes.put(path, merged);
      operations.add(merged);
      if (merged.backup().isPresent()) {
        require(merged.backup().get());
      }
    } else {
      operations.add(operation);
    }
    require(path);
    needsRoot |= disk.stat(path).filter(stat -> stat.owner() != user).isPresent();
    if (operation instanceof FileOperation.Rewrite rewrite) {
      require(rewrite.backup());
      needsRoot |= !ownsFolderOf(rewrite.backup());
    }
    if (operation instanceof FileOperation.MakeDirectory) {
      needsRoot |= !ownsFolderOf(path);
    }
    if (operation instanceof FileOperation.Move move) {
      require(move.to());
      if (disk.directoryOf(move.to()).isEmpty()) {
        needsRoot |= !ownsFolderOf(move.to());
      }
    }
    boolean moves =
        operation instanceof FileOperation.Move || operation instanceof FileOperation.MoveOffVolume;
    if (moves && disk.stat(path).filter(Host.Stat::directory).isPresent()) {
      for (LogFolder log : disk.logsIn(path)) {
        if (!log.name().equals(MetadataFolder.NAME)) {
          requireUnchanged(log);
          for (LogFolder kept : log.partition().map(disk::logs).orElse(List.of())) {
            requireUnchanged(kept);
          }
        }
      }
    }
  }

  /** Whether the user owns the nearest folder above it that exists. */
  private boolean ownsFolderOf(Path path) throws IOException {
    for (Path folder = path.getParent(); folder != null; folder = folder.getParent()) {
      Optional<Host.Stat> stat = disk.host().stat(folder);
      if (stat.isPresent()) {
        return stat.get().owner() == user;
      }
    }
    return false;
  }

  /** A log that has grown, shrunk or gone is no longer the one that was compared. */
  private void requireUnchanged(LogFolder log) throws IOException {
    if (!log.segments().isEmpty()) {
      require(log.path().resolve("%020d.log".formatted(log.segments().firstKey())));
      require(log.path().resolve("%020d.log".formatted(log.segments().lastKey())));
    }
  }

  private void require(Path path) throws IOException {
    if (!mounts.keep(path)) {
      throw new NotLastingException(path);
    }
    Optional<Remedy.Stamp> stamp =
        disk.stat(path)
            .map(stat ->
                new Remedy.Stamp(
                    stat.inode(), stat.directory(), stat.size(), stat.modified().getEpochSecond()));
    preconditions.putIfAbsent(path, new Remedy.Precondition(path, stamp));
  }

  private Remedy.User named() throws IOException {
    for (StorageDirectory directory : disk.directories()) {
      if (user != 0 && directory.stat().owner() == user) {
        return new Remedy.User(user, disk.host().owner(directory.path()));
      }
    }
    return user == 0 ? Remedy.User.ROOT : new Remedy.User(user, "");
  }
}
