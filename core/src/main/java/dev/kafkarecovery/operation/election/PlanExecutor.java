package dev.kafkarecovery.operation.election;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.Answer.Status;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Chunks;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.common.Ticker;
import dev.kafkarecovery.journal.file.Journal;
import dev.kafkarecovery.operation.ExecutionSettings;
import dev.kafkarecovery.operation.election.ExecutionListener.Phase;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecordSaver;
import dev.kafkarecovery.plan.RecordSaver.Removal;
import dev.kafkarecovery.plan.RecordSaver.Saved;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import java.io.UncheckedIOException;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Carries out one plan. For each part of it: look at the partitions again, check that the plan
 * still fits, save what would be removed, set the order of replicas, elect. Meanwhile leaders are
 * verified, and at the end the orders are put back. An election that was sent is always read back.
 */
public final class PlanExecutor {
  private static final int SAVING_ROUNDS = 5;
  private static final int ORDER_ROUNDS = 5;
  private static final Backoff RESEND = new Backoff(400, 3_200);

  private final Ticker ticker;

  private final Journal journal;
  private final ExecutionSettings settings;
  private final Optional<RecordSaver> saver;
  private final RecoveryPlan plan;
  private final ExecutionListener listener;
  private final BooleanSupplier stop;
  private final ControllerRequests requests;
  private final AssignmentOrder orders;
  private final Reordering reordering;

  private final Map<TopicPartition, ElectionResult> results = new HashMap<>();
  private final SentElections sent;
  private final List<Note> notes = new ArrayList<>();
  private final FreshSnapshot snapshots;

  /** The missing evidence that the review had, or that a note has named. */
  private final Set<MissingEvidence> told = new HashSet<>();

  private boolean broken;

  /**
   * @param saver saves the records that elections remove, if anybody shall
   * @param stop asked before each request; once true nothing new is sent
   */
  public PlanExecutor(
      Cluster cluster,
      Clock clock,
      Journal journal,
      ExecutionSettings settings,
      Optional<RecordSaver> saver,
      RecoveryPlan plan,
      ExecutionListener listener,
      BooleanSupplier stop) {
    ticker = cluster.ticker();
    this.journal = journal;
    this.settings = settings;
    this.saver = saver;
    this.plan = plan;
    this.listener = listener;
    this.stop = stop;
    requests = new ControllerRequests(cluster, journal);
    orders = new AssignmentOrder(cluster, requests, settings);
    reordering = new Reordering(cluster, orders, settings.readTimeout(), this::settle);
    sent = new SentElections(cluster, settings, this::settle);
    snapshots = new FreshSnapshot(cluster, clock, settings.readTimeout());
  }

  /** Adds what was last seen of unreadable logs to each snapshot that this run takes. */
  public PlanExecutor remembering(UnaryOperator<ClusterSnapshot> memory) {
    snapshots.remembering(memory);
    return this;
  }

  /**
   * Blocks until every election has a result. When the calling thread is interrupted it returns at
   * once, with what is in flight unknown, and the interrupt is set again.
   *
   * @param snapshot what was seen before; while it is fresh, nothing is looked at again
   */
  public RecoveryReport run(Optional<ClusterSnapshot> snapshot) {
    boolean interrupted = false;
    try {
      snapshot.ifPresent(snapshots::take);
      told.addAll(snapshots.missing());
      sendAll();
      sent.verifyAll();
      if (!broken) {
        var unused = orders.restore(ledPartitions());
      }
    } catch (InterruptedException e) {
      interrupted = true;
    } catch (UncheckedIOException e) {
      fail(Note.Kind.JOURNAL, String.valueOf(e.getMessage()));
    } catch (RuntimeException e) {
      DebugLog.failure("a run of elections", e);
      // What was sent must be reported, whatever broke.
      fail(Note.Kind.FAULT, e.toString());
    }
    sent.giveUp();
    notes.addAll(reordering.notes());
    plan.elections().stream()
        .filter(election -> !results.containsKey(election.id()))
        .forEach(election -> settle(election, ResultCode.NOT_STARTED, ""));
    RecoveryReport report =
        new RecoveryReport(
            plan.elections().stream().map(election -> result(election.id())).toList(),
            orders.results().stream().filter(result -> !result.success()).toList(),
            notes,
            interrupted || broken || stop.getAsBoolean());
    writeEnd(report);
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return report;
  }

  private void fail(Note.Kind kind, String detail) {
    broken = true;
    notes.add(new Note(kind, detail));
  }

  private void writeEnd(RecoveryReport report) {
    Map<String, ResultCode> codes = new TreeMap<>();
    report.results().forEach(result -> codes.put(result.id().toString(), result.code()));
    // Whose order of replicas can still be put back.
    Map<String, OrderResult.Code> left = new TreeMap<>();
    report.orders().stream()
        .filter(order -> order.code() != OrderResult.Code.CHANGED_SINCE)
        .forEach(order -> left.put(order.id().toString(), order.code()));
    try {
      journal.write("run-ended", Map.of("results", codes, "partitions", left));
    } catch (UncheckedIOException e) {
      // The report itself tells everything.
      broken = true;
    }
  }

