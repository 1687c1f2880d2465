package dev.kafkarecovery.text;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.LogDirectory;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.fake.Advised;
import dev.kafkarecovery.fake.Partitions;
import dev.kafkarecovery.fake.Snapshots;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.WarningText;
import dev.kafkarecovery.text.results.ResultText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Remarks that advise the restart of broker 1, which is one of the voters 1 to 3. */
final class RestartWarningTest {
  private static final String WARNING =
      "While broker 1 is down, the controller quorum has no majority";

  private static ClusterSnapshot cluster(PartitionState partition, boolean needed) {
    LogDirectory failed =
        new LogDirectory(
            "/d2",
            /* offline= */ true,
            /* cordoned= */ false,
            OptionalLong.empty(),
            OptionalLong.empty());
    Broker broker =
        new Broker(
            1,
            "b1",
            9092,
            "",
            Broker.State.LIVE,
            Optional.of(List.of(Partitions.LOG_DIR, failed)),
            Optional.empty(),
            Optional.empty());
    List<Controllers.Member> voters =
        Stream.of(1, 2, 3)
            .map(id -> new Controllers.Member(id, "", "", 0, id != 3 || !needed))
            .toList();
    return Snapshots.of("c", Instant.EPOCH, List.of(broker), 1, List.of(partition), List.of())
        .withControllers(
            Optional.of(new Controllers(/* zooKeeper= */ false, 1, 1, voters, List.of())));
  }

  private static void assertWarns(List<String> sentences, boolean expected) {
    assertThat(sentences).filteredOn(line -> line.contains(WARNING)).hasSize(expected ? 1 : 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void a_decision_for_an_offline_directory(boolean needed) {
    ClusterSnapshot seen =
        cluster(
            partition("a", 0)
                .replica(
                    1, Replica.State.LOG_DIR_OFFLINE, Observed.unknown(Observed.Reason.FAILED, ""))
                .isr(1)
                .build(),
            needed);

    assertWarns(DecisionText.beforeRestarts(Advised.decide(Set.of(), seen), seen), needed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void the_review_and_the_result_of_an_election(boolean needed) {
    PartitionState state = partition("a", 0).alive(1, "0:10").dead(4).isr(4).build();
    ClusterSnapshot seen = cluster(state, needed);
    PlannedElection election = PlannedElection.of(state, 1, Set.of(), "");
    ElectionResult silent =
        new ElectionResult(
            election, ResultCode.NOT_SERVING, OptionalInt.of(1), Optional.of(state), "");

    assertWarns(WarningText.sentences(List.of(election), seen, Set.of()), needed);
    assertWarns(ResultText.beforeRestarts(List.of(silent), seen), needed);
  }
}
