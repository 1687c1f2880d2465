package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One of Kafka's checkpoint files: a version, a count, and one entry per line. A file that is not
 * whole gives no entries, because a line that was cut short reads as a wrong offset.
 *
 * @param offsets by the rest of their line: {@code topic partition}, or a leader epoch
 * @param written when it was last modified; empty if it is missing, empty or unusable
 * @param fault names the file if it is corrupt or unreadable
 */
record Checkpoint(Map<String, Long> offsets, Optional<Instant> written, Optional<String> fault) {
  static final Checkpoint ABSENT = new Checkpoint(Map.of(), Optional.empty(), Optional.empty());

  private static final Pattern PARTITION_ENTRY =
      Pattern.compile("([\\w.-]+ \\d{1,9}) (-?\\d{1,18})");
  private static final Pattern EPOCH_ENTRY = Pattern.compile("(\\d{1,9}) (\\d{1,18})");
  private static final int MAX_BYTES = 32 * 1024 * 1024;

  static Checkpoint ofPartitions(DiskFile file) {
    return read(file, PARTITION_ENTRY);
  }

  static Checkpoint ofEpochs(DiskFile file) {
    Checkpoint checkpoint = read(file, EPOCH_ENTRY);
    List<Long> starts = List.copyOf(checkpoint.epochStarts().values());
    return starts.equals(starts.stream().sorted().toList()) ? checkpoint : corrupt(file);
  }

  private static Checkpoint read(DiskFile file, Pattern entry) {
    try {
      String text = file.text(MAX_BYTES);
      if (text.isEmpty()) {
        // Kafka creates these files empty.
        return ABSENT;
      }
      List<String> lines = text.lines().toList();
      if (!text.endsWith("\n")
          || lines.size() < 2
          || !lines.get(1).equals(String.valueOf(lines.size() - 2))) {
        return corrupt(file);
      }
      Map<String, Long> offsets = new HashMap<>();
      for (String line : lines.subList(2, lines.size())) {
        Matcher parts = entry.matcher(line);
        if (!parts.matches()) {
          return corrupt(file);
        }
        offsets.put(parts.group(1), Long.parseLong(parts.group(2)));
      }
      return new Checkpoint(offsets, Optional.of(file.stat().modified()), Optional.empty());
    } catch (NoSuchFileException e) {
      return ABSENT;
    } catch (IOException e) {
      return unusable("%s is unreadable: %s".formatted(file, DiskFile.reason(e)));
    }
  }

  private static Checkpoint corrupt(DiskFile file) {
    return unusable(file + " is corrupt");
  }

  private static Checkpoint unusable(String fault) {
    return new Checkpoint(Map.of(), Optional.empty(), Optional.of(fault));
  }

  Optional<Long> offset(TopicPartition id) {
    return Optional.ofNullable(offsets.get(id.topic() + " " + id.partition()))
        .filter(offset -> offset >= 0);
  }

  /** The start offset of each leader epoch, for a checkpoint of epochs. */
  NavigableMap<Integer, Long> epochStarts() {
    NavigableMap<Integer, Long> starts = new TreeMap<>();
    offsets.forEach((epoch, start) -> starts.put(Integer.valueOf(epoch), start));
    return starts;
  }

  boolean writtenAfter(Instant moment) {
    return written.filter(moment::isBefore).isPresent();
  }
}
