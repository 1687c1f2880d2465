package dev.kafkarecovery.incident;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Replica.State;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.incident.RandomLogs.DiskLog;
import dev.kafkarecovery.incident.RandomLogs.Entry;
import dev.kafkarecovery.incident.RandomRecovery.Disturbance;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.Truncation;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Compares the outcome of a recovery, and what the product said, with the replicas' logs. */
final class RandomChecks {
  /**
   * A recovery, with the truth before and after it.
   *
   * @param withDisks the same as {@code before}, read with the disks of the {@code dead} brokers
   */
  record Recovery(
      Map<TopicPartition, PartitionState> before,
      Map<TopicPartition, Map<Integer, DiskLog>> logsBefore,
      Map<TopicPartition, PartitionState> withDisks,
      Set<Integer> dead,
      Set<Integer> up,
      Disturbance what,
      Set<Integer> disturbed,
      boolean byHand,
      Map<TopicPartition, PlannedElection> planned,
      Map<TopicPartition, ResultCode> results,
      Map<TopicPartition, PartitionState> after,
      Map<TopicPartition, Map<Integer, DiskLog>> logsAfter) {}

  private RandomChecks() {}

  /** What is wrong about one partition. */
  static List<String> check(Recovery run, TopicPartition id) {
    List<String> wrong = new ArrayList<>();
    PartitionState before = run.before.get(id);
    Map<Integer, DiskLog> logs = run.logsBefore.get(id);
    Map<Integer, DiskLog> after = run.logsAfter.get(id);
    ResultCode code = run.results.get(id);
    Set<Integer> inSync = Set.copyOf(before.lastInSync());
    Set<Integer> readable = new TreeSet<>(before.assignment());
    readable.retainAll(run.up);
    boolean calm = run.what == Disturbance.NONE;
    boolean steady = run.disturbed.isEmpty();
    wrong.addAll(misread(before, logs, run.up, Set.of()));
    wrong.addAll(misread(run.withDisks.get(id), logs, run.up, run.dead));
    if (!Collections.disjoint(run.disturbed, inSync)) {
      // Somebody in sync came back: the controller elected by itself.
      return wrong;
    }
    if (run.after.get(id).offline()) {
      // By hand somebody can be chosen whom the controller would not take.
      boolean refused = run.byHand && code == ResultCode.IN_SYNC_ONLINE;
      if (calm && !readable.isEmpty() && !refused && code != ResultCode.REASSIGNMENT) {
        wrong.add("nobody leads");
      }
      return wrong;
    }
    int leader = run.after.get(id).leader().getAsInt();
    if (before.log(leader).filter(log -> log.localStartOffset().isPresent()).isPresent()
        && run.planned.containsKey(id)
        && run.planned.get(id).leader() == leader
        && !entries(Set.of(leader), after).containsAll(entries(Set.of(leader), logs))) {
      wrong.add("OFFLOADED RECORDS DROPPED from the elected log");
    }
    Set<Integer> newest = newest(readable, inSync, logs);
    Set<Integer> stayed = new TreeSet<>(readable);
    stayed.removeAll(run.disturbed);
    // Where the broker of the newest log went, a follower of it can lead in the end.
    if (!run.byHand
        && !entries(Set.of(leader), after).containsAll(entries(newest, logs))
        && !newest(stayed, inSync, logs).contains(leader)) {
      wrong.add("%d leads, not one of %s".formatted(leader, newest));
    }
    PlannedElection planned = run.planned.get(id);
    if (steady && !run.byHand) {
      int blind = blindChoice(before, readable);
      if (older(after.get(leader), logs.get(blind))
          || (planned != null && older(logs.get(planned.leader()), logs.get(blind)))) {
        wrong.add("the blind election would have kept the newer log of " + blind);
      }
    }
    // A controller that awakes fences brokers, and every five minutes leaders are balanced.
    boolean movedOn =
        run.what == Disturbance.CONTROLLER_FROZEN
            || (code != null && code.outcome().success())
            || (planned != null && !run.after.get(id).assignment().contains(planned.leader()));
    if (planned != null
        && planned.leader() != leader
        && movedOn
        && entries(Set.of(leader), after).containsAll(entries(Set.of(planned.leader()), logs))) {
      // Another leads now, with all its records.
      return wrong;
    }
    if (planned == null || planned.leader() != leader) {
      if (steady) {
        wrong.add("%d leads, which was not planned".formatted(leader));
      }
      return wrong;
    }
    if (calm && !code.outcome().success()) {
      wrong.add("it is led as planned");
    }
    checkLoss(run, before, readable, leader, wrong);
    Set<Integer> known = new TreeSet<>(before.assignment());
    known.removeIf(broker ->
        !run.up.contains(broker) && !(run.dead.contains(broker) && logs.containsKey(broker)));
    checkLoss(run, run.withDisks.get(id), known, leader, wrong);
    for (int broker : steady ? logs.keySet() : Set.<Integer>of()) {
      Set<Entry> old = entries(Set.of(broker), logs);
      if (readable.contains(broker)
          && broker != leader
          && run.after.get(id).isr().contains(broker)
          && !logs.get(broker).phantom()) {
        var forecast =
            Truncation.offset(before.log(leader).orElseThrow(), before.log(broker).orElseThrow());
        old.removeIf(entry -> entry.offset() < after.get(broker).start());
        Set<Entry> kept = new HashSet<>(old);
        kept.retainAll(entries(Set.of(broker), after));
        old.removeIf(entry -> entry.offset() >= forecast.orElse(-1));
        if (!kept.equals(old) && !(forecast.isEmpty() && epochsLost(run, logs))) {
          wrong.add("broker %d was to truncate to %s".formatted(broker, forecast));
        }
      }
    }
    return wrong;
  }

