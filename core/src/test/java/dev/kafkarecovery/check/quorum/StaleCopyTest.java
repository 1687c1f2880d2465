package dev.kafkarecovery.check.quorum;

import static dev.kafkarecovery.fake.FakeQuorum.LOG_END;
import static dev.kafkarecovery.fake.FakeQuorum.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.fake.FakeQuorum;
import dev.kafkarecovery.host.PerBroker;
import dev.kafkarecovery.node.disk.MetadataTraces;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The copy has orders-0 on the brokers 1 to 4, in leader epoch 5, and the producer IDs below 1,000.
 */
final class StaleCopyTest {
  private final FakeQuorum nodes = new FakeQuorum();

  private QuorumPlanner.Plan plan() {
    return QuorumPlanner.plan(
        nodes.evidence(), new QuorumChoices(PerBroker.NONE, Set.of(2, 3), OptionalInt.empty()));
  }

  private void assertSigns(StaleCopy.Kind... kinds) {
    assertThat(StaleCopy.signs(plan().state().orElseThrow()))
        .extracting(StaleCopy.Sign::kind)
        .containsExactly(kinds);
    assertThat(plan().step().kind() == QuorumStep.Kind.REFUSE).isEqualTo(kinds.length > 0);
  }

  private static MetadataTraces.Log written(int secondsAfterCopy) {
    return new MetadataTraces.Log(ORDERS, "orders", 4, -1, LOG_END.plusSeconds(secondsAfterCopy));
  }

  @ParameterizedTest
  @CsvSource({
    "TOPIC, 4, other-id, 0, 5, 999",
    "PARTITION, 4, orders, 1, 5, 999",
    "REPLICA, 5, orders, 0, 5, 999",
    "LEADER_EPOCH, 4, orders, 0, 6, 999",
    "PRODUCER_ID, 4, orders, 0, 5, 1000"
  })
  void a_log_that_knows_more_forbids_a_rebuild_and_a_start_whatever_its_time(
      StaleCopy.Kind kind, int node, String topicId, int partition, int epoch, long producer) {
    nodes.controller(1).log(3, 90, "orders");
    nodes.controller(2);
    nodes.controller(3);
    nodes
        .broker(node)
        .holds(
            new MetadataTraces.Log(
                new TopicPartition("orders", partition),
                topicId,
                epoch,
                producer,
                LOG_END.minusSeconds(300)));
    assertSigns(kind);

    nodes.controller(2).log(3, 90, "orders");
    assertSigns(kind);
    assertThat(plan().step().nodes()).containsExactly(node);
  }

  @Test
  void data_without_their_metadata_log_need_proof_that_the_quorum_did_not_go_on() {
    nodes.combined(1).log(3, 90, "orders").holds(written(600));
    nodes.combined(2).holds(written(1));
    nodes.combined(3);
    assertSigns();

    nodes.combined(2).holds(written(60));
    assertSigns(StaleCopy.Kind.LATER_RUN);

    nodes.combined(3).holds(written(0));
    assertSigns();
  }

  @Test
  void logs_that_were_moved_away_or_deleted_while_their_broker_was_down_are_no_sign() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).snapshotAt(70).log(3, 90, "orders"));
    nodes
        .broker(4)
        .holds(new MetadataTraces.Log(ORDERS, "deleted", 9, -1, LOG_END.minusSeconds(60)));
    nodes.broker(5).holds(written(-60));
    assertSigns();

    nodes.broker(5).holds(written(60));
    assertSigns(StaleCopy.Kind.REPLICA);
  }

  @Test
  void own_logs_prove_nothing_once_a_majority_has_outlived_them() {
    nodes.combined(1).log(3, 90, "orders").holds(written(600));
    nodes.combined(2).log(3, 90, "orders").holds(written(1));
    nodes.combined(3).log(3, 90, "orders").holds(written(0));
    assertSigns();

    nodes.combined(2).log(3, 90, "orders").holds(written(60));
    assertSigns(StaleCopy.Kind.MAJORITY_RAN_ON, StaleCopy.Kind.MAJORITY_RAN_ON);
  }

  @Test
  void a_stopped_broker_is_compared_with_controllers_that_already_run() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).log(4, 95, "orders").runs());
    nodes.ledBy(1);
    nodes.broker(4).log(3, 90, "orders").holds("orders");
    assertSigns();
    FakeQuorum.Node broker =
        nodes
            .broker(4)
            .log(3, 90, "orders")
            .holds(new MetadataTraces.Log(ORDERS, "orders", 5, 1_000, LOG_END));
    assertSigns(StaleCopy.Kind.PRODUCER_ID);
    broker.runs();
    assertSigns();
  }

  @Test
  void running_controllers_must_have_reached_the_end_of_a_stopped_brokers_log() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).log(4, 95, "orders").runs());
    nodes.ledBy(1);
    nodes.broker(4).log(3, 95, "orders").holds("orders");
    assertSigns();
    nodes.broker(4).log(3, 96, "orders").holds("orders");
    assertSigns(StaleCopy.Kind.LONGER_LOG);
  }
}
