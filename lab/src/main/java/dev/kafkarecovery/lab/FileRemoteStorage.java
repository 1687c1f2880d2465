package dev.kafkarecovery.lab;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.server.log.remote.storage.LogSegmentData;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteResourceNotFoundException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageException;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager;
import org.jspecify.annotations.Nullable;

/**
 * Remote storage in a directory that all brokers share, named by {@code rsm.config.dir}.
 *
 * <p>Brokers load it from a jar with this one class file, so it must not have nested classes or use
 * other classes of the lab.
 */
public final class FileRemoteStorage implements RemoteStorageManager {

  private static final String LOG = "log";

  private @Nullable Path root;

  @Override
  public void configure(Map<String, ?> settings) {
    root = Path.of(Objects.requireNonNull(settings.get("dir"), "rsm.config.dir").toString());
  }

  @Override
  public Optional<CustomMetadata> copyLogSegmentData(
      RemoteLogSegmentMetadata segment, LogSegmentData data) throws RemoteStorageException {
    try {
      Files.createDirectories(folder(segment));
      copy(data.logSegment(), file(segment, LOG));
      copy(data.offsetIndex(), index(segment, IndexType.OFFSET));
      copy(data.timeIndex(), index(segment, IndexType.TIMESTAMP));
      copy(data.producerSnapshotIndex(), index(segment, IndexType.PRODUCER_SNAPSHOT));
      if (data.transactionIndex().isPresent()) {
        copy(data.transactionIndex().get(), index(segment, IndexType.TRANSACTION));
      }
      ByteBuffer epochs = data.leaderEpochIndex().duplicate();
      byte[] bytes = new byte[epochs.remaining()];
      epochs.get(bytes);
      Files.write(index(segment, IndexType.LEADER_EPOCH), bytes);
      return Optional.empty();
    } catch (IOException e) {
      throw new RemoteStorageException("Cannot upload " + data.logSegment(), e);
    }
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int first)
      throws RemoteStorageException {
    return fetchLogSegment(segment, first, Integer.MAX_VALUE);
  }

  @Override
  public InputStream fetchLogSegment(RemoteLogSegmentMetadata segment, int first, int last)
      throws RemoteStorageException {
    byte[] bytes = read(file(segment, LOG));
    return new ByteArrayInputStream(bytes, first, Math.min(last, bytes.length - 1) - first + 1);
  }

  @Override
  public InputStream fetchIndex(RemoteLogSegmentMetadata segment, IndexType type)
      throws RemoteStorageException {
    return new ByteArrayInputStream(read(index(segment, type)));
  }

  @Override
  public void deleteLogSegmentData(RemoteLogSegmentMetadata segment) throws RemoteStorageException {
    try {
      Files.deleteIfExists(file(segment, LOG));
      for (IndexType type : IndexType.values()) {
        Files.deleteIfExists(index(segment, type));
      }
    } catch (IOException e) {
      throw new RemoteStorageException("Cannot delete " + file(segment, LOG), e);
    }
  }

  @Override
  public void close() {}

  private Path folder(RemoteLogSegmentMetadata segment) {
    return Objects.requireNonNull(root)
        .resolve(segment.topicIdPartition().topicPartition().toString());
  }

  private Path file(RemoteLogSegmentMetadata segment, String suffix) {
    return folder(segment)
        .resolve(segment.startOffset() + "." + segment.remoteLogSegmentId().id() + "." + suffix);
  }

  private Path index(RemoteLogSegmentMetadata segment, IndexType type) {
    return file(segment, type.name().toLowerCase(Locale.ROOT));
  }

  private static void copy(Path from, Path to) throws IOException {
    Files.copy(from, to, StandardCopyOption.REPLACE_EXISTING);
  }

  private static byte[] read(Path file) throws RemoteStorageException {
    try {
      return Files.readAllBytes(file);
    } catch (NoSuchFileException e) {
      // Brokers rely on this type for a segment without a transaction index.
      throw new RemoteResourceNotFoundException(file + " does not exist", e);
    } catch (IOException e) {
      throw new RemoteStorageException("Cannot read " + file, e);
    }
  }
}
