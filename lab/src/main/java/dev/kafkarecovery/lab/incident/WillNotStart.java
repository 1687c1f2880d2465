package dev.kafkarecovery.lab.incident;

import static dev.kafkarecovery.lab.incident.Phase.ALL;
import static dev.kafkarecovery.lab.incident.Phase.NO1;
import static dev.kafkarecovery.lab.incident.Phase.NO12;

import dev.kafkarecovery.lab.Await;
import dev.kafkarecovery.lab.Damage;
import dev.kafkarecovery.lab.Expected;
import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.Progress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The incident {@code will-not-start}: broker 3 was alone in sync when it was killed, and its next
 * start failed. Brokers 1 and 2 are back with less.
 */
final class WillNotStart extends IncidentScript {

  private static final int BROKEN = 3;
  private static final Duration LIMIT = Duration.ofMinutes(2);

  WillNotStart(Lab lab, Progress progress, int partitions) {
    super(lab, progress, 4, plans(partitions));
  }

  private static List<Plan> plans(int partitions) {
    // Ends: 1 has 100 records, 2 has 130 and 3 has 150.
    Map<Phase, Integer> written = Map.of(ALL, 100, NO1, 30, NO12, 20);
    List<Plan> plans = new ArrayList<>();
    Plan.add(plans, "shipping.labels", written, Plan.SINGLE, null, 3);
    Plan.add(plans, "catalog.prices", Map.of(ALL, 60), Plan.EQUAL, 1, 3, 1, 2);
    while (plans.size() < partitions) {
      if (plans.size() % 2 == 0) {
        Plan.add(plans, "orders.events", written, Plan.STOCK_IS_WRONG, 2, 3, 1, 2);
      } else {
        Plan.add(plans, "orders.events", written, Plan.LONGEST, 2, 3, 2, 1);
      }
    }
    return plans;
  }

  @Override
  Expected play() {
    say("Creating topics and writing the first records ...");
    createHealthy();
    create(plans, topic -> Map.of());
    write(ALL);

    say("Writing on while 1 and 2 go down, then killing 3 ...");
    stop(1);
    write(NO1);
    stop(2);
    write(NO12);
    kill(BROKEN);

    say("Starting brokers 1 and 2 with what they have ...");
    start(1, 2);
    lab.awaitFenced(BROKEN);

    say("Checking that the incident is what it should be ...");
    return check(List.of());
  }

  /** The saved disks are sound, so that all causes share them. */
  static void fail(Lab lab, Progress progress, Damage cause) {
    progress.say("Damaging broker 3 (" + cause.label() + ") and starting it, in vain ...");
    cause.inflict(lab.logDirs(BROKEN));
    lab.startBroker(BROKEN);
    Await.until("the start of broker 3 to fail", LIMIT, () -> !lab.isRunning(BROKEN));
    lab.awaitFenced(BROKEN);
  }
}
