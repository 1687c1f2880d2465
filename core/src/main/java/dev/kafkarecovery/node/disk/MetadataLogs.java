package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.MetadataLog;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.common.Activity;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/** Ranks the metadata logs of the supplied directories. A log is scanned again when it changes. */
final class MetadataLogs {
  /** The content of a log while its files had these names, sizes and times. */
  private record Scan(List<String> files, Observed<MetadataLog.Content> content) {}

  private record Reading(Activity activity, CompletableFuture<Scan> result) {}

  private final Map<DiskFile, Reading> scans = new HashMap<>();

  /** Newest first. A disk that hangs delays no other. */
  synchronized List<MetadataLog> rank(List<DirectoryLogs> disks, DiskWait wait)
      throws InterruptedException {
    List<Reading> started =
        disks.stream().map(disk -> start(disk.directory().resolve(MetadataFolder.NAME))).toList();
    List<MetadataLog> logs = new ArrayList<>();
    for (int i = 0; i < disks.size(); i++) {
      logs.add(
          new MetadataLog(
              disks.get(i).broker(),
              disks.get(i).directory().toString(),
              await(disks.get(i).broker(), started.get(i), wait)));
    }
    logs.sort(MetadataLog.NEWEST_FIRST);
    return logs;
  }

  private Reading start(DiskFile folder) {
    Optional<Reading> last = Optional.ofNullable(scans.get(folder));
    if (last.isPresent() && !last.get().result().isDone()) {
      return last.get();
    }
    Optional<Scan> before =
        last.map(Reading::result)
            .filter(scan -> !scan.isCompletedExceptionally())
            .map(CompletableFuture::join)
            .filter(scan -> scan.content().isKnown());
    Activity activity = new Activity();
    Reading next =
        new Reading(
            activity, activity.start(() -> scan(folder, before), DiskFinder::startInBackground));
    scans.put(folder, next);
    return next;
  }

  private static Scan scan(DiskFile folder, Optional<Scan> before) {
    try {
      List<String> files =
          folder.list().entrySet().stream()
              .filter(file -> !file.getKey().startsWith("quorum-state"))
              .map(file -> file.getKey() + " " + file.getValue())
              .toList();
      return before
          .filter(scan -> scan.files().equals(files))
          .orElseGet(() -> new Scan(files, MetadataLogScan.read(folder)));
    } catch (IOException | HostException e) {
      return new Scan(List.of(), Observed.unknown(Reason.FAILED, DiskFile.reason(e)));
    }
  }

  private static Observed<MetadataLog.Content> await(int node, Reading reading, DiskWait wait)
      throws InterruptedException {
    try {
      return wait.await(node, reading.activity(), reading.result()).content();
    } catch (TimeoutException e) {
      return Observed.unknown(
          Reason.NOT_RESPONDING, "the scan did not finish within --recovery-duration-ms");
    } catch (ExecutionException e) {
      DebugLog.failure("reading a metadata log", e);
      return Observed.unknown(Reason.FAILED, String.valueOf(e.getMessage()));
    }
  }
}
