package dev.kafkarecovery.tui.screen;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.FlawedReplica;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.ReplicaHistory;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.HistoryText;
import dev.kafkarecovery.tui.terminal.Canvas;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

final class HistoryPictureTest {
  private static final Pattern TRUNCATES = Pattern.compile("truncates ([\\d,]+)");
  private static final long LARGE = 1_234_567_890_000L;

  static IntStream seeds() {
    return IntStream.range(0, 300);
  }

  /**
   * Each log copies the beginning of an earlier one, and may then write in an epoch of its own. Its
   * items are the records' epochs.
   */
  private static List<List<Integer>> logs(Random random) {
    List<List<Integer>> logs =
        new ArrayList<>(List.of(Collections.nCopies(1 + random.nextInt(20), 0)));
    for (int count = 2 + random.nextInt(4); logs.size() < count; ) {
      List<Integer> source = logs.get(random.nextInt(logs.size()));
      List<Integer> log = new ArrayList<>(source.subList(0, 1 + random.nextInt(source.size())));
      log.addAll(Collections.nCopies(random.nextInt(6), logs.size()));
      logs.add(log);
    }
    return logs;
  }

  private static PartitionState offline(List<List<Integer>> logs, long start) {
    Partitions replicas = partition("t", 0);
    for (int broker = 0; broker < logs.size(); broker++) {
      List<Integer> log = logs.get(broker);
      replicas.alive(
          broker,
          start,
          log.stream()
              .distinct()
              .map(epoch -> epoch + ":" + (start + log.lastIndexOf(epoch) + 1))
              .collect(Collectors.joining(" ")));
    }
    return replicas.build();
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void the_bars_truncate_the_records_that_a_review_counts(int seed) {
    Random random = new Random(seed);
    List<List<Integer>> logs = logs(random);
    long start = random.nextBoolean() ? 0 : LARGE;
    PartitionState partition = offline(logs, start);
    int leader = random.nextInt(logs.size());

    List<String> lines = draw(partition, leader, AffectedClients.NONE, 76);

    Set<List<Integer>> truncated = new HashSet<>();
    for (int broker = 0; broker < logs.size(); broker++) {
      List<Integer> log = logs.get(broker);
      String bar = bar(lines, broker);
      Matcher count = TRUNCATES.matcher(bar);
      int from = log.size() - (count.find() ? Integer.parseInt(count.group(1)) : 0);
      assertThat(log.subList(0, from)).isEqualTo(logs.get(leader).subList(0, from));
      assertThat(bar.indexOf('|')).isEqualTo(column(lines, start + log.size()));
      if (from < log.size()) {
        assertThat(bar.lastIndexOf('=') + 1).isEqualTo(column(lines, start + from));
      }
      for (int offset = from; offset < log.size(); offset++) {
        truncated.add(List.of(log.get(offset), offset));
      }
    }
    ElectionCost cost =
        ElectionCost.of(
            partition, leader, DataLoss.of(partition, leader, Set.of()), /* copied= */ false);
    assertThat(cost.saved() + cost.lost()).isEqualTo(truncated.size());
  }

  private static Partitions fiveReplicas() {
    Partitions replicas = partition("t", 0);
    for (int broker = 1; broker <= 5; broker++) {
      long shared = LARGE + 10L * broker;
      replicas.alive(broker, "0:%d %d:%d".formatted(shared, broker, shared + 3));
    }

    return replicas;
  }

  @Test
  void five_replicas_with_long_offsets_and_short_tails_fit_80_columns() {
    List<String> lines = draw(fiveReplicas().build(), 5, AffectedClients.NONE, 76);

    for (int broker = 1; broker <= 4; broker++) {
      String bar = bar(lines, broker);
      assertThat(bar.indexOf("\\-")).isEqualTo(column(lines, LARGE + 10L * broker));
      assertThat(bar.indexOf('|')).isEqualTo(column(lines, LARGE + 10L * broker + 3));
      assertThat(bar).contains("e" + broker).endsWith(" 3");
    }
    assertThat(lines).hasSizeLessThanOrEqualTo(12).noneMatch(line -> line.contains("?"));
  }

  @Test
  void a_commit_is_marked_within_the_tail_that_has_it() {
    PartitionState partition = partition("t", 0).alive(1, "0:70").alive(2, "0:40 3:50").build();
    AffectedClients clients =
        new AffectedClients(Map.of(partition.id(), Map.of("cache", 65L)), Map.of(), true, Map.of());

    List<String> lines = draw(partition, 2, clients, 76);

    String mark =
        lines.stream().filter(line -> line.contains("cache at 65")).findFirst().orElseThrow();
    assertThat(mark.indexOf('^')).isStrictlyBetween(column(lines, 50), column(lines, 70));
  }

  @Test
  void records_before_the_leaders_log_start_are_counted_on_their_bar() {
    PartitionState partition =
        partition("t", 0).alive(1, 40, "0:100").onDisk(3, "0:120").isr(3).build();

    assertThat(bar(draw(partition, 1, AffectedClients.NONE, 120), 3))
        .containsPattern("-+=+-+.* 20, .* 40 ");
  }

  @Test
  void without_a_leader_the_logs_still_show_where_they_diverge() {
    PartitionState partition = partition("t", 0).onDisk(1, "0:70").onDisk(2, "0:40 3:50").build();

    List<String> lines = draw(partition, -1, AffectedClients.NONE, 76);

    assertThat(bar(lines, 1).indexOf("\\=")).isEqualTo(column(lines, 40));
  }

  @Test
  void the_table_of_the_commands_has_the_same_offsets() {
    PartitionState partition = partition("t", 0).alive(1, 5, "0:70").alive(2, "0:40 3:50").build();

    List<String> lines =
        HistoryText.table(List.of(RecoveryPlanner.SNAPSHOT_ONLY.decide(partition))).lines();

    assertThat(lines.get(1).split(" +")).startsWith("t-0", "1", "5", "40", "40", "70");
  }

  @Test
  void five_long_histories_can_be_read_to_their_end_at_80x24(@TempDir Path folder) {
    ConsoleRig console = new ConsoleRig(folder, true, "", false).window(80, 24);
    console.cluster.put(fiveReplicas());
    console.refresh();

    assertThat(console.press("@t-0", "o", "up").text()).contains("● 4", "removes 13");
    assertThat(console.press("escape", "enter").text()).doesNotContain("Broker 5: ");
    for (int i = 0; i < 20; i++) {
      console.press("down");
    }
    assertThat(console.text()).contains("Broker 5: ");
  }

  @Test
  void a_partition_that_is_back_online_shows_its_logs_without_a_choice(@TempDir Path folder) {
    ConsoleRig console = new ConsoleRig(folder, true, "", false).window(120, 35);
    console.cluster.put(partition("t", 0).alive(1, "0:70").alive(2, "0:40 3:50"));
    console.refresh();
    assertThat(console.press("@t-0", "enter").text()).contains("truncates 30");

    console.cluster.lead(new TopicPartition("t", 0), OptionalInt.of(1));
    console.refresh();

    assertThat(console.text())
        .containsPattern("1 rack-b +online +70")
        .doesNotContain("━", "truncates");
  }

  @Test
  void two_truncated_tails_show_where_they_diverge_from_each_other() {
    PartitionState partition =
        partition("t", 0)
            .alive(1, "0:40 2:60 3:75")
            .alive(2, "0:40 2:60 5:72")
            .alive(3, "0:40 7:58")
            .build();
    List<String> lines = draw(partition, 3, AffectedClients.NONE, 76);
    assertThat(bar(lines, 1).indexOf('\\')).isEqualTo(column(lines, 40));
    assertThat(bar(lines, 1).lastIndexOf('\\')).isEqualTo(column(lines, 60));
  }

  @Test
  void a_known_hole_is_marked_on_its_bar() {
    PartitionState intact = partition("t", 0).alive(1, "0:160").alive(2, "0:150").build();
    PartitionState partition =
        new FlawedReplica(intact.id(), intact.topicId(), 1, 0, false, 50, 145, OptionalInt.empty())
            .mark(intact);
    List<String> lines = draw(partition, 1, AffectedClients.NONE, 76);
    assertThat(bar(lines, 1).indexOf("=x="))
        .isStrictlyBetween(column(lines, 0), column(lines, 150));
    assertThat(lines.get(lines.indexOf(bar(lines, 1)) + 1)).contains("50 to 144");
    assertThat(bar(lines, 2)).doesNotContain("=x=");
  }

  private static List<String> draw(
      PartitionState partition, int leader, AffectedClients clients, int width) {
    HistoryPicture picture =
        new HistoryPicture(
            RecoveryPlanner.SNAPSHOT_ONLY.decide(partition),
            leader,
            DataLoss.of(partition, leader, Set.of()),
            clients,
            Instant.EPOCH);
    Canvas canvas = new Canvas(width, picture.height(width), /* ascii= */ true);
    var unused = picture.draw(canvas);
    return canvas.lines();
  }

  private static String bar(List<String> lines, int broker) {
    return lines.stream()
        .filter(line -> line.startsWith(broker + " ", 2))
        .findFirst()
        .orElseThrow();
  }

  private static int column(List<String> lines, long offset) {
    String label = "v" + Words.number(offset) + " ";
    return lines.stream()
        .mapToInt(line -> (line + " ").indexOf(label))
        .filter(x -> x >= 0)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @CsvSource({"100, false", "110, true"})
  void common_records_go_if_they_end_before_the_log_start_of_the_leader(long start, boolean go) {
    PartitionState partition = partition("t", 0).alive(1, start, "0:130").alive(2, "0:100").build();

    assertThat(
            ReplicaHistory.of(partition, 1, partition.replicas().get(1))
                .orElseThrow()
                .truncatesShared())
        .isEqualTo(go);
  }
}
