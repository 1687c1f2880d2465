package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.EpochEnd;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.kafka.ReplicaFetcher.Position;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * A broker's answer that its log has the very epoch that was asked for. It says the same of every
 * epoch before its list begins, as after the loss of its checkpoint.
 *
 * @param leaderEpoch the partition's present one, within which the records before the end stay the
 *     same
 */
record EpochClaim(TopicPartition id, String topicId, int leaderEpoch, EpochEnd end) {
  /** Returns the epoch to look up next, which can spare a fetch of records. */
  int adjacentEpoch() {
    return end.epoch() > 0 ? end.epoch() - 1 : 1;
  }

  /** Whether the answer for the adjacent epoch shows that the broker lists this one. */
  boolean confirmedBy(EpochEnd adjacent) {
    return end.epoch() == 0 ? adjacent.equals(end) : adjacent.endOffset() != end.endOffset();
  }

  /**
   * Whether the answer for the adjacent epoch shows that the broker has forgotten this one. Kafka
   * lists no closed epoch without records, so no two of its list end together.
   */
  boolean refutedBy(EpochEnd adjacent) {
    return adjacent.equals(new EpochEnd(adjacentEpoch(), end.endOffset()));
  }

  /**
   * Searches the batches for the true ends, for one claim of each partition. Those whose batches
   * cannot be read are missing, since the claim could understate a loss.
   */
  static Map<TopicPartition, EpochBisection> check(
      Collection<EpochClaim> claims, ReplicaFetcher fetcher)
      throws BrokerException, InterruptedException {
    Map<TopicPartition, EpochBisection> checks = new HashMap<>();
    claims.forEach(claim -> checks.put(claim.id, new EpochBisection(claim.end)));
    Map<TopicPartition, EpochBisection> open = new HashMap<>(checks);
    while (!open.isEmpty()) {
      List<Position> positions = new ArrayList<>();
      for (EpochClaim claim : claims) {
        EpochBisection check = open.remove(claim.id);
        if (check != null) {
          positions.add(
              new Position(claim.id, claim.topicId, check.next(), ReplicaFetcher.NO_EPOCH));
        }
      }
      Set<TopicPartition> unanswered =
          fetcher.fetchBatches(
              positions,
              ReplicaFetcher.MAX_RESPONSE_BYTES / ReplicaFetcher.MAX_PARTITION_BYTES,
              (position, data, alone) -> {
                EpochBisection check = Objects.requireNonNull(checks.get(position.id()));
                if (!tellFirstBatch(data, check)) {
                  return hasNoBatch(data, alone);
                }
                if (!check.done()) {
                  open.put(position.id(), check);
                }
                return true;
              });
      checks.keySet().removeAll(unanswered);
    }
    return checks;
  }

  private static boolean tellFirstBatch(PartitionData data, EpochBisection check) {
    try {
      for (RecordBatch batch : FetchResponse.recordsOrFail(data).batches()) {
        check.answer(
            Math.max(0, data.logStartOffset()),
            batch.baseOffset(),
            batch.lastOffset(),
            batch.partitionLeaderEpoch());
        return true;
      }
      return false;
    } catch (KafkaException e) {
      DebugLog.failure("reading the batch at the end of an epoch", e);
      return false;
    }
  }

  /** Whether the response shows that the local log has no batch at the fetched offset. */
  private static boolean hasNoBatch(PartitionData data, boolean alone) {
    return switch (Errors.forCode(data.errorCode())) {
      case OFFSET_OUT_OF_RANGE, OFFSET_MOVED_TO_TIERED_STORAGE -> true;
      case NONE -> alone && FetchResponse.recordsSize(data) == 0;
      default -> false;
    };
  }
}
