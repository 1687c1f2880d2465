package dev.kafkarecovery.lab.incident;

import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/**
 * The incident {@code already-elected}: Kafka's own tool has elected brokers 1 and 2, and clients
 * have written on. Of the old leaders, 3 is still down with its records, and 4 has returned and
 * truncated them.
 */
final class AlreadyElected extends IncidentScript {

  private static final int RETURNS = 4;
  private static final String ELECTED = "elected_by_kafkas_tool";

  AlreadyElected(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 4, plans(partitions));
  }

  private static List<Plan> plans(int partitions) {
    // The old leader has 150 records, and the new one writes 100 more after its 100.
    Map<Phase, Integer> written = Map.of(Phase.ALL, 100, Phase.NO12, 50, Phase.NO34, 100);
    List<Plan> plans = new ArrayList<>();
    Plan.add(plans, "catalog.prices", Map.of(Phase.ALL, 60), ELECTED, 1, 3, 1);
    Plan.add(plans, "payments.settled", written, ELECTED, 2, RETURNS, 2);
    while (plans.size() < partitions) {
      int survivor = 1 + plans.size() % 2;
      Plan.add(plans, "orders.events", written, ELECTED, survivor, 3, survivor);
    }
    return plans;
  }

  @Override
  Expected play() {
    say("Creating topics and writing the first records...");
    createHealthy();
    topics.createInternal("__consumer_offsets", List.of(List.of(1, 2)));
    create(plans, topic -> Map.of());
    write(Phase.ALL);

    say("Writing on while 1 and 2 are down, then stopping 3 and 4...");
    stop(1);
    stop(2);
    write(Phase.NO12);
    stop(3);
    stop(RETURNS);

    say("Starting brokers 1 and 2, and electing them with Kafka's tool...");
    start(1, 2);
    Map<TopicPartition, Long> commits = new HashMap<>();
    for (Plan plan : plans) {
      commits.put(plan.partition(), plan.written().containsKey(Phase.NO12) ? 150L : 60L);
    }
    writer.commit("billing", commits);
    elect(commits.keySet());

    say("Writing to the new leaders...");
    write(Phase.NO34);
    return new Expected(List.of());
  }

  /** Equal records would look like a producer's second attempt, and would not be restored. */
  @Override
  void send(Phase phase, Map<TopicPartition, Integer> records) {
    writer.numberingFrom(phase == Phase.ALL ? 0 : phase == Phase.NO12 ? 100 : 150).write(records);
  }

  /** Comes after the saved disks are started, so that the broker's log shows its truncation. */
  static void bringBackOldLeader(Lab lab, Progress progress) {
    progress.say("Starting broker 4, which truncates its log...");
    lab.startBroker(RETURNS);
    lab.awaitServing(RETURNS);
    new Topics(lab.admin()).awaitSettled(List.of(1, 2, RETURNS));
  }
}
