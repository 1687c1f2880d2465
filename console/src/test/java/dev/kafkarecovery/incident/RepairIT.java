package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.lab.LabSpec;
import dev.kafkarecovery.lab.Progress;
import dev.kafkarecovery.lab.Topics;
import dev.kafkarecovery.lab.incident.Scenario;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Repairs real incidents until stock clients work. {@link ProductionIT} has the default case.
 *
 * <p>Covers {@code diverged} from the tools and from the console, {@code kill -9} after each kind
 * of journal line, and two-step moves on ZooKeeper and KRaft.
 */
@EnabledIfSystemProperty(named = "recovery.long", matches = "true")
final class RepairIT {
  @TempDir private Path folder;

  static List<Scenario> scenarios() {
    return List.of(Scenario.PRODUCTION, Scenario.DIVERGED);
  }

  private static Lab start(Scenario scenario) {
    return Lab.start(LabSpec.defaults().withOneJvm(true), scenario, Progress.silent());
  }

  @Test
  void tools_repair_diverged() throws Exception {
    try (Lab lab = start(Scenario.DIVERGED);
        RepairTruth truth = new RepairTruth(lab)) {
      RepairTools tools = new RepairTools(folder, lab);
      tools.elect();
      assertThat(tools.check(1)).contains("GROUPS_WILL_SKIP", "HANGING_TRANSACTIONS");
      tools.run(0, "replicas", tools.lostBrokers(), "--lower-replication-factor");
      truth.resumeApplications();
      // A commit without an epoch at offset 95 fits both histories of orders.events.
      tools.run(1, "offsets");
      tools.run(0, "offsets", "--uncertain=rewind");

      // Two are Ongoing unless the saved incident is older than their timeout.
      List<String> abandoned = truth.abandoned();
      tools.run(abandoned.isEmpty() ? 0 : 1, "transactions");
      assertThat(truth.abandoned()).isEqualTo(abandoned);
      tools.run(0, RepairTools.transactions(abandoned));

      // On a slow machine, the live transaction is over a minute old by now.
      assertThat(tools.check(0)).isSubsetOf("GROUPS_SET_BACK", "LONG_TRANSACTIONS");
      truth.assertRepaired(folder);
      assertThat(tools.run(0, "report").findValuesAsText("action"))
          .contains("MOVE", "REWIND", "ABORT");
    }
  }

  @Test
  void console_repairs_diverged() throws Exception {
    try (Shell shell = new Shell(folder);
        Lab lab = start(Scenario.DIVERGED);
        RepairTruth truth = new RepairTruth(lab)) {
      ConsoleOperator operator = new ConsoleOperator(shell);
      operator.open(Shell.CONSOLE, lab, "--lost-brokers 4");
      operator.goOnTo("Rewind");
      truth.resumeApplications();
      operator.goOnTo("Done");
      shell.type("q").await("status=0");

      truth.assertRepaired(folder);
    }
  }

  @ParameterizedTest
  @MethodSource("scenarios")
  void killed_runs_end_in_the_same_state(Scenario scenario) throws Exception {
    try (Lab lab = start(scenario);
        RepairTruth truth = new RepairTruth(lab)) {
      RepairTools tools = new RepairTools(folder, lab);
      KilledRuns killed = new KilledRuns(tools);
      tools.elect();
      if (scenario == Scenario.PRODUCTION) {
        killed.run("min-isr");
        assertThat(tools.check(1)).doesNotContain("HIGH_WATERMARK_BEHIND", "BELOW_MIN_ISR");
      }
      // In production this works only with the lowered minimum.
      truth.resumeApplications();
      killed.run("replicas", tools.lostBrokers(), "--lower-replication-factor", "--throttle=1MiB");
      killed.run("offsets", "--uncertain=rewind");
      if (scenario == Scenario.DIVERGED) {
        killed.run(RepairTools.transactions(truth.abandoned()));
      }

      assertThat(tools.check(0))
          .isSubsetOf(
              "NOT_RESTORED", "GROUPS_SET_BACK", "LONG_TRANSACTIONS", "REMOTE_READS_MAY_SKIP");
      truth.assertRepaired(folder);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"2.8.2-zookeeper", "3.9.2-zookeeper", "3.7.2", "3.9.2", "4.4.0"})
  void a_killed_move_in_two_steps_completes_with_each_kind_of_controller(String release)
      throws Exception {
    LabSpec spec =
        LabSpec.defaults()
            .withKafkaVersion(release)
            .withBrokers(5)
            .withBrokerConfig(Map.of("transaction.state.log.num.partitions", "4"))
            .withOneJvm(true);
    try (Lab lab = Lab.start(spec, Progress.silent())) {
      Topics topics = new Topics(lab.admin());
      List<List<Integer>> replicas =
          List.of(List.of(4, 5, 1), List.of(5, 4, 2), List.of(1, 2, 3), List.of(4, 2, 3));
      for (String topic : List.of("__consumer_offsets", "__transaction_state", "orders")) {
        topics.create(topic, replicas, Map.of("min.insync.replicas", "2"));
      }
      List<Integer> live = List.of(1, 2, 3);
      StockClients clients = new StockClients(lab, live, Duration.ofSeconds(60));
      StockAdmin admin = new StockAdmin(lab.admin());
      ClusterContract.soon(() -> assertThat(topics.describe().orElse(Map.of())).hasSize(12));
      var before = admin.assignments();
      clients.assertWork(before.keySet());
      List.of(4, 5).forEach(lab::killBroker);
      topics.await(
          "the ISRs to shrink", before.keySet(), one -> live.containsAll(Topics.ids(one.isr())));
      Set<String> settings = admin.settings();
      RepairTools tools = new RepairTools(folder, lab);

      assertThat(tools.check(1))
          .containsExactly("INTERNAL_BELOW_MIN_ISR", "BELOW_MIN_ISR", "REPLICAS_OFFLINE");
      new KilledRuns(tools).run("replicas", tools.lostBrokers(), "--throttle=50MiB");

      assertThat(tools.check(0)).isEmpty();
      admin.assertMoved(before, live);
      assertThat(admin.settings()).isEqualTo(settings);
      clients.assertWork(before.keySet());
    }
  }
}
