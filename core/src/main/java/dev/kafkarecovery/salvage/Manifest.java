package dev.kafkarecovery.salvage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.kafkarecovery.salvage.SalvageContents.Header;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import dev.kafkarecovery.store.Json;
import dev.kafkarecovery.store.TextFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;

/** The manifest of a directory that is open for writing. Can be used by several threads. */
final class Manifest implements AutoCloseable {
  /** Not the manifest itself: a process that closes a file that it has read loses its lock. */
  private static final String LOCK = "lock";

  private final Path directory;
  private final FileChannel lock;
  private final RandomAccessFile file;
  private final List<SavedRange> ranges = new ArrayList<>();
  private long length;

  /**
   * Makes a directory, or opens one that was made for the same cluster.
   *
   * @throws SalvageException if it holds something else, or another process writes to it
   */
  Manifest(Path directory, String clusterId) {
    this.directory = directory;
    try {
      PrivateFiles.createDirectories(directory);
      checkContent(directory, clusterId);
      lock = lock(directory);
    } catch (IOException e) {
      throw unusable(e);
    }
    try {
      Optional<SalvageContents> existing = ManifestReader.read(directory);
      file =
          new RandomAccessFile(
              PrivateFiles.createIfMissing(directory.resolve(SalvageContents.MANIFEST)).toFile(),
              "rw");
      if (existing.isEmpty()) {
        append(new Header(Header.FORMAT, clusterId));
      } else {
        ranges.addAll(existing.get().ranges());
        length = endOfWholeLines();
      }
    } catch (IOException e) {
      Utils.closeQuietly(lock, "lock");
      throw unusable(e);
    }
  }

  /** Where the next line goes. A last line that lacks only its newline gets one. */
  private long endOfWholeLines() throws IOException {
    long start = file.length();
    for (; start > 0; start--) {
      file.seek(start - 1);
      if (file.read() == '\n') {
        break;
      }
    }
    file.seek(start);
    String last = file.readLine();
    if (last == null || last.isBlank() || Json.parse(last.strip()).isEmpty()) {
      return start;
    }
    file.write('\n');
    return file.length();
  }

  private SalvageException unusable(IOException cause) {
    return new SalvageException("%s cannot be used".formatted(directory), cause);
  }

  /** Makes the checks of the constructor, and creates nothing. */
  static void check(Path directory, String clusterId) {
    try {
      if (!TextFile.canCreateIn(directory)) {
        throw new SalvageException(
            "%s is not a writable directory: specify another".formatted(directory));
      }
      if (Files.exists(directory)) {
        checkContent(directory, clusterId);
      }
      if (Files.exists(directory.resolve(LOCK))) {
        lock(directory).close();
      }
    } catch (IOException e) {
      throw new SalvageException("%s cannot be used".formatted(directory), e);
    }
  }

  private static void checkContent(Path directory, String clusterId) throws IOException {
    Optional<SalvageContents> existing = ManifestReader.read(directory);
    if (existing.isPresent()) {
      String known = existing.get().clusterId();
      // Without a cluster ID, the topic ID in each replica's directory keeps clusters apart.
      if (!known.isEmpty() && !known.equals(clusterId)) {
        throw new SalvageException(
            "%s contains records from cluster %s, but this is cluster %s: use a new directory"
                .formatted(directory, known, clusterId));
      }
      return;
    }
    try (Stream<Path> files = Files.list(directory)) {
      if (files.anyMatch(
          other ->
              !other.endsWith(LOCK)
                  && !other.endsWith(SalvageContents.MANIFEST)
                  && !other.endsWith("lost+found")
                  && !SalvageContents.isRunFolder(other))) {
        throw new SalvageException(
            "%s contains other files: use a new or empty directory".formatted(directory));
      }
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel = FileChannel.open(directory.resolve(LOCK), CREATE, WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (OverlappingFileLockException e) {
      // This process has it.
    }
    channel.close();
    throw new SalvageException(
        "another run is writing to %s: wait for it, or use a new directory".formatted(directory));
  }

  /** The listed files in the directory of a replica. */
  synchronized List<SavedFile> files(Path replica) {
    return ranges.stream()
        .filter(saved -> saved.range().directory(directory).equals(replica))
        .flatMap(saved -> saved.files().stream())
        .toList();
  }

  /**
   * Returns this range from the first offset of the lines that it overlaps, since its own line
   * replaces those.
   */
  synchronized TruncatedRange withSavedStart(TruncatedRange range) {
    TruncatedRange first = range;
    for (SavedRange saved : ranges) {
      TruncatedRange other = saved.range();
      if (other.overlaps(range)
          && other.topicId().equals(range.topicId())
          && other.from() < first.from()) {
        first = other;
      }
    }
    return new TruncatedRange(
        range.partition(),
        range.topicId(),
        range.broker(),
        range.leader(),
        first.from(),
        range.to(),
        first.leaderEnd());
  }

  /** The last line for this range. */
  synchronized Optional<SavedRange> find(TruncatedRange range) {
    SavedRange found = null;
    for (SavedRange saved : ranges) {
      TruncatedRange other = saved.range();
      if (other.overlaps(range)
          && other.topicId().equals(range.topicId())
          && other.to() == range.to()) {
        found = saved;
      }
    }
    return Optional.ofNullable(found);
  }

  synchronized void add(SavedRange saved) throws IOException {
    append(saved);
    ranges.add(saved);
  }

  private void append(Object line) throws IOException {
    byte[] bytes = (Json.line(line) + "\n").getBytes(StandardCharsets.UTF_8);
    // Over what a write that failed has left of its line.
    file.setLength(length);
    file.seek(length);
    file.write(bytes);
    length += bytes.length;
  }

  void force() throws IOException {
    Utils.flushDir(directory);
    file.getFD().sync();
  }

  @Override
  public void close() {
    Utils.closeQuietly(file, "manifest");
    Utils.closeQuietly(lock, "lock");
  }
}
