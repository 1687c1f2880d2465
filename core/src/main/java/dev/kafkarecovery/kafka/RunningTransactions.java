package dev.kafkarecovery.kafka;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicClient;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.DebugLog;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;

/** Asks the coordinators which producers have a transaction under way in a partition. */
final class RunningTransactions {
  private final LeaderRouter router;

  /** The brokers that gave no answer. Asking them again would cost a timeout for each partition. */
  private final Set<Integer> silent = new HashSet<>();

  RunningTransactions(LeaderRouter router) {
    this.router = router;
  }

  /** Leaves out those of a coordinator that does not tell, since nobody could wait for them. */
  Set<Long> in(TopicPartition partition, Set<Long> producers) throws InterruptedException {
    Map<Integer, TopicPartition> coordinators = new TreeMap<>();
    for (var topic : router.metadata(Set.of(ClusterHealth.TRANSACTIONS)).data().topics()) {
      for (var state : topic.partitions()) {
        coordinators.put(
            state.leaderId(), new TopicPartition(topic.name(), state.partitionIndex()));
      }
    }
    Set<Long> running = new HashSet<>();
    coordinators.keySet().removeAll(silent);
    for (var coordinator : coordinators.entrySet()) {
      try {
        for (var transaction : unfinished(coordinator.getValue(), producers)) {
          var topic = transaction.topics().find(partition.topic());
          if (topic != null && topic.partitions().contains(partition.partition())) {
            running.add(transaction.producerId());
          }
        }
      } catch (TopicClient.Failure e) {
        DebugLog.failure("asking a coordinator for running transactions", e);
        if (e.answer().status() == Answer.Status.UNKNOWN) {
          silent.add(coordinator.getKey());
        }
      }
    }
    return running;
  }

  private List<DescribeTransactionsResponseData.TransactionState> unfinished(
      TopicPartition coordinator, Set<Long> producers) throws InterruptedException {
    var list =
        new ListTransactionsRequest.Builder(
            new ListTransactionsRequestData()
                .setStateFilters(List.of("Ongoing", "PrepareCommit"))
                .setProducerIdFilters(List.copyOf(producers)));
    List<String> ids = new ArrayList<>();
    for (var state :
        router.ask(coordinator, list, ListTransactionsResponse.class).data().transactionStates()) {
      ids.add(state.transactionalId());
    }
    if (ids.isEmpty()) {
      return List.of();
    }
    var describe =
        new DescribeTransactionsRequest.Builder(
            new DescribeTransactionsRequestData().setTransactionalIds(ids));
    return router
        .ask(coordinator, describe, DescribeTransactionsResponse.class)
        .data()
        .transactionStates();
  }
}
