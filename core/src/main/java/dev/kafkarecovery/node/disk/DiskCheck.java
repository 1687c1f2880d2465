package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.host.Host;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;

/**
 * What a broker's directories show about a start that may be under way.
 *
 * @param running a process holds their lock
 * @param unflushed for each directory, the sizes of each log's segments that a recovery reads
 * @param lastServed when the high watermarks of each directory with logs were written
 */
public record DiskCheck(
    boolean running,
    List<Map<TopicPartition, NavigableMap<Long, Long>>> unflushed,
    List<Instant> lastServed) {
  /** Whether a process holds the lock of one of these directories. */
  public static boolean running(Host host, List<Path> directories) {
    try {
      for (Path directory : directories) {
        if (new DiskFile(host, directory).locked()) {
          return true;
        }
      }
    } catch (IOException e) {
      // Reading the directory reports it.
    }
    return false;
  }
}
