package dev.kafkarecovery.execute;

import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ControllerAnswer;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.time.Backoff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Sends reassignments in journalled requests of a size that the controller takes. */
public final class Reassignments {
  private static final Backoff RESEND = new Backoff(250, 750);

  private Reassignments() {}

  /** Repeats only what no controller took. */
  public static Map<TopicPartition, ControllerAnswer> send(
      Cluster cluster,
      Journal journal,
      ExecutionSettings settings,
      Map<TopicPartition, List<Integer>> replicas,
      Map<TopicPartition, List<Integer>> before)
      throws InterruptedException {
    Map<TopicPartition, ControllerAnswer> answers = new HashMap<>();
    for (var chunk : Chunks.of(replicas.entrySet(), settings.chunk())) {
      Map<TopicPartition, List<Integer>> open = new HashMap<>();
      chunk.forEach(one -> open.put(one.getKey(), one.getValue()));
      for (int attempt = 0; !open.isEmpty() && attempt <= settings.retries(); attempt++) {
        if (attempt > 0) {
          cluster.ticker().sleep(RESEND.after(attempt - 1));
        }
        new ControllerRequests(cluster, journal)
            .assign(open, before)
            .forEach(
                (id, answer) -> {
                  answers.put(id, answer);
                  if (answer.status() != ControllerAnswer.Status.NOT_TAKEN) {
                    open.remove(id);
                  }
                });
      }
    }
    return answers;
  }
}
