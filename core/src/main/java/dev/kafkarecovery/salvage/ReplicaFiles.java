package dev.kafkarecovery.salvage;

import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.salvage.SavedRange.SavedFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * The files of one replica in a salvage directory, laid out as on its broker. Used by one thread at
 * a time, which must not be interrupted: that would close the file.
 */
final class ReplicaFiles implements AutoCloseable {
  private static final String METADATA = "partition.metadata";

  private static final int WRITE_BYTES = 256 * 1024;

  private final Path directory;
  private final long maxFileBytes;
  private final AtomicLong bytesWritten;
  private final TreeMap<Long, BatchSummary> finished = new TreeMap<>();
  private BatchSummary current = new BatchSummary();
  private @Nullable FileChannel channel;
  private final FileWriteback writeback = new FileWriteback();

  /**
   * Makes the directory, or checks the files in it.
   *
   * @param listed the files that the manifest lists
   * @param bytesWritten counts what is written
   * @throws SalvageException if it holds records of another topic, or a listed file is damaged
   */
  ReplicaFiles(
      Path directory,
      String topicId,
      List<SavedFile> listed,
      long maxFileBytes,
      AtomicLong bytesWritten)
      throws IOException {
    this.directory = directory;
    this.maxFileBytes = maxFileBytes;
    this.bytesWritten = bytesWritten;
    PrivateFiles.createDirectories(directory);
    List<Path> files = segments(directory, topicId);
    if (files.isEmpty()) {
      Files.writeString(
          PrivateFiles.createIfMissing(directory.resolve(METADATA)), metadata(topicId));
      Utils.flushFileIfExists(directory.resolve(METADATA));
    }
    for (Path segment : files) {
      recover(segment, listed);
    }
  }

  /** What {@link #last} would give after opening this directory, which stays as it is. */
  static Optional<BatchSummary> peekLast(Path directory, String topicId) throws IOException {
    List<Path> files = Files.exists(directory) ? segments(directory, topicId) : List.of();
    return files.isEmpty()
        ? Optional.empty()
        : Optional.of(BatchSummary.of(Collections.max(files)))
            .filter(last -> last.file().bytes() > 0);
  }

  private static String metadata(String topicId) {
    return "version: 0\ntopic_id: " + topicId;
  }

  /** The segment files, which must be of this topic. */
  private static List<Path> segments(Path directory, String topicId) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files = all.filter(file -> file.toString().endsWith(".log")).toList();
    }
    if (!files.isEmpty()
        && !Files.readString(directory.resolve(METADATA)).equals(metadata(topicId))) {
      throw SalvageException.useNewDirectory(
          "%s contains records from another topic of that name".formatted(directory));
    }
    return files;
  }

  private void recover(Path file, List<SavedFile> listed) throws IOException {
    BatchSummary intact = BatchSummary.of(file);
    if (listed.stream().anyMatch(expected -> file.endsWith(expected.name()))) {
      if (listed.stream().noneMatch(intact::is)) {
        throw SalvageException.useNewDirectory("%s is damaged".formatted(file));
      }
    } else if (intact.file().bytes() == 0) {
      Files.delete(file);
      return;
    } else {
      // An earlier run did not finish this file. Its whole batches are as good as any.
      try (FileChannel unfinished = FileChannel.open(file, StandardOpenOption.WRITE)) {
        unfinished.truncate(intact.file().bytes());
        force(unfinished, file);
      }
    }
    finished.put(intact.file().firstOffset(), intact);
  }

  /** A disk reports a fault once. What it did not take must not be found, and trusted, later. */
  private static void force(FileChannel channel, Path file) throws IOException {
    try {
      channel.force(/* metaData= */ true);
    } catch (IOException e) {
      Files.delete(file);
      throw e;
    }
  }

  /** The finished files with records of a range. */
  List<SavedFile> of(TruncatedRange range) {
    return finished.values().stream()
        .map(BatchSummary::file)
        .filter(file -> file.lastOffset() >= range.from() && file.firstOffset() < range.to())
        .toList();
  }

  /** The parts of a range that no finished file holds. */
  List<Offsets> missing(TruncatedRange range) {
    List<Offsets> missing = new ArrayList<>();
    long position = range.from();
    for (SavedFile file : of(range)) {
      if (position < file.firstOffset()) {
        missing.add(new Offsets(position, file.firstOffset()));
      }
      position = file.lastOffset() + 1;
    }
    if (position < range.to()) {
      missing.add(new Offsets(position, range.to()));
    }
    return missing;
  }

  /** The finished file with the highest offsets. */
  Optional<BatchSummary> last() {
    return Optional.ofNullable(finished.lastEntry()).map(Map.Entry::getValue);
  }

  /** The leader epoch of the last batch, if that ends at this offset. */
  OptionalInt epochBefore(long end) {
    Optional<BatchSummary> last = last().filter(summary -> summary.file().lastOffset() == end - 1);
    return last.isPresent() ? OptionalInt.of(last.get().lastEpoch()) : OptionalInt.empty();
  }

  /**
   * Writes the batches of a chunk that begin before an offset.
   *
   * @return the offset after the last of them
   * @throws CorruptRecordException if one of them is damaged
   */
  long append(ByteBuffer chunk, long before) throws IOException {
    if (MemoryRecords.readableRecords(chunk).firstBatch() == null) {
      throw new CorruptRecordException("a fetched batch is incomplete");
    }
    if (current.file().bytes() + chunk.remaining() > maxFileBytes) {
      finish();
    }
    ByteBuffer batches = chunk.slice(chunk.position(), current.add(chunk, before));
    if (!batches.hasRemaining()) {
      return before;
    }
    if (channel == null) {
      Path file = directory.resolve(current.file().name());
      channel = PrivateFiles.create(file);
    }
    bytesWritten.addAndGet(batches.remaining());
    while (batches.hasRemaining()) {
      // Java copies through a buffer of this size, which then stays in the processor's cache.
      int at = batches.position();
      batches.position(
          at + channel.write(batches.slice(at, Math.min(WRITE_BYTES, batches.remaining()))));
    }
    writeback.wrote(channel, batches.limit());
    return current.file().lastOffset() + 1;
  }

  /** Finishes the file that is being written, and forces it and its name to disk. */
  void finish() throws IOException {
    if (channel != null) {
      force(channel, directory.resolve(current.file().name()));
      close();
      finished.put(current.file().firstOffset(), current);
      current = new BatchSummary();
    }
    Utils.flushDir(directory);
    Utils.flushDir(directory.resolve(".."));
  }

  /** Leaves what was written for the next run. */
  @Override
  public void close() throws IOException {
    if (channel != null) {
      try {
        writeback.await();
      } catch (IOException e) {
        Files.deleteIfExists(directory.resolve(current.file().name()));
        throw e;
      } finally {
        channel.close();
        channel = null;
      }
    }
  }
}
