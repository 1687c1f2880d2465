package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;

/**
 * Reads one stopped broker's logs within time limits. A disk that hangs keeps the threads of its
 * broker, and no others.
 */
final class DiskReader {
  /** A disk, above all one behind a network, serves many at once better than one by one. */
  private static final int THREADS = 16;

  private static final int FAULTS_SHOWN = 5;

  private final int broker;
  private final ForkJoinPool threads = new ForkJoinPool(THREADS);
  private volatile StoppedBroker stopped;
  private volatile boolean outdated;
  private Future<?> scan = CompletableFuture.completedFuture(null);

  /** The last scan did not end in its time, and is not waited for again. */
  private boolean hangs;

  /** Nobody named the directories, and nothing shows that the broker last ran on them. */
  private boolean unconfirmed;

  DiskReader(int broker, StoppedBroker stopped) {
    this.broker = broker;
    this.stopped = stopped;
  }

  int broker() {
    return broker;
  }

  StoppedBroker stopped() {
    return stopped;
  }

  /** Whether the broker was live since its directories were opened. */
  boolean outdated() {
    return outdated;
  }

  void markOutdated() {
    outdated = true;
  }

  void add(DirectoryLogs disk) {
    stopped = stopped.with(disk);
    if (disk.running()) {
      outdated = true;
    }
  }

  /** Begins to read logs that were not read before. */
  void startScan(List<PartitionState> partitions, DiskHints hints) {
    hangs = !scan.isDone();
    if (!hangs) {
      scan = threads.submit(() -> scan(partitions, hints));
    }
  }

  private void scan(List<PartitionState> partitions, DiskHints hints) {
    if (outdated) {
      stopped = stopped.reopened();
      outdated = false;
    }
    stopped.scan(partitions, hints);
  }

  /** Adds what could not be read to the missing evidence. False if the scan failed. */
  boolean awaitScan(Deadline end, List<MissingEvidence> missing) throws InterruptedException {
    boolean usable = true;
    try {
      scan.get(hangs ? 0 : end.remainingMs(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // What was read of it counts.
      missing.add(missing("it is not responding"));
    } catch (ExecutionException e) {
      DebugLog.failure("reading a broker's disks", e);
      missing.add(missing(Optional.ofNullable(e.getCause()).map(Throwable::getMessage).orElse("")));
      usable = false;
    }
    missing.addAll(summarize(MissingEvidence.Kind.LOG_DIRS, stopped.damage()));
    missing.addAll(summarize(MissingEvidence.Kind.LOG_FILE, stopped.ignored()));
    return usable;
  }

  /** False if a directory that nobody named is an old copy. */
  boolean acceptGuessed(
      GuessedDirectories guessed, List<PartitionState> partitions, List<MissingEvidence> missing) {
    stopped.disks().forEach(disk -> guessed.update(disk, partitions));
    List<DirectoryLogs> oldCopies = guessed.with(LastUse.OUTDATED, stopped);
    if (!oldCopies.isEmpty()) {
      String advice = ". Name its log.dirs with --log-dirs %d=DIR".formatted(broker);
      missing.add(missing(LastUse.uncertainty(oldCopies.get(0)) + advice));
      return false;
    }
    boolean decidesLoss =
        partitions.stream()
            .anyMatch(partition -> partition.offline() && partition.lastInSync().contains(broker));
    List<String> paths =
        guessed.with(LastUse.UNKNOWN, stopped).stream()
            .map(disk -> disk.directory().toString())
            .toList();
    unconfirmed = guessed.with(LastUse.CONFIRMED, stopped).isEmpty() && !paths.isEmpty();
    if (decidesLoss && unconfirmed) {
      missing.add(
          new MissingEvidence(
              MissingEvidence.Kind.GUESSED_LOG_DIRS, "" + broker, String.join(", ", paths)));
    }
    return true;
  }

  MissingEvidence missing(String detail) {
    return new MissingEvidence(MissingEvidence.Kind.LOG_DIRS, "" + broker, detail);
  }

  /** The first few of these faults, and how many more there are. */
  private List<MissingEvidence> summarize(MissingEvidence.Kind kind, Stream<String> faults) {
    List<String> all = faults.distinct().sorted().toList();
    List<String> shown = new ArrayList<>(all.subList(0, Math.min(all.size(), FAULTS_SHOWN)));
    if (all.size() > FAULTS_SHOWN) {
      shown.add("%d more files are affected".formatted(all.size() - FAULTS_SHOWN));
    }
    return shown.stream().map(fault -> new MissingEvidence(kind, "" + broker, fault)).toList();
  }

  Replica describe(Replica replica, PartitionState partition, DiskHints hints) {
    Replica read = stopped.describe(replica, partition, hints);
    return unconfirmed && partition.offline() ? read.asGuessed() : read;
  }

  Observed<LogChunk> readLog(
      TopicPartition id, String topicId, long offset, int maxBytes, Duration timeLimit)
      throws InterruptedException {
    try {
      return threads
          .submit(() -> chunk(id, topicId, offset, maxBytes))
          .get(timeLimit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      return Observed.unknown(Reason.NOT_RESPONDING, "its disk is not responding");
    } catch (ExecutionException e) {
      DebugLog.failure("reading a log on disk", e);
      if (e.getCause() instanceof HostException lost) {
        return Observed.unknown(Reason.NOT_RESPONDING, String.valueOf(lost.getMessage()));
      }
      throw new IllegalStateException("a disk could not be read", e);
    }
  }

  private Observed<LogChunk> chunk(TopicPartition id, String topicId, long offset, int maxBytes) {
    stopped.scan(id, topicId, DiskHints.NONE);
    Optional<DiskLog> folder = stopped.newest(id, topicId);
    if (folder.isEmpty()) {
      return Observed.unknown(Reason.NOT_LIVE, "");
    }
    return folder.get().log(topicId).flatMap(log -> chunk(folder.get(), log, offset, maxBytes));
  }

  private static Observed<LogChunk> chunk(
      DiskLog folder, ReplicaLog log, long offset, int maxBytes) {
    try {
      return Observed.known(folder.chunk(log, offset, maxBytes));
    } catch (IOException | UncheckedIOException | KafkaException e) {
      return Observed.unknown(Reason.FAILED, DiskFile.reason(e));
    }
  }
}
