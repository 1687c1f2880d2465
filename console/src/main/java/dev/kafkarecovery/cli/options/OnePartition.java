package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.TopicPartition;
import picocli.CommandLine.Option;

/** One partition, named as in Kafka's own election tool: a group of options. */
public class OnePartition {
  @Option(
      names = "--topic",
      required = true,
      paramLabel = "<topic>",
      description = "The topic of a single partition.")
  private String topic = "";

  @Option(
      names = "--partition",
      required = true,
      paramLabel = "<n>",
      description = "The number of that partition.")
  private int partition;

  public TopicPartition id() {
    return id(topic, partition);
  }

  static TopicPartition id(String topic, int partition) {
    try {
      return new TopicPartition(topic, partition);
    } catch (IllegalArgumentException e) {
      throw new UsageException("--topic, --partition: " + e.getMessage(), e);
    }
  }
}
