package dev.kafkarecovery.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPolicy;
import dev.kafkarecovery.fake.Partitions;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PurgeTest {
  private static final Optional<TopicPolicy> UNLIMITED =
      Optional.of(new TopicPolicy(false, false, false, OptionalLong.empty(), OptionalLong.empty()));

  /** The disk has 100 records of epoch 0, and knows 90 of them to be committed. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "same leader, 0, 105, 0:110, false, true, 100",
    "same leader and a part, 0, 50, 0:110, false, true, 100",
    "same leader and everything, 0, 110, '', false, true, 100",
    "next leader purged into its own epoch, 1, 105, 1:110, false, true, 90",
    "the same after a crash, 1, 105, 1:110, false, false, 0",
    "next leader may have lost segments, 1, 50, 0:100 1:110, false, true, 0",
    "later leader may have lost segments, 4, 105, 0:108 4:110, false, true, 0",
    "later leader begins inside a segment, 4, 105, 0:108 4:110, true, true, 100",
    "truncation beyond the purge, 2, 50, 0:80 2:110, true, true, 80",
    "purge may hide an unclean election, 2, 105, 2:110, true, true, 0"
  })
  void only_records_that_the_leader_had_and_deleted_need_no_save(
      String story,
      int leaderEpoch,
      long start,
      String epochs,
      boolean trimmed,
      boolean clean,
      long saveFrom) {
    Partitions builder =
        Partitions.partition("t", 0)
            .alive(1, start, epochs)
            .with(replica ->
                trimmed
                    ? replica.withStorage(replica.storage().map(Replica.Storage::asTrimmed))
                    : replica)
            .onDisk(3, "0:100")
            .with(replica ->
                replica.withStorage(
                    replica
                        .storage()
                        .map(place ->
                            place.onDisk(
                                OptionalLong.of(1),
                                new Replica.Dated(0, 0),
                                clean,
                                OptionalLong.empty()))))
            .highWatermark(3, 90)
            .leader(1)
            .isr(1);
    PartitionState partition =
        builder.passedOn(leaderEpoch - builder.build().leaderEpoch()).build();

    assertThat(
            ReplicaDifferences.firstLacking(
                partition,
                partition.replica(3).orElseThrow(),
                new Expiry(UNLIMITED, Instant.EPOCH)))
        .as(story)
        .isEqualTo(saveFrom);
  }
}
