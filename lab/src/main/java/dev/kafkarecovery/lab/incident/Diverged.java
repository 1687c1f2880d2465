package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.AGAIN1;
import static dev.kafkarecovery.lab.incident.Phase.AGAIN3;
import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.NO14;
import static dev.kafkarecovery.lab.incident.Phase.NO34;
import static dev.kafkarecovery.lab.incident.Phase.NO4;
import static dev.kafkarecovery.lab.incident.Phase.ONLY1;
import static dev.kafkarecovery.lab.incident.Phase.ONLY2;
import static dev.kafkarecovery.lab.incident.Phase.ONLY3;
import static dev.kafkarecovery.lab.incident.Phase.ONLY4;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LogBatch;
import dev.kafkarecovery.lab.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code diverged}: brokers 1, 2 and 3 led alone one after the other, each elected at
 * a loss and with records of its own, and so did 4, which died. The three are back, and no log is
 * the whole of another. Transactions, compaction, deleted records and consumer groups are in it
 * too.
 */
final class Diverged extends IncidentScript {

  private static final String TRANSFERS = "billing.transfers";
  private static final String BALANCES = "accounts.balances";
  private static final int FEWEST_GAPS = 10;

  /** A batch fills the index of a segment, and so each batch begins another segment. */
  private static final Map<String, String> COMPACTED_IN_SMALL_STEPS =
      Map.of(
          "cleanup.policy", "compact",
          "min.cleanable.dirty.ratio", "0.01",
          "segment.index.bytes", "12",
          "index.interval.bytes", "0");

  private final Bystanders bystanders;

