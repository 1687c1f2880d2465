package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.Boot;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Gives all readers of a log directory the same {@link SegmentCache}, and a new one when it is due.
 */
final class SegmentCaches {
  private static final Duration KEPT = Duration.ofDays(7);
  private static final String SUFFIX = ".segments";
  private static final Duration SHORTEST_START = Duration.ofMillis(500);

  /**
   * A copy that takes longer nearly always has segments that are much newer than its high
   * watermarks, which gives it away too.
   */
  private static final Duration LONG_USE = Duration.ofMinutes(10);

  /** A broker that runs changes at least one of these. */
  private static final List<String> SIGNS_OF_A_RUN =
      List.of(KafkaFiles.HIGH_WATERMARKS, KafkaFiles.RECOVERY_POINTS, KafkaFiles.CLEAN_SHUTDOWN);

  private final Map<String, WeakReference<SegmentCache>> byName = new HashMap<>();
  private Optional<Path> folder = Optional.empty();
  private boolean prepared;

  synchronized void storeIn(Path place) {
    folder = Optional.of(place);
  }

  /** Blocks. */
  SegmentCache of(DiskFile directory, int node) throws IOException {
    Host host = directory.host();
    // Only a broker that has recovered all its logs writes high watermarks.
    DiskFile highWatermarks = directory.resolve(KafkaFiles.HIGH_WATERMARKS);
    Boot boot =
        highWatermarks.exists() || directory.resolve(KafkaFiles.RECOVERY_POINTS).exists()
            ? host.boot(highWatermarks.path())
            : Boot.UNKNOWN;
    if (boot.wroteFile() && mayBeCopy(directory, highWatermarks)) {
      boot = new Boot(boot.id(), /* wroteFile= */ false);
    }
    StringBuilder state =
        new StringBuilder(
            "%d %s %b %b ".formatted(node, boot.id(), boot.wroteFile(), host.remote()));
    for (String name : SIGNS_OF_A_RUN) {
      host.stat(directory.path().resolve(name))
          .ifPresent(stat -> state.append(SegmentCache.identity(name, stat)));
    }
    SegmentCache cache =
        named(
            UUID.nameUUIDFromBytes(state.toString().getBytes(StandardCharsets.UTF_8)) + SUFFIX,
            boot);
    cache.refresh();
    return cache;
  }

  /**
   * A copy that did not keep the times of its files looks freshly written, whatever has happened to
   * its original. A broker's own directory was formatted before the rest was written.
   */
  private static boolean mayBeCopy(DiskFile directory, DiskFile highWatermarks) throws IOException {
    DiskFile meta = directory.resolve(MetaProperties.FILE);
    if (!meta.exists()) {
      return true;
    }
    Instant formatted = meta.stat().modified();
    Duration inUse = Duration.between(formatted, highWatermarks.stat().modified());
    if (inUse.compareTo(LONG_USE) >= 0) {
      return false;
    }
    // A broker takes its lock a while after the format, and before it writes any log. A copy takes
    // no time between two small files.
    DiskFile lock = directory.resolve(KafkaFiles.LOCK);
    Instant started = lock.exists() ? lock.stat().modified() : formatted;
    for (Map.Entry<String, Host.Stat> entry : directory.list().entrySet()) {
      boolean ofPartition =
          entry.getValue().directory() && !entry.getKey().equals(MetadataFolder.NAME);
      if (ofPartition && entry.getValue().modified().isBefore(started)) {
        return true;
      }
    }
    return started.isBefore(formatted.plus(SHORTEST_START));
  }

  private synchronized SegmentCache named(String name, Boot boot) {
    byName.values().removeIf(cache -> cache.get() == null);
    WeakReference<SegmentCache> known = byName.get(name);
    SegmentCache cache = known == null ? null : known.get();
    if (cache == null) {
      // Without a boot ID, a later run could not notice a reboot.
      cache = new SegmentCache(boot, () -> boot.id().isEmpty() ? Optional.empty() : file(name));
      byName.put(name, new WeakReference<>(cache));
    }
    return cache;
  }

  private synchronized Optional<Path> file(String name) {
    if (!prepared) {
      prepared = folder.isPresent();
      folder.ifPresent(SegmentCaches::prepare);
    }
    return folder.map(place -> place.resolve(name));
  }

  /** Makes the folder, and removes the caches of earlier incidents. */
  private static void prepare(Path place) {
    try {
      Files.createDirectories(
          place,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      try (DirectoryStream<Path> files = Files.newDirectoryStream(place, "*" + SUFFIX)) {
        for (Path old : files) {
          if (Files.getLastModifiedTime(old).toInstant().plus(KEPT).isBefore(Instant.now())) {
            Files.deleteIfExists(old);
          }
        }
      }
    } catch (IOException e) {
      DebugLog.failure("preparing the segment cache", e);
    }
  }
}