  /** The replicas that the product describes differently from their files. */
  static List<String> misread(
      PartitionState partition, Map<Integer, DiskLog> logs, Set<Integer> up, Set<Integer> disks) {
    List<String> wrong = new ArrayList<>();
    for (Replica replica : partition.replicas()) {
      DiskLog file = logs.get(replica.broker());
      boolean readable =
          up.contains(replica.broker()) || (file != null && disks.contains(replica.broker()));
      boolean right =
          replica
              .log()
              .asOptional()
              .map(log -> readable && file != null && file.is(log))
              .orElse(!readable);
      boolean mayLookDamaged = file != null && file.belowCheckpoint();
      if (!right || (replica.state() == State.ON_DISK_DAMAGED && !mayLookDamaged)) {
        wrong.add(replica + " is " + file);
      }
    }
    return wrong;
  }

  /** Checks the figures that the product gives when it can read the logs of these brokers. */
  private static void checkLoss(
      Recovery run, PartitionState seen, Set<Integer> known, int leader, List<String> wrong) {
    Map<Integer, DiskLog> logs = run.logsBefore.get(seen.id());
    boolean steady = run.disturbed.isEmpty();
    DataLoss said = DataLoss.of(seen, leader, Set.of());
    Set<Entry> gone = entries(known, logs);
    // A follower that Kafka keeps out of the ISR has yet to truncate.
    gone.removeAll(
        entries(steady ? run.after.get(seen.id()).isr() : run.up, run.logsAfter.get(seen.id())));
    // Records that the owner has deleted are no loss, though a stale log still has them.
    long deletedBefore = deletedBefore(seen, known, leader, logs);
    gone.removeIf(entry -> entry.offset() < deletedBefore);
    Set<Entry> newest = entries(newest(known, Set.of(), logs), logs);
    long start = newest.stream().mapToLong(Entry::offset).min().orElse(0);
    long current = gone.stream().filter(newest::contains).count();
    long abandoned = gone.stream().filter(entry -> entry.offset() >= start).count() - current;
    long lost = said.lost().orElse(steady ? -1 : Long.MAX_VALUE);
    boolean unknowable = said.lost().isEmpty() && epochsLost(run, logs);
    long surplus = lost + said.abandoned() - gone.size();
    long mayBePurged = said.upperBound().isPresent() ? mayBePurged(seen) : 0;
    boolean miscounted = surplus < 0 || surplus > mayBePurged || abandoned > said.abandoned();
    if (!unknowable && (current > lost || (steady && miscounted))) {
      wrong.add(
          "of the logs of %s, %d offsets are gone (%d current, %d abandoned), not %s"
              .formatted(known, gone.size(), current, abandoned, said));
    }
    List<Integer> inSync = seen.lastInSync();
    for (int broker : steady ? logs.keySet() : Set.<Integer>of()) {
      if ((inSync.isEmpty() || inSync.contains(broker))
          && !said.unseen().contains(broker)
          && !entries(known, logs).containsAll(entries(Set.of(broker), logs))) {
        wrong.add("nobody said that broker %d can have more than %s".formatted(broker, known));
      }
    }
  }

