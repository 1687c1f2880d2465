package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The segment files of a log, as Kafka would load them. Files ending in {@code .deleted} or {@code
 * .cleaned} do not count. A {@code .swap} file is a finished compaction that was not renamed yet;
 * if the segment that it replaces is still there and larger, that one is read.
 *
 * @param present by base offset
 * @param missing segments after the first of which only an index is left, by base offset
 */
record SegmentFiles(NavigableMap<Long, DiskFile> present, NavigableMap<Long, DiskFile> missing) {
  private static final Pattern NAME = Pattern.compile("(00\\d{18})\\.(.+)");

  static SegmentFiles list(DiskFile folder) throws IOException {
    NavigableMap<Long, Set<String>> suffixes = new TreeMap<>();
    folder.names().stream()
        .map(NAME::matcher)
        .filter(Matcher::matches)
        .forEach(name ->
            suffixes
                .computeIfAbsent(Long.valueOf(name.group(1)), base -> new HashSet<>())
                .add(name.group(2)));
    SegmentFiles found = new SegmentFiles(new TreeMap<>(), new TreeMap<>());
    boolean cleaning = false;
    for (Map.Entry<Long, Set<String>> entry : suffixes.entrySet()) {
      long base = entry.getKey();
      Set<String> has = entry.getValue();
      // Swap files from the first unfinished one on may be an incomplete set.
      cleaning |= has.stream().anyMatch(suffix -> suffix.endsWith(".cleaned"));
      boolean swapped = has.contains("log.swap");
      if (swapped && has.contains("log")) {
        swapped =
            !cleaning
                && file(folder, base, "log.swap").stat().size()
                    >= file(folder, base, "log").stat().size();
      }
      if (swapped) {
        found.present.put(base, file(folder, base, "log.swap"));
      } else if (has.contains("log")) {
        found.present.put(base, file(folder, base, "log"));
      } else if (has.contains("index")
          && !has.contains("log.deleted")
          && !found.present.isEmpty()) {
        found.missing.put(base, file(folder, base, "log"));
      }
    }
    return found;
  }

  /**
   * Returns a hash of what a scan rests on and a log recovery changes. Indexes count only after a
   * clean shutdown, whose marker a start deletes first.
   */
  int signature(DiskFile folder) throws IOException {
    List<DiskFile> files = new ArrayList<>(present.values());
    files.add(folder.resolve(LogFolder.EPOCH_FILE));
    files.add(folder.sibling(KafkaFiles.CLEAN_SHUTDOWN));
    int hash = missing.keySet().hashCode();
    for (DiskFile file : files) {
      hash = Objects.hash(hash, file.name(), file.host().stat(file.path()).map(Host.Stat::size));
    }
    return hash;
  }

  static DiskFile file(DiskFile folder, long base, String suffix) {
    String digits = Long.toString(base);
    return folder.resolve("0".repeat(20 - digits.length()) + digits + "." + suffix);
  }
}
