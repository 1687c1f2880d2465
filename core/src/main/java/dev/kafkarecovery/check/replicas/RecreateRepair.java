package dev.kafkarecovery.check.replicas;

import dev.kafkarecovery.check.FaultSearch;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.MoveProgress;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.check.RepairInput;
import dev.kafkarecovery.check.RepairOutcome;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.RepairRun;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.DiskUsage;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairEvent;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.operation.Consent;
import dev.kafkarecovery.operation.RecoveryContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Removes stalled followers from their partitions and adds them again, so that they get new logs.
 */
public final class RecreateRepair implements Repair {
  /**
   * Beyond this, copying a folder on its host is the cheaper protection, and the review says so.
   */
  public static final long MOST_VERIFIED_BYTES = 1L << 30;

  /** Recreates the stalled followers on these brokers. */
  public record Request(Set<Integer> brokers) implements RepairRequest {
    @Override
    public Repair propose(RepairInput input) throws InterruptedException {
      return RecreateRepair.propose(input.context(), input.findings(), brokers);
    }

    @Override
    public Arguments arguments() {
      String ids = brokers.stream().map(String::valueOf).collect(Collectors.joining(","));
      return new Arguments("replicas --recreate " + ids);
    }

    /** It deletes replicas, and only their brokers' logs prove that they have failed. */
    @Override
    public Optional<RepairRequest> unattended() {
      return Optional.empty();
    }

    @Override
    public boolean needsWatchedFollowers() {
      return true;
    }
  }

  private final RecoveryContext context;
  private final Map<TopicPartition, RepairEvent.Recreating> planned = new TreeMap<>();
  private final Set<TopicPartition> unverified = new TreeSet<>();
  private final List<RepairResult> changes = new ArrayList<>();

  private RecreateRepair(RecoveryContext context) {
    this.context = context;
  }

  static RecreateRepair propose(RecoveryContext context, Findings found, Set<Integer> brokers)
      throws InterruptedException {
    RecreateRepair operation = new RecreateRepair(context);
    Map<Integer, DiskUsage> disks =
        context.cluster().repairs().disks(found.health(), context.settings().checkTimeout());
    Map<Integer, DiskRoom> rooms = new HashMap<>();
    disks.forEach((broker, usage) -> rooms.put(broker, new DiskRoom(usage)));
    List<StalledFollower> chosen =
        ReplicaCheck.stalledFollowers(found).stream()
            .filter(follower -> brokers.contains(follower.broker()))
            .toList();
    Map<TopicPartition, OptionalLong> corrupt =
        FaultSearch.verifyLogs(
            context,
            found.health(),
            chosen.stream().filter(StalledFollower::deletesLog).map(StalledFollower::id).toList(),
            MOST_VERIFIED_BYTES);
    for (StalledFollower follower : chosen) {
      PartitionHealth partition = found.health().partition(follower.id()).orElseThrow();
      RepairEvent.Recreating event =
          found
              .history()
              .reassignments()
              .recreating(partition)
              .orElse(
                  new RepairEvent.Recreating(follower.id(), follower.broker(), partition.target()));
      long size =
          Optional.ofNullable(disks.get(follower.leader()))
              .map(usage -> usage.sizes().get(follower.id()))
              .orElse(0L);
      DiskRoom room = rooms.get(follower.broker());
      OptionalLong corruptAt =
          follower.deletesLog()
              ? corrupt.getOrDefault(follower.id(), OptionalLong.empty())
              : OptionalLong.empty();
      Optional<String> blocker = blocker(event, partition);
      if (!follower.recreatable()) {
        blocker = Optional.of("a new copy would stall too: the check names the probable cause");
      } else if (corruptAt.isPresent()) {
        blocker =
            Optional.of(
                "the leader's log is corrupt at offset %d, so a new copy would stall there, and this follower may have the only intact one: keep it"
                    .formatted(corruptAt.getAsLong()));
      } else if (room != null && !room.fits(size)) {
        blocker = Optional.of("a new copy may not fit on its broker: free some space");
      }
      operation.changes.add(blocker.map(planned(event)::skipped).orElse(planned(event)));
      if (blocker.isEmpty()) {
        operation.planned.put(follower.id(), event);
        if (follower.deletesLog() && !corrupt.containsKey(follower.id())) {
          operation.unverified.add(follower.id());
        }
        Optional.ofNullable(room).ifPresent(known -> known.take(size));
      }
    }
    return operation;
  }

  private static Optional<String> blocker(RepairEvent.Recreating event, PartitionHealth now) {
    if (now.offline()
        || (now.reassignment().inFlight() && !now.heldUpBy(event.broker()))
        || now.isr().contains(event.broker())
        || !List.of(event.before(), event.without()).contains(now.target())) {
      return Optional.of("its leader or its replicas have changed, or are changing: check again");
    }
    // Some releases complete a reassignment only when all its targets are in sync.
    return now.isr().containsAll(event.without())
        ? Optional.empty()
        : Optional.of(
            "another of its replicas is outside the ISR: bring that broker back once check says that is safe, or move its replica, first");
  }

