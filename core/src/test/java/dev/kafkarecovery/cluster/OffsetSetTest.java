package dev.kafkarecovery.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.fake.Partitions;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class OffsetSetTest {
  private record Position(int epoch, long offset) {}

  private static List<EpochRange> drawn(Random random) {
    return Stream.generate(
            () -> new EpochRange(random.nextInt(3), random.nextInt(20), random.nextInt(20)))
        .limit(random.nextInt(7))
        .toList();
  }

  private static List<Position> positions(List<EpochRange> ranges) {
    return ranges.stream()
        .flatMap(range ->
            LongStream.range(range.from(), range.to())
                .mapToObj(offset -> new Position(range.epoch(), offset)))
        .toList();
  }

  private static void assertHolds(OffsetSet set, Stream<Position> expected) {
    assertThat(positions(set.ranges()))
        .containsExactlyInAnyOrderElementsOf(expected.distinct().toList())
        .hasSize((int) set.size());
  }

  @Test
  void its_arithmetic_is_that_of_single_records() {
    Random random = new Random(1);
    for (int round = 0; round < 300; round++) {
      List<EpochRange> left = drawn(random);
      List<EpochRange> right = drawn(random);
      OffsetSet one = new OffsetSet(left);
      OffsetSet other = new OffsetSet(right);
      List<Position> theirs = positions(right);

      assertHolds(one.union(other), Stream.concat(positions(left).stream(), theirs.stream()));
      assertHolds(one.intersect(other), positions(left).stream().filter(theirs::contains));
      assertHolds(one.minus(other), positions(left).stream().filter(at -> !theirs.contains(at)));
      assertHolds(
          one.atOffsets(other),
          positions(left).stream()
              .filter(at -> theirs.stream().anyMatch(any -> any.offset() == at.offset())));
    }
  }

  @Test
  void what_one_log_shows_of_an_epoch_holds_for_all() {
    EpochTree tree = new EpochTree();
    tree.add(List.of(new EpochEnd(5, 150), new EpochEnd(0, 100)), 0, /* complete= */ false);
    assertThat(tree.mayHide(5, 3)).isTrue();

    tree.add(List.of(new EpochEnd(5, 130), new EpochEnd(3, 120)), 110, /* complete= */ true);
    assertThat(tree.history(5, 90, 150).ranges())
        .containsExactly(
            new EpochRange(0, 90, 100), new EpochRange(3, 100, 120), new EpochRange(5, 120, 150));
    assertThat(tree.mayHide(5, 4)).isFalse();
  }

  @Test
  void tails_that_share_an_older_epoch_count_its_records_once() {
    PartitionState pay =
        Partitions.partition("pay", 0).onDisk(1, "0:150").onDisk(2, "0:150 2:160").build();

    assertThat(
            LogTail.offsets(
                pay.replicas().stream().map(replica -> LogTail.of(pay, replica, 100)).toList()))
        .isEqualTo(60);
  }
}
