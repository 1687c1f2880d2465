package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advisor;
import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.advice.OperatorChoices;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterException.Attempt;
import dev.kafkarecovery.cluster.ClusterException.Result;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.progress.LoadingRate;
import dev.kafkarecovery.plan.UnverifiedLogs;
import dev.kafkarecovery.text.records.DifferencesText;
import dev.kafkarecovery.tui.presenter.StepRow;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The first screen while no broker answers, at 80x24. */
final class TotalOutageTest {
  private static final StartRisk UNVERIFIED =
      UnverifiedLogs.notVerified(List.of(new TopicPartition("t", 0)), List.of(), 2L << 30);

  @TempDir private Path folder;
  private ConsoleRig console;
  private final List<Attempt> attempts = new ArrayList<>();
  private final Map<Integer, Integer> behind = new TreeMap<>();
  private Set<Integer> controllers = Set.of();
  private List<LogTail> unsaved = List.of();

  private List<String> notes = List.of();

  @BeforeEach
  void open() {
    console = new ConsoleRig(folder, /* live= */ true, "", /* ascii= */ false).window(80, 24);
    for (int id = 1; id <= 4; id++) {
      attempts.add(new Attempt("b%d:9092".formatted(id), Result.REFUSED, "refuses connections"));
    }
  }

  /** A stopped broker whose disk was read. */
  private void down(int broker, int partitionsBehind, StartRisk.Kind... risks) {
    down(
        broker, partitionsBehind, Stream.of(risks).map(kind -> StartRisk.of(kind, "why")).toList());
  }

  private void down(int broker, int partitionsBehind, List<StartRisk> risks) {
    StartVerdict verdict =
        StartVerdict.of(StartRisk.Kind.NO_CLUSTER, "no broker answers").with(risks);
    behind.put(broker, partitionsBehind);
    console.recovery.put(
        broker,
        new BrokerRecovery(
            broker,
            State.UNKNOWN,
            OptionalInt.empty(),
            OptionalInt.empty(),
            Observed.unknown(Observed.Reason.NOT_REQUESTED, ""),
            /* restarts= */ 0,
            "",
            new BrokerStart(
                List.of(),
                List.of(),
                Map.of(),
                notes,
                /* diskChecked= */ true,
                /* pending= */ false,
                Optional.of(verdict),
                Optional.empty(),
                Optional.empty())));
  }

  private void look() {
    console.stopped =
        new StoppedCluster(
            console.recovery.keySet().stream()
                .map(id -> new Broker(id, "b" + id, 0, "", Broker.State.FENCED))
                .toList(),
            behind,
            controllers,
            List.of(),
            DiskDifferences.NONE.withTails(unsaved),
            Set.of());
    console.cluster.before(
        FakeCluster.Call.SNAPSHOT,
        () -> {
          throw new ClusterException(ClusterException.Kind.CONNECTION, attempts);
        });
    console.refresh();
  }

  @Test
  void refused_addresses_take_one_line_and_d_lists_them_without_metadata() {
    look();

    assertThat(console.row("No broker")).contains("4 of 4");
    assertThat(console.text()).doesNotContain("b4:9092");
    assertThat(console.press("d").text()).contains("b1:9092", "b2:9092", "b3:9092", "b4:9092");
  }

  @Test
  void reason_that_the_operator_can_correct_is_not_hidden() {
    attempts.set(2, new Attempt("b3:9092", Result.LOGIN_REJECTED, "SCRAM-SHA-512 failed"));
    look();

    assertThat(console.row("No broker")).contains("3 refuse", "1 rejects");
    assertThat(console.row("b3:9092")).contains("SCRAM-SHA-512");
  }

  @Test
  void start_order_leaves_out_a_recovering_broker_and_the_controllers() {
    down(1, 5);
    down(2, 0);
    console.coming(3, State.RECOVERING, 700, Duration.ofMinutes(4));
    look();

    assertThat(console.step()).contains("4 min", "broker 3");
    assertThat(console.row("│ 3")).contains("50 %");
    assertThat(console.row("Start order")).contains("2, 1").doesNotContain("3", "controllers");
  }

  @Test
  void start_names_the_size_of_a_verification_and_f_its_time() {
    for (int broker = 1; broker <= 3; broker++) {
      down(broker, 4 - broker, List.of(UNVERIFIED));
    }
    console
        .session
        .operations()
        .finish(StepRow.State.FINISHED, DifferencesText.STEP, "Saved in /saved.", List.of());
    console.window(120, 35);
    look();

    assertThat(ScreenWords.of(console.text())).isLessThanOrEqualTo(150);
    assertThat(console.text()).contains("/saved", "2.0 GiB").doesNotContain("MB/s");
    assertThat(console.press("f").text()).contains("MB/s");
  }

