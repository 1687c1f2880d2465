package dev.kafkarecovery.node.log;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** How far one process has come with loading its logs. Times are seconds of the log's clock. */
final class LoadProgress {
  private static final int MOST_SEGMENTS = 200_000;

  /** The logs of one log directory. */
  static final class Directory {
    private int total;
    private int done;
    private final List<TopicPartition> loaded = new ArrayList<>();
    private final List<Double> loadedAt = new ArrayList<>();
    private final LoadPace pace;

    private Directory(double second) {
      pace = new LoadPace(second);
    }

    int total() {
      return total;
    }

    int left() {
      return total - done;
    }

    /** Empty unless the log was read from the first of them on. */
    Optional<List<TopicPartition>> loaded() {
      return loaded.size() == done ? Optional.of(loaded) : Optional.empty();
    }

    /** When each of {@link #loaded} was finished. */
    List<Double> loadedAt() {
      return loadedAt;
    }

    Observed<Duration> timeLeft(double second) {
      return left() == 0 ? Observed.known(Duration.ZERO) : pace.timeLeft(left(), second);
    }
  }

  private final Map<String, Directory> directories = new LinkedHashMap<>();
  private final Map<TopicPartition, Long> ends = new HashMap<>();
  private final Map<TopicPartition, Long> segments = new HashMap<>();
  private int threads;
  private int announced;

  /** 0 if the log does not say. */
  int threads() {
    return threads;
  }

  void threads(int count) {
    threads = count;
  }

  /** Before Kafka 3.5 a directory's total is known only once a log in it is loaded. */
  void announce(int count) {
    announced = count;
  }

  boolean allCounted() {
    return directories.size() >= announced;
  }

  void count(String path, int done, int total, Optional<TopicPartition> id, double second) {
    boolean known = directories.containsKey(path);
    Directory directory = directories.computeIfAbsent(path, any -> new Directory(second));
    if (known && done > 0) {
      directory.pace.log(second);
    }
    directory.total = total;
    directory.done = Math.min(total, Math.max(directory.done, done));
    if (id.isPresent()) {
      directory.loaded.add(id.get());
      directory.loadedAt.add(second);
      segments.remove(id.get());
    }
  }

  Collection<Directory> directories() {
    return directories.values();
  }

  /** The paths of all its log directories; none unless it has named every one. */
  List<String> paths() {
    boolean secret = directories.keySet().stream().anyMatch(LogSecrets::inPath);
    return announced > 0 && allCounted() && !secret ? List.copyOf(directories.keySet()) : List.of();
  }

  int logsLeft() {
    return directories().stream().mapToInt(Directory::left).sum();
  }

  Map<TopicPartition, Long> ends() {
    return ends;
  }

  void recovering(String path, TopicPartition id, long baseOffset, double second) {
    Directory directory = directories.get(path);
    if (directory != null) {
      directory.pace.segment(second);
    }
    if (segments.size() < MOST_SEGMENTS) {
      segments.put(id, baseOffset);
    }
  }

  /** The base offset of the segment that is being recovered in each unfinished log. */
  Map<TopicPartition, Long> segments() {
    return segments;
  }
}
