package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Collector;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The table's rows and totals must agree with a plain search through all partitions. */
final class PartitionTableTest {
  private final ConsoleState state = new ConsoleState(new Collector(BrokerDisks.none()));
  private final PartitionTable table = new PartitionTable(state, () -> true);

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
    state.see(Snapshots.of("c", Instant.EPOCH, List.of(), 100, partitions, List.of()), Map.of());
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
        state.decisions().stream()
            .filter(one ->
                Stream.of(filter.toLowerCase(Locale.ROOT).split(" "))
                    .allMatch(one.id().toString().toLowerCase(Locale.ROOT)::contains))
            .toList();
    table.filter(filter);
    assertThat(table.rows().stream().flatMap(row -> row.partition().stream()))
        .isEqualTo(expected.stream().map(Decision::id).toList());
    assertThat(table.groups().stream().map(group -> group.loss().lost()))
        .isEqualTo(
            expected.isEmpty()
                ? List.of()
                : List.of(DataLoss.sum(expected.stream().map(Decision::loss).toList()).lost()));
  }

  @Test
  void selection_is_counted_across_filters_and_views() {
    table.filter("x1");
    table.toggleAll();
    assertThat(table.groups().get(0).selected()).isTrue();
    table.filter("");
    assertThat(table.groups().get(0).selected()).isFalse();
    assertThat(table.count(PartitionIndex.Profile::electable)).isEqualTo(25);
    table.nextView();
    assertThat(table.groups().stream().map(PartitionGroup::selected))
        .containsExactly(false, false, false, true);
    table.toggleAll();
    table.toggleOpen();
    table.move(1);
    table.toggleSelected();
    table.update();
    assertThat(table.count(PartitionIndex.Profile::electable)).isEqualTo(99);
  }

  @Test
  void groups_share_the_lines_and_small_ones_leave_theirs_to_the_others() {
    table.nextView();
    table.fit(20);
    assertThat(
            table.rows().stream()
                .map(row -> row.heading() ? "h" : row.more() > 0 ? "+" + row.more() : "p")
                .collect(Collectors.joining()))
        .isEqualTo("hppp+22".repeat(4));
    table.filter("1");
    table.fit(70);
    assertThat(table.rows()).hasSize(70);
    assertThat(table.rows().stream().filter(row -> row.more() > 0)).hasSize(3);
  }

  @Test
  void loss_and_size_sort_the_largest_first() {
    state.see(
        Snapshots.of(
            "c",
            Instant.EPOCH,
            List.of(),
            4,
            Stream.of(
                    partition("a", 0).alive(1, "0:500").elr(1),
                    partition("b", 0).alive(1, "0:10").dead(3).isr(3),
                    partition("c", 0).alive(1, "0:10").onDisk(3, "0:90").isr(3),
                    partition("d", 0).dead(3).isr(3))
                .map(Partitions::build)
                .toList(),
            List.of()),
        Map.of());
    table.update();
    table.nextView();
    table.nextView();
    List<String> orders = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      orders.add(
          table.rows().stream()
              .map(row -> row.partition().orElseThrow().topic())
              .collect(Collectors.joining()));
      table.nextOrder();
    }
    assertThat(orders).containsExactly("abcd", "cbad", "acbd");
  }

  @Test
  void cursor_stays_on_its_partition_or_falls_back_to_the_group() {
    table.toggleOpen();
    table.move(80);
    table.filter("x1");
    assertThat(table.cursor().flatMap(TableRows.Row::partition))
        .contains(new TopicPartition("x1", 4));
    table.filter("orders");
    assertThat(table.position()).isZero();
  }
}
