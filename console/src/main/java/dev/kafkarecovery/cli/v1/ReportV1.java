package dev.kafkarecovery.cli.v1;

import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.SnapshotExtras;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode.Outcome;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.nodes.LogRecoveryTable;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.results.ResultText;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** The report of the two election tools. Not thread-safe. */
public final class ReportV1 {
  private static final String CAME_BACK = "CAME_BACK";

  private record Result(
      Outcome outcome, OptionalInt designated, OptionalInt leader, String code, String sentence) {}

  private record Problem(String subject, String sentence) {}

  private final String tool;
  private final boolean dryRun;
  private final Map<TopicPartition, Result> results = new HashMap<>();
  private final Set<Problem> problems = new LinkedHashSet<>();
  private final Set<TopicPartition> attempted = new HashSet<>();
  private Set<TopicPartition> heldBack = Set.of();
  private Optional<ClusterSnapshot> snapshot = Optional.empty();
  private List<Decision> decisions = List.of();
  private Map<Integer, BrokerRecovery> recovery = Map.of();
  private LogsV1 logs = new LogsV1(SnapshotExtras.NONE);

  public ReportV1(String tool, boolean dryRun) {
    this.tool = tool;
    this.dryRun = dryRun;
  }

  /** Partitions that need no election, or can have none, have a result from the start. */
  public void seen(ClusterSnapshot seen, List<Decision> made, Map<Integer, BrokerRecovery> known) {
    snapshot = Optional.of(seen);
    recovery = known;
    logs = new LogsV1(seen.extras().orElse(SnapshotExtras.NONE));
    decisions =
        made.stream()
            .sorted(
                Comparator.comparing((Decision one) -> !one.id().internal())
                    .thenComparing(Decision::id))
            .toList();
    seen.gaps().forEach(gap -> problem(subject(gap), MissingEvidenceText.sentence(gap)));
    for (Decision decision : decisions) {
      if (decision.leader().isEmpty()) {
        DecisionV1 old = new DecisionV1(decision, known, logs);
        PartitionState state = decision.partition();
        results.putIfAbsent(
            decision.id(),
            new Result(
                state.offline() ? Outcome.SKIPPED : Outcome.NOT_NEEDED,
                OptionalInt.empty(),
                state.leader(),
                state.leader().isPresent() ? "ELECTION_NOT_NEEDED" : old.kind(),
                old.sentence()));
      }
    }
  }

  private static String subject(MissingEvidence gap) {
    return switch (gap.kind()) {
      case HIDDEN_TOPICS -> "hidden topics";
      case TOPIC -> "topic " + gap.subject();
      case BROKER_LOGS, PROGRESS, LOG_DIRS, GUESSED_LOG_DIRS, LOG_FILE, KEEP_DOWN ->
          "broker " + gap.subject();
      default -> gap.subject().isEmpty() ? "cluster" : gap.subject();
    };
  }

  public void problem(String subject, String sentence) {
    problems.add(new Problem(subject, sentence));
  }

  public void heldBack(Set<TopicPartition> partitions) {
    heldBack = Set.copyOf(partitions);
  }

  public void missing(TopicPartition id, String sentence) {
    results.put(
        id,
        new Result(
            Outcome.SKIPPED,
            OptionalInt.empty(),
            OptionalInt.empty(),
            "UNKNOWN_TOPIC_OR_PARTITION",
            sentence));
  }

  public void declined(List<PlannedElection> elections) {
    settle(elections, Outcome.SKIPPED, "NOT_CONFIRMED", "not confirmed; nothing was sent");
  }

  public void sending(List<PlannedElection> elections) {
    elections.forEach(one -> attempted.add(one.id()));
    settle(elections, Outcome.UNKNOWN, "NOT_VERIFIED", "the command ended before this was known");
  }

  private void settle(
      List<PlannedElection> elections, Outcome outcome, String code, String sentence) {
    for (PlannedElection one : elections) {
      results.put(
          one.id(),
          new Result(outcome, OptionalInt.of(one.leader()), OptionalInt.empty(), code, sentence));
    }
  }

  public void result(ElectionResult result) {
    String code = code(result);
    results.put(
        result.id(),
        new Result(
            result.code().outcome(),
            IntStream.of(result.election().leader())
                .filter(id -> id >= 0 && !code.equals(CAME_BACK))
                .findFirst(),
            result.leader(),
            code,
            ResultText.clause(result)));
  }

