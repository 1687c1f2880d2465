package dev.kafkarecovery.node.progress;

import static dev.kafkarecovery.node.progress.Reports.STARTED;
import static dev.kafkarecovery.node.progress.Reports.countsOnly;
import static dev.kafkarecovery.node.progress.Reports.dir;
import static dev.kafkarecovery.node.progress.Reports.gauges;
import static dev.kafkarecovery.node.progress.Reports.offline;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerRecovery.State;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogRecoveryHistoryTest {
  private static final Broker FENCED = Reports.broker(1, Broker.State.FENCED);
  private static final Broker LIVE = Reports.broker(1, Broker.State.LIVE);
  private static final Instant NEXT_PROCESS = STARTED.plusSeconds(80);

  private final LogRecoveryHistory history = new LogRecoveryHistory();

  private BrokerRecovery see(double second, RecoveryGauges gauges) {
    return history.add(FENCED, Observed.known(gauges), second);
  }

  private BrokerRecovery see(double second, int logsLeft) {
    return see(second, gauges(dir("/a", logsLeft)));
  }

  private static BrokerRecovery first(Broker broker, RecoveryGauges gauges) {
    return new LogRecoveryHistory().add(broker, Observed.known(gauges), 0);
  }

  private static void assertTimeLeft(BrokerRecovery recovery, int seconds) {
    assertThat(recovery.timeLeft()).isEqualTo(Observed.known(Duration.ofSeconds(seconds)));
  }

  private static void assertNoTime(BrokerRecovery recovery, String detail) {
    assertThat(recovery.timeLeft()).isEqualTo(Observed.unknown(Reason.RECOVERING, detail));
  }

  @Test
  void absent_gauges_are_not_done_unless_the_same_process_was_seen_loading() {
    assertThat(see(0, gauges()).state()).isEqualTo(State.STARTING);
    see(10, 100);
    assertThat(see(60, gauges()).state()).isEqualTo(State.LOADED);
    assertThat(see(90, gauges(2, NEXT_PROCESS)).state()).isEqualTo(State.STARTING);
  }

  @Test
  void a_broker_that_hangs_after_or_before_loading_promises_nothing() {
    see(0, 100);
    assertTimeLeft(see(10, gauges()), 0);
    assertNoTime(see(370, gauges()), "no progress for 6 min");
    see(380, gauges(2, NEXT_PROCESS));
    assertNoTime(see(680, gauges(2, NEXT_PROCESS)), "no progress for 5 min");
  }

  @Test
  void an_offline_directory_that_reads_0_is_not_finished() {
    BrokerRecovery both = see(0, gauges(offline("/a"), dir("/b", 120)));
    assertThat(both.state()).isEqualTo(State.RECOVERING);
    assertThat(both.logsLeft()).hasValue(120);
    assertThat(both.detail()).contains("log directory offline: /a");
    assertThat(first(FENCED, gauges(offline("/a"))).state()).isEqualTo(State.UNKNOWN);
  }

  @Test
  void a_gauge_left_on_a_serving_broker_is_no_recovery() {
    RecoveryGauges stale =
        gauges(3, STARTED, dir("/a", 0, OptionalInt.of(17), OptionalLong.empty()));
    BrokerRecovery seen = first(FENCED, stale);
    assertThat(seen.state()).isEqualTo(State.SERVING);
    assertThat(seen.detail()).contains("is stale");
    assertThat(first(LIVE, countsOnly(dir("/a", 17)))).isEqualTo(seen);
  }

  @Test
  void the_brokers_own_state_counts_more_than_metadata_that_lags() {
    assertThat(first(LIVE, gauges(dir("/a", 9))).state()).isEqualTo(State.RECOVERING);
    assertThat(first(LIVE, gauges(7, STARTED)).state()).isEqualTo(State.SHUTTING_DOWN);
    assertThat(first(FENCED, gauges(7, STARTED)).mayComeBack()).isFalse();
    assertThat(first(FENCED, gauges(127, STARTED)).mayComeBack()).isTrue();
    assertThat(first(FENCED, gauges(3, STARTED)).mayComeBack()).isTrue();
    assertThat(first(FENCED, gauges(3, STARTED)).state()).isEqualTo(State.SERVING);
  }

  @Test
  void a_broker_that_refuses_is_unknown_and_one_that_is_busy_still_recovering_for_a_minute() {
    Observed<RecoveryGauges> silent = Observed.unknown(Reason.NOT_RESPONDING, "no answer");
    assertThat(history.add(FENCED, silent, 0).state()).isEqualTo(State.UNKNOWN);
    see(10, 100);
    BrokerRecovery busy = history.add(FENCED, silent, 60);
    assertThat(busy.logsLeft()).hasValue(100);
    assertThat(busy.detail()).isEqualTo("no answer");
    assertThat(history.add(FENCED, silent, 71).state()).isEqualTo(State.UNKNOWN);

    Observed<RecoveryGauges> refused = Observed.unknown(Reason.UNREACHABLE, "port refuses");
    see(80, 90);
    assertThat(history.add(FENCED, refused, 81).detail()).isEqualTo("port refuses");
    assertThat(history.add(LIVE, refused, 82).state()).isEqualTo(State.SERVING);
  }

  @Test
  void fifty_logs_a_minute_with_1750_left_take_35_minutes_and_then_none_is_no_progress() {
    assertNoTime(see(0, 1900), "estimating");
    assertNoTime(see(60, 1850), "maybe 5-90 min");
    assertTimeLeft(see(180, 1750), 35 * 60);
    for (int second = 240; second < 480; second += 60) {
      see(second, 1750);
    }
    assertNoTime(see(480, 1750), "no progress for 5 min");
  }

  @Test
  void a_large_log_whose_segments_fall_is_not_stuck_and_no_estimate_for_the_others() {
    BrokerRecovery seen = see(0, 1800);
    for (int left = 99; left >= 60; left--) {
      OptionalInt segments = OptionalInt.of(left);
      seen = see(1000 - left * 10, gauges(dir("/a", 1800, segments, OptionalLong.empty())));
    }
    assertNoTime(seen, "estimating");
    assertThat(seen.detail()).contains("60 segments left in the logs being recovered");
  }

  @Test
  void the_last_large_log_holds_the_estimate_up() {
    for (int second = 0; second <= 20; second++) {
      see(second, 21 - second);
    }
    assertTimeLeft(see(80, 1), 60);
  }

  @ParameterizedTest
  @CsvSource({"21, true", "61, false", "4, false"})
  void a_range_stays_only_in_place_of_the_next_shorter_one(int earlierMinutes, boolean stays) {
    see(0, 1000);
    BrokerRecovery now = see(60, 950);
    Observed<Duration> earlier = LoadingRate.unlessGuess(earlierMinutes * 60, 30);

    assertThat(LoadingRate.steadied(now, earlier).timeLeft())
        .isEqualTo(stays ? earlier : now.timeLeft());
  }

  @Test
  void an_early_range_is_that_of_the_slowest_directory() {
    see(0, gauges(dir("/a", 210), dir("/b", 1110), dir("/c", 30)));
    assertNoTime(see(30, gauges(dir("/a", 190), dir("/b", 1090), dir("/c", 10))), "maybe 5-90 min");
  }

  @Test
  void the_slower_of_two_directories_decides() {
    see(0, gauges(dir("/a", 210), dir("/b", 1110)));
    assertTimeLeft(see(180, gauges(dir("/a", 60), dir("/b", 960))), 960 * 60 / 50);
  }

  @Test
  void another_process_is_a_restart_and_the_old_rate_is_forgotten() {
    see(0, 1000);
    see(60, 500);
    BrokerRecovery seen = see(90, gauges(2, NEXT_PROCESS, dir("/a", 400)));
    assertThat(seen.restarts()).isEqualTo(1);
    assertNoTime(seen, "estimating");
    assertThat(see(100, countsOnly(dir("/a", 990))).restarts()).as("more logs").isEqualTo(2);
    assertThat(see(110, gauges(3, STARTED)).restarts()).as("once it serves").isZero();
  }

  @Test
  void what_was_loaded_before_the_first_reading_counts_as_loaded() {
    assertThat(see(0, 50).loaded()).isZero();
    OptionalInt unknown = OptionalInt.empty();
    RecoveryGauges counted =
        new RecoveryGauges(unknown, Optional.empty(), OptionalInt.of(150), List.of(dir("/a", 50)));
    assertThat(see(5, counted).loaded()).isEqualTo(0.75);
  }

  @Test
  void a_start_that_was_watched_has_a_moment_to_reach_the_metadata() {
    see(0, 100);

    assertThat(see(2, gauges(3, STARTED)).state()).isEqualTo(State.LOADED);
    assertThat(see(9, gauges(3, STARTED)).state()).isEqualTo(State.LOADED);
    assertThat(see(13, gauges(3, STARTED)).state()).isEqualTo(State.SERVING);
  }
}
