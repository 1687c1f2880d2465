package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.ExecutionListener;
import dev.kafkarecovery.execute.ExecutionListener.Step;
import dev.kafkarecovery.execute.PlanExecutor;
import dev.kafkarecovery.execute.RecordSaver;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.files.FileJournal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.RecoveryPlanner;
import dev.kafkarecovery.plan.ResultCode.Outcome;
import dev.kafkarecovery.salvage.BestEffortSaver;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.Salvager;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.PlanSummary;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.WarningText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Asks for a yes to a plan, carries it out, and prints what became of it. */
final class PlanRunner {
  private static final Duration LOOK = Duration.ofSeconds(5);
  private static final long PAUSE_MS = 2_000;

  /** So many looks in a row must show that nobody is coming: a broker may be started anew. */
  private static final int HOPELESS_LOOKS = 30;

  private final Environment environment;
  private final RunOptions options;
  private final Output output;
  private final JsonReport report;
  private boolean success = true;

  PlanRunner(Environment environment, RunOptions options, Output output, JsonReport report) {
    this.environment = environment;
    this.options = options;
    this.output = output;
    this.report = report;
    environment
        .stop()
        .lastWords(
            (reason, status) -> {
              report.problem("cluster", reason);
              output.document(() -> report.document(status));
            });
  }

  void failed() {
    success = false;
  }

  /**
   * The plan without what may lose more than {@code --max-loss}.
   *
   * @param awaited partitions that may get a leader by themselves, so that nothing is said of them
   */
  RecoveryPlan withinMaxLoss(RecoveryPlan plan, Set<TopicPartition> awaited) {
    Long limit = options.maxLoss();
    if (limit == null) {
      return plan;
    }
    List<PlannedElection> kept = new ArrayList<>();
    for (PlannedElection election : plan.elections()) {
      if (election.basis().filter(basis -> within(basis.loss(), limit)).isPresent()) {
        kept.add(election);
      } else if (!awaited.contains(election.id())) {
        success = false;
        output.error(
            "%s: left out, it may lose more than %s: %s"
                .formatted(
                    election.id(), Words.count(limit, "record"), PlanSummary.loss(election)));
      }
    }
    return plan.with(kept);
  }

  private static boolean within(DataLoss loss, long limit) {
    return loss.unseen().isEmpty()
        && loss.gone().isEmpty()
        && loss.lost().isPresent()
        && loss.lost().getAsLong() <= limit;
  }

  /** Warns of brokers that are declared lost although they are live or unknown. */
  void checkLostBrokers(Set<Integer> lost, ClusterSnapshot snapshot) {
    for (String warning : LostBrokerText.warnings(lost, snapshot)) {
      report.warn(warning);
      output.error(warning);
    }
  }

  /** Prints what there is to know about a plan besides its loss. */
  void warn(RecoveryPlan plan, ClusterSnapshot snapshot) {
    for (String sentence : WarningText.sentences(plan.elections(), snapshot)) {
      report.warn(sentence);
      output.error(sentence);
    }
  }

  /** Shows what a plan costs and asks, unless it is empty or {@code --yes} was given. */
  boolean confirmed(RecoveryPlan plan, Collection<Decision> decisions) {
    if (plan.elections().isEmpty()) {
      return true;
    }
    PlanSummary summary = new PlanSummary(plan.elections());
    summary.sentences(decisions).forEach(output::error);
    if (options.salvageDir() != null) {
      summary.saved(options.salvageDir()).ifPresent(output::error);
    }
    if (options.yes()) {
      return true;
    }
    String leaders = Words.count(plan.elections().size(), "leader");
    boolean yes;
    if (summary.lossy() == 0) {
      yes = output.agreed("Elect %s?".formatted(leaders));
    } else {
      String wanted = "elect " + summary.lossy();
      yes =
          output
              .ask("To elect %s, type  %s  and press enter:".formatted(leaders, wanted))
              .equals(wanted);
    }
    if (!yes) {
      report.declined(plan.elections());
      output.error("Not confirmed; nothing was sent.");
      success = false;
    }
    return yes;
  }

