package dev.kafkarecovery.text.results;

import dev.kafkarecovery.cluster.AffectedClients;
import dev.kafkarecovery.cluster.Answer;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.OtherLeader;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.ControllerRule;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.PlannedElection.Basis;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.plan.ResultCode.Outcome;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.VoterText;
import dev.kafkarecovery.text.partitions.DecisionText;
import dev.kafkarecovery.text.partitions.ImpactText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.partitions.WarningText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What became of elections, and what to do where they failed. */
public final class ResultText {
  private ResultText() {}

  /** A clause behind the partition's name. */
  public static String clause(ElectionResult result) {
    return clause(result, "lost");
  }

  /**
   * @param status of the records that the new leader lacks
   */
  private static String clause(ElectionResult result, String status) {
    int designated = result.election().leader();
    String leader =
        result.leader().isPresent() ? "broker " + result.leader().getAsInt() : "another broker";
    String detail = result.detail().isEmpty() ? "" : " (%s)".formatted(result.detail());
    return switch (result.code()) {
      case ELECTED ->
          result.leader().orElse(designated) == designated
              ? "broker " + designated + " leads" + cost(result, status)
              : "%s took over with all records of broker %d%s"
                  .formatted(leader, designated, cost(result, status));
      case HAS_LEADER ->
          "%s is already the leader%s"
              .formatted(leader, result.asPlanned() ? cost(result, status) : "");
      case CAME_BACK, CAME_BACK_WITH_LOSS ->
          OtherLeader.of(result)
              .map(ResultText::byItself)
              .orElse("%s became leader automatically".formatted(leader));
      case OTHER_CLUSTER -> "the plan is for a cluster other than %s".formatted(result.detail());
      case UNKNOWN_PARTITION -> "does not exist, or DESCRIBE permission on its topic is missing";
      case TOPIC_RECREATED ->
          result.leader().isPresent()
              ? "its topic was deleted and recreated"
              : "its topic was deleted and recreated, or its ID differs from the"
                  + " plan; review it again";
      case REPLICAS_CHANGED -> "its replicas differ from the plan; review it again";
      case LEADER_EPOCH_CHANGED -> "may have had a leader since the plan; review it again";
      case NOT_A_REPLICA -> "broker %d is not one of its replicas".formatted(designated);
      case NOT_ONLINE -> "broker %d %s".formatted(designated, notOnline(result, designated));
      case LOG_UNKNOWN -> logUnknown(result);
      case LOG_SHORTER ->
          "the log of broker %d has fewer records than in the plan; review it again"
              .formatted(designated);
      case LOSS_GREW ->
          result.detail().isEmpty() ? lossGrew(result) : result.detail() + "; review it again";
      case IN_SYNC_ONLINE ->
          "%s was in sync and is up: the controller elects it; review it again"
              .formatted(
                  result
                      .seen()
                      .map(ControllerRule::preferred)
                      .map(Words::brokers)
                      .orElse("another broker"));
      case ELR_UNKNOWN -> "the ELR is unknown, so the controller could elect another replica";
      case REASSIGNMENT ->
          result.seen().filter(seen -> ControllerRule.removes(seen, designated)).isPresent()
              ? DecisionText.removedNext(designated)
              : ("a reassignment is in progress, and electing broker %d needs a"
                      + " replica reorder: retry when it completes")
                  .formatted(designated);
      case REASSIGNMENT_UNKNOWN ->
          "whether a reassignment is in progress is unknown%s".formatted(detail);
      case NO_BROKER -> "no live broker can take a new replica";
      case REPLICA_RETURNED ->
          "one of its replicas is back online, so it was not recreated"
              + (detail.isEmpty() ? "" : "; reassign it to its old replicas" + detail);
      case CORDONED -> cordoned(result);
      case SALVAGE_FAILED -> "records could not be salvaged%s".formatted(detail);
      case REFUSED -> "the cluster refused it%s".formatted(refusal(result));
      case NO_CONTROLLER -> "no controller accepted the request%s".formatted(detail);
      case OTHER_LEADER -> otherLeader(result, leader);
      case LEADER_NOT_RESPONDING, NOT_SERVING ->
          "%s is the leader but is not responding: restart it".formatted(leader);
      case NO_LEADER_YET ->
          "election sent, but no leader is visible yet%s: check it again".formatted(detail);
      case NOT_STARTED -> "not sent: the run was stopped";
    };
  }

