package dev.kafkarecovery.operation.salvage;

import dev.kafkarecovery.cluster.ConsumerGroups;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.salvage.TopicSamples;
import dev.kafkarecovery.salvage.topics.Recognition;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.salvage.topics.TopicSigns;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Gathers the signs of what topics are for. It reads only a few records of each. */
public final class TopicRecognizer {
  private static final int SAMPLE = 50;

  private final TopicClient client;
  private final Map<String, TopicKind> corrections;
  private final Map<String, List<SalvageContents>> saved = new HashMap<>();

  /**
   * Reads nothing yet.
   *
   * @param corrections what the operator has said, by topic
   */
  public TopicRecognizer(
      TopicClient client, List<SalvageContents> salvages, Map<String, TopicKind> corrections) {
    this.client = client;
    this.corrections = corrections;
    for (SalvageContents salvage : salvages) {
      for (SavedRange range : salvage.ranges()) {
        saved
            .computeIfAbsent(range.range().partition().topic(), any -> new ArrayList<>())
            .add(salvage.with(List.of(range)));
      }
    }
  }

  /**
   * Asks a leader for records only if none are salvaged, and the name or the settings suggest it.
   */
  public Recognition recognize(
      String topic, Optional<TopicClient.TopicInfo> info, ConsumerGroups groups)
      throws InterruptedException {
    Map<String, String> config = info.map(TopicClient.TopicInfo::config).orElse(Map.of());
    TopicSigns signs = new TopicSigns(topic, config, List.of(), groups);
    TopicKind corrected = corrections.get(topic);
    if (corrected != null) {
      return signs.corrected(corrected);
    }
    TopicSamples sample = lost(topic, SAMPLE);
    if (sample.records().isEmpty() && info.isPresent()) {
      sample =
          current(
              topic,
              info.get().partitions().stream().limit(signs.partitionsToSample()).toList(),
              SAMPLE);
    }
    return new TopicSigns(topic, config, sample.records(), groups).guess();
  }

  /** The first salvaged records of a topic, replica by replica, with the longest last. */
  public TopicSamples lost(String topic, int limit) {
    List<SalvageContents> ranges = new ArrayList<>(saved.getOrDefault(topic, List.of()));
    ranges.sort(Comparator.comparingLong(salvage -> salvage.ranges().get(0).range().to()));
    TopicSamples sample = new TopicSamples(limit);
    for (SalvageContents salvage : ranges) {
      sample.addSaved(salvage, salvage.ranges().get(0));
    }
    return sample;
  }

  /** The first records of the partitions that have a leader. */
  public TopicSamples current(String topic, List<TopicClient.PartitionInfo> partitions, int limit)
      throws InterruptedException {
    TopicSamples sample = new TopicSamples(limit);
    for (int partition = 0; partition < partitions.size() && sample.complete(); partition++) {
      if (partitions.get(partition).leader().isPresent()) {
        sample.addFromLeader(client, new TopicPartition(topic, partition), Long.MAX_VALUE);
      }
    }
    return sample;
  }
}
