package dev.kafkarecovery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Timestamps mean what they mean to the JDK. */
final class InstantReaderTest {
  record Dated(Instant at) {}

  private static Instant read(String text) {
    return Json.value(Json.tree(Map.of("at", text)), Dated.class).at();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2026-11-30T04:05:06Z",
        "2026-11-30T04:05:06.07Z",
        "1969-12-31T23:59:59.123456789Z",
        "2016-12-31T23:59:60Z",
        "2026-11-30T04:05:06+01:00",
        "+12026-11-30T04:05:06Z"
      })
  void reads(String text) {
    assertThat(read(text)).isEqualTo(Instant.parse(text));
  }

  @ParameterizedTest
  @ValueSource(strings = {"2026-02-30T04:05:06Z", "2026-11-30T04:05:0:Z", "2026-11-30T04:05:06.12"})
  void refuses(String text) {
    assertThatThrownBy(() -> read(text)).isInstanceOf(IllegalArgumentException.class);
  }
}
