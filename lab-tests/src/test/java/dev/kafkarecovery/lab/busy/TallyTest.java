package dev.kafkarecovery.lab.busy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Test;

final class TallyTest {
  private static final long RETENTION = BusyTopic.RETENTION.toMillis();

  @Test
  void losses_and_duplicates_are_named_and_unacknowledged_records_are_allowed() {
    Judgement judgement =
        tally(BusyTopic.SMALL, 2, 0, 2, 3).judge(receipts(0, 1, 2), 2 * RETENTION);

    assertThat(judgement)
        .hasToString(
            "orders.events: 3 acknowledged, 0 expired or compacted, 1 lost [1], 1 duplicated [2], 0 stale keys, 0 foreign");
    assertThat(judgement.isRight()).isFalse();
  }

  @Test
  void retention_excuses_only_records_that_are_old_enough() {
    Judgement judgement = tally(BusyTopic.EXPIRING).judge(receipts(0, 1), RETENTION + 1);

    assertThat(judgement.removed()).isEqualTo(1);
    assertThat(judgement.lost()).containsExactly(1);
  }

  @Test
  void a_key_must_end_with_its_newest_value() {
    List<Receipt> oneKey = receipts(0, 600);

    assertThat(tally(BusyTopic.COMPACTED, 600, 0).judge(oneKey, 0).staleKeys())
        .containsExactly("hot-0-0");
    assertThat(tally(BusyTopic.COMPACTED).judge(oneKey, 0).lost()).containsExactly(0, 600);
    assertThat(tally(BusyTopic.COMPACTED, 600).judge(oneKey, 0).removed()).isEqualTo(1);
    assertThat(tally(BusyTopic.COMPACTED, 600, 0, 600).judge(oneKey, 0).isRight()).isTrue();
  }

  @Test
  void a_changed_byte_makes_a_record_foreign() {
    byte[] value = BusyTopic.LARGE.value(0);
    value[5_000]++;
    Tally tally = tally(BusyTopic.LARGE);
    tally.add(new ConsumerRecord<>("media.chunks", 0, 7, "0", value));

    assertThat(tally.judge(receipts(0), 0).foreign()).containsExactly("0@7");
  }

  private static Tally tally(BusyTopic topic, int... numbers) {
    Tally tally = new Tally(topic);
    for (int number : numbers) {
      tally.add(
          new ConsumerRecord<>(
              topic.topic, topic.partition(number), 0, topic.key(number), topic.value(number)));
    }
    return tally;
  }

  /** Each record's timestamp is its number. */
  private static List<Receipt> receipts(int... numbers) {
    return IntStream.of(numbers)
        .mapToObj(number -> new Receipt(number, 0, number, number))
        .toList();
  }
}
