package dev.kafkarecovery.journal.repairs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.journal.repairs.RepairHistory.LastCheck;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RestlessFindingsTest {
  private static LastCheck check(int second, String... kinds) {
    return new LastCheck(
        Instant.ofEpochSecond(second),
        Stream.of(kinds).map(kind -> new FindingSummary(kind, second, List.of())).toList());
  }

  private static List<LastCheck> journalledOfChangesEveryTwoSeconds(int seconds) {
    List<LastCheck> journalled = new ArrayList<>();
    for (int second = 2; second <= seconds; second += 2) {
      LastCheck check = check(second, "BELOW_MIN_ISR");
      if (!RestlessFindings.canWait(check, journalled, Instant.EPOCH)) {
        journalled.add(check);
      }
    }
    return journalled;
  }

  @Test
  void after_ten_changes_one_a_minute_is_journalled() {
    assertThat(journalledOfChangesEveryTwoSeconds(3_600)).hasSize(10 + 59);
  }

  @Test
  void a_new_kind_the_end_of_all_findings_and_the_result_of_a_change_do_not_wait() {
    List<LastCheck> burst = journalledOfChangesEveryTwoSeconds(20);
    LastCheck same = check(22, "BELOW_MIN_ISR");

    assertThat(RestlessFindings.canWait(same, burst, Instant.EPOCH)).isTrue();
    assertThat(RestlessFindings.canWait(check(22, "OFFLINE"), burst, Instant.EPOCH)).isFalse();
    assertThat(RestlessFindings.canWait(check(22), burst, Instant.EPOCH)).isFalse();
    assertThat(RestlessFindings.canWait(same, burst, Instant.ofEpochSecond(21))).isFalse();
  }

  @Test
  void the_end_of_a_lasting_kind_does_not_wait() {
    List<LastCheck> burst = Collections.nCopies(10, check(20, "BELOW_MIN_ISR", "NOT_RESTORED"));

    assertThat(RestlessFindings.canWait(check(22, "BELOW_MIN_ISR"), burst, Instant.EPOCH))
        .isFalse();
  }
}
