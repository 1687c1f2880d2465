package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import dev.kafkarecovery.lab.AcknowledgedRecord;
import dev.kafkarecovery.lab.Lab;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Restores the salvage of {@code production}, and compares the topics with what was acknowledged.
 */
final class RestoredProduction {
  private RestoredProduction() {}

  /** For a lab whose partitions accept writes again, with the salvage in the folder's "salvage". */
  static void restoreAndCheck(Lab lab, Path folder) throws Exception {
    Tool.Run run =
        Tool.run(
            folder,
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

    check(lab, folder);
  }

  /** Every acknowledged, committed record must be there once, in its order. */
  static void check(Lab lab, Path folder) throws Exception {
    var acknowledged =
        lab.acknowledged().stream()
            .collect(Collectors.groupingBy(AcknowledgedRecord::topicPartition));
    Map<TopicPartition, JsonNode> balances = Committed.balances(folder);
    Committed.read(lab, acknowledged.keySet())
        .forEach((id, read) ->
            compare(
                id,
                acknowledged.get(id),
                read,
                balances.getOrDefault(id, MissingNode.getInstance())));
  }

  private static void compare(
      TopicPartition id,
      List<AcknowledgedRecord> acknowledged,
      List<Committed> read,
      JsonNode balance) {
    assertThat(balance.path("gone")).as("%s", id).isEmpty();
    // The probes that show applications to work are not part of the incident.
    read.removeIf(one -> one.key().startsWith("new-"));
    List<Committed> wanted =
        acknowledged.stream()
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
