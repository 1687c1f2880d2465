package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.text.results.ResultText;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The document of --restore-order.
 *
 * @param before the cluster before anything was sent; empty if there was nothing to look at
 */
public record OrdersV1(
    Path journal,
    Optional<ClusterSnapshot> before,
    Map<TopicPartition, OrderChange> changes,
    boolean dryRun) {
  /**
   * Returns the document.
   *
   * @param sent false if the results are only a preview
   */
  public Object document(List<OrderResult> results, boolean sent, int exitStatus) {
    Map<TopicPartition, List<Integer>> present = new HashMap<>();
    before.ifPresent(
        seen -> seen.partitions().forEach(one -> present.put(one.id(), one.assignment())));
    return FieldsV1.document(FieldsV1.RECOVERY_TOOL)
        .put("clusterId", before.map(ClusterSnapshot::clusterId))
        .put("restoredFrom", journal.toString())
        .put("dryRun", dryRun)
        .put(
            "partitions",
            results.stream()
                .map(result -> partition(result, present.get(result.id()), sent))
                .toList())
        .put("exitStatus", exitStatus);
  }

  private FieldsV1 partition(OrderResult result, @Nullable List<Integer> present, boolean sent) {
    boolean restored = result.code() == OrderResult.Code.RESTORED;
    FieldsV1 fields =
        FieldsV1.of(result.id())
            .put("before", result.before())
            .put("set", Optional.ofNullable(changes.get(result.id())).map(OrderChange::set))
            .put("present", restored && sent ? result.before() : present);
    if (restored && !sent) {
      return fields
          .put("outcome", dryRun ? "READY" : "LEFT")
          .put("code", dryRun ? "READY" : "NOT_CONFIRMED")
          .put("sentence", "can be restored; nothing was sent");
    }
    String code =
        switch (result.code()) {
          case RESTORED, UNCHANGED -> "NONE";
          case REASSIGNMENT -> "REASSIGNING";
          case UNKNOWN_PARTITION -> "MISSING";
          case NOT_SENT -> "NOT_SEEN";
          case REFUSED -> ReportV1.kafkaError(result.detail()).orElse("REFUSED");
          default -> result.code().name();
        };
    return fields
        .put("outcome", restored ? "BACK" : result.success() ? "ALREADY" : "LEFT")
        .put("code", code)
        .put("sentence", ResultText.order(result));
  }
}
