package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Leadership;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Reassignment;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.OrderResult.Code;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The orders of replicas that were changed for elections. Puts the old ones back, right after a run
 * or long after it was killed, wherever that is safe.
 */
public final class AssignmentOrder {
  private static final Backoff READS = Backoff.every(100);

  private final Cluster cluster;
  private final ExecutionSettings settings;
  private final ControllerRequests requests;

  /** Those of which it is not known yet how they end. */
  private final Map<TopicPartition, OrderChange> changes = new TreeMap<>();

  /** Those that the controller has set for certain, whatever the metadata shows. */
  private final Set<TopicPartition> acknowledged = new HashSet<>();

  private final Map<TopicPartition, OrderResult> results = new TreeMap<>();

  public AssignmentOrder(Cluster cluster, Journal journal, ExecutionSettings settings) {
    this(cluster, new ControllerRequests(cluster, journal), settings);
  }

  AssignmentOrder(Cluster cluster, ControllerRequests requests, ExecutionSettings settings) {
    this.cluster = cluster;
    this.requests = requests;
    this.settings = settings;
  }

  /** Remembers changes that an earlier run made. */
  public void remember(Map<TopicPartition, OrderChange> made) {
    changes.putAll(made);
  }

  /** Sets orders. They are remembered first: whatever happens then, it is looked at later. */
  Map<TopicPartition, Answer> set(Map<TopicPartition, OrderChange> wanted)
      throws InterruptedException {
    Map<TopicPartition, OrderChange> earlier = new HashMap<>(changes);
    wanted.forEach((id, change) -> changes.merge(id, change, OrderChange::then));
    Map<TopicPartition, Answer> answers = requests.setOrders(wanted);
    answers.forEach((id, answer) -> {
      if (answer.status() == Status.DONE) {
        acknowledged.add(id);
      } else if (answer.status() == Status.REFUSED) {
        // What an earlier request had set still stands.
        changes.remove(id);
        Optional.ofNullable(earlier.get(id)).ifPresent(set -> changes.put(id, set));
      }
    });
    return answers;
  }

  /** What would become of each change, by what the cluster shows now. Sends nothing. */
  public List<OrderResult> preview() throws InterruptedException {
    return readBack(changes.keySet(), Set.of(), Set.of());
  }

  /** Reads the assignments last, so that a request can follow at once. */
  private List<OrderResult> readBack(
      Collection<TopicPartition> ids, Set<TopicPartition> led, Set<TopicPartition> sent)
      throws InterruptedException {
    Set<TopicPartition> asked = Set.copyOf(ids);
    Observed<Map<TopicPartition, Reassignment>> reassignments =
        cluster.reassignments(asked, settings.readTimeout());
    Map<TopicPartition, Leadership> leaders = cluster.leaders(asked, settings.readTimeout());
    String detail = reassignments.why().map(Observed.Unknown::detail).orElse("");
    List<OrderResult> seen = new ArrayList<>();
    for (TopicPartition id : ids) {
      OrderChange change = change(id);
      Leadership shown = leaders.get(id);
      Code code;
      if (shown == null) {
        code = Code.UNKNOWN_PARTITION;
      } else if (!sent.contains(id)
          && acknowledged.contains(id)
          && shown.replicas().equals(change.before())) {
        // Metadata that shows the old order after the new one was set lags behind.
        code = Code.NOT_VERIFIED;
      } else if (!sent.contains(id) && led.contains(id) && shown.leader().isEmpty()) {
        code = Code.NO_LEADER;
      } else {
        code =
            change.judge(shown, reassignments.map(all -> all.getOrDefault(id, Reassignment.NONE)));
      }
      seen.add(new OrderResult(id, change.before(), code, code == Code.NOT_SENT ? detail : ""));
    }
    return seen;
  }

  private OrderChange change(TopicPartition id) {
    return Optional.ofNullable(changes.get(id)).orElseThrow();
  }

  /**
   * Puts the old orders back and reads them back.
   *
   * @param led partitions that have a leader for certain: where metadata lags behind and does not
   *     show it, they are looked at again
   */
  public List<OrderResult> restore(Set<TopicPartition> led) throws InterruptedException {
    Set<TopicPartition> sent = new HashSet<>();
    cluster
        .ticker()
        .after(settings.verifyTimeout())
        .poll(
            READS,
            () -> {
              try {
                for (List<TopicPartition> chunk : Chunks.of(changes.keySet(), settings.chunk())) {
                  sent.addAll(send(ready(chunk, led, sent)));
                }
              } catch (ClusterException e) {
                // Nobody answers at the moment. The time limit says for how long to ask again.
              }
              return changes.isEmpty();
            });
    return results();
  }

  /** The changes that can be undone now. Settles those that need no further request. */
  private Map<TopicPartition, OrderChange> ready(
      List<TopicPartition> ids, Set<TopicPartition> led, Set<TopicPartition> sent)
      throws InterruptedException {
    Map<TopicPartition, OrderChange> ready = new TreeMap<>();
    for (OrderResult seen : readBack(ids, led, sent)) {
      TopicPartition id = seen.id();
      if (sent.contains(id)) {
        if (seen.code() == Code.UNCHANGED) {
          settle(seen.with(Code.RESTORED));
        } else if (seen.code() == Code.CHANGED_SINCE) {
          settle(seen);
        }
      } else if (seen.code() == Code.RESTORED) {
        ready.put(id, change(id));
      } else if (seen.code() == Code.NOT_SENT
          || seen.code() == Code.NOT_VERIFIED
          || (seen.code() == Code.NO_LEADER && led.contains(id))) {
        results.put(id, seen);
      } else {
        settle(seen);
      }
    }
    return ready;
  }

  /** What is known of each change, at any time. */
  List<OrderResult> results() {
    changes.forEach((id, change) ->
        results.putIfAbsent(id, new OrderResult(id, change.before(), Code.NOT_SENT, "")));
    return List.copyOf(results.values());
  }

  private void settle(OrderResult result) {
    results.put(result.id(), result);
    changes.remove(result.id());
  }

  /** Puts orders back; gives those of which that may have been done. */
  private Set<TopicPartition> send(Map<TopicPartition, OrderChange> ready)
      throws InterruptedException {
    Set<TopicPartition> sent = new HashSet<>();
    Map<TopicPartition, Answer> answers = requests.restoreOrders(ready);
    ready.forEach((id, change) -> {
      Answer answer = answers.getOrDefault(id, SentElections.NO_ANSWER);
      String detail = answer.status() == Status.DONE ? "" : answer.text();
      OrderResult refused = new OrderResult(id, change.before(), Code.REFUSED, detail);
      switch (answer.status()) {
        case REFUSED, TOO_LARGE -> settle(refused);
        case NOT_TAKEN -> results.put(id, refused);
        case DONE, NOT_NEEDED, UNKNOWN -> {
          results.put(id, refused.with(Code.NOT_VERIFIED));
          sent.add(id);
        }
      }
    });
    return sent;
  }
}
