package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.OfflineCaseText;
import dev.kafkarecovery.text.partitions.ReplicaText;
import dev.kafkarecovery.text.results.ResultText;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Every text of the tools is English, whatever it is about. */
class SentencesTest {
  private static final Map<Integer, BrokerRecovery> RECOVERY =
      Map.of(
          4,
          new BrokerRecovery(
              4,
              BrokerRecovery.State.RECOVERING,
              OptionalInt.of(5),
              OptionalInt.of(10),
              Observed.known(Duration.ofSeconds(90)),
              /* restarts= */ 2,
              ""));

  private static final Observed<ReplicaLog> OFFLINE =
      Observed.unknown(Observed.Reason.LOG_DIR_OFFLINE, "");

  private static final Observed<ReplicaLog> NONE = Observed.unknown(Observed.Reason.NO_REPLICA, "");

  private static Partitions one() {
    return partition("topic", 0);
  }

  /** Brokers 4 and 5 are down; 4 loads its logs, and 6 is declared lost. */
  static List<Decision> decisions() {
    RecoveryPlanner planner = new RecoveryPlanner(Set.of(6), RECOVERY, Map.of());
    return Stream.of(
            one().alive(1, "1:10").dead(4).isr(1),
            one().alive(1, "1:10").alive(2, "1:10 2:20").highWatermark(2, 20).isr(1),
            one().alive(1, "1:10").dead(4).isr(4),
            one().alive(1, "1:10").dead(5).isr(5),
            one().alive(1, "1:10").dead(5).dead(7).isr(5, 7),
            one().alive(1, "1:10").alive(2, "0:5 2:20").dead(6).isr(6),
            one().alive(1, 5, "1:10").alive(2, "1:8").noElr().isr(5).dead(5),
            one().alive(1, "1:10").onDisk(5, "1:15").isr(5),
            one().alive(1, "1:10").onDisk(5, "1:10").isr(5),
            one().alive(1, "1:10").onDisk(5, "1:11").isr(5),
            one().alive(1, "2:10").alive(2, "1:11").dead(5).isr(5),
            one().alive(1, "1:10").replica(7, Replica.State.FENCED, NONE).isr(7),
            one().dead(1).replica(7, Replica.State.FENCED, NONE).isr(7),
            one().replica(7, Replica.State.FENCED, NONE).isr(7),
            one().alive(1, "1:10").replica(8, Replica.State.LOG_DIR_OFFLINE, OFFLINE).isr(8),
            one().dead(1).replica(8, Replica.State.LOG_DIR_OFFLINE, OFFLINE).isr(8),
            one().frozen(1).frozen(2).isr(1),
            one().alive(1, "1:10").dead(5).noElr(),
            one().dead(5).dead(7).isr(5),
            one().dead(5).gone(7).reassigning(List.of(7), List.of(5)),
            one().alive(1, "1:10").isr(1).leader(1),
            one().alive(1, "1:10").isr(1).leaderHidden())
        .map(partition -> planner.decide(partition.build()))
        .toList();
  }

  @Test
  void there_is_a_partition_here_for_each_kind_of_decision() {
    assertThat(decisions()).extracting(Decision::kind).contains(Kind.values());
  }

  @ParameterizedTest
  @MethodSource("decisions")
  void decisions(Decision decision) {
    clause(OfflineCaseText.cause(OfflineCase.of(decision)));
    clause(LossText.loss(decision.loss()));
    if (decision.kind() != Kind.HAS_LEADER) {
      clause(OfflineCaseText.nextStep(OfflineCase.of(decision), Map.of()));
    }
    assertThat(DecisionText.sentences(decision, RECOVERY))
        .isNotEmpty()
        .allSatisfy(SentencesTest::sentence);
  }

  @ParameterizedTest
  @CsvSource({
    "NOT_RESPONDING,Replicas are not responding",
    "NOT_AUTHORIZED,READ permission is missing",
    "FAILED,Logs cannot be read"
  })
  void what_keeps_logs_from_being_read_is_named(Observed.Reason reason, String cause) {
    PartitionState unread =
        one().replica(1, Replica.State.ONLINE, Observed.unknown(reason, "")).isr(1).build();
    assertThat(OfflineCaseText.cause(OfflineCase.of(RecoveryPlanner.SNAPSHOT_ONLY.decide(unread))))
        .isEqualTo(cause);
  }