  /** The same for a result of this proposal, which may be about empty replicas. */
  public static String clause(ElectionResult result, ElectionProposal proposal) {
    List<Integer> replicas = proposal.newReplicas().get(result.id());
    String status = proposal.salvageDirectory().isPresent() ? "truncated" : "lost";
    return replicas != null && result.code() == ResultCode.ELECTED
        ? "recreated empty on " + Words.brokers(replicas) + cost(result, status)
        : clause(result, status);
  }

  /** How an outage ended, by the journal alone. */
  public static String clause(TopicPartition id, Outage outage) {
    Optional<ElectionResult> elected =
        outage.asResult(id).filter(result -> result.code() == ResultCode.ELECTED);
    if (elected.isPresent() && outage.state() == Outage.State.ELECTED) {
      return clause(elected.get(), "truncated");
    }
    if (outage.state().open()) {
      return "has a leader again";
    }
    return TopicText.outcome(id.topic(), outage)
        + outage.impact().map(impact -> "; truncated: " + ImpactText.truncated(impact)).orElse("");
  }

  /** For a partition whose loss was unknown when it got its leader. */
  public static String counted(long offsets) {
    return "has a leader again; truncated: "
        + (offsets == 0 ? "no current record" : "up to " + Words.count(offsets, "record"));
  }

  private static String notOnline(ElectionResult result, int broker) {
    Optional<Replica> replica = result.seen().flatMap(seen -> seen.replica(broker));
    if (replica.isEmpty()) {
      return "was not serving this partition";
    }
    return replica.get().state() == Replica.State.LOG_DIR_OFFLINE
        ? "has an offline log directory"
        : "is not serving";
  }

  /**
   * A notice for each cause of failure, the most frequent first: {@code 41 not elected: broker 2 is
   * not responding}.
   */
  public static List<Notice> causes(List<ElectionResult> results, String outcome) {
    Map<String, List<ElectionResult>> causes = new TreeMap<>();
    for (ElectionResult result : results) {
      if (!result.code().outcome().success()) {
        String what = result.code().sent() || result.leader().isPresent() ? "to check" : outcome;
        causes.computeIfAbsent(what + ": " + cause(result), any -> new ArrayList<>()).add(result);
      }
    }
    return causes.entrySet().stream()
        .sorted(Comparator.comparingInt(entry -> -entry.getValue().size()))
        .map(entry -> notice(entry.getKey(), entry.getValue()))
        .toList();
  }

  /** What the quorum risks by the restarts that the clauses on these results advise. */
  public static List<String> beforeRestarts(List<ElectionResult> results, ClusterSnapshot cluster) {
    Set<Integer> brokers = new TreeSet<>();
    for (ElectionResult result : results) {
      if (result.code() == ResultCode.LEADER_NOT_RESPONDING
          || result.code() == ResultCode.NOT_SERVING) {
        result.leader().ifPresent(brokers::add);
      }
    }
    return VoterText.restartWarning(cluster, brokers);
  }

  private static Notice notice(String cause, List<ElectionResult> results) {
    ElectionResult first = results.get(0);
    return new Notice(
        Words.number(results.size()) + " " + cause,
        "%s%s: %s.".formatted(results.size() == 1 ? "" : "For example ", first.id(), clause(first)),
        results.stream().map(ElectionResult::id).toList());
  }

  /** For a partition's row: {@code not elected: broker 2 is not responding}. */
  public static String failure(ElectionResult result) {
    return (result.code().sent() ? "" : "not elected: ") + cause(result);
  }

  /** Why an election failed, without what differs between partitions. */
  public static String cause(ElectionResult result) {
    int designated = result.election().leader();
    return switch (result.code()) {
      case LOG_UNKNOWN ->
          result
              .seen()
              .flatMap(seen -> seen.replica(designated))
              .map(ResultText::unreadable)
              .orElseGet(() -> clause(result));
      case LOSS_GREW ->
          !result.detail().isEmpty()
              ? result.detail()
              : result.newlyUnread().stream()
                  .findFirst()
                  .map(replica -> unreadable(replica) + ", so it could lose unsaved records")
                  .orElse("it would now lose more than you approved");
      case OTHER_LEADER -> "another broker than %d was elected".formatted(designated);
      case CAME_BACK_WITH_LOSS -> "Kafka elected a leader by itself, with a loss";
      default -> clause(result);
    };
  }

