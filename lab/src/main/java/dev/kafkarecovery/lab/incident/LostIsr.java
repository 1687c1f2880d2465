package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.NO12;
import static dev.kafkarecovery.lab.incident.Phase.NO14;
import static dev.kafkarecovery.lab.incident.Phase.NO2;
import static dev.kafkarecovery.lab.incident.Phase.ONLY2;
import static dev.kafkarecovery.lab.incident.Phase.ONLY3;

import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code lost-isr}: brokers went down one after the other, each time with more written
 * than the ones before them have, until the last in-sync replicas died with brokers 4 and 3. Then 1
 * and 2 come back with logs of different ages.
 */
final class LostIsr extends IncidentScript {

  private static final String SETTLEMENT = "payments.settlement";
  private static final String OFFSETS = "__consumer_offsets";

  /** By partition. Whoever comes first leads last. */
  private static final List<List<Integer>> OFFSETS_REPLICAS =
      List.of(List.of(4, 2, 1), List.of(3, 1, 2), List.of(4, 1, 2), List.of(3, 2, 1));

  LostIsr(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 8, plans(partitions));
  }

  /** The offline partitions, this many but for the internal topic's. */
  static List<Plan> plans(int partitions) {
    List<Plan> plans = new ArrayList<>();
    threeWays(
        plans, "payments.ledger", 6, Map.of(ALL, 100, NO2, 50, NO12, 10, NO14, 30, ONLY3, 10));
    threeWays(plans, "orders.events", 8, Map.of(ALL, 300, NO2, 120, NO12, 40, NO14, 80, ONLY3, 25));
    Map<Phase, Integer> settled = Map.of(ALL, 100, NO2, 50, ONLY2, 20, ONLY3, 5);
    for (int n = 0; n < 4; n++) {
      Plan.add(plans, SETTLEMENT, settled, "higher_epoch_beats_longer_log", 2, 1, 2, 3);
    }
    Map<Phase, Integer> some = Map.of(ALL, 100, NO2, 50, NO12, 10, NO14, 20, ONLY3, 5);
    for (int n = 0; n < 3; n++) {
      // The leader moves from 4 to 3 when 4 dies.
      Plan.add(plans, "customers.profiles", some, "higher_epoch_and_longer_log", 2, 4, 3, 1, 2);
      Integer[] dead = n == 1 ? new Integer[] {4, 3} : new Integer[] {3, 4};
      Plan.add(plans, "audit.trail", some, "no_live_replica", null, dead);
    }
    Plan.add(plans, "shipping.labels", Map.of(ALL, 80, NO2, 20, ONLY3, 10), Plan.SINGLE, null, 3);
    Plan.add(plans, "shipping.labels", Map.of(ALL, 80, NO2, 20, NO12, 10), Plan.SINGLE, null, 4);
    Map<Phase, Integer> early = Map.of(ALL, 200);
    Map<Phase, Integer> late = Map.of(ALL, 200, ONLY3, 15);
    Plan.add(plans, "inventory.snapshots", early, Plan.EQUAL, 1, 4, 1, 2);
    Plan.add(plans, "inventory.snapshots", early, Plan.EQUAL, 2, 4, 2, 1);
    Plan.add(plans, "inventory.snapshots", late, Plan.EQUAL, 2, 3, 2, 1);
    Plan.add(plans, "inventory.snapshots", late, Plan.EQUAL, 1, 3, 1, 2);
    String empty = "empty_logs_keep_the_assignment_order";
    Plan.add(plans, "sessions.dead-letter", Map.of(), empty, 1, 4, 1, 2);
    Plan.add(plans, "sessions.dead-letter", Map.of(), empty, 2, 3, 2, 1);
    // With two in-sync replicas required, 3 and 4 both stay eligible leader replicas.
    Map<Phase, Integer> scores = Map.of(ALL, 100, NO2, 50, NO12, 10);
    Plan.add(plans, "fraud.scores", scores, "only_one_live_replica", 1, 3, 4, 1);
    Plan.add(plans, "fraud.scores", scores, "only_one_live_replica", 1, 4, 3, 1);
    threeWays(
        plans,
        "clickstream.raw",
        partitions - OFFSETS_REPLICAS.size() - plans.size(),
        Map.of(ALL, 1_500, NO2, 400, NO12, 150, NO14, 350, ONLY3, 90));
    return plans;
  }

  /** Led by 4, replica 2 falls behind 1; led by 3, replica 1 falls behind 2. */
  private static void threeWays(
      List<Plan> plans, String topic, int count, Map<Phase, Integer> written) {
    Map<Phase, Integer> ledBy4 = new EnumMap<>(written);
    ledBy4.keySet().removeAll(Set.of(NO14, ONLY3));
    Map<Phase, Integer> ledBy3 = new EnumMap<>(written);
    ledBy3.remove(NO12);
    for (int n = 0; n < count; n++) {
      switch (n % 4) {
        case 0 -> Plan.add(plans, topic, ledBy4, Plan.STOCK_IS_WRONG, 1, 4, 2, 1);
        case 1 -> Plan.add(plans, topic, ledBy3, Plan.STOCK_IS_WRONG, 2, 3, 1, 2);
        case 2 -> Plan.add(plans, topic, ledBy4, Plan.LONGEST, 1, 4, 1, 2);
        default -> Plan.add(plans, topic, ledBy3, Plan.LONGEST, 2, 3, 2, 1);
      }
    }
  }

  @Override
  Expected play() {
    say("Creating topics and writing the first records ...");
    createHealthy();
    topics.createInternal(OFFSETS, OFFSETS_REPLICAS);
    create(plans, LostIsr::config);
    writer.write(Map.of(HEALTHY, 100, new TopicPartition(HEALTHY.topic(), 1), 100));
    write(ALL);

    say("Committing offsets of consumer groups ...");
    commit(3, 0, 1, 2, 3);

    say("Writing on while broker 2 is down ...");
    stop(2);
    write(NO2);
    commit(2, 0, 1, 2, 3);

    say("Writing on while 1 is down too, then killing 4 ...");
    stop(1);
    write(NO12);
    kill(4);
    lab.awaitFenced(4);

    // The settlement topic is led by 2 alone for a while, and 3 follows it: what 1 holds is longer
    // and of an older epoch. All others stay with 3.
    say("Bringing 2 back, with elections at a loss of data ...");
    stop(3);
    start(2);
    elect(
        plans.stream()
            .map(Plan::partition)
            .filter(partition -> partition.topic().equals(SETTLEMENT))
            .collect(Collectors.toSet()));
    write(ONLY2);
    start(3);
    write(NO14);
    commit(3, 1, 3);

    say("Stopping 2, writing the last records, killing 3 ...");
    stop(2);
    write(ONLY3);
    awaitHighWatermarks(3);
    kill(3);

    say("Starting brokers 1 and 2 with what they have ...");
    start(1, 2);
    lab.awaitFenced(3);

    say("Checking that the incident is what it should be ...");
    List<Plan> internal = new ArrayList<>();
    for (List<Integer> replicas : OFFSETS_REPLICAS) {
      internal.add(Plan.internal(OFFSETS, internal.size(), replicas.get(0) == 4 ? 1 : 2));
    }
    return check(internal);
  }

  private static Map<String, String> config(String topic) {
    return switch (topic) {
      case "fraud.scores" -> Map.of("min.insync.replicas", "2");
      case "customers.profiles" -> Map.of("cleanup.policy", "compact");
      default -> Map.of();
    };
  }

  /** Commits for a group of each of these partitions of the internal topic. */
  private void commit(int times, int... partitions) {
    for (int partition : partitions) {
      for (long offset = 1; offset <= times; offset++) {
        writer.commit(group(partition), Map.of(HEALTHY, offset));
      }
    }
  }

  private static String group(int partition) {
    return Topics.nameIn(partition, OFFSETS_REPLICAS.size(), "warehouse-loader");
  }
}