  private void sendAll() throws InterruptedException {
    try {
      journal.write(
          "run-started",
          Map.of(
              "clusterId",
              plan.clusterId().orElse(snapshots.clusterId()),
              "elections",
              plan.elections().size()));
      // To save records can take long: what removes none comes first, in parts of its own.
      Map<Boolean, List<PlannedElection>> saving =
          plan.elections().stream()
              .collect(
                  Collectors.partitioningBy(election -> saver.isPresent() && removes(election)));
      List<PlannedElection> coming = new ArrayList<>();
      List<List<PlannedElection>> chunks = new ArrayList<>();
      for (boolean saves : new boolean[] {false, true}) {
        List<PlannedElection> part = saving.getOrDefault(saves, List.of());
        coming.addAll(part);
        chunks.addAll(Chunks.of(part, settings.chunk()));
      }
      int done = 0;
      for (List<PlannedElection> chunk : chunks) {
        if (stop.getAsBoolean()) {
          return;
        }
        elect(chunk, coming.subList(done, coming.size()));
        done += chunk.size();
        // Brokers that begin to lead are slow to answer, and elections must not wait for that.
        if (sent.overdue()) {
          sent.verify();
        }
      }
    } catch (UncheckedIOException e) {
      fail(Note.Kind.JOURNAL, String.valueOf(e.getMessage()));
    }
  }

  private static boolean removes(PlannedElection election) {
    return election
        .basis()
        .map(PlannedElection.Basis::loss)
        .filter(loss -> loss.lost().orElse(1) == 0 && loss.abandoned() == 0)
        .isEmpty();
  }

  /** Elects a part of the plan; sends again what no controller took. */
  private void elect(List<PlannedElection> chunk, List<PlannedElection> coming)
      throws InterruptedException {
    List<PlannedElection> open = chunk;
    for (int attempt = 0; !open.isEmpty() && !stop.getAsBoolean(); attempt++) {
      boolean last = attempt >= settings.retries();
      if (attempt > 0) {
        ticker.sleep(RESEND.after(attempt - 1));
        snapshots.outdate();
      }
      List<PlannedElection> retry = new ArrayList<>();
      try {
        listener.onStep(Phase.CHECKING);
        snapshots.refresh(ids(open), ids(attempt == 0 ? coming : open));
        List<ReadyElection> ready = order(save(check(open)), retry, last);

        // Setting the orders may take long, as where the broker that took the request is silent.
        for (int round = 0;
            !ready.isEmpty() && !snapshots.holdsFor(ready) && round < ORDER_ROUNDS;
            round++) {
          List<PlannedElection> kept = ready.stream().map(ReadyElection::election).toList();
          snapshots.refresh(ids(kept), ids(kept));
          ready = order(save(check(kept)), retry, last);
        }
        if (!ready.isEmpty() && !snapshots.fresh()) {
          throw new ClusterException(
              ClusterException.Kind.CONNECTION, "reordering the replicas timed out");
        }
        send(ready, retry, last);
      } catch (ClusterException e) {
        retry.clear();
        for (PlannedElection election : open) {
          if (!results.containsKey(election.id()) && !sent.maybeElected(election.id())) {
            retryOrFail(
                election, ResultCode.NO_CONTROLLER, String.valueOf(e.getMessage()), retry, last);
          }
        }
      }
      open = retry;
    }
  }

  private void retryOrFail(
      PlannedElection election,
      ResultCode code,
      String detail,
      List<PlannedElection> retry,
      boolean last) {
    if (!last) {
      retry.add(election);
    } else if (!sent.contains(election.id())) {
      settle(election, code, detail);
    }
  }

  private static List<TopicPartition> ids(List<PlannedElection> elections) {
    return elections.stream().map(PlannedElection::id).toList();
  }

  /** Those that can be elected as planned; the others get their result. */
  private List<ReadyElection> check(List<PlannedElection> elections) {
    List<ReadyElection> ready = new ArrayList<>();
    for (PlannedElection election : elections) {
      Optional<PartitionState> partition = snapshots.partition(election.id());
      Optional<ElectionResult> result =
          ElectionResult.ifNotToBeSent(
              election,
              plan,
              snapshots.clusterId(),
              snapshots.whenOffline(election.id()),
              partition,
              partition
                  .map(now -> DataLoss.of(now, election.leader(), plan.declaredLost()))
                  .orElse(DataLoss.UNKNOWN));
      if (result.isEmpty()) {
        ready.add(new ReadyElection(election, partition.orElseThrow()));
      } else if (!sent.contains(election.id())) {
        settle(result.get());
      }
    }
    return ready;
  }

