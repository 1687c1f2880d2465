package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Turns;
import dev.kafkarecovery.host.Boot;
import dev.kafkarecovery.host.Host;
import java.io.BufferedReader;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * What was read of the segments in one log directory, since its host booted and its broker last
 * ran. It holds numbers and no record. Its file only saves time, so one that cannot be read or
 * written is passed over. Thread-safe.
 */
final class SegmentCache {
  private static final int WRITTEN_AT_CHARS = 64 << 10;

  /** The key of the one fact about the whole directory. */
  private static final long DAMAGE_SEEN = 0;

  /** What is known of a file. A change of its numbers needs a new name. */
  enum Fact {
    FIRST_BATCH,
    CLOSED_END,
    LOG_END,
    INDEX_ENTRIES,
    NEWEST_TIMESTAMP,
    NEWEST_TIMESTAMP_BEFORE,
    DAMAGE_MET,
    VERIFIED
  }

  private final Boot boot;
  private final Supplier<Optional<Path>> file;
  private final Map<Long, long[]> facts = new HashMap<>();
  private final StringBuilder unwritten = new StringBuilder();
  private final Turns verification = new Turns(1);
  private boolean loaded;

  /** The size that the file has unless another process has appended to it. */
  private long knownBytes;

  private volatile boolean diskFailed;

  SegmentCache(Boot boot, Supplier<Optional<Path>> file) {
    this.boot = boot;
    this.file = file;
  }

  /** For a folder outside the log directories. */
  static SegmentCache unshared() {
    return new SegmentCache(Boot.UNKNOWN, Optional::empty);
  }

  /** Whether the broker last served in the host's present boot. */
  boolean sameBoot() {
    return boot.wroteFile();
  }

  boolean diskFailed() {
    return diskFailed;
  }

  /** Held while a segment is verified, so that a second reader finds the result here. */
  Turns verification() {
    return verification;
  }

  Optional<long[]> get(Fact fact, DiskFile subject) throws IOException {
    long key = key(fact, subject);
    synchronized (this) {
      load();
      return Optional.ofNullable(facts.get(key));
    }
  }

  void put(Fact fact, DiskFile subject, long... numbers) throws IOException {
    put(key(fact, subject), numbers);
  }

  private synchronized void put(long key, long... numbers) {
    if (Arrays.equals(facts.put(key, numbers), numbers)) {
      return;
    }
    StringBuilder line = new StringBuilder().append(key);
    for (long number : numbers) {
      line.append(' ').append(number);
    }
    unwritten.append('\n').append(line).append(' ').append(checksum(line.toString()));
    if (unwritten.length() >= WRITTEN_AT_CHARS) {
      write();
    }
  }

  /** Notes damage that no kill leaves behind. Any other segment of the directory may have more. */
  void sawDamage() {
    put(DAMAGE_SEEN);
    write();
  }

  synchronized boolean damageSeen() {
    load();
    return facts.containsKey(DAMAGE_SEEN);
  }

  /** Kafka replaces files in a folder when it loads the log, so the folder's time shows a start. */
  private static long key(Fact fact, DiskFile subject) throws IOException {
    DiskFile folder = subject.parent();
    String identity =
        fact
            + " "
            + identity(folder.name(), folder.stat())
            + identity(subject.name(), subject.stat());
    UUID hash = UUID.nameUUIDFromBytes(identity.getBytes(StandardCharsets.UTF_8));
    return hash.getMostSignificantBits() ^ hash.getLeastSignificantBits();
  }

  static String identity(String name, Host.Stat stat) {
    Instant modified = stat.modified();
    return name
        + " "
        + stat.inode()
        + " "
        + stat.size()
        + " "
        + modified.getEpochSecond()
        + "."
        + modified.getNano()
        + "/";
  }

  private static String checksum(String line) {
    CRC32C sum = new CRC32C();
    sum.update(line.getBytes(StandardCharsets.ISO_8859_1));
    return Long.toHexString(sum.getValue());
  }

  /** Takes in what other processes have read since, such as a verification beside the console. */
  synchronized void refresh() {
    if (loaded
        && !diskFailed
        && file.get().filter(stored -> stored.toFile().length() > knownBytes).isPresent()) {
      loaded = false;
    }
  }

  private void load() {
    if (loaded) {
      return;
    }
    loaded = true;
    Optional<Path> stored = file.get().filter(Files::isRegularFile);
    if (stored.isEmpty()) {
      return;
    }
    knownBytes = stored.get().toFile().length();
    try (BufferedReader lines =
        Files.newBufferedReader(stored.get(), StandardCharsets.ISO_8859_1)) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        int end = line.lastIndexOf(' ');
        if (end > 0 && checksum(line.substring(0, end)).equals(line.substring(end + 1))) {
          long[] numbers =
              Stream.of(line.substring(0, end).split(" ", -1)).mapToLong(Long::parseLong).toArray();
          facts.put(numbers[0], Arrays.copyOfRange(numbers, 1, numbers.length));
        }
      }
    } catch (IOException | NumberFormatException e) {
      DebugLog.failure("reading the segment cache", e);
    }
  }

  /** Appends what is new to the file, where a later run finds it. */
  synchronized void write() {
    Optional<Path> stored = unwritten.isEmpty() || diskFailed ? Optional.empty() : file.get();
    if (stored.isPresent()) {
      try (OutputStream out = new FileOutputStream(stored.get().toFile(), /* append= */ true)) {
        out.write(unwritten.toString().getBytes(StandardCharsets.ISO_8859_1));
        knownBytes += unwritten.length();
      } catch (IOException e) {
        DebugLog.failure("writing the segment cache", e);
      }
    }
    unwritten.setLength(0);
  }

  /** Takes a failed read. After an error of the device, nothing that was read before counts. */
  synchronized void failed(Exception failure) {
    if (DiskFile.deviceFailed(failure)) {
      forget();
    }
  }

  /** Drops what was read before a disk error, and keeps nothing for later runs. */
  synchronized void forget() {
    if (diskFailed) {
      return;
    }
    diskFailed = true;
    loaded = true;
    facts.clear();
    file.get().map(Path::toFile).ifPresent(File::delete);
  }
}
