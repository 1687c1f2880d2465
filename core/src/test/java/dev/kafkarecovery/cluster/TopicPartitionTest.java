package dev.kafkarecovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names of partitions. */
final class TopicPartitionTest {
  @ParameterizedTest
  @CsvSource({"a-0, a, 0", "a-1-20, a-1, 20", "a--1, a-, 1", "a-2147483647, a, 2147483647"})
  void the_number_follows_the_last_dash(String name, String topic, int partition) {
    assertThat(TopicPartition.parse(name)).hasValue(new TopicPartition(topic, partition));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a", "-1", "a-", "a-b", "a-+1", "a-1 ", "a-2147483648"})
  void other_text_is_no_partition(String name) {
    assertThat(TopicPartition.parse(name)).isEmpty();
  }
}