  /**
   * Returns the offset before which both the elected log and the known in-sync replicas have
   * deleted their records. A damaged log does not show that its first records were deleted.
   */
  private static long deletedBefore(
      PartitionState seen, Set<Integer> known, int leader, Map<Integer, DiskLog> logs) {
    List<Long> starts = new ArrayList<>();
    for (Replica replica : seen.replicas()) {
      int broker = replica.broker();
      if (seen.wasInSync(broker) && known.contains(broker) && logs.containsKey(broker)) {
        starts.add(replica.state() == State.ON_DISK_DAMAGED ? 0 : logs.get(broker).start());
      }
    }
    if (starts.isEmpty() || !logs.containsKey(leader)) {
      return 0;
    }
    return Math.min(Collections.min(starts), logs.get(leader).start());
  }

  /** Returns the most offsets of which a disk does not show whether they were purged. */
  private static long mayBePurged(PartitionState seen) {
    return seen.replicas().stream()
        .flatMap(replica -> replica.log().asOptional().stream())
        .mapToLong(log -> log.mayBePurgedBefore().orElse(log.startOffset()) - log.startOffset())
        .max()
        .orElse(0);
  }

  private static boolean epochsLost(Recovery run, Map<Integer, DiskLog> logs) {
    return run.up.stream().map(logs::get).anyMatch(log -> log != null && log.epochsLost());
  }

  /** Whom Kafka's own unclean election takes, without a look at any log. */
  private static int blindChoice(PartitionState partition, Set<Integer> live) {
    List<Integer> first = new ArrayList<>(partition.isr());
    first.addAll(partition.elr().asOptional().orElse(List.of()));
    if (first.isEmpty() && partition.lastKnownElr().size() == 1) {
      first.addAll(partition.lastKnownElr());
    }
    List<Integer> candidates = partition.assignment().stream().filter(live::contains).toList();
    return candidates.stream().filter(first::contains).findFirst().orElse(candidates.get(0));
  }

  private static boolean older(DiskLog log, DiskLog other) {
    return DiskLog.NEWEST_FIRST.compare(log, other) > 0;
  }

  /** Who may lead: the newest logs of in-sync replicas, or of all where none of those is there. */
  private static Set<Integer> newest(
      Set<Integer> candidates, Set<Integer> inSync, Map<Integer, DiskLog> logs) {
    Set<Integer> newest = new TreeSet<>(candidates);
    if (!Collections.disjoint(candidates, inSync)) {
      newest.retainAll(inSync);
    }
    newest.retainAll(logs.keySet());
    Optional<DiskLog> best = newest.stream().map(logs::get).min(DiskLog.NEWEST_FIRST);
    newest.removeIf(id -> DiskLog.NEWEST_FIRST.compare(logs.get(id), best.get()) > 0);
    return newest;
  }

  private static Set<Entry> entries(Collection<Integer> brokers, Map<Integer, DiskLog> logs) {
    Set<Entry> entries = new HashSet<>();
    brokers.stream()
        .map(logs::get)
        .forEach(log -> entries.addAll(log == null ? List.of() : log.entries()));
    return entries;
  }
}
