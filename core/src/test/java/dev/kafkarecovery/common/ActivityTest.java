package dev.kafkarecovery.common;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.FakeTicker;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class ActivityTest {
  private final FakeTicker ticker = new FakeTicker();
  private final String title = UUID.randomUUID().toString();

  private List<Long> shown() {
    return Activity.shown().stream()
        .filter(progress -> progress.title().equals(title))
        .map(Activity.Progress::bytes)
        .toList();
  }

  /** Receives bytes for two seconds, apart from any other activity. */
  private void read(long bytes, Runnable beforeItEnds) {
    new Activity(ticker)
        .run(() -> {
          try (Activity reading = Activity.begin(title)) {
            reading.part().received(bytes);
            ticker.advance(Duration.ofSeconds(2));
            beforeItEnds.run();
          }
        });
  }

  @Test
  void the_figure_of_a_title_stays_when_its_busiest_activity_ends() {
    read(
        10,
        () -> {
          read(500, () -> assertThat(shown()).containsExactly(510L));
          assertThat(shown()).containsExactly(510L);
        });
    assertThat(shown()).isEmpty();
  }

  @Test
  void work_that_resumes_goes_on_counting_and_later_work_begins_anew() {
    read(500, () -> {});
    read(10, () -> assertThat(shown()).containsExactly(510L));
    ticker.advance(Duration.ofSeconds(10));
    read(7, () -> assertThat(shown()).containsExactly(7L));
  }

  @Test
  void bytes_within_two_activities_of_one_title_count_once() {
    read(
        10,
        () -> {
          try (Activity inner = Activity.begin(title)) {
            inner.received(5);
          }
          assertThat(shown()).containsExactly(15L);
        });
  }
}