  private static String unreadable(Replica replica) {
    return "broker %d %s"
        .formatted(
            replica.broker(),
            replica.silent()
                ? "is not responding"
                : replica
                    .log()
                    .why()
                    .map(why -> DecisionText.unknown(new Observed.Unknown<>(why.reason(), "")))
                    .orElse("cannot be read"));
  }

  /** {@code 43 elected, 0 had a leader, 0 failed}. An unverified election is not called failed. */
  public static String totals(RecoveryReport report, ElectionProposal proposal) {
    long elected = report.count(Outcome.ELECTED);
    long led = report.count(Outcome.NOT_NEEDED);
    long unknown = report.count(Outcome.UNKNOWN);
    return "%s %s, %s had a leader, %s failed%s"
        .formatted(
            Words.number(elected),
            proposal.newReplicas().isEmpty() ? "elected" : "recreated empty",
            Words.number(led),
            Words.number(report.results().size() - elected - led - unknown),
            unknown == 0 ? "" : ", %s unverified".formatted(Words.number(unknown)));
  }

  /** Why an election is left out by {@code --max-loss}. */
  public static String overLimit(PlannedElection election, Decision decision, long limit) {
    if (election.loss().atMost(limit) && decision.stopsAwaitedBroker(election.leader())) {
      return "%s: skipped, because %s could then rejoin with other records than the leader's. Wait, or elect without --max-loss."
          .formatted(election.id(), Words.brokers(decision.brokers()));
    }
    return "%s: skipped, it may lose more than %s: %s%s"
        .formatted(
            election.id(),
            Words.count(limit, "record"),
            LossText.loss(election.loss()),
            election.loss().atMost(limit)
                ? ", plus what its leader has only in tiered storage"
                : "");
  }

  /** What the election cost, as it was agreed to; empty if nothing. */
  private static String cost(ElectionResult result, String status) {
    Optional<DataLoss> loss = result.election().basis().map(Basis::loss);
    String lost =
        loss.filter(dataLoss -> !dataLoss.none())
            .map(dataLoss -> "; " + status + ": " + LossText.loss(dataLoss))
            .orElse("");
    return loss.filter(dataLoss -> dataLoss.abandoned() > 0)
        .map(dataLoss ->
            "%s; %s truncated from other replicas"
                .formatted(
                    lost, LossText.records(dataLoss, dataLoss.abandoned(), "abandoned record")))
        .orElse(lost);
  }

  /** How a partition got a leader that nobody elected from here. */
  private static String byItself(OtherLeader other) {
    int leader = other.broker();
    PartitionState seen = other.seen();
    Impact impact = other.impact(AffectedClients.UNKNOWN);
    DataLoss loss = impact.loss();
    if (!seen.wasInSync(leader)) {
      return "broker %d was not in sync and was elected from elsewhere; truncated: %s"
          .formatted(leader, ImpactText.truncated(impact));
    }
    if (seen.log(leader).filter(log -> log.endOffset() == 0).isPresent()) {
      // Perhaps its disk is new: nobody can tell while the others in sync are down.
      boolean allEmpty =
          seen.replicas().stream()
              .allMatch(replica ->
                  replica.log().asOptional().filter(log -> log.endOffset() == 0).isPresent());
      return "broker %d is leader again, with an empty log%s"
          .formatted(leader, allEmpty ? " like every replica" : "");
    }
    if (other.code() == ResultCode.CAME_BACK_WITH_LOSS) {
      String lost =
          loss.equals(DataLoss.UNKNOWN)
              ? ""
              : "truncated: %s; ".formatted(ImpactText.truncated(impact));
      return lost + "broker %d came back with less than a replica once had".formatted(leader);
    }
    if (loss.abandoned() > 0) {
      return "broker %d is leader again; other replicas truncate %s"
          .formatted(leader, ImpactText.truncated(impact));
    }
    if (impact.unreadLeader().isPresent()) {
      return "broker %d was in sync and is leader again; no loss was seen".formatted(leader);
    }
    boolean compared =
        seen.replicas().stream()
            .anyMatch(replica -> replica.broker() != leader && replica.log().isKnown());
    return compared && loss.none()
        ? "broker %d is leader again with all records".formatted(leader)
        : "broker %d was in sync and is leader again".formatted(leader);
  }

