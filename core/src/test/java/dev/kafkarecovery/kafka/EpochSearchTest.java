package dev.kafkarecovery.kafka;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.kafka.EpochSearch.Lookup;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Truncation;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.Test;

/** The few epochs that are looked up tell as much as the whole histories would. */
final class EpochSearchTest {
  @Provide
  Arbitrary<Replication> histories() {
    return Replication.histories();
  }

  /** As the last batches of the logs show it. */
  private static PartitionState withLastEpochs(PartitionState partition) {
    return partition.withReplicas(
        partition.replicas().stream()
            .map(one ->
                one.withLog(
                    one.log().map(log -> log.withEpochs(log.epochs().stream().limit(1).toList()))))
            .toList());
  }

  @Property(tries = 5_000)
  void what_was_looked_up_tells_truncations_and_losses(@ForAll("histories") Replication history) {
    List<Integer> brokers = IntStream.range(0, history.logs().size()).boxed().toList();
    PartitionState whole = history.offline(brokers);
    EpochSearch search = new EpochSearch(withLastEpochs(whole));
    Set<Lookup> asked = new HashSet<>();
    for (List<Lookup> next = search.next(); !next.isEmpty(); next = search.next()) {
      assertThat(next).extracting(Lookup::broker).doesNotHaveDuplicates();
      for (Lookup lookup : next) {
        assertThat(asked.add(lookup)).as("%s was not asked before", lookup).isTrue();
        search.answer(lookup, history.logs().get(lookup.broker()).lookup(lookup.epoch()));
      }
    }
    PartitionState found = search.result();
    for (int leader : brokers) {
      assertThat(DataLoss.of(found, leader, Set.of()))
          .isEqualTo(DataLoss.of(whole, leader, Set.of()));
      for (int follower : brokers) {
        if (leader != follower) {
          assertThat(Truncation.offset(log(found, leader), log(found, follower)))
              .as("%d follows %d of %s", follower, leader, found)
              .hasValue(history.truncation(leader, follower));
        }
      }
    }
  }

  @Property(tries = 2_000)
  void search_that_was_broken_off_leaves_a_loss_unknown_but_never_wrong(
      @ForAll("histories") Replication history, @ForAll @IntRange(max = 4) int rounds) {
    List<Integer> brokers = IntStream.range(0, history.logs().size()).boxed().toList();
    PartitionState whole = history.offline(brokers);
    EpochSearch search = new EpochSearch(withLastEpochs(whole));
    for (int round = 0; round < rounds; round++) {
      for (Lookup lookup : search.next()) {
        search.answer(lookup, history.logs().get(lookup.broker()).lookup(lookup.epoch()));
      }
    }
    for (int leader : brokers) {
      DataLoss loss = DataLoss.of(search.result(), leader, Set.of());
      assertThat(loss.lost())
          .isIn(OptionalLong.empty(), DataLoss.of(whole, leader, Set.of()).lost());
    }
  }

  @Test
  void where_a_leader_had_ended_before_it_wrote_is_looked_up() {
    PartitionState elected = partition("foo", 0).alive(1, "7:50").leader(1).build();
    assertThat(new EpochSearch(elected).next())
        .as("epoch 7 may be that of a leader who handed over")
        .containsExactly(new Lookup(1, 6));
    PartitionState led =
        elected.withReplicas(partition("foo", 0).alive(1, "8:60").build().replicas());
    EpochSearch search = new EpochSearch(led);
    Lookup before = new Lookup(1, led.leaderEpoch() - 1);
    assertThat(search.next()).containsExactly(before);
    search.answer(before, Optional.of(new EpochEnd(4, 50)));
    // The search goes on through the recent epochs, until it reaches the log start.
    search.answer(new Lookup(1, 3), Optional.of(new EpochEnd(3, 0)));
    assertThat(search.next()).isEmpty();
    assertThat(log(search.result(), 1).until(led.leaderEpoch() - 1).orElseThrow().endOffset())
        .isEqualTo(50);
  }

  private static ReplicaLog log(PartitionState partition, int broker) {
    return partition.log(broker).orElseThrow();
  }
}