  @Test
  void broker_that_is_down_and_was_not_in_sync_is_named_where_something_is_lost() {
    PartitionState lossy = one().alive(1, "1:10").dead(4).dead(5).isr(5).build();
    Decision decision = RecoveryPlanner.SNAPSHOT_ONLY.decide(lossy);
    assertThat(String.join(" ", DecisionText.sentences(decision, RECOVERY)))
        .contains(
            "Broker 4 may have some of the lost records, and truncates them if another"
                + " replica is elected.");
    assertThat(
            ReplicaText.ifLeads(
                lossy, 1, decision.loss(), lossy.replica(4).orElseThrow(), Instant.EPOCH))
        .isEqualTo("may have some records");
  }

  /** Two groups must not have the same heading. */
  @Test
  void each_situation_has_words_of_its_own() {
    Map<String, OfflineCase> headings = new HashMap<>();
    for (Decision decision : decisions()) {
      OfflineCase offlineCase = OfflineCase.of(decision);
      String heading =
          OfflineCaseText.cause(offlineCase) + OfflineCaseText.nextStep(offlineCase, Map.of());
      assertThat(headings.merge(heading, offlineCase, (first, next) -> first))
          .isEqualTo(offlineCase);
    }
  }

  @ParameterizedTest
  @EnumSource
  void results(ResultCode code) {
    PartitionState seen = one().alive(1, "1:10").alive(2, "1:7 2:9").dead(5).isr(2, 5).build();
    PlannedElection planned = PlannedElection.of(seen, 1, Set.of(), "");
    PlannedElection byHand = new PlannedElection(seen.id(), 1, Optional.empty(), "");
    boolean explained = code == ResultCode.REFUSED || code == ResultCode.OTHER_CLUSTER;
    for (String detail : List.of(explained ? "POLICY" : "", "CLUSTER_AUTHORIZATION_FAILED: no")) {
      clause(
          ResultText.clause(
              new ElectionResult(planned, code, OptionalInt.of(2), Optional.of(seen), detail)));
      clause(
          ResultText.clause(
              new ElectionResult(byHand, code, OptionalInt.empty(), Optional.empty(), detail)));
    }
  }

  @ParameterizedTest
  @EnumSource
  void gaps(MissingEvidence.Kind kind) {
    sentence(MissingEvidenceText.sentence(new MissingEvidence(kind, "3", "")));
    sentence(
        MissingEvidenceText.sentence(new MissingEvidence(kind, "3", "no response within 5 s")));
  }

  @Test
  void orders_notes_and_unknown_values() {
    for (OrderResult.Code code : OrderResult.Code.values()) {
      clause(ResultText.order(new OrderResult(one().build().id(), List.of(1, 2), code, "POLICY")));
    }
    for (Note.Kind kind : Note.Kind.values()) {
      sentence(ResultText.note(new Note(kind, "The disk is full")));
    }
    for (Observed.Reason reason : Observed.Reason.values()) {
      clause(DecisionText.unknown(new Observed.Unknown<>(reason, "no answer")));
    }
  }

  private static void sentence(String text) {
    assertThat(text).matches("[\\p{Lu}\\d].*[^.: ]\\.");
    english(text);
  }

  private static void clause(String text) {
    assertThat(text).doesNotEndWith(".");
    english(text);
  }

  private static void english(String text) {
    assertThat(text)
        .isNotBlank()
        .doesNotContain("null", "Optional", "%s", "%d", "  ", " ,", " .", "()", "{", ": :", "..")
        .isEqualTo(text.strip())
        .doesNotEndWith(":")
        .doesNotContainPattern("\\b1 \\w+s\\b(?<!1 is|1 was|1 has|1 leads|1 needs|1 holds)");
    assertThat(text)
        .doesNotContainPattern("\\b1 (\\w+ )?(record|partition)\\b[^.,:;]* (are|have)\\b");
    assertThat(Arrays.stream(text.split(" "))).doesNotContain("-1");
  }
}