  private static RepairResult planned(RepairEvent.Recreating event) {
    return RepairResult.planned(new RepairChange.Recreate(event.id(), event.broker()));
  }

  /** The planned partitions whose leaders' logs could not be verified to their ends. */
  public Set<TopicPartition> unverified() {
    return unverified;
  }

  @Override
  public List<RepairResult> changes() {
    return changes;
  }

  @Override
  public Consent consent() {
    return Consent.typed("recreate " + planned.size());
  }

  @Override
  public RepairOutcome apply(Consumer<MoveProgress> progress, BooleanSupplier stop)
      throws InterruptedException {
    return RepairRun.of(context, this, run -> awaitInSync(run, reassign(run, stop), stop));
  }

  /** Removes the followers and adds them again. Gives those for which both are in place. */
  private Map<TopicPartition, RepairEvent.Recreating> reassign(RepairRun run, BooleanSupplier stop)
      throws InterruptedException {
    Map<TopicPartition, RepairEvent.Recreating> open = new TreeMap<>();
    synchronized (context.assignmentLock()) {
      ClusterHealth now = run.assignments(planned.keySet());
      for (RepairEvent.Recreating event : planned.values()) {
        Optional<PartitionHealth> partition = now.partition(event.id());
        if (partition.isEmpty() || !now.reassignmentsKnown() || stop.getAsBoolean()) {
          continue;
        }
        Optional<String> blocker = blocker(event, partition.get());
        if (blocker.isPresent()) {
          run.remember(planned(event).skipped(blocker.get()));
        } else {
          open.put(event.id(), event);
        }
      }
      run.sending(
          open.values().stream().map(RecreateRepair::planned).toList(), List.copyOf(open.values()));
      assign(run, open, RepairEvent.Recreating::without, RepairEvent.Recreating::before);
      awaitDeleted(run, open);
      assign(run, open, RepairEvent.Recreating::before, RepairEvent.Recreating::without);
    }
    run.report(List.of(), open.keySet().stream().map(RepairEvent.Readded::new).toList());
    return open;
  }

  private static void awaitInSync(
      RepairRun run, Map<TopicPartition, RepairEvent.Recreating> open, BooleanSupplier stop)
      throws InterruptedException {
    run.await(() -> {
      ClusterHealth now = run.assignments(open.keySet());
      end(
          run,
          open,
          event ->
              now.partition(event.id())
                  .filter(partition -> partition.isr().contains(event.broker()))
                  .map(any -> planned(event).done()));
      return open.isEmpty() || stop.getAsBoolean();
    });
    String copying = "Kafka is copying it: check again later";
    end(
        run,
        open,
        event -> Optional.of(planned(event).as(RepairResult.Status.UNVERIFIED, copying)));
  }

  /** Sends these assignments, and reads them back. */
  private static void assign(
      RepairRun run,
      Map<TopicPartition, RepairEvent.Recreating> open,
      Function<RepairEvent.Recreating, List<Integer>> to,
      Function<RepairEvent.Recreating, List<Integer>> from)
      throws InterruptedException {
    Map<TopicPartition, Answer> answers =
        run.reassignments()
            .assign(
                open.values().stream().collect(Collectors.toMap(RepairEvent.Recreating::id, to)),
                open.values().stream().collect(Collectors.toMap(RepairEvent.Recreating::id, from)));
    Map<TopicPartition, Answer> unseen = new HashMap<>(answers);
    run.await(() -> {
      ClusterHealth now = run.assignments(open.keySet());
      open.forEach((id, event) ->
          now.partition(id)
              .filter(
                  partition -> Set.copyOf(partition.replicas()).equals(Set.copyOf(to.apply(event))))
              .ifPresent(any -> unseen.remove(id)));
      return unseen.values().stream().noneMatch(Answer::taken);
    });
    end(
        run,
        open,
        event ->
            Optional.ofNullable(unseen.get(event.id()))
                .map(answer -> RepairRun.notInPlace(planned(event), answer)));
  }

  /** A broker that learns of both changes at once keeps its log. */
  private static void awaitDeleted(RepairRun run, Map<TopicPartition, RepairEvent.Recreating> open)
      throws InterruptedException {
    Map<Integer, List<TopicPartition>> replicas =
        open.values().stream()
            .collect(
                Collectors.groupingBy(
                    RepairEvent.Recreating::broker,
                    Collectors.mapping(RepairEvent.Recreating::id, Collectors.toList())));
    run.await(() ->
        run
            .cluster()
            .logEnds(run.assignments(open.keySet()), replicas, run.limit())
            .values()
            .stream()
            .flatMap(ends -> ends.values().stream())
            .noneMatch(Observed::isKnown));
  }

  private static void end(
      RepairRun run,
      Map<TopicPartition, RepairEvent.Recreating> open,
      Function<RepairEvent.Recreating, Optional<RepairResult>> result) {
    List<RepairResult> ended = new ArrayList<>();
    open.values().removeIf(event -> result.apply(event).map(ended::add).isPresent());
    run.report(ended, List.of());
  }
}
