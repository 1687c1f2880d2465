package dev.kafkarecovery.addon;

import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery.Dir;
import dev.kafkarecovery.kafka.rpc.DescribeLogRecovery.RecoveryThread;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * How far the broker is with loading its logs. Counts are its own gauges; bytes are those of the
 * logs that were found on disk when loading began and are not loaded yet.
 */
final class LogRecovery {
  private static final int UNKNOWN = -1;

  private final BrokerBeans beans;
  private final Set<String> stoppedCleanly = new HashSet<>();
  private final Map<String, Map<String, Long>> bytesToRecover = new ConcurrentHashMap<>();

  LogRecovery(BrokerBeans beans) {
    this.beans = beans;
  }

  /** Called often until the broker serves; returns whether to call again. */
  boolean look() {
    Set<String> loading = beans.remainingLogs().keySet();
    for (String dir : beans.logDirs().keySet()) {
      // Kafka deletes the mark of a clean stop when it begins to load.
      if (Files.exists(Path.of(dir, ".kafka_cleanshutdown"))) {
        stoppedCleanly.add(dir);
      } else if (loading.contains(dir) && !bytesToRecover.containsKey(dir)) {
        Map<String, Long> bytes = LogFiles.bytesToRecover(dir);
        if (stoppedCleanly.contains(dir)) {
          bytes.replaceAll((log, all) -> 0L);
        }
        bytesToRecover.put(dir, bytes);
      }
    }
    return !beans.serves();
  }

  /** Logs still to load; 0 while none are loaded. */
  long remainingLogs() {
    return beans.remainingLogs().values().stream().mapToLong(Integer::intValue).sum();
  }

  /** Bytes still to recover in these directories; 0 while none are, null if not counted yet. */
  @Nullable Long remainingBytes(Set<String> dirs) {
    Set<String> loading = new HashSet<>(beans.remainingLogs().keySet());
    loading.retainAll(dirs);
    Set<String> loaded = loading.isEmpty() ? Set.of() : beans.loadedLogs();
    return bytesToRecover.keySet().containsAll(loading)
        ? Long.valueOf(loading.stream().mapToLong(dir -> remainingBytes(dir, loaded)).sum())
        : null;
  }

  private long remainingBytes(String dir, Set<String> loaded) {
    return bytesToRecover.getOrDefault(dir, Map.of()).entrySet().stream()
        .filter(log -> !loaded.contains(log.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** The cluster that this broker belongs to. */
  Optional<String> clusterId() {
    return LogFiles.meta(beans.logDirs().keySet(), "cluster.id");
  }

  DescribeLogRecovery.Response describe() {
    Map<String, Boolean> offline = beans.logDirs();
    Map<String, Integer> remaining = beans.remainingLogs();
    Set<String> loaded = remaining.isEmpty() ? Set.of() : beans.loadedLogs();
    List<Dir> dirs = new ArrayList<>();
    offline.forEach((path, failed) -> {
      Integer logs = remaining.get(path);
      dirs.add(
          logs == null
              ? new Dir(path, failed, UNKNOWN, UNKNOWN, UNKNOWN, UNKNOWN, List.of())
              : loading(path, logs, loaded));
    });
    return new DescribeLogRecovery.Response(
        0,
        (short) 0,
        Optional.empty(),
        LogFiles.meta(offline.keySet(), "node.id")
            .or(() -> LogFiles.meta(offline.keySet(), "broker.id"))
            .map(Integer::valueOf)
            .orElse(UNKNOWN),
        beans.brokerState().orElse(UNKNOWN),
        ManagementFactory.getRuntimeMXBean().getStartTime(),
        dirs);
  }

  private Dir loading(String path, int remaining, Set<String> loaded) {
    List<RecoveryThread> threads = new ArrayList<>();
    beans
        .remainingSegments(path)
        .forEach((number, segments) -> threads.add(new RecoveryThread(number, segments)));
    Map<String, Long> bytes = bytesToRecover.get(path);
    return bytes == null
        ? new Dir(path, false, UNKNOWN, remaining, UNKNOWN, UNKNOWN, threads)
        : new Dir(
            path,
            false,
            Math.max(bytes.size(), remaining),
            remaining,
            bytes.values().stream().mapToLong(Long::longValue).sum(),
            remainingBytes(path, loaded),
            threads);
  }
}
