package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.cli.options.RunOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.v1.ReportV1;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.ReplicaLog;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.ReplicaText;
import dev.kafkarecovery.text.results.OverrideText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/** The document that the tools print with {@code --output json} (docs/reference/commands.md). */
public final class JsonReport {
  public static final String RECOVERY_TOOL = "kafka-unclean-recovery";

  private static final int VERSION = 2;

  /** All of it. What is unknown is left out, never 0. */
  record Document(
      int version,
      String tool,
      Optional<String> clusterId,
      Optional<Instant> takenAt,
      Optional<Integer> totalPartitions,
      List<String> warnings,
      List<Recovery> recovery,
      List<Partition> partitions,
      List<Result> results,
      List<OrderResult> orders,
      Optional<String> planFile,
      Optional<String> journal,
      int exitStatus) {}

  /** A partition and what to do about it. */
  record Partition(
      String topic,
      int partition,
      Decision.Kind decision,
      OptionalInt newLeader,
      Optional<Loss> loss,
      List<Integer> awaitedBrokers,
      List<String> explanation,
      List<ReplicaInfo> replicas) {}

  /**
   * A {@link DataLoss} as it is published.
   *
   * @param lost a number, or "unknown"
   * @param unknownFields the figures that hold only what could be counted, which may be nothing
   */
  record Loss(
      Object lost,
      long older,
      long abandoned,
      long revived,
      List<Integer> unseen,
      List<Integer> gone,
      Optional<List<String>> unknownFields) {}

  /** A replica; without log fields where its log is unknown. */
  record ReplicaInfo(
      int broker,
      Replica.State state,
      Optional<Long> logStartOffset,
      Optional<Long> logEndOffset,
      Optional<Integer> lastWrittenLeaderEpoch,
      Optional<String> unknown) {
    static ReplicaInfo of(Replica replica) {
      Optional<ReplicaLog> log = replica.log().asOptional();
      return new ReplicaInfo(
          replica.broker(),
          replica.state(),
          log.map(ReplicaLog::startOffset),
          log.map(ReplicaLog::endOffset),
          log.map(ReplicaLog::lastEpoch),
          ReplicaText.unknown(replica));
    }
  }

  /**
   * A broker that does not serve. Why it does not start is in the detail, and the remedy in the
   * warnings.
   */
  record Recovery(
      int broker,
      BrokerRecovery.State state,
      OptionalInt logsLeft,
      OptionalInt logsTotal,
      Observed<Duration> timeLeft,
      int restarts,
      String detail) {
    static Recovery of(BrokerRecovery node) {
      return new Recovery(
          node.broker(),
          node.state(),
          node.logsLeft(),
          node.logsTotal(),
          node.timeLeft(),
          node.restarts(),
          node.detail());
    }
  }

  /** What became of an election. */
  record Result(
      String topic,
      int partition,
      ResultCode.Outcome outcome,
      ResultCode code,
      int designatedLeader,
      OptionalInt leader,
      String sentence) {
    static Result of(ElectionResult result, String sentence) {
      return new Result(
          result.id().topic(),
          result.id().partition(),
          result.code().outcome(),
          result.code(),
          result.election().leader(),
          result.leader(),
          sentence);
    }
  }

  private final String tool;
  private final Environment environment;
  private Optional<ClusterSnapshot> snapshot = Optional.empty();
  private final List<String> warnings = new ArrayList<>();
  private Map<Integer, BrokerRecovery> recovery = Map.of();
  private List<Decision> decisions = List.of();
  private final Map<TopicPartition, Supplier<Result>> results = new TreeMap<>();
  private final Map<TopicPartition, Integer> designated = new HashMap<>();
  private Set<Integer> declaredLost = Set.of();
  private final List<OrderResult> orders = new ArrayList<>();
  private Optional<String> planFile = Optional.empty();
  private Optional<String> journal = Optional.empty();

  /** Set if version 1 is printed, which needs some facts that version 2 lacks. */
  private final Optional<ReportV1> versionOne;

  public JsonReport(String tool, RunOptions options, Environment environment) {
    this.environment = environment;
    this.tool = tool;
    versionOne =
        options.jsonVersion().isOne()
            ? Optional.of(new ReportV1(tool, options.dryRun()))
            : Optional.empty();
  }

  public synchronized void seen(
      ClusterSnapshot seen, List<Decision> made, Map<Integer, BrokerRecovery> known) {
    snapshot = Optional.of(seen);
    recovery = known;
    decisions = made;
    versionOne.ifPresent(old -> old.seen(seen, made, known));
    warnings.addAll(MissingEvidenceText.sentences(seen));
  }

  /** From now on partitions show the leaders of this plan, not the recommended ones. */
  public synchronized void planned(RecoveryPlan plan) {
    declaredLost = plan.declaredLost();
    plan.elections().forEach(election -> designated.put(election.id(), election.leader()));
  }

