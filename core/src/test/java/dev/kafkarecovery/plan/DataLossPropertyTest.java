package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.fake.Replication.Entry;
import dev.kafkarecovery.fake.Replication.Log;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;

/** What is foretold of an election, against logs that are then really truncated. */
final class DataLossPropertyTest {
  private static final Comparator<Log> NEWEST =
      Comparator.comparingInt(DataLossPropertyTest::lastEpoch).thenComparing(Log::end);

  private static int lastEpoch(Log log) {
    return log.records().stream().mapToInt(Entry::epoch).max().orElse(-1);
  }

  @Provide
  Arbitrary<Replication> histories() {
    return Replication.histories();
  }

  private static List<Integer> brokers(Replication history) {
    return IntStream.range(0, history.logs().size()).boxed().toList();
  }

  private static Set<Entry> records(List<Log> logs) {
    Set<Entry> records = new HashSet<>();
    logs.forEach(log -> records.addAll(log.records()));
    return records;
  }

  private static Set<Entry> both(Set<Entry> one, Set<Entry> other) {
    Set<Entry> both = new HashSet<>(one);
    both.retainAll(other);
    return both;
  }

  private static Set<Entry> without(Set<Entry> one, Set<Entry> other) {
    Set<Entry> rest = new HashSet<>(one);
    rest.removeAll(other);
    return rest;
  }

  /** What an election really does. */
  private static DataLoss truth(Replication history, int leader) {
    Set<Entry> current = history.logs().stream().max(NEWEST).orElseThrow().history();
    Log elected = history.logs().get(leader);
    Set<Entry> gone = without(records(history.logs()), records(history.elect(leader)));
    Set<Entry> lost = both(gone, current);
    boolean continues = both(elected.history(), current).size() >= elected.start();
    return new DataLoss(
        OptionalLong.of(lost.size()),
        continues ? lost.stream().filter(one -> one.offset() < elected.start()).count() : 0,
        without(gone, current).size(),
        without(elected.records(), current).size(),
        List.of(),
        List.of());
  }

  /** Whether all epochs are still there that tell where the logs diverge. */
  private static boolean traceable(Replication history) {
    for (Log one : history.logs()) {
      for (Log other : history.logs()) {
        long parted = both(one.history(), other.history()).size();
        if (parted < Math.min(one.end(), other.end()) && one.start() > parted) {
          return false;
        }
      }
    }
    return true;
  }

  @Property(tries = 5_000)
  void loss_is_what_the_followers_then_remove(@ForAll("histories") Replication history) {
    PartitionState partition = history.offline(brokers(history));
    boolean traceable = traceable(history);
    Statistics.collect(traceable);
    for (int leader : brokers(history)) {
      DataLoss loss = DataLoss.of(partition, leader, Set.of());
      DataLoss truth = truth(history, leader);
      if (traceable) {
        long truncated = 0;
        for (int follower : brokers(history)) {
          if (follower != leader) {
            truncated += history.logs().get(follower).end() - history.truncation(leader, follower);
          }
        }
        assertThat(loss.removed())
            .as("what a review promises to save")
            .isLessThanOrEqualTo(truncated);
        assertThat(loss).as("broker %d of %s", leader, partition).isEqualTo(truth);
      } else {
        assertThat(loss.lost().getAsLong())
            .as("broker %d of %s", leader, partition)
            .isGreaterThanOrEqualTo(truth.lost().getAsLong());
        assertThat(loss.lost().getAsLong() + loss.abandoned())
            .as("broker %d of %s", leader, partition)
            .isEqualTo(truth.lost().getAsLong() + truth.abandoned());
      }
    }
  }

  @Property(tries = 5_000)
  void truncation_is_where_the_follower_then_truncates(@ForAll("histories") Replication history) {
    PartitionState partition = history.offline(brokers(history));
    for (int leader : brokers(history)) {
      for (int follower : brokers(history)) {
        if (leader != follower) {
          assertThat(Truncation.offset(log(partition, leader), log(partition, follower)))
              .as("%d follows %d of %s", follower, leader, partition)
              .hasValue(history.truncation(leader, follower));
        }
      }
    }
  }

  private static ReplicaLog log(PartitionState partition, int broker) {
    return partition.log(broker).orElseThrow();
  }

  @Property(tries = 2_000)
  void order_of_the_replicas_changes_neither_loss_nor_newest_log(
      @ForAll("histories") Replication history) {
    List<Integer> reversed = new ArrayList<>(brokers(history));
    reversed.sort(Comparator.reverseOrder());
    PartitionState one = history.offline(brokers(history));
    PartitionState other = history.offline(reversed);
    for (int leader : brokers(history)) {
      assertThat(DataLoss.of(other, leader, Set.of()))
          .isEqualTo(DataLoss.of(one, leader, Set.of()));
    }
    assertThat(ReplicaRanking.rank(other).get(0).log())
        .isEqualTo(ReplicaRanking.rank(one).get(0).log());
  }
}
