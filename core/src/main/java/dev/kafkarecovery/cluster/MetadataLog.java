package dev.kafkarecovery.cluster;

import java.util.Comparator;
import java.util.Map;

/**
 * A node's copy of the KRaft metadata log.
 *
 * @param directory the directory that contains {@code __cluster_metadata-0}
 */
public record MetadataLog(int node, String directory, Observed<Content> content) {
  /** Raft's order: the higher last epoch, then the higher end offset. Unreadable logs come last. */
  public static final Comparator<MetadataLog> NEWEST_FIRST =
      Comparator.comparingInt(
              (MetadataLog log) -> log.content().asOptional().map(Content::epoch).orElse(-1))
          .thenComparingLong(log -> log.content().asOptional().map(Content::endOffset).orElse(-1L))
          .reversed()
          .thenComparingInt(MetadataLog::node);

  /**
   * The state at the end of the log.
   *
   * @param topics how many topics exist
   * @param voterDirectories the directory ID of each voter of a dynamic quorum; empty for a static
   *     one
   */
  public record Content(
      int epoch, long endOffset, int topics, Map<Integer, String> voterDirectories) {
    public Content {
      voterDirectories = Map.copyOf(voterDirectories);
    }
  }
}
