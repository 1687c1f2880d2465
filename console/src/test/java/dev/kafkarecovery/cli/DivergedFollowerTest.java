package dev.kafkarecovery.cli;

import static dev.kafkarecovery.fake.Partitions.partition;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.kafkarecovery.cluster.LogChunk;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.fake.Partitions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 is elected without its epochs, so broker 2 keeps offsets 10 and 11 of epoch 1. */
final class DivergedFollowerTest {
  @TempDir private Path folder;
  private OperationRig rig;
  private boolean replaced;
  private boolean silent;
  private boolean hole;

  private static Partitions pay() {
    return partition("pay", 0)
        .alive(1, "0:10 2:15")
        .with(leader -> leader.withLog(leader.log().map(ReplicaLog::withEpochsLost)))
        .alive(2, "0:10 1:12")
        .dead(3);
  }

  @BeforeEach
  void serve_batches() throws IOException {
    rig = new OperationRig(folder);
    rig.cluster.put(pay().isr(3));
    rig.cluster.logs((id, broker, offset, bytes) -> {
      if (silent && broker == 2) {
        return Observed.unknown(Observed.Reason.NOT_RESPONDING, "");
      }
      int epoch = offset < 10 ? 0 : broker == 2 && offset < 12 && !replaced ? 1 : 2;
      long first = hole && broker == 2 && offset >= 10 ? Math.max(12, offset) : offset;
      MemoryRecords batch =
          MemoryRecords.withRecords(
              first, Compression.NONE, epoch, new SimpleRecord(1, new byte[1]));
      return Observed.known(new LogChunk(batch.buffer(), 0, Long.MAX_VALUE));
    });
  }

  private void elect() {
    assertThat(rig.tools.verb("elect --all-offline-partitions --yes --salvage-dir none").status())
        .isZero();
  }

  private JsonNode check() {
    return rig.tools.verb("check --output json").tree();
  }

  private List<String> findings() {
    return check().at("/result/findings").findValuesAsText("kind");
  }

  @Test
  void a_check_names_it_until_it_is_replaced() {
    elect();
    assertThat(findings()).contains("REPLICAS_FLAWED");
    assertThat(check().get("netResult").findValuesAsText("cause")).contains("REPLICA_FLAWED");

    replaced = true;

    assertThat(findings()).doesNotContain("REPLICAS_FLAWED");
    assertThat(check().get("netResult").findValuesAsText("cause")).doesNotContain("REPLICA_FLAWED");
  }

  @Test
  void a_follower_that_did_not_answer_is_compared_later() {
    silent = true;
    elect();
    assertThat(findings()).doesNotContain("REPLICAS_FLAWED");

    silent = false;

    assertThat(findings()).contains("REPLICAS_FLAWED");
  }

  @Test
  void a_follower_that_has_dropped_a_whole_batch_is_named_for_its_hole() {
    replaced = true;
    hole = true;
    elect();
    rig.cluster.put(pay().leader(1).isr(1, 2).passedOn(1));

    assertThat(findings()).contains("REPLICAS_FLAWED");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_follower_that_leads_before_it_was_compared_is_the_one_to_replace(boolean withHole) {
    hole = withHole;
    rig.cluster.put(partition("pay", 0).alive(1, "0:10 2:15").alive(2, "0:10 1:12").dead(3).isr(3));
    elect();
    rig.cluster.put(
        partition("pay", 0)
            .alive(2, "0:10 1:12 2:15")
            .alive(1, "0:10 2:15")
            .leader(2)
            .isr(1, 2)
            .passedOn(2));

    JsonNode unknown = check().at("/netResult/unknown");

    assertThat(unknown)
        .filteredOn(loss -> loss.get("cause").asText().equals("REPLICA_FLAWED"))
        .map(loss -> loss.get("brokers").toString())
        .containsExactly("[2]");
  }

  @Test
  void a_follower_that_has_truncated_is_no_finding() {
    replaced = true;
    elect();

    assertThat(findings()).doesNotContain("REPLICAS_FLAWED");
  }
}
