package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.AdviceDraw.Condition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import org.apache.kafka.common.TopicPartition;

/** The topics that an incident can have, beginning with those that depend most on the node. */
enum AdviceTopic {
  /** The node has the only replica. */
  LABELS,
  /** All replicas stop. The minimum ISR is 1. */
  PAYMENTS,
  /** All replicas stop. The minimum ISR is 2. */
  LEDGER,
  /** One replica always runs. */
  ORDERS;

  static final int PARTITIONS = 4;

  static AdviceTopic of(TopicPartition partition) {
    return valueOf(partition.topic().replaceAll("\\..*", "").toUpperCase(Locale.ROOT));
  }

  String nameIn(AdviceDraw draw) {
    return name().toLowerCase(Locale.ROOT) + ".s" + draw.seed();
  }

  /** None if the topic was not drawn. */
  List<TopicPartition> partitions(AdviceDraw draw) {
    List<TopicPartition> partitions = new ArrayList<>();
    for (int n = 0; n < PARTITIONS && draw.topics().contains(this); n++) {
      partitions.add(new TopicPartition(nameIn(draw), n));
    }
    return partitions;
  }

  int minIsr(AdviceDraw draw) {
    return this == LEDGER || (this == ORDERS && draw.has(Condition.MIN_ISR_2)) ? 2 : 1;
  }

  /** The replicas take turns as the first leader. */
  List<List<Integer>> assignment(AdviceDraw draw, int node) {
    List<Integer> replicas = new ArrayList<>(List.of(node));
    if (this != LABELS) {
      replicas.add(AdvicePeer.ID);
    }
    if (this == ORDERS) {
      replicas.add(AdviceCluster.STEADY);
    } else if (this != LABELS && draw.has(Condition.THIRD_REPLICA_BEHIND)) {
      replicas.add(AdviceCluster.BEHIND);
    }
    List<List<Integer>> assignment = new ArrayList<>();
    for (int n = 0; n < PARTITIONS; n++) {
      assignment.add(List.copyOf(replicas));
      Collections.rotate(replicas, 1);
    }
    return assignment;
  }
}