  @Test
  void start_names_the_logs_that_may_lack_records() {
    List<TopicPartition> cut = List.of(new TopicPartition("cut", 0));
    down(1, 0, List.of(new StartRisk(StartRisk.Kind.UNUSUAL_LOG, cut, List.of(), "why")));
    look();

    assertThat(console.text()).contains("cut-0");
  }

  @Test
  void wait_names_the_time_of_a_verification_too() {
    down(1, 0, List.of(UNVERIFIED));
    BrokerStart start = Objects.requireNonNull(console.recovery.get(1)).start();
    console.recovery.put(
        1,
        new BrokerRecovery(
            1,
            State.RECOVERING,
            OptionalInt.of(700),
            OptionalInt.of(1_400),
            Observed.known(Duration.ofMinutes(4)),
            /* restarts= */ 0,
            "",
            start));
    console.window(120, 35);
    look();

    assertThat(console.session.state().advice().steps().get(0).action()).isEqualTo(Action.WAIT);
    assertThat(console.text()).contains("2.0 GiB", "MB/s");
  }

  @Test
  void broker_that_has_not_begun_to_load_logs_may_lack_the_controllers() {
    down(1, 0);
    down(2, 0);
    console.coming(3, State.STARTING, 1_400, Duration.ofMinutes(4));
    look();

    assertThat(console.step()).doesNotContain("4 min");
    assertThat(console.row("Start order")).contains("controllers").doesNotContain("3");
  }

  @Test
  void controller_that_is_down_comes_before_waiting_for_a_broker() {
    down(1, 5);
    down(2, 0);
    down(3, 0, StartRisk.Kind.RUNNING);
    look();
    assertThat(console.step()).contains("a minute", "check that a majority");

    controllers = Set.of(1);
    look();
    assertThat(console.step()).contains("Start broker 1").doesNotContain("Wait");

    down(1, 5, StartRisk.Kind.HARMS_QUORUM);
    look();
    assertThat(console.step()).contains("Keep broker 1 down");
  }

  @Test
  void recovering_broker_shows_that_enough_controllers_run() {
    down(1, 0);
    controllers = Set.of(1);
    console.coming(3, State.RECOVERING, 700, Duration.ofMinutes(1));
    look();
    assertThat(console.step()).contains("Wait", "broker 3");
  }

  @Test
  void wait_without_an_estimate_shows_the_work_left_and_the_alternative() {
    down(1, 0);
    console.recovery.put(
        3,
        new BrokerRecovery(
            3,
            State.RECOVERING,
            OptionalInt.of(81),
            OptionalInt.of(83),
            LoadingRate.ESTIMATING,
            /* restarts= */ 0,
            ""));
    look();
    assertThat(console.row("╰")).contains("81 logs", "3 min");
    assertThat(console.text().replaceAll("\\s+", " ")).contains("Start broker 1");
  }

  @Test
  void equal_disks_without_a_fault_are_not_the_newest_and_have_no_fix() {
    down(1, 0);
    down(2, 0);
    down(3, 0, StartRisk.Kind.RUNNING);
    behind.remove(3);
    look();
    assertThat(console.text()).doesNotContain("newest", "enter fix").contains("f down brokers");
  }

  @Test
  void long_note_is_not_cut_in_the_middle_of_its_advice() {
    notes =
        List.of(
            "Its log is in none of the usual places: add --broker-log or --broker-log-command.");
    down(1, 0);
    look();
    assertThat(console.row("╰")).contains("usual places (f").doesNotContain("…");
  }

  @Test
  void reason_for_a_warning_needs_no_scrolling() {
    down(1, 0);
    down(2, 0);
    down(3, 0);
    down(4, 0, StartRisk.Kind.DATA_MISSING);
    look();
    assertThat(console.press("f").text()).contains("Keep broker 4 down");
  }

  @Test
  void each_row_keeps_its_verdict_and_a_broker_to_keep_down_is_not_in_the_order() {
    down(1, 0, StartRisk.Kind.DATA_MISSING);
    down(2, 12_345, StartRisk.Kind.DIRECTORIES_UNCONFIRMED);
    down(4, 20_000);
    look();

    assertThat(console.row("│ 1")).contains("KEEP IT DOWN");
    assertThat(console.row("│ 2")).contains("down  ", "12,345", "unknown", "read f");
    assertThat(console.row("│ 4")).contains("down  ", "20,000", "unknown");
    assertThat(console.step()).contains("Check", "broker 2");
    assertThat(console.text()).contains("brokers 2, 4.");
  }

  @Test
  void caveat_that_would_not_forbid_a_start_still_leads_to_the_reasons() {
    down(1, 0, StartRisk.Kind.SEGMENTS_NOT_VERIFIED);
    down(2, 3);
    look();

    assertThat(console.row("│ 1")).contains("read f");
    assertThat(console.row("│ 2")).doesNotContain("read f");
  }

