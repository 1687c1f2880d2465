package dev.kafkarecovery.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.TieredReplicas;
import dev.kafkarecovery.cluster.TieredReplicas.Affected;
import dev.kafkarecovery.cluster.TieredReplicas.Undecided;
import dev.kafkarecovery.cluster.TieredReplicas.Unread;
import dev.kafkarecovery.cluster.TieredReplicas.UploadOffset;
import dev.kafkarecovery.cluster.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads. A replica is its log start, its local start and its last uploaded offset. */
final class UploadOffsetsTest {
  private static final TopicPartition ID = new TopicPartition("orders", 0);

  @ParameterizedTest
  @CsvSource({
    "nothing uploaded, 0 0 -, 0 0 -",
    "the same uploads, 0 50 99, 0 100 99",
    "the follower learns later, 0 100 99, 0 50 49",
    "records deleted beyond the uploads, 200 200 99, 0 200 99",
    "all uploads expired, 100 100 99, 100 100 -",
    "all uploads expired and the leader restarted, 100 100 -, 100 100 99",
    "retention before the topic was tiered, 0 0 9, 40 40 9"
  })
  void healthy(String offlineCase, String leader, String follower) {
    assertThat(judge(leader, follower)).as(offlineCase).isEqualTo(TieredReplicas.NONE);
  }

  @ParameterizedTest
  @CsvSource({
    "0 5 10, STALE, 5, 0",
    "0 60 209, STALE, 60, 50",
    "0 60 -, NOT_REPORTED, 60, 50",
    "0 11 9, CORRECT, 11, 1"
  })
  void a_follower_ahead_of_the_uploads_is_affected(
      String follower, UploadOffset reported, long localStart, long missing) {
    List<Affected> affected = judge("0 10 9", follower).affected();
    assertThat(affected).containsExactly(new Affected(ID, 2, reported, 10, localStart));
    assertThat(affected.get(0).missingOffsets()).isEqualTo(missing);
  }

  @ParameterizedTest
  @CsvSource({"0 10 9, 0 10 -, 2", "0 60 -, 0 0 -, 1", "0 0 -, 0 0 9, 1"})
  void no_upload_offset_beside_uploads_decides_nothing(String leader, String follower, int broker) {
    assertThat(judge(leader, follower))
        .isEqualTo(new TieredReplicas(List.of(), List.of(new Undecided(ID, broker)), List.of()));
  }

  @Test
  void without_the_leader_no_follower_is_judged() {
    Observed<UploadOffsets> silent = Observed.unknown(Reason.NOT_RESPONDING, "");
    assertThat(UploadOffsets.judge(ID, 1, Map.of(1, silent, 2, offsets("0 60 209"))))
        .isEqualTo(
            new TieredReplicas(
                List.of(), List.of(), List.of(new Unread(ID, 1, Reason.NOT_RESPONDING, ""))));
  }

  private static TieredReplicas judge(String leader, String follower) {
    return UploadOffsets.judge(ID, 1, Map.of(1, offsets(leader), 2, offsets(follower)));
  }

  private static Observed<UploadOffsets> offsets(String text) {
    String[] parts = text.split(" ", -1);
    OptionalLong uploaded =
        parts[2].equals("-") ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(parts[2]));
    return Observed.known(
        new UploadOffsets(Long.parseLong(parts[0]), Long.parseLong(parts[1]), uploaded));
  }
}
