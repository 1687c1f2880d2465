package dev.kafkarecovery.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.controller.ControllerCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.journal.repairs.AffectedGroups;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairHistory.LastCheck;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What the journalled checks prove about writes to a topic that was offline from 100 to 110. */
final class WriteAccessTest {
  private static final FindingSummary REFUSED = belowMinIsr(1, "pay-0");

  private static FindingSummary belowMinIsr(long count, String named) {
    return new FindingSummary(ReplicaCheck.BELOW_MIN_ISR.code(), count, List.of(named));
  }

  private static LastCheck check(long second, FindingSummary... findings) {
    return new LastCheck(Instant.ofEpochSecond(second), List.of(findings));
  }

  private static Optional<Long> writableAt(LastCheck... checks) {
    Instant since = Instant.ofEpochSecond(100);
    Optional<Instant> led = Optional.of(Instant.ofEpochSecond(110));
    Outage outage =
        new Outage(
            0,
            0,
            Outage.State.ELECTED,
            since,
            led,
            OptionalInt.of(1),
            Optional.empty(),
            Optional.empty(),
            "",
            Optional.empty(),
            Optional.empty());
    IncidentReport.Topic topic =
        new IncidentReport.Topic(
            "pay",
            List.of(outage),
            List.of(),
            List.of(),
            List.of(),
            RecordTotals.NONE,
            List.of(),
            List.of(),
            Set.of(),
            List.of());
    IncidentReport report =
        new IncidentReport(
            1,
            "c",
            since,
            led,
            List.of(topic),
            List.of(),
            List.of(),
            List.of(),
            Optional.empty(),
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(checks),
            Optional.empty(),
            new AffectedGroups(),
            List.of(),
            QuorumLedger.Summary.NONE);
    return new WriteAccess(report).of(topic).writableAt().map(Instant::getEpochSecond);
  }

  @Test
  void the_first_check_after_the_last_refusal_counts() {
    assertThat(writableAt(check(111, REFUSED), check(120, belowMinIsr(1, "pay-out-0")), check(130)))
        .contains(120L);
    assertThat(writableAt(check(111), check(120, REFUSED), check(130))).contains(130L);
    assertThat(writableAt(check(111), check(120, REFUSED))).isEmpty();
  }

  @Test
  void a_check_from_before_the_outage_proves_nothing() {
    assertThat(writableAt(check(90))).isEmpty();
  }

  @Test
  void a_check_that_did_not_read_or_name_everything_proves_nothing() {
    for (FindingSummary hiding :
        List.of(
            belowMinIsr(101, "other-0"),
            new FindingSummary(UnreadSource.UNKNOWN.code(), 1, List.of()),
            new FindingSummary(ControllerCheck.NO_CONTROLLER.code(), 1, List.of()))) {
      assertThat(writableAt(check(111, hiding))).isEmpty();
      assertThat(writableAt(check(111), check(120, hiding))).contains(111L);
    }
  }

  @Test
  void the_codes_are_those_of_the_findings() {
    assertThat(WriteAccess.REFUSING)
        .containsExactlyInAnyOrder(
            ReplicaCheck.OFFLINE.code(),
            ReplicaCheck.INTERNAL_BELOW_MIN_ISR.code(),
            ReplicaCheck.BELOW_MIN_ISR.code(),
            BrokerCheck.LEADERS_NOT_SERVING.code());
  }
}