  @Test
  void no_start_is_advised_while_a_disk_is_missing_from_the_comparison() {
    down(1, 0, StartRisk.Kind.SEGMENTS_NOT_VERIFIED);
    down(2, 3);
    look();
    Collector collector = new Collector(BrokerDisks.none());
    var unused = collector.takeNodes(console.recovery);
    List<Action> first = new ArrayList<>();
    for (Set<Integer> beingRead : List.of(Set.of(2), Set.<Integer>of())) {
      collector.readJournals(
          new StoppedCluster(
              console.stopped.brokers(),
              behind,
              controllers,
              List.of(),
              DiskDifferences.NONE,
              beingRead),
          new JournalStore(Optional.empty(), folder, folder, Clock.systemUTC()),
          id -> true);
      first.add(
          Advisor.advise(collector.evidence(), OperatorChoices.ofLost(Set.of()))
              .steps()
              .get(0)
              .action());
    }
    assertThat(first).containsExactly(Action.AWAIT_VERDICT, Action.START_UNCOMPARED);
  }

  @Test
  void broker_that_holds_its_lock_is_neither_down_nor_to_be_started() {
    down(1, 0, StartRisk.Kind.RUNNING);
    down(2, 0);
    look();

    assertThat(console.row("│ 1")).contains("not responding").doesNotContain("down");
    assertThat(console.row("Start order")).contains("broker 2").doesNotContain("1");
  }

  @Test
  void records_that_differ_are_saved_before_the_first_start() {
    down(1, 1);
    down(2, 0);
    unsaved = List.of(new LogTail(new TopicPartition("ledger", 0), "id", 2, 50, 100));
    look();
    assertThat(console.step()).contains("Save");
    assertThat(console.press("f").text()).contains("ledger-0", "--differences");

    unsaved = List.of();
    look();
    assertThat(console.text()).doesNotContain("--differences");
  }

  @Test
  void open_console_turns_to_the_disks_once_they_show_that_its_brokers_stopped() {
    console.cluster.put(partition("orders", 0).alive(1, "0:10").dead(2).isr(2));
    console.refresh();
    unsaved = List.of(new LogTail(new TopicPartition("ledger", 0), "id", 2, 50, 100));
    down(2, 0);
    look();
    look();
    assertThat(console.session.state().decisions()).as("while it may be the network").hasSize(1);

    down(1, 1);
    look();
    look();
    assertThat(console.session.state().advice().steps().get(0).action())
        .isEqualTo(Action.SAVE_DIFFERENCES);
    assertThat(console.text()).contains("2, 1.").doesNotContain("0 OFFLINE");

    console.cluster.before(FakeCluster.Call.SNAPSHOT, () -> {});
    console.refresh();
    assertThat(console.session.state().decisions()).hasSize(1);
  }

  @Test
  void broker_whose_disk_was_not_compared_comes_last() {
    down(1, 0);
    down(2, 7);
    down(4, 0);
    behind.remove(1);
    look();

    assertThat(console.text().replaceAll("\\s+", " ")).contains("4, 2, 1 (not");
  }

  @Test
  void thirty_brokers_leave_room_for_the_order_and_its_cost() {
    for (int id = 1; id <= 30; id++) {
      down(id, 30 - id);
    }
    look();

    assertThat(console.text()).contains("▶", "30, 29", "22 more", "truncates", "empty disk");
  }

  @Test
  void silence_gets_no_advice_until_it_has_lasted() {
    attempts.set(0, new Attempt("b1:9092", Result.NO_RESPONSE, "no response within 5 s"));
    look();
    console.now = console.now.plusSeconds(100);
    look();
    assertThat(console.session.trouble()).isEmpty();

    console.now = console.now.plusSeconds(30);
    look();
    assertThat(console.session.trouble()).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"NO_RESPONSE,2,false", "NO_RESPONSE,1,true", "REFUSED,2,true"})
  void silence_is_journalled_only_if_something_confirms_it(
      Result result, int starting, boolean journalled) {
    attempts.set(0, new Attempt("b1:9092", result, ""));
    console.coming(starting, State.RECOVERING, 700, Duration.ofMinutes(4));
    look();
    console.now = console.now.plusSeconds(200);
    look();

    console.cluster.before(FakeCluster.Call.SNAPSHOT, () -> {});
    console.cluster.put(partition("orders", 0).alive(1, "0:10").dead(2).isr(2));
    console.refresh();

    IncidentReport report =
        console.session.checks().findings().orElseThrow().report().orElseThrow();
    assertThat(report.silence().isPresent()).isEqualTo(journalled);
  }
}