  private Partition partition(Decision decision) {
    Integer planned = decision.partition().offline() ? designated.get(decision.id()) : null;
    OptionalInt leader = planned == null ? decision.leader() : OptionalInt.of(planned);
    DataLoss loss =
        planned == null
            ? decision.loss()
            : DataLoss.of(decision.partition(), planned, declaredLost);
    List<String> explanation = new ArrayList<>(DecisionText.sentences(decision, recovery));
    if (!leader.equals(decision.leader())) {
      explanation.add(0, OverrideText.designated(leader.orElseThrow(), loss));
    }
    return new Partition(
        decision.id().topic(),
        decision.id().partition(),
        decision.kind(),
        leader,
        leader.isPresent() ? Optional.of(published(loss)) : Optional.empty(),
        decision.brokers(),
        environment.withNames(explanation),
        decision.partition().replicas().stream().map(ReplicaInfo::of).toList());
  }

  /** What only an unread log holds is part of it: a sum over partitions must not come to 0. */
  private Loss published(DataLoss loss) {
    boolean known = loss.lost().isPresent() && loss.unreadBrokers().isEmpty();
    return new Loss(
        known ? loss.lost().getAsLong() : "unknown",
        loss.older(),
        loss.abandoned(),
        loss.revived(),
        loss.unseen(),
        loss.gone(),
        // The schemas that the older programs were released with allow no further field.
        known || environment.released()
            ? Optional.empty()
            : Optional.of(List.of("older", "abandoned", "revived")));
  }

  synchronized void warn(String sentence) {
    warnings.add(sentence);
  }

  /** A warning about something that failed. */
  synchronized void problem(String subject, String sentence) {
    versionOne.ifPresentOrElse(old -> old.problem(subject, sentence), () -> warn(sentence));
  }

  synchronized void missing(TopicPartition id, String sentence) {
    versionOne.ifPresentOrElse(old -> old.missing(id, sentence), () -> warn(sentence));
  }

  synchronized void declined(List<PlannedElection> elections) {
    versionOne.ifPresent(old -> old.declined(elections));
  }

  synchronized void heldBack(Set<TopicPartition> partitions) {
    versionOne.ifPresent(old -> old.heldBack(partitions));
  }

  /** From now on the results of these are unknown, until {@link #result} has them. */
  synchronized void sending(ElectionProposal proposal) {
    List<PlannedElection> elections = proposal.plan().elections();
    if (proposal.newReplicas().isEmpty()) {
      versionOne.ifPresent(old -> old.sending(elections));
    }
    for (PlannedElection election : elections) {
      results.put(
          election.id(),
          () ->
              new Result(
                  election.id().topic(),
                  election.id().partition(),
                  ResultCode.Outcome.UNKNOWN,
                  ResultCode.NO_LEADER_YET,
                  election.leader(),
                  OptionalInt.empty(),
                  RunText.RESULT_UNKNOWN));
    }
  }

  /** Version 1 has only elections among existing replicas as results. */
  synchronized void result(
      ElectionResult result, ElectionProposal proposal, Supplier<String> line, KafkaTools tools) {
    boolean existing = proposal.newReplicas().isEmpty();
    results.put(
        result.id(),
        () ->
            Result.of(
                result,
                tools.complete(
                    existing ? ResultText.clause(result) : ResultText.clause(result, proposal))));
    if (existing) {
      versionOne.ifPresent(old -> old.result(result));
    } else if (!result.code().outcome().success()) {
      warn(line.get());
    }
  }

  synchronized void orders(List<OrderResult> left) {
    orders.addAll(left);
    versionOne.ifPresent(
        old -> left.forEach(order -> old.problem(order.id().toString(), ResultText.order(order))));
  }

  synchronized void planFile(String file) {
    planFile = Optional.of(file);
  }

  synchronized void journal(String file) {
    journal = Optional.of(file);
  }

  /** The document in the version that was asked for. */
  synchronized Object document(int exitStatus) {
    if (versionOne.isPresent()) {
      return versionOne.get().document(planFile, environment.withNames(warnings), exitStatus);
    }
    return new Document(
        VERSION,
        tool,
        snapshot.map(ClusterSnapshot::clusterId),
        snapshot.map(ClusterSnapshot::takenAt),
        snapshot.map(ClusterSnapshot::totalPartitions),
        environment.withNames(warnings),
        recovery.values().stream().map(Recovery::of).toList(),
        ComputedList.of(decisions, this::partition),
        results.values().stream().map(Supplier::get).toList(),
        List.copyOf(orders),
        planFile,
        journal,
        exitStatus);
  }

  /** What is known of brokers without a cluster. */
  synchronized void withoutCluster(Map<Integer, BrokerRecovery> recovery, List<String> sentences) {
    this.recovery = recovery;
    warnings.addAll(sentences);
  }
}
