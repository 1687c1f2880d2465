package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.DiskCheck;
import dev.kafkarecovery.node.progress.LoadingRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** How long a broker still needs for its logs, by its log and, if that is known, its disk. */
final class LoadEstimate {
  // What a log and a segment cost beside their bytes, in bytes.
  private static final double PER_LOG = 2 << 20;
  private static final double PER_SEGMENT = 1 << 20;

  /** More threads than this share one disk to no gain. */
  private static final int USEFUL_THREADS = 8;

  private static final Duration RESTART = Duration.ofMinutes(1);

  private LoadEstimate() {}

  /**
   * The directories are loaded side by side: the slowest decides.
   *
   * @param now by the log's clock
   * @param unflushed see {@link DiskCheck#unflushed}
   */
  static Observed<Duration> timeLeft(
      BrokerRun run, double now, List<Map<TopicPartition, NavigableMap<Long, Long>>> unflushed) {
    List<Observed<Duration>> times = new ArrayList<>();
    List<Map<TopicPartition, NavigableMap<Long, Long>>> unmatched = new ArrayList<>(unflushed);
    for (LoadProgress.Directory directory : run.loading().directories()) {
      // The disk may be mounted under another path, so a directory is known by its logs.
      Optional<List<TopicPartition>> loaded = directory.loaded();
      Optional<Map<TopicPartition, NavigableMap<Long, Long>>> disk =
          loaded.flatMap(done ->
              unmatched.stream()
                  .filter(logs ->
                      done.isEmpty()
                          ? logs.size() == directory.total()
                          : logs.containsKey(done.get(0)))
                  .findFirst());
      disk.ifPresent(unmatched::remove);
      times.add(
          disk.isPresent() && directory.left() > 0
              ? weighed(run, now, directory, disk.get())
              : directory.timeLeft(now));
    }
    if (times.isEmpty() || !run.loading().allCounted()) {
      return LoadingRate.ESTIMATING;
    }
    return times.stream().reduce(LoadingRate::slower).orElseThrow();
  }

  private static Observed<Duration> weighed(
      BrokerRun run,
      double now,
      LoadProgress.Directory directory,
      Map<TopicPartition, NavigableMap<Long, Long>> logs) {
    List<TopicPartition> order = directory.loaded().orElseThrow();
    Set<TopicPartition> loaded = Set.copyOf(order);
    double done = 0;
    double left = 0;
    double largest = 0;
    for (Map.Entry<TopicPartition, NavigableMap<Long, Long>> log : logs.entrySet()) {
      double all = PER_LOG + work(log.getValue());
      double part =
          loaded.contains(log.getKey())
              ? all
              : work(
                  log.getValue().headMap(run.loading().segments().getOrDefault(log.getKey(), 0L)));
      done += part;
      left += all - part;
      largest = Math.max(largest, all - part);
    }
    double seconds = now - run.loadingBegan();
    if (seconds < 2 || done < (done + left) / 200) {
      return LoadingRate.ESTIMATING;
    }
    // A JVM is slow at first, so the rate is that of the last quarter, if it holds enough work.
    double earlier = 0;
    double until = run.loadingBegan();
    for (int i = 0; i < order.size() && directory.loadedAt().get(i) <= now - seconds / 4; i++) {
      earlier += PER_LOG + work(logs.getOrDefault(order.get(i), new TreeMap<>()));
      until = directory.loadedAt().get(i);
    }
    if (done - earlier >= done / 6) {
      done -= earlier;
      seconds = now - until;
    }
    // A thread loads a whole log.
    double longest = Math.max(left, largest * Math.max(1, run.loading().threads()));
    return LoadingRate.unlessGuess(longest * seconds / done, now - run.loadingBegan());
  }

  private static double work(Map<Long, Long> segments) {
    return segments.values().stream().mapToDouble(bytes -> bytes + PER_SEGMENT).sum();
  }

  /**
   * Advises more recovery threads if starting all over with them would end well before this run.
   */
  static Optional<String> threadAdvice(BrokerRun run, double now, Duration left) {
    int threads = run.loading().threads();
    int waiting =
        run.loading().directories().stream().mapToInt(LoadProgress.Directory::left).max().orElse(0);
    if (threads == 0 || waiting < 2 * USEFUL_THREADS) {
      return Optional.empty();
    }
    // Half of the gain is left for the disk, which may be what limits it.
    double gain = USEFUL_THREADS / 2.0 / threads;
    double again = RESTART.toSeconds() + (now - run.loadingBegan() + left.toSeconds()) / gain;
    return again > left.toSeconds() * 0.6
        ? Optional.empty()
        : Optional.of(
            ("It recovers with num.recovery.threads.per.data.dir=%d. With %d in its server.properties, a restart would take about %d min instead of %d min,"
                    + " if it has the cores and its disk is not saturated. A restart loses the progress so far.")
                .formatted(
                    threads, USEFUL_THREADS, (long) Math.ceil(again / 60), left.toMinutes()));
  }
}
