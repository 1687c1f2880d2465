package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabException;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.ReplicaLog;
import dev.kafkarecovery.lab.Topics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/** Holds what an incident claims against what the cluster and the brokers' files say. */
final class IncidentCheck {

  private static final Duration LIMIT = Duration.ofSeconds(60);

  private final Lab lab;
  private final Topics topics;
  private final Set<Integer> living;
  private final Map<TopicPartition, LogHistory> histories;

  /**
   * @param histories what replicas must hold; none for internal topics
   */
  IncidentCheck(
      Lab lab, Topics topics, Set<Integer> living, Map<TopicPartition, LogHistory> histories) {
    this.lab = lab;
    this.topics = topics;
    this.living = living;
    this.histories = histories;
  }

  /**
   * Waits until exactly the partitions of the plans are offline, then compares every log.
   *
   * @throws LabException that names the first difference
   */
  Expected verify(List<Plan> plans) {
    Map<TopicPartition, Plan> wanted =
        new TreeMap<>(
            Comparator.comparing(TopicPartition::topic)
                .thenComparingInt(TopicPartition::partition));
    plans.forEach(plan -> wanted.put(plan.partition(), plan));
    Map<TopicPartition, TopicPartitionInfo> offline = awaitOffline(wanted.keySet());
    List<Expected.ExpectedPartition> partitions = new ArrayList<>();
    wanted.forEach(
        (tp, plan) -> partitions.add(compare(plan, Objects.requireNonNull(offline.get(tp)))));
    return new Expected(partitions);
  }

  private Map<TopicPartition, TopicPartitionInfo> awaitOffline(Set<TopicPartition> expected) {
    Map<TopicPartition, TopicPartitionInfo> offline = new HashMap<>();
    try {
      Await.until(
          "the partitions to go offline",
          LIMIT,
          () -> {
            offline.clear();
            topics.describe().ifPresent(offline::putAll);
            offline.values().removeIf(info -> info.leader() != null);
            return offline.keySet().equals(expected);
          });
    } catch (LabException e) {
      throw new LabException(
          "The incident does not stand: offline but not expected are "
              + minus(offline.keySet(), expected)
              + ", expected but not offline are "
              + minus(expected, offline.keySet())
              + ".",
          e);
    }
    return offline;
  }

  private static Set<TopicPartition> minus(Set<TopicPartition> all, Set<TopicPartition> some) {
    Set<TopicPartition> left = new HashSet<>(all);
    left.removeAll(some);
    return left;
  }

  private Expected.ExpectedPartition compare(Plan plan, TopicPartitionInfo info) {
    TopicPartition partition = plan.partition();
    LogHistory history = histories.get(partition);
    if (history != null) {
      history
          .ends()
          .forEach((id, end) ->
              same(
                  "The log end of " + partition + " on " + id,
                  end,
                  log(partition, id).logEndOffset()));
      compareEpochs(partition, history);
    }
    List<Integer> assignment = Topics.ids(info.replicas());
    Map<Integer, ReplicaLog> live = new TreeMap<>();
    Map<Integer, Long> ends = new TreeMap<>();
    Map<Integer, Integer> epochs = new TreeMap<>();
    for (int id : assignment) {
      if (living.contains(id)) {
        ReplicaLog log = log(partition, id);
        live.put(id, log);
        ends.put(id, log.logEndOffset());
        epochs.put(id, log.lastWrittenEpoch());
      }
    }
    Set<Integer> eligible = new HashSet<>(Topics.ids(info.elr()));
    eligible.addAll(Topics.ids(info.lastKnownElr()));
    Integer best = LeaderRule.best(assignment, live, eligible).orElse(null);
    same("The right leader of " + partition, plan.leader(), best);
    return new Expected.ExpectedPartition(
        partition.topic(), partition.partition(), best, ends, epochs, plan.kind(), null);
  }

  private ReplicaLog log(TopicPartition partition, int id) {
    return lab.replicaLog(id, partition.topic(), partition.partition())
        .orElseThrow(() -> new LabException("Broker " + id + " has no log of " + partition + "."));
  }

  /**
   * Compares every batch of every replica: leader epochs rise with the generations. One generation
   * can have several, since a busy leader may be fenced for a moment.
   */
  private void compareEpochs(TopicPartition partition, LogHistory history) {
    TreeMap<Integer, TreeSet<Integer>> epochs = new TreeMap<>();
    for (int id : history.ends().keySet()) {
      for (LogBatch batch : lab.replicaBatches(id, partition.topic(), partition.partition())) {
        int generation = history.generationAt(id, batch.baseOffset());
        String what = "%s on %d: the writer of %s".formatted(partition, id, batch);
        same(what, generation, history.generationAt(id, batch.lastOffset()));
        epochs.computeIfAbsent(generation, first -> new TreeSet<>()).add(batch.leaderEpoch());
      }
    }
    int last = -1;
    for (TreeSet<Integer> some : epochs.values()) {
      String what = "Whether epochs of %s rise, of its writers %s,".formatted(partition, epochs);
      same(what, true, some.first() > last);
      last = some.last();
    }
  }

  /** Throws {@link LabException} when something is not what the incident claims. */
  static void same(String what, @Nullable Object claimed, @Nullable Object real) {
    if (!Objects.equals(claimed, real)) {
      throw new LabException(
          "The incident does not stand: %s should be %s and is %s.".formatted(what, claimed, real));
    }
  }
}
