package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.Replication;
import dev.kafkarecovery.fake.Replication.Entry;
import dev.kafkarecovery.fake.Snapshots;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.statistics.Statistics;

/** The verdict on broker 0, against logs that are then truncated for every choice of leader. */
final class StartRisksPropertyTest {
  @Provide
  Arbitrary<Replication> histories() {
    return Replication.histories();
  }

  @Property(tries = 3_000)
  void no_leader_truncates_an_unsaved_record_after_a_safe_verdict(
      @ForAll("histories") Replication history, @ForAll long seed) {
    PartitionState partition = offline(history, new Random(seed));
    StartVerdict verdict = verdict(partition);
    boolean safeOnceSaved = verdict.withUnsaved(List.of()).kind() == StartVerdict.Kind.SAFE;
    Statistics.collect(safeOnceSaved ? verdict.kind() : StartVerdict.Kind.KEEP_DOWN);
    Statistics.coverage(coverage -> {
      coverage.check(StartVerdict.Kind.SAFE).percentage(share -> share > 5);
      coverage.check(StartVerdict.Kind.SAVE_FIRST).percentage(share -> share > 5);
    });
    if (!safeOnceSaved) {
      return;
    }
    boolean onlyLastLeader =
        partition.isr().equals(List.of(0))
            || (partition.lastKnownElr().equals(List.of(0))
                && List.of(0).containsAll(partition.elr().asOptional().orElseThrow()));
    boolean plainState = onlyLastLeader && truncated(history, 0).isEmpty();
    for (int leader : plainState ? List.of(0) : partition.assignment()) {
      assertThat(truncated(history, leader))
          .as("leader %d of %s", leader, partition)
          .isSubsetOf(saved(history, verdict));
    }
  }

  @Property
  void follower_truncates_no_unsaved_record(@ForAll("histories") Replication history) {
    int leader = history.logs().size() - 1;
    StartVerdict verdict = verdict(stopped(history, List.of(0)).ledBy(leader));

    Set<Entry> truncated = truncated(history, leader);
    truncated.retainAll(history.logs().get(0).records());
    assertThat(truncated).isSubsetOf(saved(history, verdict));
  }

  private static StartVerdict verdict(PartitionState partition) {
    return StartRisks.of(
        0, Snapshots.of("c", Instant.EPOCH, List.of(), 1, List.of(partition), List.of()), Map.of());
  }

  private static PartitionState stopped(Replication history, List<Integer> brokers) {
    return history
        .offline(IntStream.range(0, history.logs().size()).boxed().toList())
        .mapReplicas(replica ->
            brokers.contains(replica.broker())
                ? replica.withLog(Replica.State.ON_DISK, replica.log())
                : replica);
  }

  /**
   * The ISR and the ELR are drawn without regard to the logs, since a power cut can shorten any.
   */
  private static PartitionState offline(Replication history, Random random) {
    int count = history.logs().size();
    PartitionState logs =
        stopped(
            history,
            IntStream.range(0, count)
                .filter(broker -> broker == 0 || random.nextBoolean())
                .boxed()
                .toList());
    int unread = 1 + random.nextInt(3 * count);
    logs =
        logs.mapReplicas(replica ->
            replica.broker() == unread
                ? replica.withLog(Replica.State.FENCED, Observed.unknown(Reason.NOT_LIVE, ""))
                : replica);
    List<Integer> lastLeader = List.of(random.nextInt(count));
    boolean withElr = random.nextBoolean();
    return new PartitionState(
        logs.id(),
        logs.topicId(),
        OptionalInt.empty(),
        false,
        logs.leaderEpoch(),
        logs.replicas(),
        withElr ? List.of() : lastLeader,
        Observed.known(
            logs.brokers(replica -> withElr && !replica.online() && random.nextBoolean())),
        withElr ? lastLeader : List.of(),
        logs.reassignment());
  }

  /** Without the records that this leader had, and deleted on purpose. */
  private static Set<Entry> truncated(Replication history, int leader) {
    Set<Entry> records = new HashSet<>();
    history.logs().forEach(log -> records.addAll(log.records()));
    history.elect(leader).forEach(log -> records.removeAll(log.records()));
    records.removeAll(history.logs().get(leader).history());
    return records;
  }

  private static Set<Entry> saved(Replication history, StartVerdict verdict) {
    Set<Entry> saved = new HashSet<>();
    for (LogTail tail : verdict.unsaved()) {
      for (Entry record : history.logs().get(tail.broker()).records()) {
        if (record.offset() >= tail.from() && record.offset() < tail.to()) {
          saved.add(record);
        }
      }
    }
    return saved;
  }
}
