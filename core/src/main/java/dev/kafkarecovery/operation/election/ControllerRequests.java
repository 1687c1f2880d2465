package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.plan.OrderChange;
import dev.kafkarecovery.plan.PlannedElection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Sends whatever changes the cluster, with a line in the journal before and after it. A request
 * that is too large for the controller is sent in halves.
 */
final class ControllerRequests {
  private final Cluster cluster;
  private final Journal journal;

  ControllerRequests(Cluster cluster, Journal journal) {
    this.cluster = cluster;
    this.journal = journal;
  }

  interface Request<V> {
    Map<TopicPartition, Answer> send(Map<TopicPartition, V> part) throws InterruptedException;
  }

  /**
   * @param sending is told of partitions right before the cluster may elect their leaders
   */
  Map<TopicPartition, Answer> elect(
      Map<TopicPartition, PlannedElection> elections, Consumer<Set<TopicPartition>> sending)
      throws InterruptedException {
    return send(
        "election",
        elections,
        part -> {
          sending.accept(part.keySet());
          return cluster.electUnclean(part.keySet());
        });
  }

  /**
   * Gives partitions other replicas.
   *
   * @param before their assignments so far, for the journal
   */
  Map<TopicPartition, Answer> assign(
      Map<TopicPartition, List<Integer>> replicas, Map<TopicPartition, List<Integer>> before)
      throws InterruptedException {
    return send(
        "replicas",
        replicas,
        Map.of("before", byName(only(before, replicas.keySet()))),
        cluster::assign);
  }

  /** Cancels reassignments. The journal gets the replicas that each partition returns to. */
  Map<TopicPartition, Answer> cancel(Map<TopicPartition, List<Integer>> original)
      throws InterruptedException {
    return send("cancel", original, part -> cluster.cancel(part.keySet()));
  }

  /** Sets the orders of these changes. */
  Map<TopicPartition, Answer> setOrders(Map<TopicPartition, OrderChange> changes)
      throws InterruptedException {
    return send("order", changes, part -> cluster.assign(orders(part)));
  }

  /** Puts the orders of these changes back. */
  Map<TopicPartition, Answer> restoreOrders(Map<TopicPartition, OrderChange> changes)
      throws InterruptedException {
    Map<TopicPartition, OrderChange> back = new HashMap<>();
    changes.forEach((id, change) ->
        back.put(id, new OrderChange(change.set(), change.restored(), Optional.empty())));
    return send("restore-order", back, part -> cluster.assign(orders(part)));
  }

  private static Map<TopicPartition, List<Integer>> orders(
      Map<TopicPartition, OrderChange> changes) {
    Map<TopicPartition, List<Integer>> orders = new HashMap<>();
    changes.forEach((id, change) -> orders.put(id, change.set()));
    return orders;
  }

  private <V> Map<TopicPartition, Answer> send(
      String name, Map<TopicPartition, V> all, Request<V> request) throws InterruptedException {
    return send(name, all, Map.of(), request);
  }

  private <V> Map<TopicPartition, Answer> send(
      String name, Map<TopicPartition, V> all, Map<String, Object> fields, Request<V> request)
      throws InterruptedException {
    if (all.isEmpty()) {
      return Map.of();
    }
    Map<String, Object> line = new TreeMap<>(fields);
    line.put("partitions", byName(all));
    journal.write(name + "-sent", line);
    Map<TopicPartition, Answer> answers = new HashMap<>(request.send(all));
    Map<TopicPartition, String> errors = new HashMap<>();
    answers.forEach((id, answer) -> errors.put(id, answer.text()));
    journal.write(name + "-answered", Map.of("partitions", byName(errors)));
    List<TopicPartition> tooLarge = new ArrayList<>();
    answers.forEach((id, answer) -> {
      if (answer.status() == Status.TOO_LARGE) {
        tooLarge.add(id);
      }
    });
    if (tooLarge.size() > 1) {
      int half = tooLarge.size() / 2;
      answers.putAll(send(name, only(all, tooLarge.subList(0, half)), fields, request));
      answers.putAll(
          send(name, only(all, tooLarge.subList(half, tooLarge.size())), fields, request));
    }
    return Collections.unmodifiableMap(answers);
  }

  private static <V> Map<TopicPartition, V> only(
      Map<TopicPartition, V> all, Collection<TopicPartition> ids) {
    Map<TopicPartition, V> some = new HashMap<>(all);
    some.keySet().retainAll(ids);
    return some;
  }

  private static <V> Map<String, V> byName(Map<TopicPartition, V> values) {
    Map<String, V> named = new TreeMap<>();
    values.forEach((id, value) -> named.put(id.toString(), value));
    return named;
  }
}
