package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.LineSpeed;
import dev.kafkarecovery.lab.Prerequisite;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.busy.Busy;
import dev.kafkarecovery.lab.busy.Judge;
import dev.kafkarecovery.lab.busy.Judgement;
import dev.kafkarecovery.lab.busy.Outage;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Recovers the scenario {@code busy} under its traffic, with the disks behind SSH at 40 ms and 10
 * MB/s. {@code -Dbusy.megabytes=5000} sets the size of a broker, and {@code busy.delay} and {@code
 * busy.rate} another line. By default only the verbs elect beside a recovering leader, at 4 ms;
 * {@code -Drecovery.long=true} adds the lost leader, the killed brokers and the console.
 */
final class BusyIT {
  @TempDir private Path folder;

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void verbs_bring_back_killed_brokers_by_one_save_and_their_starts() throws Exception {
    try (Lab lab = start()) {
      Outage.ALL_KILLED.strike(lab, System.out::println);

      VerbOperator.Recovery recovery =
          new VerbOperator(folder, lab, Set.of()).follow(VerbOperator.disks(lab));

      assertEveryRecordOnce(lab);
      assertOneSaveAndStarts(lab, recovery.steps());
      recovery.sum().assertNoLoss();
    }
  }

  @Test
  void verbs_elect_beside_a_recovering_leader_and_bring_back_its_records() throws Exception {
    try (Lab lab = start()) {
      // A broker that would truncate a closed segment of a compacted topic has to be stopped.
      new Topics(lab.admin()).configure("accounts.state", "segment.ms", "3600000");
      Outage.LEADER_LOST.strike(lab, System.out::println);
      lab.startBroker(3);
      // Slowing waits for the recovery to begin. Logs this small would still load before the
      // election.
      lab.slowBroker(3, 100);
      lab.suspendBroker(3);
      Optional<Long> process = lab.pid(3);
      VerbOperator operator = new VerbOperator(folder, lab, Set.of());

      assertThat(operator.takeOffer(VerbOperator.disks(lab))).doesNotContain("STOP_STARTING");
      lab.resumeBroker(3);
      lab.awaitServing(3);
      NetSum sum = operator.follow(VerbOperator.disks(lab)).sum();

      assertEveryRecordOnce(lab);
      assertThat(lab.pid(3)).isEqualTo(process);
      sum.assertNoLossOutsideInternalTopics();
      assertThat(sum.putBack()).isPositive();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void verbs_bring_back_the_records_of_a_lost_leader() throws Exception {
    try (Lab lab = start()) {
      Outage.LEADER_LOST.strike(lab, System.out::println);

      VerbOperator.Recovery recovery =
          new VerbOperator(folder, lab, Set.of(3)).follow(VerbOperator.disks(lab));

      assertEveryRecordOnce(lab);
      assertThat(recovery.steps()).containsSubsequence("ELECT", "NOT_RESTORED");
      recovery.sum().assertNoLossOutsideInternalTopics();
      assertThat(recovery.sum().putBack()).isPositive();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_brings_back_killed_brokers_by_one_save_and_their_starts() {
    try (Shell shell = new Shell(folder);
        Lab lab = start()) {
      Outage.ALL_KILLED.strike(lab, System.out::println);

      List<String> steps = new BusyConsole(shell, lab).follow(VerbOperator.disks(lab));

      assertEveryRecordOnce(lab);
      assertOneSaveAndStarts(lab, steps);
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "recovery.long", matches = "true")
  void console_brings_back_the_records_of_a_lost_leader() {
    try (Shell shell = new Shell(folder);
        Lab lab = start()) {
      Outage.LEADER_LOST.strike(lab, System.out::println);

      List<String> steps =
          new BusyConsole(shell, lab).follow("--lost-brokers 3 " + VerbOperator.disks(lab));

      assertEveryRecordOnce(lab);
      assertThat(steps).noneMatch(step -> step.startsWith("Start"));
    }
  }

  private static Lab start() {
    Prerequisite.OPENSSH.require();
    Busy busy = new Busy(Integer.getInteger("busy.megabytes", Busy.DEFAULT_MEGABYTES));
    Lab lab = Lab.start(LabSpec.defaults(), busy, System.out::println);
    lab.line()
        .setSpeed(
            LineSpeed.of(
                Integer.getInteger("busy.delay", Boolean.getBoolean("recovery.long") ? 40 : 4),
                Integer.getInteger("busy.rate", 10)));
    return lab;
  }

  /** The product elects only in a step, so these steps also show that it sent no election. */
  private static void assertOneSaveAndStarts(Lab lab, List<String> steps) {
    // A last review of the restore accounts for the saved records, which producers have resent.
    assertThat(String.join("\n", steps))
        .matches("(?i)((save|start).*\n?)+(NOT_RESTORED|Restore.*)?");
    assertThat(steps).filteredOn(step -> step.matches("(?i)save.*")).hasSizeLessThanOrEqualTo(1);
    assertThat(lab.brokerIds()).filteredOn(lab::isRunning).containsExactly(1, 2, 3);
  }

  private static void assertEveryRecordOnce(Lab lab) {
    Busy.awaitTraffic(lab);
    List<Judgement> judgements = Judge.of(lab);
    judgements.forEach(System.out::println);
    assertThat(judgements).hasSize(4).allMatch(Judgement::isRight, "without a fault");
  }
}
