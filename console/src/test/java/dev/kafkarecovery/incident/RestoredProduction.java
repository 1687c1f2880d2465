package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.Lab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Restores the salvage of {@code production}, and compares the topics with what was acknowledged.
 */
final class RestoredProduction {
  /** Runs a script of {@code bin/}. */
  interface Runner {
    Tool.Run run(String script, String... arguments) throws Exception;
  }

  private RestoredProduction() {}

  /** For a lab whose partitions accept writes again, with the salvage in the folder's "salvage". */
  static void restoreAndCheck(Lab lab, Path folder) throws Exception {
    restoreAndCheck(lab, folder, (script, arguments) -> Tool.run(folder, script, arguments));
  }

  static void restoreAndCheck(Lab lab, Path folder, Runner tools) throws Exception {
    Tool.Run run =
        tools.run(
            "kafka-salvage",
            "produce",
            folder.resolve("salvage").toString(),
            "--into-source-topic",
            "--skip-open-transactions",
            "--skip-possibly-resent",
            "--skip-abandoned",
            "--yes",
            "--bootstrap-server=" + lab.bootstrapServers());
    assertThat(run.status()).as(run.out() + run.err()).isZero();

    var acknowledged =
        lab.acknowledged().stream()
            .collect(Collectors.groupingBy(AcknowledgedRecord::topicPartition));
    Map<TopicPartition, JsonNode> balances = Committed.balances(folder);
    Committed.read(lab, acknowledged.keySet())
        .forEach(
            (id, read) ->
                compare(
                    id,
                    acknowledged.get(id),
                    read,
                    balances.getOrDefault(id, MissingNode.getInstance())));
    assertThat(balances.get(new TopicPartition("clicks.history", 2)).get("gone").toString())
        .as("only in tiered storage")
        .contains("\"fromOffset\":50,\"toOffset\":900");
  }

  private static void compare(
      TopicPartition id,
      List<AcknowledgedRecord> acknowledged,
      List<Committed> read,
      JsonNode balance) {
    List<AcknowledgedRecord> expected = new ArrayList<>(acknowledged);
    for (JsonNode gone : balance.path("gone")) {
      assertThat(id.topic()).as("%s", gone).isIn("clicks.history", "metrics.archive");
      expected.removeIf(
          one ->
              one.offset() >= gone.get("fromOffset").asLong()
                  && one.offset() < gone.get("toOffset").asLong());
    }
    List<Committed> wanted =
        expected.stream()
            .filter(AcknowledgedRecord::visible)
            .map(one -> new Committed(one.key(), one.value()))
            .toList();
    assertThat(balance.findValuesAsText("fate")).as("%s", id).doesNotContain("PENDING");
    switch (id.topic()) {
      case "accounts.balances" ->
          assertThat(Committed.table(read)).as("%s", id).isEqualTo(Committed.table(wanted));
      // Writes that were in flight at the crash follow the acknowledged ones.
      case "orders.events", "logs.ingest" ->
          assertThat(read)
              .as("%s", id)
              .startsWith(wanted.toArray(Committed[]::new))
              .doesNotHaveDuplicates();
      default -> assertThat(read).as("%s", id).isEqualTo(wanted);
    }
  }
}
