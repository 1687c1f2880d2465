package dev.kafkarecovery.node.disk;

import java.util.Map;

/**
 * What the live cluster tells about how to read a stopped broker's disks.
 *
 * @param tiered {@code remote.storage.enable} of the topics for which it is known
 * @param logDirsPerBroker the most log directories that a live broker has; 0 if unknown
 */
public record DiskHints(Map<String, Boolean> tiered, int logDirsPerBroker) {
  public static final DiskHints NONE = new DiskHints(Map.of(), 0);

  public DiskHints {
    tiered = Map.copyOf(tiered);
  }
}
