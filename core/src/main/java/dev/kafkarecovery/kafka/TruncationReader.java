package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.EpochRange;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.OffsetSet;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.kafka.ReplicaFetcher.Position;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Function;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Asks one broker whether its replicas have truncated records, for many partitions at once. */
record TruncationReader(ReplicaFetcher fetcher, Function<TopicPartition, String> topicIds) {
  /** See {@link dev.kafkarecovery.cluster.ClusterRepairs#notTruncated}. */
  Map<TopicPartition, OffsetSet> notTruncated(Map<TopicPartition, OffsetSet> records)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, OffsetSet> left = new HashMap<>();
    Map<TopicPartition, Queue<EpochRange>> open = new HashMap<>();
    Map<TopicPartition, Observed<Long>> ends =
        fetcher.offsets(
            records.keySet(), RawRequests.DEBUGGING_REPLICA, ListOffsetsRequest.LATEST_TIMESTAMP);
    records.forEach((id, offsets) -> {
      Observed<Long> end = ends.getOrDefault(id, Observed.unknown(Observed.Reason.FAILED, ""));
      if (!end.isUnknown(Observed.Reason.NOT_AUTHORIZED)
          && !end.isUnknown(Observed.Reason.NO_REPLICA)) {
        OffsetSet inLog = offsets.before(end.asOptional().orElse(Long.MAX_VALUE));
        left.put(id, inLog);
        open.put(id, new ArrayDeque<>(inLog.ranges()));
      }
    });
    open.values().removeIf(Queue::isEmpty);
    // A request takes one epoch for each partition.
    while (!open.isEmpty()) {
      List<Position> positions = new ArrayList<>();
      open.forEach((id, ranges) ->
          positions.add(Position.endOf(id, topicIds.apply(id), ranges.element().epoch())));
      Map<TopicPartition, Optional<EpochEnd>> answers = fetcher.epochEnds(positions);
      open.forEach((id, ranges) -> {
        EpochRange range = ranges.remove();
        Optional<EpochEnd> end = answers.getOrDefault(id, Optional.empty());
        if (end.isPresent() && end.get().endOffset() <= range.from()) {
          left.merge(id, new OffsetSet(List.of(range)), OffsetSet::minus);
        }
      });
      open.values().removeIf(Queue::isEmpty);
    }
    left.values().removeIf(OffsetSet::isEmpty);
    return left;
  }
}
