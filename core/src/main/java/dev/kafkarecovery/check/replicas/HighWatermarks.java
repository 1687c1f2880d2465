package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.PartitionHealth.Service;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent.Swapping;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.RepairResult.Status;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Advances high watermarks without writing a record. A leader does not recompute its high watermark
 * when the minimum ISR is lowered, but does when the assignment changes. So two replicas are
 * swapped, and swapped back.
 */
final class HighWatermarks {
  private static final String OTHERWISE = "; move its replicas, or wait for the next write";

  private final RepairRun run;
  private final Map<TopicPartition, Swapping> open = new TreeMap<>();

  HighWatermarks(RepairRun run) {
    this.run = run;
  }

  static RepairResult planned(TopicPartition id) {
    return RepairResult.planned(new RepairChange.Advance(id));
  }

  void advance(Set<TopicPartition> ids) throws InterruptedException {
    // A leader can learn of the lower minimum later than the broker that confirmed it.
    run.await(() ->
        run.cluster()
            .health(run.limit())
            .where(partition -> ids.contains(partition.id()) && partition.belowMinIsr())
            .isEmpty());
    synchronized (run.context().assignmentLock()) {
      swap(ids);
    }
    verify();
  }

  private void swap(Set<TopicPartition> ids) throws InterruptedException {
    RepairHistory history = run.context().log().history().repairs();
    ClusterHealth health = run.cluster().health(run.limit());
    List<RepairResult> unsent = new ArrayList<>();
    for (TopicPartition id : ids) {
      PartitionHealth now = health.partitions().get(id);
      if (now == null || !now.served() || now.belowMinIsr()) {
        run.remember(planned(id).skipped("it does not take writes: check again"));
      } else if (history.reassignments().swap(now).isPresent() || now.watermarkStuck()) {
        open.put(id, history.reassignments().swap(now).orElse(new Swapping(id, now.replicas())));
      } else if (now.service() == Service.STALLED) {
        run.remember(planned(id).skipped("its replicas changed since the review: check again"));
      } else {
        unsent.add(planned(id).as(Status.NOT_NEEDED, "it has advanced"));
      }
    }
    run.report(unsent, List.of());
    run.sending(
        open.keySet().stream().map(HighWatermarks::planned).toList(), List.copyOf(open.values()));
    reorder(Swapping::before, Swapping::swapped, Status.FAILED, OTHERWISE);
    reorder(
        Swapping::swapped,
        Swapping::before,
        Status.UNVERIFIED,
        "; two replicas are still swapped: run it again");
  }

  private void verify() throws InterruptedException {
    run.await(() -> {
      List<TopicPartition> advanced = new ArrayList<>();
      ClusterHealth health = run.cluster().health(run.limit());
      for (PartitionHealth now : health.where(partition -> open.containsKey(partition.id()))) {
        if (now.served() && now.service() != Service.STALLED) {
          advanced.add(now.id());
        }
      }
      end(advanced, id -> planned(id).done());
      return open.isEmpty();
    });
    end(
        List.copyOf(open.keySet()),
        id -> planned(id).as(Status.FAILED, "it was not seen to advance" + OTHERWISE));
  }

  /** Changes the assignments that show one order to the other, and reads them back. */
  private void reorder(
      Function<Swapping, List<Integer>> from,
      Function<Swapping, List<Integer>> to,
      Status ifRefused,
      String advice)
      throws InterruptedException {
    List<Swapping> ready = showing(from);
    Map<TopicPartition, String> errors = new HashMap<>();
    run.reassignments()
        .assign(
            ready.stream().collect(Collectors.toMap(Swapping::id, to)),
            ready.stream().collect(Collectors.toMap(Swapping::id, from)))
        .forEach((id, answer) -> {
          if (!answer.taken()) {
            errors.put(id, answer.text());
          }
        });
    end(errors.keySet(), id -> planned(id).as(ifRefused, errors.get(id) + advice));
    Set<TopicPartition> unseen = new HashSet<>(open.keySet());
    run.await(() -> {
      showing(to).forEach(swap -> unseen.remove(swap.id()));
      return unseen.isEmpty();
    });
    end(
        unseen,
        id ->
            planned(id)
                .as(Status.UNVERIFIED, "its replica order is not as expected: run it again"));
  }

  private List<Swapping> showing(Function<Swapping, List<Integer>> order)
      throws InterruptedException {
    if (open.isEmpty()) {
      return List.of();
    }
    ClusterHealth now = run.assignments(open.keySet());
    List<Swapping> showing = new ArrayList<>();
    for (Swapping swap : open.values()) {
      PartitionHealth partition = now.partition(swap.id()).orElse(null);
      if (now.reassignmentsKnown()
          && partition != null
          && !partition.offline()
          && !partition.reassignment().inFlight()
          && partition.replicas().equals(order.apply(swap))) {
        showing.add(swap);
      }
    }
    return List.copyOf(showing);
  }

  private void end(Collection<TopicPartition> ids, Function<TopicPartition, RepairResult> result) {
    run.report(ids.stream().map(result).toList(), List.of());
    ids.forEach(open::remove);
  }
}
