package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Reads the groups' commits from the files of {@code __consumer_offsets}, which may be offline. */
final class StoredCommits {
  private StoredCommits() {}

  /** The last commits in one replica, by group. */
  static Map<String, Map<TopicPartition, Long>> read(Lab lab, int broker, TopicPartition replica)
      throws IOException {
    Path folder =
        lab.logDirs(broker).stream()
            .map(dir -> dir.resolve(replica.toString()))
            .filter(Files::isDirectory)
            .findFirst()
            .orElseThrow();
    Map<String, Map<TopicPartition, Long>> commits = new TreeMap<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path segment :
          files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        for (var record :
            MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment))).records()) {
          ByteBuffer key = record.key();
          // Key versions 0 and 1 are commits. Their value has a version, then the offset.
          if (key.getShort() <= 1) {
            commits
                .computeIfAbsent(string(key), group -> new HashMap<>())
                .put(
                    new TopicPartition(string(key), key.getInt()),
                    record.value().slice().getLong(Short.BYTES));
          }
        }
      }
    }
    return commits;
  }

  private static String string(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.getShort()];
    buffer.get(bytes);
    return new String(bytes, StandardCharsets.UTF_8);
  }
}
