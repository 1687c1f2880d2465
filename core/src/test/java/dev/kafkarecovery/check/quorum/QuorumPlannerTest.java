package dev.kafkarecovery.check.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.fake.FakeQuorum;
import dev.kafkarecovery.host.PerBroker;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class QuorumPlannerTest {
  private final FakeQuorum nodes = new FakeQuorum();
  private final Map<Integer, StartVerdict> advised = new HashMap<>();
  private OptionalInt keep = OptionalInt.empty();

  private QuorumPlanner.Plan plan(Integer... lost) {
    return QuorumPlanner.plan(
        nodes.evidence().heeding(advised, Set.of(lost)),
        new QuorumChoices(PerBroker.NONE, Set.of(lost), keep));
  }

  private static void assertStep(QuorumPlanner.Plan plan, Kind kind, Integer... of) {
    assertThat(plan.step().kind()).as(plan.step().reason()).isEqualTo(kind);
    assertThat(plan.step().nodes()).containsExactly(of);
  }

  @Test
  void voters_with_their_logs_are_started_and_the_newest_comes_first() {
    nodes.controller(1).log(3, 90, "orders").runs();
    nodes.controller(2).log(3, 90, "orders");
    nodes.controller(3).log(3, 95, "orders");
    assertStep(plan(), Kind.START, 3);
  }

  @Test
  void what_differs_is_saved_before_any_broker_can_register() {
    List.of(1, 2, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders"));
    assertStep(plan(), Kind.START, 1, 2);
    nodes.unsavedDifferences(new LogTail(FakeQuorum.ORDERS, "orders", 2, 50, 100));
    assertStep(plan(), Kind.SAVE, 1, 2);

    List.of(1, 2, 3).forEach(id -> nodes.controller(id).log(3, 90, "orders"));
    assertStep(plan(), Kind.START, 1, 2);
    nodes.broker(4).log(3, 90, "orders").holds("orders").starts();
    assertStep(plan(), Kind.SAVE, 1, 2);
  }

  @Test
  void a_rebuild_needs_every_voter_read_or_declared_lost() {
    nodes.controller(1).log(3, 90, "orders").runs();
    nodes.controller(2);
    nodes.controller(3).unread();
    assertStep(plan(), Kind.READ, 3);
    assertStep(plan(3), Kind.DECLARE, 2);
    assertStep(plan(2, 3), Kind.COPY, 2);
  }

  @Test
  void a_voter_that_runs_without_the_log_is_stopped_first() {
    nodes.controller(1).log(3, 90, "orders");
    nodes.controller(2).runs();
    nodes.controller(3);
    assertStep(plan(2, 3), Kind.STOP, 2);
  }

  @Test
  void voters_that_are_older_than_a_broker_are_not_started() {
    nodes.controller(1).log(1, 29, "orders");
    nodes.controller(2).log(1, 29, "orders");
    nodes.controller(3).unread();
    nodes.broker(4).log(1, 65, "orders").holds("orders").runs();
    assertStep(plan(), Kind.READ, 3);
    assertStep(plan(3), Kind.DECLARE, 1);
  }

  @Test
  void voters_that_lack_a_topic_of_an_unread_broker_are_not_started() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).log(1, 29, "orders"));
    nodes.broker(4).unread().runs();
    assertStep(plan(), Kind.START, 1, 2);
    nodes.brokersList("late");
    assertStep(plan(), Kind.READ, 4);
  }

  @Test
  void a_higher_epoch_does_not_hide_a_topic_that_its_log_never_had() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).log(2, 80, "orders"));
    nodes.broker(4).log(1, 65, "orders", "late").holds("orders").holds("late");
    assertStep(plan(), Kind.CHOOSE);
    assertThat(plan().histories())
        .extracting(MetadataHistory::nodes)
        .containsExactly(List.of(1, 2, 3), List.of(4));
    keep = OptionalInt.of(4);
    assertStep(plan(), Kind.DECLARE, 1, 2, 3);
  }

  @Test
  void a_topic_that_may_have_been_deleted_since_is_saved_before_its_broker_starts() {
    List.of(1, 2, 3).forEach(id -> nodes.controller(id).snapshotAt(70).log(2, 80, "orders").runs());
    nodes.ledBy(1);
    nodes.broker(4).log(1, 65, "orders", "late").holds("orders").holds("late");
    assertStep(plan(), Kind.SAVE, 4);
    nodes.saved(4, "late");
    assertStep(plan(), Kind.START, 4);
  }

  @Test
  void a_namesake_of_a_topic_is_saved_and_does_not_count_as_its_log() {
    nodes.combined(1).log(3, 90, "orders").holds("orders");
    nodes.combined(2).log(1, 20, "created-again").holds("orders", "created-again");
    keep = OptionalInt.of(1);
    nodes.combined(3);
    assertStep(plan(2, 3), Kind.SAVE, 2);
    nodes.saved(2, "created-again");
    assertStep(plan(2, 3), Kind.PREPARE, 2);
    QuorumState state = plan(2, 3).state().orElseThrow();
    assertThat(state.emptyBroker(2)).isTrue();
    assertThat(state.logsOfOtherQuorums(2)).containsExactly(FakeQuorum.ORDERS);
  }

  @Test
  void without_a_leader_even_a_node_with_all_its_logs_loses_its_broker_role() {
    nodes.combined(1).log(3, 90, "orders").holds("orders").runs();
    nodes.combined(2).holds("orders");
    nodes.combined(3);
    assertStep(plan(2, 3), Kind.PREPARE, 2);
    nodes.combined(2).holds("orders").controllerOnly();
    assertStep(plan(2, 3), Kind.COPY, 2);
  }

  @Test
  void an_election_follows_the_intact_brokers_and_calls_no_node_with_records_lost() {
    nodes.combined(1).log(3, 90, "orders", "audit").holds("orders").runs();
    nodes
        .combined(2)
        .log(3, 90, "orders", "audit")
        .holds("audit")
        .controllerOnly()
        .runs()
        .risks(StartRisk.Kind.TRUNCATES_OTHERS);
    nodes.combined(3);
    nodes.broker(4).log(3, 90, "orders", "audit").holds("orders");
    nodes.ledBy(1);
    assertStep(plan(2, 3), Kind.START, 4);

    nodes.broker(4).log(3, 90, "orders", "audit").holds("orders").runs();
    assertStep(plan(2, 3), Kind.ELECT, 2);
    QuorumState state = plan(2, 3).state().orElseThrow();
    assertThat(state.endangeredBy(List.of(2))).containsExactly(FakeQuorum.ORDERS);
    assertThat(state.brokersWithoutRecords()).containsExactly(3);
  }

  @Test
  void a_node_with_records_gets_its_broker_back_before_the_election_for_an_empty_one() {
    nodes.combined(1).log(3, 90, "orders").holds("orders").runs();
    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly().runs();
    nodes
        .combined(3)
        .log(3, 90, "orders")
        .controllerOnly()
        .runs()
        .risks(StartRisk.Kind.TRUNCATES_OTHERS);
    nodes.ledBy(1);
    assertStep(plan(2, 3), Kind.RESTORE_BROKER_ROLE, 2);
    nodes.combined(2).log(3, 90, "orders").holds("orders").starts();
    assertStep(plan(2, 3), Kind.WAIT, 2);
    nodes.combined(2).log(3, 90, "orders").holds("orders").runs();
    assertStep(plan(2, 3), Kind.ELECT, 3);
  }

  @Test
  void a_controller_keeps_running_while_its_brokers_records_are_saved() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders").runs());
    nodes.ledBy(1);
    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly().truncates().runs();
    assertStep(plan(2), Kind.HOLD, 2);
    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly().truncates();
    assertStep(plan(2), Kind.HOLD, 2);
    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly();
    assertStep(plan(2), Kind.RESTORE_BROKER_ROLE, 2);
  }

  @Test
  void a_node_that_would_lead_empty_starts_only_once_it_is_declared_lost() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").runs());
    nodes.ledBy(1);
    nodes.combined(2).log(3, 90, "orders").risks(StartRisk.Kind.LEADS_EMPTY);
    assertStep(plan(), Kind.HOLD, 2);
    assertStep(plan(2), Kind.START, 2);
  }

  @Test
  void an_untested_release_and_an_unknown_node_are_refused() {
    nodes.controller(1).log(3, 90, "orders").runs();
    nodes.controller(2);
    nodes.controller(3);
    assertStep(plan(2, 3, 7), Kind.REFUSE);
    nodes.controller(1).metadataVersion(20).log(3, 90, "orders").runs();
    assertStep(plan(2, 3), Kind.REFUSE);
  }

  @Test
  void beside_a_current_voter_one_that_may_start_comes_before_a_newer_one_that_is_kept_down() {
    nodes.combined(1).log(3, 96, "orders").holds("orders").runs();
    nodes.combined(2).log(3, 90, "orders").holds("orders");
    nodes.combined(3).log(3, 95, "orders").holds("orders").risks(StartRisk.Kind.TRUNCATES_OTHERS);
    assertStep(plan(), Kind.START, 2);

    nodes.combined(1).log(2, 80, "orders").holds("orders").runs();
    assertStep(plan(), Kind.REMOVE_BROKER_ROLE, 3);
  }

  @Test
  void a_rebuild_needs_every_stopped_broker_read_or_declared_lost() {
    List.of(1, 2, 3).forEach(nodes::controller);
    nodes.broker(4).log(3, 90, "orders").holds("orders");
    nodes.broker(5).unread();
    assertStep(plan(1, 2, 3), Kind.READ, 5);
    assertStep(plan(1, 2, 3, 5), Kind.COPY, 1);
  }

  @Test
  void a_node_whose_volume_shows_no_metadata_log_is_given_up_by_name() {
    List.of(1, 2, 3).forEach(nodes::controller);
    nodes.broker(4).log(3, 90, "orders").holds("orders");
    assertStep(plan(1), Kind.DECLARE, 1, 2, 3);
    nodes.broker(5);
    assertStep(plan(1, 2, 3), Kind.DECLARE, 1, 2, 3, 5);
    assertStep(plan(1, 2, 3, 5), Kind.COPY, 1);
  }

  @Test
  void no_broker_is_started_against_the_advisors_verdict() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders").runs());
    nodes.ledBy(1);
    nodes.combined(2).log(3, 90, "orders").holds("orders");
    advised.put(2, StartVerdict.of(StartRisk.Kind.DISK_NOT_READ, ""));
    assertStep(plan(), Kind.START, 2);
    advised.put(2, StartVerdict.of(StartRisk.Kind.REPAIR_NOT_VISIBLE, ""));
    assertStep(plan(), Kind.HOLD, 2);
    advised.put(2, StartVerdict.of(StartRisk.Kind.TRUNCATES_OTHERS, ""));
    assertStep(plan(), Kind.HOLD, 2);
    nodes.controller(2).log(3, 90, "orders");
    assertStep(plan(), Kind.START, 2);
  }

  @Test
  void no_broker_role_is_restored_against_the_advisors_verdict() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders").runs());
    nodes.ledBy(1);
    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly().runs();
    advised.put(2, StartVerdict.of(StartRisk.Kind.RUNNING, ""));
    assertStep(plan(2), Kind.RESTORE_BROKER_ROLE, 2);

    advised.put(2, StartVerdict.of(StartRisk.Kind.STALE_LEADER, ""));
    assertStep(plan(2), Kind.HOLD, 2);

    nodes.combined(2).log(3, 90, "orders").holds("orders").controllerOnly();
    assertStep(plan(2), Kind.START, 2);
  }

  @Test
  void a_pending_verdict_is_awaited_and_its_broker_still_comes_before_an_election() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders").runs());
    nodes.ledBy(1);
    nodes
        .combined(2)
        .log(3, 90, "orders")
        .controllerOnly()
        .runs()
        .risks(StartRisk.Kind.TRUNCATES_OTHERS);
    nodes.broker(4).log(3, 90, "orders").holds("orders");
    advised.put(4, StartVerdict.of(StartRisk.Kind.BEING_READ, ""));

    assertStep(plan(2), Kind.WAIT, 4);
  }

  @Test
  void a_configuration_confirms_the_directories_unless_the_nodes_log_contradicts_it() {
    List.of(1, 3).forEach(id -> nodes.combined(id).log(3, 90, "orders").holds("orders").runs());
    nodes.ledBy(1);
    nodes.combined(2).log(3, 90, "orders").holds("orders");
    StartRisk.Kind doubt = StartRisk.Kind.DIRECTORIES_UNCONFIRMED;
    advised.put(2, StartVerdict.of(doubt, "they were found by their node ID alone"));
    assertStep(plan(), Kind.START, 2);

    advised.put(
        2,
        StartVerdict.of(StartRisk.Kind.NOT_IN_SYNC, "")
            .with(
                List.of(
                    StartRisk.of(doubt, "its log names other directories")
                        .despite(Optional.of(Path.of("/etc/kafka/server.properties"))))));
    assertStep(plan(), Kind.HOLD, 2);
  }
}