  /**
   * Carries a plan out and prints the results.
   *
   * @param seen what was just seen of the partitions
   */
  void run(Cluster cluster, RecoveryPlan plan, ClusterSnapshot seen) {
    run(cluster, plan, seen, Set.of(), Duration.ZERO, Map::of);
  }

  /**
   * The same, but first waits for partitions that starting brokers bring back by themselves.
   *
   * @param awaited those partitions; one that the plan does not elect can only come back
   * @param limit how long at most
   * @param recovery the newest that is known of starting brokers
   */
  void run(
      Cluster cluster,
      RecoveryPlan plan,
      ClusterSnapshot seen,
      Set<TopicPartition> awaited,
      Duration limit,
      Supplier<Map<Integer, BrokerRecovery>> recovery) {
    environment.stop().sending();
    try (FileJournal journal = Journals.open(options.journal(), environment);
        @Nullable Salvager salvager = salvager(cluster, seen.clusterId())) {
      report.journal(journal.file().toString());
      report.sending(plan.elections());
      Consumer<Set<TopicPartition>> elect =
          ids -> execute(cluster, only(plan, ids), Optional.empty(), journal, salvager);
      Set<TopicPartition> now =
          plan.elections().stream().map(PlannedElection::id).collect(Collectors.toSet());
      now.removeAll(awaited);
      execute(cluster, only(plan, now), Optional.of(seen), journal, salvager);
      if (!awaited.isEmpty()) {
        await(cluster, plan, Optional.of(seen), awaited, limit, recovery, elect);
      }
      if (salvager != null && salvager.bytesWritten() > 0) {
        output.line(
            "removed records: bin/kafka-salvage list "
                + Words.path(Objects.requireNonNull(options.salvageDir())));
      }
      output.line("journal: " + journal.file());
    } catch (SalvageException e) {
      success = false;
      output.error("Nothing was sent: " + e.getMessage());
    } catch (InterruptedException e) {
      success = false;
      Thread.currentThread().interrupt();
    }
  }

  /** Whether each broker that a partition needs is starting, or up and too busy to say so. */
  static boolean coming(Decision decision, Map<Integer, BrokerRecovery> recovery) {
    return decision.kind() != Kind.ELECT_IN_SYNC
        && !decision.brokers().isEmpty()
        && decision.brokers().stream()
            .map(recovery::get)
            .allMatch(
                known ->
                    known != null
                        && (known.comingBack()
                            || known.timeLeft().isUnknown(Reason.NOT_RESPONDING)));
  }

  private static RecoveryPlan only(RecoveryPlan plan, Set<TopicPartition> ids) {
    return plan.with(plan.elections().stream().filter(one -> ids.contains(one.id())).toList());
  }

  private @Nullable Salvager salvager(Cluster cluster, String clusterId) {
    Path directory = options.salvageDir();
    if (directory == null) {
      return null;
    }
    // Opening it early ends the run if it is unusable.
    return options.electWithoutSalvage()
        ? new Salvager(directory, clusterId, cluster::readLog)
        : Salvager.open(directory, clusterId, cluster::readLog);
  }

  /** Waits for leaders; elects where nobody is coming any more, and the rest in the end. */
  private void await(
      Cluster cluster,
      RecoveryPlan plan,
      Optional<ClusterSnapshot> seen,
      Set<TopicPartition> awaited,
      Duration limit,
      Supplier<Map<Integer, BrokerRecovery>> recovery,
      Consumer<Set<TopicPartition>> elect)
      throws InterruptedException {
    output.error(
        "Waiting at most %s for the in-sync replicas of %s."
            .formatted(Words.duration(limit), Words.count(awaited.size(), "partition")));
    Set<TopicPartition> waiting = new TreeSet<>(awaited);
    Map<TopicPartition, Integer> hopeless = new HashMap<>();
    Map<TopicPartition, PartitionState> before = new HashMap<>();
    seen.ifPresent(all -> all.partitions().forEach(one -> before.put(one.id(), one)));
    long end = System.nanoTime() + limit.toNanos();
    while (System.nanoTime() < end && !waiting.isEmpty() && !environment.stop().requested()) {
      TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
      Map<Integer, BrokerRecovery> known = recovery.get();
      RecoveryPlanner planner = new RecoveryPlanner(plan.declaredLost(), known);
      Set<TopicPartition> released = new TreeSet<>();
      for (PartitionState state : look(cluster, waiting)) {
        Decision decision = planner.decide(state);
        if (decision.kind() == Kind.HAS_LEADER) {
          PlannedElection none =
              new PlannedElection(state.id(), state.leader().orElse(-1), Optional.empty(), "");
          settle(
              ElectionResult.notElected(none, Optional.ofNullable(before.get(state.id())), state));
          waiting.remove(state.id());
        } else if (coming(decision, known)) {
          hopeless.remove(state.id());
        } else if (hopeless.merge(state.id(), 1, Integer::sum) == HOPELESS_LOOKS) {
          released.add(state.id());
        }
      }
      waiting.removeAll(released);
      release(plan, released, elect);
    }
    release(plan, waiting, elect);
  }