  private static String cordoned(ElectionResult result) {
    List<Integer> cordoned =
        result
            .seen()
            .map(seen -> seen.brokers(replica -> replica.is(Replica.Restriction.CORDONED)))
            .orElse(List.of());
    int broker =
        new Answer(Answer.Status.REFUSED, "", result.detail())
            .refusedBroker()
            .map(Map.Entry::getKey)
            .orElse(cordoned.isEmpty() ? result.election().leader() : cordoned.get(0));
    boolean live =
        result.seen().flatMap(seen -> seen.replica(broker)).map(Replica::online).orElse(true);
    return "its replicas cannot be reordered while broker %d is cordoned; %s"
        .formatted(broker, WarningText.uncordon(broker, live));
  }

  private static String refusal(ElectionResult result) {
    return Answer.errorIn(result.detail()).equals("CLUSTER_AUTHORIZATION_FAILED")
        ? ": missing ALTER permission on the cluster"
        : ": " + result.detail();
  }

  private static String logUnknown(ElectionResult result) {
    int designated = result.election().leader();
    return result
        .seen()
        .flatMap(partition -> partition.replica(designated))
        .flatMap(replica -> replica.log().why())
        .map(why -> "broker %d %s".formatted(designated, DecisionText.unknown(why)))
        .orElse("the log of broker %d is unknown".formatted(designated));
  }

  private static String lossGrew(ElectionResult result) {
    if (result.seen().isEmpty()) {
      return "it would have lost more than was approved; review it again";
    }
    Optional<DataLoss> before = result.election().basis().map(Basis::loss);
    String accepted = before.map(LossText::loss).orElse("unknown");
    Set<Integer> gone = Set.copyOf(before.map(DataLoss::gone).orElse(List.of()));
    String now =
        result
            .seen()
            .map(partition -> DataLoss.of(partition, result.election().leader(), gone))
            .map(LossText::loss)
            .orElse("unknown");
    return ("the data loss differs from the accepted one; now: %s; accepted: %s; review it"
            + " again, with the same --log-dirs if there were any")
        .formatted(now, accepted);
  }

  /** The controller elected somebody else: what that cost. */
  private static String otherLeader(ElectionResult result, String leader) {
    Optional<PartitionState> seen = result.seen();
    String cost =
        seen.isPresent() && result.leader().isPresent()
            ? "; lost: "
                + LossText.loss(DataLoss.of(seen.get(), result.leader().getAsInt(), Set.of()))
            : "";
    return "%s was elected, not broker %d%s".formatted(leader, result.election().leader(), cost);
  }

  /** A sentence about an order of replicas that stays changed. */
  public static String order(OrderResult result) {
    String reason =
        switch (result.code()) {
          case RESTORED -> "replica order restored";
          case UNCHANGED -> "replica order is already the original one";
          case CHANGED_SINCE -> "its replicas were reassigned since, and are left unchanged";
          case REASSIGNMENT -> "a reassignment is in progress; retry when it completes";
          case NO_LEADER -> "it has no leader, and the order decides which replica is elected";
          case UNKNOWN_PARTITION -> "it no longer exists";
          case REFUSED -> "the cluster refused it: " + result.detail();
          case NOT_VERIFIED -> "the cluster has not confirmed the original order yet; try again";
          case NOT_SENT ->
              "nothing was sent" + (result.detail().isEmpty() ? "" : ": " + result.detail());
        };
    return result.success() || result.code() == OrderResult.Code.CHANGED_SINCE
        ? "%s: %s".formatted(result.id(), reason)
        : "%s still has a changed replica order (was %s): %s"
            .formatted(result.id(), result.before(), reason);
  }

  public static String note(Note note) {
    return switch (note.kind()) {
      case JOURNAL -> "Nothing more was sent, because %s.".formatted(note.detail());
      case SALVAGE -> note.detail() + ".";
      case UNREAD ->
          "Elections went ahead without a new reading of %s. More may be lost than is shown."
              .formatted(note.detail());
      case UNREGISTERED ->
          "A reassignment removes the unregistered %s. Add replicas to restore the replication factor."
              .formatted(note.detail());
      case DISMISSED -> note.detail() + ".";
      case FAULT -> "The run ended with an internal error: %s.".formatted(note.detail());
    };
  }
}
