package dev.kafkarecovery.operation.election;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeCluster;
import dev.kafkarecovery.fake.FakeCluster.Call;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.ReplicaPlacement;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a real cluster does with it is in SalvageIT. */
final class EmptyReplicasTest {
  private static final TopicPartition FIRST = new TopicPartition("a", 0);
  private static final TopicPartition SECOND = new TopicPartition("a", 1);

  private final Map<String, Map<String, ?>> journal = new HashMap<>();
  private final FakeCluster cluster = new FakeCluster(Clock.systemUTC());

  @Test
  void they_go_to_live_brokers_in_turn_as_many_as_there_were() throws Exception {
    cluster.put(
        partition("a", 0).dead(7).dead(8).isr(7),
        partition("a", 1).dead(7).isr(7),
        partition("b", 0).alive(1, "1:1").alive(2, "1:1").isr(1, 2).leader(1));
    ClusterSnapshot snapshot = cluster.snapshot(Targets.ALL_OFFLINE, Duration.ofSeconds(1));
    assertThat(
            ReplicaPlacement.choose(snapshot, List.of(cluster.state(FIRST), cluster.state(SECOND))))
        .isEqualTo(Map.of(FIRST, List.of(1, 2), SECOND, List.of(2)));
  }

  @Test
  void a_partition_whose_broker_came_back_is_left_alone() throws Exception {
    // It was not in sync, so that it does not lead by itself.
    cluster.put(partition("a", 0).alive(7, "1:90").dead(8).isr(8));
    assertThat(create()).isEqualTo(ResultCode.REPLICA_RETURNED);
    assertThat(cluster.orders()).isEmpty();
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void a_partition_whose_broker_comes_back_in_between_gets_its_old_replicas_again()
      throws Exception {
    cluster.put(partition("a", 0).dead(7).dead(8).isr(8));
    Replica back = partition("a", 0).alive(7, "1:90").build().replicas().get(0);
    cluster.before(
        Call.SNAPSHOT,
        () -> {
          if (!cluster.orders().isEmpty()) {
            cluster.change(
                FIRST,
                state ->
                    state.withReplicas(
                        state.replicas().stream()
                            .map(one -> one.broker() == 7 ? back : one)
                            .toList()));
          }
        });
    assertThat(create()).isEqualTo(ResultCode.REPLICA_RETURNED);
    assertThat(cluster.orders())
        .containsExactly(Map.of(FIRST, List.of(1)), Map.of(FIRST, List.of(7, 8)));
    assertThat(cluster.elections()).isEmpty();
  }

  @Test
  void a_partition_that_has_its_leader_again_is_left_alone() throws Exception {
    cluster.put(partition("a", 0).alive(7, "1:90").dead(8).isr(7).leader(7));
    assertThat(create()).isEqualTo(ResultCode.REPLICA_RETURNED);
    assertThat(cluster.orders()).isEmpty();
  }

  @Test
  void they_never_go_to_a_broker_that_had_one() throws Exception {
    cluster.put(partition("a", 0).alive(7, "1:90").isr(7));

    assertThat(
            ReplicaPlacement.choose(
                cluster.snapshot(Targets.ALL_OFFLINE, Duration.ZERO),
                List.of(partition("a", 0).dead(7).isr(7).build())))
        .isEqualTo(Map.of(FIRST, List.of()));
  }

  @Test
  void they_go_to_different_racks() {
    List<Broker> brokers =
        Stream.of(1, 2, 3)
            .map(id -> new Broker(id, "h", 1, id < 3 ? "a" : "b", Broker.State.LIVE))
            .toList();

    assertThat(
            ReplicaPlacement.choose(
                Snapshots.of("c", Instant.EPOCH, brokers, 1, List.of(), List.of()),
                List.of(partition("a", 0).dead(7).dead(8).build())))
        .isEqualTo(Map.of(FIRST, List.of(1, 3)));
  }

  @Test
  void unanswered_election_is_unknown_and_not_sent_again_and_the_old_assignment_is_journalled() {
    cluster.put(partition("a", 0).dead(7).dead(8).isr(8));
    cluster.answer(
        Call.ELECTION,
        new Answer(Answer.Status.UNKNOWN, "REQUEST_TIMED_OUT", ""),
        /* done= */ false);

    assertThat(create()).isEqualTo(ResultCode.NO_LEADER_YET);
    assertThat(cluster.elections()).hasSize(1);
    assertThat(journal.get("replicas-sent").get("before")).isEqualTo(Map.of("a-0", List.of(7, 8)));
  }

  @Test
  void partition_that_had_a_leader_since_the_review_is_not_emptied() {
    cluster.put(partition("a", 0).dead(7).isr(7));
    cluster.before(Call.SNAPSHOT, () -> cluster.lead(FIRST, OptionalInt.empty()));

    assertThat(create()).isEqualTo(ResultCode.LEADER_EPOCH_CHANGED);
    assertThat(cluster.orders()).isEmpty();
  }

  private ResultCode create() {
    return new EmptyReplicas(
            cluster,
            journal::put,
            new ExecutionSettings(0, Duration.ofSeconds(1), Duration.ofSeconds(4), 10),
            Map.of(FIRST, List.of(1)),
            Map.of(FIRST, cluster.state(FIRST)))
        .create(FakeCluster.ID, () -> false)
        .results()
        .get(0)
        .code();
  }
}