  /** Codes without a counterpart keep today's name. */
  private String code(ElectionResult result) {
    return switch (result.code()) {
      case ELECTED -> "NONE";
      case HAS_LEADER, CAME_BACK -> heldBack.contains(result.id()) ? CAME_BACK : "NONE";
      case UNKNOWN_PARTITION -> "UNKNOWN_TOPIC_OR_PARTITION";
      case LEADER_EPOCH_CHANGED -> "LEADER_EPOCH_MOVED";
      case NOT_ONLINE -> "NOT_ELECTABLE";
      case LOG_UNKNOWN -> "EVIDENCE_GONE";
      case LOG_SHORTER -> "EVIDENCE_WORSE";
      case LOSS_GREW -> "LOSS_NOW";
      case IN_SYNC_ONLINE ->
          result.seen().map(ReportV1::whyAnother).orElse("CLEAN_LEADER_AVAILABLE");
      case REASSIGNMENT -> "REASSIGNMENT_IN_PROGRESS";
      case OTHER_LEADER -> "WRONG_LEADER";
      case NOT_SERVING, NO_LEADER_YET -> "NOT_VERIFIED";
      case NOT_STARTED -> heldBack.contains(result.id()) ? "HELD_BACK" : "NOT_STARTED";
      case REFUSED, NO_CONTROLLER -> kafkaError(result.detail()).orElse(result.code().name());
      default -> result.code().name();
    };
  }

  private static String whyAnother(PartitionState state) {
    List<Replica> inSync =
        state.replicas().stream()
            .filter(one -> one.online() && state.inSync(one.broker()))
            .toList();
    if (inSync.isEmpty()) {
      return "LAST_KNOWN_LEADER";
    }
    return inSync.stream().allMatch(one -> one.log().isUnknown(Reason.NO_REPLICA))
        ? "IN_SYNC_WITHOUT_COPY"
        : "CLEAN_LEADER_AVAILABLE";
  }

  /** The name of the error with which a controller's answer begins. */
  static Optional<String> kafkaError(String detail) {
    return Optional.of(Answer.errorIn(detail)).filter(name -> name.matches("[A-Z_]+"));
  }

  /** The document as of now. */
  public Object document(Optional<String> planFile, List<String> warnings, int exitStatus) {
    return FieldsV1.document(tool)
        .put("dryRun", dryRun)
        .put("clusterId", snapshot.map(ClusterSnapshot::clusterId))
        .put("takenAt", snapshot.map(ClusterSnapshot::takenAt))
        .put("totalPartitions", snapshot.map(ClusterSnapshot::totalPartitions))
        .put(
            "partitions",
            ComputedList.of(decisions, one -> new DecisionV1(one, recovery, logs).fields()))
        .put(
            "brokers",
            BrokersV1.of(
                new LogRecoveryTable(
                    snapshot.map(ClusterSnapshot::brokers).orElse(List.of()), decisions, recovery),
                !recovery.isEmpty()))
        .notCollected("unseenGroups")
        .put(
            "heldBack",
            decisions.stream()
                .filter(one -> heldBack.contains(one.id()))
                .map(one ->
                    FieldsV1.of(one.id())
                        .put("brokers", one.brokers())
                        .observed("timeLeftMs", one.timeLeft().map(Duration::toMillis)))
                .toList())
        .put("planFile", planFile)
        .put("results", results())
        .put("summary", summary())
        .put("problems", List.copyOf(problems))
        .put("warnings", List.copyOf(warnings))
        .put("exitStatus", exitStatus);
  }

  private List<FieldsV1> results() {
    Map<TopicPartition, PartitionState> states = new HashMap<>();
    decisions.forEach(one -> states.put(one.id(), one.partition()));
    return ComputedList.of(
        List.copyOf(new TreeMap<>(results).entrySet()),
        entry -> {
          Result result = entry.getValue();
          PartitionState state = states.get(entry.getKey());
          boolean unclean =
              state != null
                  && attempted.contains(entry.getKey())
                  && result.designated().isPresent()
                  && !state.inSync(result.designated().getAsInt());
          return FieldsV1.of(entry.getKey())
              .put("outcome", result.outcome())
              .put("designatedLeader", result.designated())
              .put("leader", result.leader())
              .put("unclean", unclean)
              .put("code", result.code())
              .put("sentence", result.sentence());
        });
  }

  private FieldsV1 summary() {
    return new FieldsV1()
        .put("electable", decisions.stream().filter(one -> !results.containsKey(one.id())).count())
        .put("elected", count(Outcome.ELECTED))
        .put("alreadyHadLeader", count(Outcome.NOT_NEEDED))
        .put(
            "cameBack",
            results.values().stream().filter(one -> one.code().equals(CAME_BACK)).count())
        .put("skipped", count(Outcome.SKIPPED))
        .put("failed", count(Outcome.FAILED))
        .put("unknown", count(Outcome.UNKNOWN))
        .put("notStarted", count(Outcome.NOT_STARTED));
  }

  private long count(Outcome outcome) {
    return results.values().stream().filter(one -> one.outcome() == outcome).count();
  }
}
