package dev.kafkarecovery.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.kafkarecovery.text.TextTable.Align;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordsTest {
  private static final Instant NOW = Instant.parse("2026-11-29T12:04:31Z");

  @ParameterizedTest
  @CsvSource({
    "0,'0'",
    "999,'999'",
    "1000,'1,000'",
    "8812004,'8,812,004'",
    "-999,'-999'",
    "-1000,'-1,000'"
  })
  void numbers_have_separators(long number, String text) {
    assertThat(Words.number(number)).isEqualTo(text);
  }

  @Test
  void sizes_are_alike_in_every_locale() {
    Locale before = Locale.getDefault();
    try {
      Locale.setDefault(Locale.GERMANY);
      assertThat(Words.size(1_610_612_736L)).isEqualTo("1.5 GiB");
      assertThat(Words.size(1023)).isEqualTo("1023 B");
    } finally {
      Locale.setDefault(before);
    }
  }

  @ParameterizedTest
  @CsvSource({"0,~1 s", "20,~20 s", "89,~89 s", "90,~2 min", "720,~12 min", "7500,~2 h 05 min"})
  void times_are_as_exact_as_they_are_known(long seconds, String text) {
    assertThat(Words.about(Duration.ofSeconds(seconds))).isEqualTo(text);
  }

  @Test
  void a_time_of_another_day_shows_its_date() {
    assertThat(Words.time(NOW.minusSeconds(1), NOW)).isEqualTo("12:04:30");
    assertThat(Words.time(NOW.minusSeconds(86_400), NOW)).isEqualTo("2026-11-28 12:04:31");
  }

  @Test
  void lists_read_like_sentences() {
    assertThat(Words.brokers(List.of(3))).isEqualTo("broker 3");
    assertThat(Words.brokers(List.of(5, 3, 4))).isEqualTo("brokers 3, 4 and 5");
    assertThat(Words.few(List.of("a", "b", "c", "d", "e", "f", "g")))
        .isEqualTo("a, b, c, d, e and 2 more");
    assertThat(Words.count(1, "record") + ", " + Words.count(0, "record"))
        .isEqualTo("1 record, 0 records");
  }

  @Test
  void a_short_path_still_works_in_a_shell() {
    Path home = Path.of(System.getProperty("user.home"));
    assumeTrue(home.getNameCount() > 0 && home.toString().equals(System.getenv("HOME")));
    assertThat(Words.path(home.resolve("plan.json"))).isEqualTo("~/plan.json");
    assertThat(Words.path(home.resolve("my plan.json"))).isEqualTo("~/'my plan.json'");
    assertThat(Words.withHome("~/plan.json")).isEqualTo(home + "/plan.json");
    assertThat(Words.withHome("/a/~/b")).isEqualTo("/a/~/b");
  }

  @Test
  void a_path_in_a_sentence_keeps_its_letters() {
    assumeTrue(ShellWord.SYSTEM.newEncoder().canEncode('ü'));
    assertThat(Words.place(Path.of("/srv/Rückholung"))).isEqualTo("/srv/Rückholung");
    assertThat(Words.place(Path.of("/srv/a b"))).isEqualTo("'/srv/a b'");
  }

  @Test
  void tables_line_up_and_cannot_be_broken_by_a_cell() {
    TextTable table = new TextTable().column("TOPIC", Align.LEFT).column("END", Align.RIGHT);
    table.column("STATE", Align.LEFT).row("a-0", "1,234", "down\n");
    table.row("orders-12", "5", "");
    assertThat(table.lines())
        .containsExactly(
            "TOPIC        END  STATE", "a-0        1,234  down\\u000a", "orders-12      5");
  }
}