  /** Saves the records that these elections remove, and looks again if that took time. */
  private List<ReadyElection> save(List<ReadyElection> ready) throws InterruptedException {
    List<ReadyElection> open = ready;
    for (int round = 0; saver.isPresent() && !open.isEmpty(); round++) {
      if (open.stream().anyMatch(election -> removes(election.election()))) {
        listener.onStep(Phase.SAVING_RECORDS);
      }
      List<Removal> removals = new ArrayList<>();
      for (ReadyElection election : open) {
        removals.add(Removal.of(election.partition(), election.election()));
      }
      Saved saved = saver.get().save(List.copyOf(removals), stop);
      saved.notes().forEach(note -> notes.add(new Note(Note.Kind.SALVAGE, note)));
      if (stop.getAsBoolean()) {
        return List.of();
      }
      for (ReadyElection election : open) {
        String failure = saved.failed().get(election.id());
        if (failure != null) {
          settle(election.election(), ResultCode.SALVAGE_FAILED, failure);
        }
      }
      open = open.stream().filter(election -> !results.containsKey(election.id())).toList();
      if (!saved.wrote()) {
        return open;
      }
      List<PlannedElection> kept = open.stream().map(ReadyElection::election).toList();
      if (round == SAVING_ROUNDS) {
        kept.forEach(
            election -> settle(election, ResultCode.SALVAGE_FAILED, "its logs keep changing"));
        return List.of();
      }
      snapshots.outdate();
      snapshots.refresh(ids(kept), ids(kept));
      open = check(kept);
    }
    return open;
  }

  /** Sets the orders of replicas that these elections need; gives those that can be sent. */
  private List<ReadyElection> order(
      List<ReadyElection> checked, List<PlannedElection> retry, boolean last)
      throws InterruptedException {
    return stop.getAsBoolean()
        ? List.of()
        : reordering.prepare(
            checked, (election, code, detail) -> retryOrFail(election, code, detail, retry, last));
  }

  private void send(List<ReadyElection> ready, List<PlannedElection> retry, boolean last)
      throws InterruptedException {
    if (ready.isEmpty() || stop.getAsBoolean()) {
      return;
    }
    Map<TopicPartition, PlannedElection> elections = new LinkedHashMap<>();
    Map<TopicPartition, PartitionState> partitions = new HashMap<>();
    for (ReadyElection election : ready) {
      elections.put(election.id(), election.election());
      partitions.put(election.id(), election.partition());
    }
    Set<TopicPartition> earlier = sent.ids();
    listener.onStep(Phase.ELECTING);
    Map<TopicPartition, Answer> answers =
        requests.elect(elections, ids -> sent.add(ids, elections, partitions));
    noteUnread(ready);
    listener.onStep(Phase.VERIFYING);
    for (ReadyElection election : ready) {
      Answer answer = answers.getOrDefault(election.id(), SentElections.NO_ANSWER);
      sent.answered(election.id(), answer);
      if (answer.status() == Status.REFUSED || answer.status() == Status.TOO_LARGE) {
        sent.remove(election.id());
        settle(election.election(), ResultCode.REFUSED, answer.text());
      } else if (answer.status() == Status.NOT_TAKEN && !last) {
        retry.add(election.election());
      } else if (answer.status() == Status.NOT_NEEDED
          && !last
          && !earlier.contains(election.id())) {
        // Somebody leads since: the next look shows who, and what that cost.
        sent.remove(election.id());
        retry.add(election.election());
      }
    }
  }

  /** Notes the replicas of these elections that the last reading missed. */
  private void noteUnread(List<ReadyElection> elected) {
    for (MissingEvidence gap : snapshots.missing()) {
      boolean disk = gap.kind() == MissingEvidence.Kind.LOG_DIRS && !gap.isDiskOfLiveBroker();
      if ((disk || gap.kind() == MissingEvidence.Kind.BROKER_LOGS)
          && elected.stream()
              .flatMap(election -> election.partition().assignment().stream())
              .map(String::valueOf)
              .anyMatch(gap.subject()::equals)
          && told.add(gap)) {
        notes.add(
            new Note(
                Note.Kind.UNREAD,
                "the %s of broker %s%s"
                    .formatted(
                        disk ? "disk" : "logs",
                        gap.subject(),
                        gap.detail().isEmpty() ? "" : " (" + gap.detail() + ")")));
      }
    }
  }

  private Set<TopicPartition> ledPartitions() {
    return results.values().stream()
        .filter(result -> result.code().outcome().success())
        .map(ElectionResult::id)
        .collect(Collectors.toSet());
  }

  private void settle(PlannedElection election, ResultCode code, String detail) {
    settle(ElectionResult.unsent(election, code, snapshots.partition(election.id()), detail));
  }

  private void settle(ElectionResult result) {
    results.put(result.id(), result);
    listener.onResult(result);
  }

  private ElectionResult result(TopicPartition id) {
    return Optional.ofNullable(results.get(id)).orElseThrow();
  }
}
