package dev.kafkarecovery.text.results;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TopicDetailsTest {

  @ParameterizedTest
  @CsvSource({
    "true, 0, 50, true",
    "false, 0, 50, false",
    "true, 1, 50, false",
    "true, 0, 0, false"
  })
  void no_sum_is_given_where_an_election_by_others_shares_a_partition_with_another_loss(
      boolean byOthers, int laterPartition, long laterLoss, boolean twice) {
    List<Outage> outages =
        List.of(outage(0, 50, byOthers), outage(laterPartition, laterLoss, /* byOthers= */ false));

    assertThat(TopicDetails.mayCountTwice(outages)).isEqualTo(twice);
  }

  @ParameterizedTest
  @CsvSource({
    "true, false, 50, true",
    "true, true, 50, false",
    "false, false, 50, false",
    "true, false, 0, false"
  })
  void the_count_of_an_earlier_election_by_others_may_include_later_ones(
      boolean byOthers, boolean latest, long lost, boolean mayInclude) {
    Outage outage = outage(0, lost, byOthers);

    assertThat(TopicDetails.mayIncludeLater(outage, latest ? Set.of(outage) : Set.of()))
        .isEqualTo(mayInclude);
  }

  @ParameterizedTest
  @CsvSource({"50, false, 0, true", "0, true, 0, true", "0, false, 0, false", "50, true, 1, false"})
  void an_earlier_outage_without_a_count_does_not_point_to_the_saves(
      long lost, boolean latest, int saved, boolean shown) {
    Outage outage = outage(0, lost, /* byOthers= */ true);

    assertThat(TopicDetails.shownBySaves(outage, latest ? Set.of(outage) : Set.of(), Set.of(saved)))
        .isEqualTo(shown);
  }

  private static Outage outage(int partition, long lost, boolean byOthers) {
    ExternalElection election =
        new ExternalElection(
            new TopicPartition("orders", partition),
            "id",
            1,
            Optional.empty(),
            OptionalLong.of(100),
            OptionalLong.empty(),
            List.of(),
            List.of(),
            100 + lost,
            Instant.EPOCH);
    DataLoss loss = new DataLoss(OptionalLong.of(lost), 0, 0, 0, List.of(), List.of());
    return new Outage(
        partition,
        1,
        Outage.State.RETURNED,
        Instant.EPOCH,
        Optional.empty(),
        OptionalInt.of(1),
        Optional.empty(),
        Optional.empty(),
        "",
        Optional.of(Impact.of(loss)),
        byOthers ? Optional.of(election) : Optional.empty());
  }
}