  Diverged(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 9, plans(partitions));
    bystanders = new Bystanders(topics, writer, three(TRANSFERS, 0).keySet());
  }

  /** Few coordinators, which one broker can serve alone, and compaction that begins at once. */
  static LabSpec fit(LabSpec wanted) {
    Map<String, String> config = new HashMap<>();
    config.put("transaction.state.log.num.partitions", "2");
    config.put("transaction.state.log.replication.factor", "3");
    config.put("transaction.state.log.min.isr", "1");
    config.put("log.cleaner.backoff.ms", "300");
    config.putAll(wanted.brokerConfig());
    return wanted.withBrokerConfig(config);
  }

  /** The offline partitions, this many but for the internal topics'. */
  static List<Plan> plans(int partitions) {
    List<Plan> plans = new ArrayList<>();
    Integer[] from1 = {1, 2, 3, 4};
    Integer[] from4 = {4, 1, 2, 3};
    Map<Phase, Integer> newer = Map.of(ALL, 100, ONLY1, 50, ONLY2, 20, ONLY4, 5);
    String shorter = "newer_epoch_on_the_shorter_log";
    threeTimes(plans, "ledger.entries", newer, shorter, 2, from1);
    Map<Phase, Integer> apart =
        Map.of(ALL, 100, ONLY1, 10, ONLY2, 20, ONLY3, 18, AGAIN1, 15, AGAIN3, 12, ONLY4, 5);
    threeTimes(plans, "ledger.corrections", apart, "epochs_that_only_one_side_knows", 3, from4);
    Map<Phase, Integer> tails =
        Map.of(ALL, 40, NO4, 30, ONLY1, 25, ONLY2, 15, ONLY3, 35, ONLY4, 10);
    threeTimes(plans, "orders.events", tails, "common_epochs_then_different_tails", 3, from4);
    Map<Phase, Integer> followed =
        Map.of(ALL, 50, ONLY1, 20, ONLY2, 30, ONLY3, 12, AGAIN1, 8, NO14, 10, AGAIN3, 15);
    threeTimes(plans, "orders.returns", followed, "one_followed_another_before", 3, from1);
    Map<Phase, Integer> moved =
        Map.of(ALL, 30, NO4, 10, NO34, 20, ONLY1, 15, ONLY2, 12, ONLY3, 18, ONLY4, 3);
    threeTimes(plans, "orders.quotes", moved, "leader_moved_with_every_loss", 3, 4, 3, 2, 1);
    Map<Phase, Integer> shrinking = Map.of(ALL, 100, NO34, 30, ONLY1, 20, ONLY4, 7);
    threeTimes(plans, "sensors.raw", shrinking, "same_epoch_and_different_lengths", 1, from1);
    Map<Phase, Integer> never3 = Map.of(NO34, 40, ONLY1, 10, ONLY2, 25, ONLY4, 2);
    threeTimes(plans, "sensors.alarms", never3, "one_log_is_empty", 2, from1);
    threeTimes(plans, "sessions.dead-letter", Map.of(), "all_logs_are_empty", 1, from1);
    Map<Phase, Integer> common = Map.of(ALL, 80, NO4, 10, ONLY4, 4);
    threeTimes(plans, "inventory.snapshots", common, "equal_logs", 1, from4);
    Map<Phase, Integer> audited = Map.of(ALL, 100, ONLY1, 30, ONLY2, 20, ONLY4, 5);
    threeTimes(plans, "audit.trail", audited, "log_begins_after_the_histories_part", 2, from4);
    threeTimes(plans, "audit.logins", audited, "log_begins_before_the_histories_part", 2, from4);
    Map<Phase, Integer> transfers =
        Map.of(ALL, Bystanders.TRANSACTION_OFFSETS, NO34, 1, ONLY2, 15, ONLY3, 12, ONLY4, 5);
    threeTimes(plans, TRANSFERS, transfers, "transactions_without_an_end", 3, from4);
    Map<Phase, Integer> balances = Map.of(ALL, 40, ONLY1, 30, ONLY2, 20, ONLY3, 10, ONLY4, 6);
    threeTimes(plans, BALANCES, balances, "compacted_with_gaps", 3, from4);
    while (plans.size() < partitions - Bystanders.OFFLINE.size()) {
      Plan.add(plans, "ledger.archive", newer, shorter, 2, from1);
    }
    return plans;
  }

  /** Once for each broker that can lead, since a partition can be elected only once. */
  private static void threeTimes(
      List<Plan> plans,
      String topic,
      Map<Phase, Integer> written,
      String kind,
      int leader,
      Integer... replicas) {
    for (int n = 0; n < 3; n++) {
      Plan.add(plans, topic, written, kind, leader, replicas);
    }
  }

  /**
   * Whether a partition without a leader gets one, at a loss, before a phase is written. In two
   * phases every partition does: 1 and then 4 take all of them, or another broker that comes up
   * would lead them by right and the rest follow it.
   */
  static boolean elects(Plan plan, Phase phase) {
    return phase == AGAIN1 || phase == ONLY4 || plan.written().containsKey(phase);
  }

  /** The same for each of the three partitions of a topic. */
  static <T> Map<TopicPartition, T> three(String topic, T value) {
    return Map.of(
        new TopicPartition(topic, 0), value,
        new TopicPartition(topic, 1), value,
        new TopicPartition(topic, 2), value);
  }

  @Override
  Expected play() {
    say("Creating topics, consumer groups and transactions ...");
    createHealthy();
    create(plans, topic -> topic.equals(BALANCES) ? COMPACTED_IN_SMALL_STEPS : Map.of());
    bystanders.begin(HEALTHY);
    write(ALL);
    awaitGaps(Set.of(1, 2, 3, 4), 0, 40);

    say("Writing on while 4, 3 and 2 go down ...");
    stop(4);
    write(NO4);
    stop(3);
    bystanders.restartTransaction();
    write(NO34);
    stop(2);
    write(ONLY1);
    awaitGaps(Set.of(1), 40, 70);
    // The gaps stay as they are.
    topics.configure(BALANCES, "min.compaction.lag.ms", "604800000");
    bystanders.commitAhead();
    deleteBefore(three("audit.trail", 110L));
    deleteBefore(three("audit.logins", 50L));

    say("Electing 2 alone, at a loss ...");
    stop(1);
    start(2);
    electAndWrite(ONLY2);

    say("Electing 3 alone, at a loss ...");
    stop(2);
    start(3);
    electAndWrite(ONLY3);

    say("Electing 1 alone again, at a loss ...");
    stop(3);
    start(1);
    electAndWrite(AGAIN1);

    say("Electing 2 with 3 as its follower, then 3 alone ...");
    stop(1);
    start(2, 3);
    electAndWrite(NO14);
    stop(2);
    electAndWrite(AGAIN3);
    bystanders.commitOnOffline(HEALTHY);

    say("Electing 4 alone, at a loss, then killing it ...");
    stop(3);
    start(4);
    elect(Bystanders.OFFLINE.stream().map(Plan::partition).collect(Collectors.toSet()));
    electAndWrite(ONLY4);
    kill(4);

    say("Starting brokers 1, 2 and 3 with what they have ...");
    start(1, 2, 3);
    lab.awaitFenced(4);

    say("Checking that the incident is what it should be ...");
    awaitGaps(Set.of(1, 2, 3, 4), 0, 40);
    awaitGaps(Set.of(1), 40, 70);
    bystanders.check();
    return new Expected(
        check(Bystanders.OFFLINE).partitions().stream().map(this::withDependents).toList());
  }

  private void electAndWrite(Phase phase) {
    elect(
        plans.stream()
            .filter(plan -> elects(plan, phase))
            .map(Plan::partition)
            .collect(Collectors.toSet()));
    write(phase);
  }

  /** Records of transactions are there already, and compaction needs keys that come again. */
  @Override
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    Map<TopicPartition, Integer> plain = new HashMap<>(records);
    plain.keySet().removeAll(three(BALANCES, 0).keySet());
    if (phase == ALL || phase == NO34) {
      plain.keySet().removeAll(three(TRANSFERS, 0).keySet());
    }
    writer.write(plain);
    Map<TopicPartition, Integer> half = new HashMap<>(records);
    half.keySet().retainAll(three(BALANCES, 0).keySet());
    half.replaceAll((partition, count) -> count / 2);
    writer.writeOneByOne(half);
    writer.writeOneByOne(half);
  }

  /** Waits until compaction has removed records from a range of offsets of these replicas. */
  private void awaitGaps(Set<Integer> brokers, long from, long to) {
    for (TopicPartition partition : three(BALANCES, 0).keySet()) {
      for (int id : brokers) {
        Await.until(
            "replica " + id + " of " + partition + " to be compacted",
            Duration.ofSeconds(60),
            () ->
                lab.replicaBatches(id, partition.topic(), partition.partition()).stream()
                        .filter(batch -> batch.baseOffset() >= from && batch.lastOffset() < to)
                        .mapToLong(LogBatch::records)
                        .sum()
                    <= to - from - FEWEST_GAPS);
      }
    }
  }

  private Expected.ExpectedPartition withDependents(Expected.ExpectedPartition seen) {
    TopicPartition partition = new TopicPartition(seen.topic(), seen.partition());
    if (seen.topic().startsWith("__")) {
      return seen;
    }
    LogHistory history = history(partition);
    Set<Integer> live = seen.logEndOffsets().keySet();
    Map<Integer, Long> starts = new HashMap<>();
    Map<Integer, Map<Integer, Long>> cuts = new HashMap<>();
    for (int leader : live) {
      starts.put(leader, history.start(leader));
      cuts.put(
          leader,
          live.stream()
              .filter(id -> id != leader)
              .collect(Collectors.toMap(id -> id, id -> history.cut(leader, id))));
    }
    return seen.with(
        new Expected.Diverged(
            seen.partition() % 3 + 1,
            starts,
            cuts,
            bystanders.committed(partition),
            bystanders.openTransactions(partition)));
  }

  private void deleteBefore(Map<TopicPartition, Long> offsets) {
    topics.deleteBefore(offsets);
    offsets.forEach((partition, offset) -> history(partition).deletedBefore(offset));
  }
}
