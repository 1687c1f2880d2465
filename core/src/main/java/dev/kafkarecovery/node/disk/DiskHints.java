package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.KnownFlaws;
import java.util.Map;

/**
 * What the live cluster tells about how to read a stopped broker's disks.
 *
 * @param tiered {@code remote.storage.enable} of the topics for which it is known
 * @param logDirsPerBroker the most log directories that a live broker has; 0 if unknown
 */
public record DiskHints(Map<String, Boolean> tiered, int logDirsPerBroker, KnownFlaws flaws) {
  public static final DiskHints NONE = new DiskHints(Map.of(), 0);

  public DiskHints {
    tiered = Map.copyOf(tiered);
  }

  public DiskHints(Map<String, Boolean> tiered, int logDirsPerBroker) {
    this(tiered, logDirsPerBroker, KnownFlaws.NONE);
  }

  DiskHints with(KnownFlaws journalled) {
    return new DiskHints(tiered, logDirsPerBroker, journalled);
  }
}
