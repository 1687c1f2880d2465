package dev.kafkarecovery.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.screen.PartitionTable.Row;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table's totals by topic must agree with a plain search through all partitions. */
final class PartitionTableTest {
  private final Incident incident = new Incident();
  private final PartitionTable table = new PartitionTable(incident);

  @BeforeEach
  void see_four_topics() {
    List<PartitionState> partitions = new ArrayList<>();
    for (String topic : List.of("Orders", "orders-1", "orders-12.v2", "x1")) {
      for (int n = 0; n < 25; n++) {
        partitions.add(
            partition(topic, n)
                .alive(700 + n % 3, "1:100 3:200")
                .alive(800, "1:100 2:" + (101 + n))
                .dead(900)
                .isr(900)
                .build());
      }
    }
    incident.see(
        new ClusterSnapshot("c", Instant.EPOCH, List.of(), 100, partitions, List.of()), Map.of());
    table.update();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ORDERS",
        "orders-1",
        "orders-12",
        "-",
        "-2",
        "2",
        "1-1",
        "x1",
        "v2 4",
        "1 2",
        "x12"
      })
  void filter_leaves_the_partitions_whose_names_contain_every_word(String filter) {
    List<Decision> expected =
        incident.decisions().stream()
            .filter(
                one ->
                    Stream.of(filter.toLowerCase(Locale.ROOT).split(" "))
                        .allMatch(one.id().toString().toLowerCase(Locale.ROOT)::contains))
            .toList();
    table.filter(filter);
    assertThat(table.rows().stream().flatMap(row -> row.partition().stream()))
        .isEqualTo(expected.stream().map(Decision::id).toList());
    assertThat(table.groupRows().map(row -> table.group(row.cause())))
        .isEqualTo(expected.isEmpty() ? List.of() : List.of(PartitionGroup.of(expected, incident)));
  }

  @Test
  void selection_is_counted_across_filters() {
    Situation cause = table.rows().get(0).cause();
    table.filter("x1");
    table.toggleSelected();
    assertThat(table.isSelected(cause)).isTrue();
    table.filter("");
    assertThat(table.isSelected(cause)).isFalse();
    assertThat(table.electable()).isEqualTo(25);
    table.toggleSelected();
    assertThat(table.isSelected(cause)).isTrue();
    assertThat(table.electable()).isEqualTo(100);
    table.toggleOpen();
    table.move(1);
    table.toggleSelected();
    assertThat(table.isSelected(cause)).isFalse();
    assertThat(table.electable()).isEqualTo(99);
  }

  @Test
  void cursor_stays_on_its_partition_or_falls_back_to_the_group() {
    table.toggleOpen();
    table.move(80);
    table.filter("x1");
    assertThat(table.cursor().flatMap(Row::partition)).contains(new TopicPartition("x1", 4));
    table.filter("orders");
    assertThat(table.position()).isZero();
  }
}
