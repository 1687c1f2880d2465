package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.NO1;
import static dev.kafkarecovery.lab.incident.Phase.NO13;
import static dev.kafkarecovery.lab.incident.Phase.NO14;
import static dev.kafkarecovery.lab.incident.Phase.NO4;
import static dev.kafkarecovery.lab.incident.Phase.ONLY3;
import static dev.kafkarecovery.lab.incident.Phase.ONLY4;

import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code slow-recovery}: broker 4 died and stays dead, later broker 3 was killed and
 * is back, loading thousands of segments that it had not flushed, slowly. Each was alone in sync
 * for some partitions. Brokers 1 and 2 are alive with less.
 */
final class SlowRecovery extends IncidentScript {

  private static final int RECOVERING = 3;

  /** Loading takes about 5 s on two cores without a brake. */
  private static final int FACTOR = 30;

  /** How many segments broker 3 has to recover in all, one for each record that only it has. */
  static final int SEGMENTS = 3_200;

  /** A batch fills the index of a segment, and so each batch begins another segment. */
  static final Map<String, String> TINY_SEGMENTS =
      Map.of("segment.index.bytes", "12", "index.interval.bytes", "0");

  /** Where the values of the next phase begin. */
  private int nextNumber;

  SlowRecovery(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 6, plans(partitions));
  }

  /**
   * Two log directories, loaded by one thread each; and recovery points that are not written down
   * before the kill, or the broker would recover almost nothing.
   */
  static LabSpec fit(LabSpec wanted) {
    Map<String, String> config = new HashMap<>();
    config.put("num.recovery.threads.per.data.dir", "1");
    config.put("log.flush.offset.checkpoint.interval.ms", "3600000");
    config.putAll(wanted.brokerConfig());
    return wanted
        .withBrokerConfig(config)
        .withLogDirsPerBroker(Math.max(2, wanted.logDirsPerBroker()));
  }

  /** All offline partitions, this many. The first replica is in sync last. */
  static List<Plan> plans(int partitions) {
    List<Plan> plans = new ArrayList<>();
    // Ends: 1 has 100 records, 3 has 130, 2 has 150 and 4 has 170.
    Map<Phase, Integer> early = Map.of(ALL, 100, NO1, 30, NO13, 20, ONLY4, 20);
    String longer = "recovering_replica_was_not_in_sync_and_is_longer";
    String shorter = "recovering_replica_was_not_in_sync_and_is_shorter";
    String alone = "recovering_replica_was_not_in_sync_and_is_alone";
    for (int n = 0; n < 4; n++) {
      Plan.add(plans, "fraud.alerts", early, "last_in_sync_replica_stays_dead", 2, 4, 1, 2);
      Plan.add(plans, "orders.archive", early, longer, 1, 4, 1, 3);
      Plan.add(plans, "customers.journal", early, shorter, 2, 4, 3, 2);
    }
    for (int n = 0; n < 2; n++) {
      Plan.add(plans, "sessions.audit", early, alone, null, 4, 3);
      Plan.add(plans, "shipping.labels", early, Plan.SINGLE, null, 4);
    }
    // Ends: 1 has 40 records, 2 has 60, and 3 has those of its own besides.
    int large = partitions - plans.size() - 2;
    Map<Phase, Integer> late = Map.of(NO4, 40, NO14, 20, ONLY3, Math.max(2, SEGMENTS / large));
    String only = "only_the_recovering_broker_has_a_replica";
    String same = "waiting_and_electing_now_keep_the_same";
    for (int n = 0; n < 2; n++) {
      Plan.add(plans, "catalog.prices", Map.of(NO4, 60), same, 2, 3, 2, 1);
      Plan.add(plans, "billing.invoices", late, only, null, 3);
    }
    String keeps = "waiting_keeps_what_electing_now_loses";
    for (int n = 0; n < large - 2; n++) {
      switch (n % 3) {
        case 0 -> Plan.add(plans, "warehouse.events", late, keeps, 2, 3, 1, 2);
        case 1 -> Plan.add(plans, "warehouse.events", late, keeps, 2, 3, 2, 1);
        default -> Plan.add(plans, "warehouse.moves", late, keeps, 1, 3, 1);
      }
    }
    return plans;
  }

  @Override
  Expected play() {
    Map<Integer, List<Plan>> byLast =
        plans.stream().collect(Collectors.groupingBy(plan -> plan.replicas().get(0)));
    say("Creating topics and writing the first records ...");
    createHealthy();
    create(byLast.getOrDefault(4, List.of()), topic -> Map.of());
    write(ALL);

    say("Writing on while 1, 3 and 2 go down, then killing 4 ...");
    stop(1);
    write(NO1);
    stop(3);
    write(NO13);
    stop(2);
    write(ONLY4);
    kill(4);

    say("Bringing 1, 2 and 3 back with other topics ...");
    start(1, 2, 3);
    create(byLast.getOrDefault(RECOVERING, List.of()), topic -> TINY_SEGMENTS);
    write(NO4);

    say("Filling broker 3 alone, then killing it ...");
    stop(1);
    write(NO14);
    stop(2);
    write(ONLY3);
    kill(3);

    say("Starting brokers 1 and 2 with what they have ...");
    start(1, 2);
    lab.awaitFenced(3);
    // Broker 3 will have to catch up with a topic that has a leader.
    TopicPartition clicks = new TopicPartition("web.clicks", 0);
    topics.create(clicks.topic(), List.of(List.of(1, 3)), Map.of());
    writer.write(Map.of(clicks, 100));

    say("Checking that the incident is what it should be ...");
    Expected truth = check(List.of());
    topics.await(
        "the first replica to be the last in sync",
        plans.stream().map(Plan::partition).toList(),
        info -> Topics.inSync(info).equals(Set.of(info.replicas().get(0).id())));
    Map<TopicPartition, Plan> byPartition =
        plans.stream().collect(Collectors.toMap(Plan::partition, plan -> plan));
    List<Expected.ExpectedPartition> partitions = new ArrayList<>();
    for (Expected.ExpectedPartition seen : truth.partitions()) {
      TopicPartition id = new TopicPartition(seen.topic(), seen.partition());
      partitions.add(seen.withWaiting(waiting(Objects.requireNonNull(byPartition.get(id)))));
    }
    return new Expected(partitions);
  }

  private Expected.Waiting waiting(Plan plan) {
    Map<Integer, Long> ends = history(plan.partition()).ends();
    int last = plan.replicas().get(0);
    Integer leader = plan.leader();
    Long lost = leader == null ? null : ends.getOrDefault(last, 0L) - ends.getOrDefault(leader, 0L);
    return new Expected.Waiting(last, last == RECOVERING, ends, lost);
  }

  /** What only broker 3 has is one segment for each record. No partition has a value twice. */
  @Override
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    Writer distinct = writer.numberingFrom(nextNumber);
    nextNumber += SEGMENTS;
    if (phase == ONLY3) {
      distinct.writeOneByOne(records);
    } else {
      distinct.write(records);
    }
  }

  /** No disk can keep a recovery in progress. */
  static void recover(Lab lab, Progress progress) {
    progress.say("Starting broker 3, which recovers its logs ...");
    lab.startBroker(RECOVERING);
    lab.slowBroker(RECOVERING, FACTOR);
  }
}
