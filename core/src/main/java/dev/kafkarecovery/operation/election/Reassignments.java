package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends reassignments in journalled requests. Repeats only what no controller took. */
public final class Reassignments {
  private static final Backoff RESEND = new Backoff(250, 750);
  private final Ticker ticker;
  private final ControllerRequests requests;
  private final ExecutionSettings settings;

  public Reassignments(Cluster cluster, Journal journal, ExecutionSettings settings) {
    ticker = cluster.ticker();
    requests = new ControllerRequests(cluster, journal);
    this.settings = settings;
  }

  /** Sends new assignments, and journals them with the ones before. */
  public Map<TopicPartition, Answer> assign(
      Map<TopicPartition, List<Integer>> replicas, Map<TopicPartition, List<Integer>> before)
      throws InterruptedException {
    return send(replicas, part -> requests.assign(part, before));
  }

  /** Cancels those in flight, so that the partitions return to these replicas. */
  public Map<TopicPartition, Answer> cancel(Map<TopicPartition, List<Integer>> original)
      throws InterruptedException {
    return send(original, requests::cancel);
  }

  private Map<TopicPartition, Answer> send(
      Map<TopicPartition, List<Integer>> replicas,
      ControllerRequests.Request<List<Integer>> request)
      throws InterruptedException {
    Map<TopicPartition, Answer> answers = new HashMap<>();
    for (var chunk : Chunks.of(replicas.entrySet(), settings.chunk())) {
      Map<TopicPartition, List<Integer>> open = new HashMap<>();
      chunk.forEach(entry -> open.put(entry.getKey(), entry.getValue()));
      for (int attempt = 0; !open.isEmpty() && attempt <= settings.retries(); attempt++) {
        if (attempt > 0) {
          ticker.sleep(RESEND.after(attempt - 1));
        }
        request
            .send(open)
            .forEach((id, answer) -> {
              answers.put(id, answer);
              if (answer.status() != Answer.Status.NOT_TAKEN) {
                open.remove(id);
              }
            });
      }
    }
    return answers;
  }
}
