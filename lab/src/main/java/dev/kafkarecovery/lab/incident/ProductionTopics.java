package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.NO1;
import static dev.kafkarecovery.lab.incident.Phase.NO12;

import dev.kafkarecovery.lab.TieredStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The partitions of the scenario {@code production}, with their settings and expected leaders. */
final class ProductionTopics {

  static final String ORDERS = "orders.events";
  static final String COMPRESSED = "logs.ingest";
  static final String COMPACTED = "accounts.balances";
  static final String TRANSACTIONAL = "payments.transfers";
  static final String OFFLOADED_EARLY = "metrics.archive";
  static final String OFFLOADED_LATE = "clicks.history";
  static final String OFFSETS = "__consumer_offsets";
  static final String TRANSACTIONS = "__transaction_state";

  /** The replicas of partitions 0 to 3 of every topic. Further partitions repeat them. */
  static final List<List<Integer>> ASSIGNMENTS =
      List.of(List.of(3, 1, 2), List.of(4, 2, 1), List.of(3, 4, 1), List.of(4, 3, 2));

  private static final List<Integer> LEADERS = List.of(2, 2, 1, 2);
  private static final String ONE_LIVE = "only_one_live_replica";
  private static final List<String> CASES =
      List.of(Plan.STOCK_IS_WRONG, Plan.LONGEST, ONE_LIVE, ONE_LIVE);

  private ProductionTopics() {}

  /** Whether a partition of this number has two replicas in sync during a phase. */
  static boolean writable(int partition, Phase phase) {
    return phase != NO12 || ASSIGNMENTS.get(partition % 4).containsAll(List.of(3, 4));
  }

  /** The applications' partitions; with {@link #internal} they add up to the total. */
  static List<Plan> plans(int total) {
    List<Plan> plans = new ArrayList<>();
    for (int n = 0; n < 4; n++) {
      add(plans, COMPRESSED, n, CASES.get(n), 200, 120, 80);
      add(plans, COMPACTED, n, CASES.get(n), 40, 30, 6);
      int offsets = ProductionTraffic.TRANSACTION_OFFSETS;
      add(plans, TRANSACTIONAL, n, CASES.get(n), offsets, offsets, offsets);
      add(plans, OFFLOADED_EARLY, n, "only_offloaded_live_replicas", 100, 60, 20);
      String late =
          switch (n) {
            case 0, 1 -> "offloaded_log_beats_older_local_log";
            default -> "dead_leader_holds_only_the_tail";
          };
      add(plans, OFFLOADED_LATE, n, late, 50, 850, 100);
    }
    int orders = total - plans.size() - internal().size();
    for (int n = 0; n < orders; n++) {
      add(plans, ORDERS, n, CASES.get(n % 4), 100, 50, 30);
    }
    return plans;
  }

  private static void add(
      List<Plan> plans, String topic, int partition, String kind, int all, int no1, int no12) {
    Map<Phase, Integer> written =
        writable(partition, NO12)
            ? Map.of(ALL, all, NO1, no1, NO12, no12)
            : Map.of(ALL, all, NO1, no1);
    Integer[] replicas = ASSIGNMENTS.get(partition % 4).toArray(Integer[]::new);
    Plan.add(plans, topic, written, kind, LEADERS.get(partition % 4), replicas);
  }

  static List<Plan> internal() {
    List<Plan> plans = new ArrayList<>();
    for (int n = 0; n < 4; n++) {
      plans.add(Plan.internal(OFFSETS, n, LEADERS.get(n)));
      plans.add(Plan.internal(TRANSACTIONS, n, LEADERS.get(n)));
    }
    plans.add(Plan.internal(TieredStorage.METADATA_TOPIC, 0, 2));
    plans.add(Plan.internal(TieredStorage.METADATA_TOPIC, 1, 2));
    return plans;
  }

  static Map<String, String> config(String topic) {
    return switch (topic) {
      case COMPRESSED -> Map.of("compression.type", "zstd");
      case COMPACTED ->
          Map.of(
              "cleanup.policy", "compact",
              "segment.ms", "100",
              "min.cleanable.dirty.ratio", "0.01",
              // Tombstones must outlast the week for which an incident is saved.
              "delete.retention.ms", "2592000000");
      case OFFLOADED_EARLY, OFFLOADED_LATE ->
          Map.of("remote.storage.enable", "true", "retention.ms", "-1");
      default -> Map.of();
    };
  }
}
