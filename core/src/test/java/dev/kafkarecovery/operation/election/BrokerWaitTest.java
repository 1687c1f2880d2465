package dev.kafkarecovery.operation.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.RecoveryPlanner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which elections {@code --wait} holds back. */
final class BrokerWaitTest {
  /** An empty state stands for a broker that no source covers. */
  @ParameterizedTest
  @CsvSource({
    "RECOVERING, SHUTTING_DOWN, true",
    "RECOVERING, , true",
    "SHUTTING_DOWN, , false",
    "SHUTTING_DOWN, SHUTTING_DOWN, false"
  })
  void it_waits_while_any_in_sync_replica_may_be_starting(
      BrokerRecovery.State second, BrokerRecovery.@Nullable State third, boolean waits) {
    Map<Integer, BrokerRecovery> known = new HashMap<>(Map.of(2, node(2, second)));
    if (third != null) {
      known.put(3, node(3, third));
    }
    Decision decision =
        new RecoveryPlanner(Set.of(), known, Map.of())
            .decide(
                Partitions.partition("pay", 0).alive(1, "0:10").dead(2).dead(3).elr(2, 3).build());
    assertThat(BrokerWait.worthwhile(List.of(decision), known).contains(decision.id()))
        .isEqualTo(waits);
  }

  private static BrokerRecovery node(int broker, BrokerRecovery.State state) {
    return new BrokerRecovery(
        broker,
        state,
        OptionalInt.empty(),
        OptionalInt.empty(),
        Observed.unknown(Reason.NOT_LIVE, ""),
        0,
        "",
        BrokerStart.NONE);
  }
}
