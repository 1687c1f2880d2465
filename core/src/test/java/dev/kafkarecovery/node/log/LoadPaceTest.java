package dev.kafkarecovery.node.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class LoadPaceTest {
  private final LoadPace pace = new LoadPace(0);
  private double now;

  private void load(int logs, double secondsPerStep) {
    for (int step = 1; step <= logs * 40; step++) {
      now += secondsPerStep;
      if (step % 40 == 0) {
        pace.log(now);
      } else {
        pace.segment(now);
      }
    }
  }

  @Test
  void a_slow_start_is_forgotten_after_a_few_logs() {
    load(5, 0.5);
    load(7, 0.125);
    assertThat(pace.timeLeft(30, now).asOptional()).contains(Duration.ofSeconds(150));
  }

  @Test
  void lines_that_arrived_at_once_show_no_speed() {
    load(50, 0);
    assertThat(pace.timeLeft(30, 10).isKnown()).isFalse();
    load(8, 0.125);
    assertThat(pace.timeLeft(30, now).asOptional()).contains(Duration.ofSeconds(150));
  }

  @Test
  void an_estimate_far_beyond_what_was_watched_is_withheld() {
    load(4, 0.125);
    assertThat(pace.timeLeft(700, now).isKnown()).isFalse();
    assertThat(pace.timeLeft(10, now).asOptional()).contains(Duration.ofSeconds(50));
    load(32, 0.125);
    assertThat(pace.timeLeft(700, now).asOptional()).contains(Duration.ofSeconds(3500));
  }

  @Test
  void a_long_log_is_progress_while_its_segments_are() {
    load(3, 1);
    pace.segment(now + 400);
    assertThat(pace.timeLeft(1, now + 401).isKnown()).isTrue();
    assertThat(pace.timeLeft(1, now + 701).isKnown()).isFalse();
  }
}
