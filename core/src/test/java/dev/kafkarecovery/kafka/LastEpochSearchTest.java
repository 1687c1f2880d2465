package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class LastEpochSearchTest {
  /** Answers as a broker with these epoch start offsets and a log end of 100. */
  private static Optional<EpochEnd> search(Map<Integer, Long> cache, int leaderEpoch) {
    TreeMap<Integer, Long> starts = new TreeMap<>(cache);
    LastEpochSearch search = new LastEpochSearch(100, leaderEpoch);
    while (!search.done()) {
      int asked = search.next();
      var higher = starts.higherEntry(asked);
      search.answer(
          starts.ceilingKey(asked) == null
              ? Optional.empty()
              : Optional.of(
                  new EpochEnd(
                      Objects.requireNonNullElse(starts.floorKey(asked), asked),
                      higher == null ? 100 : higher.getValue())));
    }
    return search.result();
  }

  @Test
  void finds_the_last_epoch_that_has_records() {
    for (int leaderEpoch = 9; leaderEpoch < 40; leaderEpoch++) {
      assertThat(search(Map.of(0, 0L), leaderEpoch)).hasValue(new EpochEnd(0, 100));
      assertThat(search(Map.of(3, 20L, 9, 99L), leaderEpoch)).hasValue(new EpochEnd(9, 100));
      assertThat(search(Map.of(2, 0L, 5, 60L, 9, 100L), leaderEpoch))
          .hasValue(new EpochEnd(5, 100));
      assertThat(search(Map.of(), leaderEpoch)).isEmpty();
    }
  }
}