  private static List<PartitionState> look(Cluster cluster, Set<TopicPartition> waiting)
      throws InterruptedException {
    try {
      return cluster.snapshot(Targets.of(waiting), LOOK).partitions();
    } catch (ClusterException e) {
      // Brokers come and go here: the next look may be answered.
      return List.of();
    }
  }

  private void release(
      RecoveryPlan plan, Set<TopicPartition> released, Consumer<Set<TopicPartition>> elect) {
    elect.accept(released);
    Set<TopicPartition> left = new TreeSet<>(released);
    plan.elections().forEach(one -> left.remove(one.id()));
    for (TopicPartition id : left) {
      success = false;
      String sentence = "%s: did not come back, and nobody may be elected".formatted(id);
      report.warn(sentence);
      output.error(sentence);
    }
  }

  private void execute(
      Cluster cluster,
      RecoveryPlan plan,
      Optional<ClusterSnapshot> seen,
      FileJournal journal,
      @Nullable Salvager salvager) {
    if (plan.elections().isEmpty()) {
      return;
    }
    ExecutionListener listener =
        new ExecutionListener() {
          @Override
          public void onStep(Step step) {}

          @Override
          public void onResult(ElectionResult result) {
            settle(result);
          }
        };
    RecoveryReport done =
        new PlanExecutor(
                cluster,
                environment.clock(),
                journal,
                options.settings(),
                Optional.<RecordSaver>ofNullable(salvager)
                    .map(
                        saver ->
                            options.electWithoutSalvage() ? new BestEffortSaver(saver) : saver),
                plan,
                listener,
                environment.stop()::requested)
            .run(seen);
    report.orders(done.orders());
    done.orders().forEach(order -> output.error(ResultText.order(order)));
    done.notes()
        .forEach(
            note -> {
              report.problem(note.kind().name().toLowerCase(Locale.ROOT), ResultText.note(note));
              output.error(ResultText.note(note));
            });
    success &= done.success();
    output.line(
        "%s elected, %s had a leader, %s failed"
            .formatted(
                Words.number(done.count(Outcome.ELECTED)),
                Words.number(done.count(Outcome.NOT_NEEDED)),
                Words.number(
                    done.results().size()
                        - done.count(Outcome.ELECTED)
                        - done.count(Outcome.NOT_NEEDED))));
  }

  private void settle(ElectionResult result) {
    report.result(result);
    String line = "%s: %s".formatted(result.id(), ResultText.clause(result));
    if (result.code().outcome().success()) {
      output.line(line);
    } else {
      success = false;
      output.error(line);
    }
  }

  /** Prints the document in JSON mode; gives the exit status. */
  int finish() {
    int status = environment.stop().status().orElse(success ? ExitStatus.FINE : ExitStatus.FAILED);
    output.document(() -> report.document(status));
    return status;
  }

  /** An election of whoever is recommended now. */
  static Optional<PlannedElection> election(Decision decision) {
    OptionalInt leader = decision.leader();
    return leader.isEmpty()
        ? Optional.empty()
        : Optional.of(
            PlannedElection.of(
                decision.partition(), leader.getAsInt(), decision.loss(), /* note= */ ""));
  }
}
