package dev.kafkarecovery.node.disk;

import dev.kafkarecovery.cluster.KnownFlaws;
import dev.kafkarecovery.cluster.TopicPolicy;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What the live cluster tells about how to read a stopped broker's disks.
 *
 * @param tiered {@code remote.storage.enable} of the topics for which it is known
 * @param compacted the topics that are known to be compacted
 * @param logDirsPerBroker the most log directories that a live broker has; 0 if unknown
 */
public record DiskHints(
    Map<String, Boolean> tiered, Set<String> compacted, int logDirsPerBroker, KnownFlaws flaws) {
  public static final DiskHints NONE = new DiskHints(Map.of(), 0);

  public DiskHints {
    tiered = Map.copyOf(tiered);
    compacted = Set.copyOf(compacted);
  }

  public DiskHints(Map<String, Boolean> tiered, int logDirsPerBroker) {
    this(tiered, Set.of(), logDirsPerBroker, KnownFlaws.NONE);
  }

  /** Returns these hints with the settings of topics, which take precedence. */
  public DiskHints with(Map<String, TopicPolicy> policies) {
    Map<String, Boolean> allTiered = new HashMap<>(tiered);
    Set<String> allCompacted = new HashSet<>(compacted);
    for (Map.Entry<String, TopicPolicy> topic : policies.entrySet()) {
      allTiered.put(topic.getKey(), topic.getValue().tiered());
      if (topic.getValue().compacted()) {
        allCompacted.add(topic.getKey());
      }
    }
    return new DiskHints(allTiered, allCompacted, logDirsPerBroker, flaws);
  }

  DiskHints with(KnownFlaws journalled) {
    return new DiskHints(tiered, compacted, logDirsPerBroker, journalled);
  }
}
