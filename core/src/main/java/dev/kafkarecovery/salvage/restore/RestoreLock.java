package dev.kafkarecovery.salvage.restore;

import dev.kafkarecovery.salvage.SalvageException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Utils;

/**
 * Keeps a second restore out of salvage directories. The lock file also hands the producer ID on to
 * the next run, in lines of cluster ID and producer ID.
 */
public final class RestoreLock implements AutoCloseable {
  private static final String FILE = "restore.lock";
  private static final int MAX_BYTES = 64 * 1024;

  /** Opening and closing a file would release this process's lock on it. */
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  /**
   * The idempotent producer of a restore.
   *
   * @param reused whether an earlier run had the same ID
   */
  public record Producer(long id, boolean reused) {}

  private final Set<Path> claimed = new HashSet<>();
  private final Map<Path, RandomAccessFile> files = new TreeMap<>();

  private RestoreLock() {}

  /**
   * Locks all of these directories.
   *
   * @param spare takes the lock files of read-only directories
   * @throws SalvageException if another restore holds one
   */
  public static RestoreLock acquire(Collection<Path> directories, Path spare) {
    return open(directories, spare, /* create= */ true);
  }

  /** Throws if a restore is running, and creates nothing. */
  public static void check(Collection<Path> directories, Path spare) {
    open(directories, spare, /* create= */ false).close();
  }

  /** Whether this process is restoring a directory. Unlike {@link #check}, it takes no lock. */
  public static boolean heldHere(Path directory) {
    try {
      return HELD.contains(directory.toRealPath());
    } catch (IOException e) {
      return false;
    }
  }

  private static RestoreLock open(Collection<Path> directories, Path spare, boolean create) {
    RestoreLock lock = new RestoreLock();
    for (Path directory : directories) {
      try {
        if (!lock.add(directory.toRealPath(), spare, create)) {
          lock.close();
          throw new SalvageException(
              "another restore of %s is running: wait for it to end".formatted(directory));
        }
      } catch (IOException e) {
        lock.close();
        throw new SalvageException("%s cannot be locked".formatted(directory), e);
      }
    }
    return lock;
  }

  private boolean add(Path directory, Path spare, boolean create) throws IOException {
    if (claimed.contains(directory)) {
      return true;
    }
    if (!HELD.add(directory)) {
      return false;
    }
    claimed.add(directory);
    Path path = directory.resolve(FILE);
    if (!Files.isWritable(Files.exists(path) ? path : directory)) {
      // A shared lock on the owner's file excludes the owner, and the spare file this user.
      if (Files.exists(path) && !lock(path, /* shared= */ true)) {
        return false;
      }
      path =
          (create ? Files.createDirectories(spare) : spare)
              .resolve(
                  "restore-%s.lock"
                      .formatted(UUID.nameUUIDFromBytes(Utils.utf8(directory.toString()))));
    }
    return (!create && !Files.exists(path)) || lock(path, /* shared= */ false);
  }

  private boolean lock(Path path, boolean shared) throws IOException {
    RandomAccessFile file = new RandomAccessFile(path.toFile(), shared ? "r" : "rw");
    files.put(path, file);
    return file.getChannel().tryLock(0, Long.MAX_VALUE, shared) != null;
  }

  /**
   * The producer of the last restore to this cluster, or a new one. It is stored before its use.
   */
  public Producer producer(String clusterId, LongSupplier newId) {
    Pattern line = Pattern.compile("(?m)^" + Pattern.quote(clusterId) + " (\\d{1,18})\n");
    OptionalLong known = OptionalLong.empty();
    try {
      for (Path path :
          files.keySet().stream()
              .sorted(Comparator.comparingLong(file -> file.toFile().lastModified()))
              .toList()) {
        RandomAccessFile file = Objects.requireNonNull(files.get(path));
        byte[] tail = new byte[(int) Math.min(MAX_BYTES, file.length())];
        file.seek(file.length() - tail.length);
        file.readFully(tail);
        for (Matcher found = line.matcher(Utils.utf8(tail)); found.find(); ) {
          known = OptionalLong.of(Long.parseLong(found.group(1)));
        }
      }
      long id = known.orElseGet(newId);
      for (var file : files.entrySet()) {
        if (Files.isWritable(file.getKey())) {
          file.getValue().write(Utils.utf8("\n" + clusterId + " " + id + "\n"));
          file.getValue().getFD().sync();
        }
      }
      return new Producer(id, known.isPresent());
    } catch (IOException e) {
      throw new SalvageException(
          "nothing was sent: %s cannot be written".formatted(files.keySet()), e);
    }
  }

  @Override
  public void close() {
    files.values().forEach(file -> Utils.closeQuietly(file, FILE));
    HELD.removeAll(claimed);
    claimed.clear();
  }
}
