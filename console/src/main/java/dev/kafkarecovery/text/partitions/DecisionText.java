package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.ControllerRule;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.LastKnownLeader;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.RestartText;
import dev.kafkarecovery.text.nodes.VoterText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** What a decision means, in a few words for tables and in sentences for details. */
public final class DecisionText {

  private DecisionText() {}

  /** The same where this leader is designated. What holds only for the recommended one says so. */
  public static List<String> sentences(
      Decision decision, OptionalInt leader, Map<Integer, BrokerRecovery> recovery) {
    return forLeader(decision, leader, sentences(decision, recovery));
  }

  /** Returns the sentences without the counts that the picture of the histories shows. */
  public static List<String> besidePicture(
      Decision decision, OptionalInt leader, Map<Integer, BrokerRecovery> recovery) {
    return forLeader(decision, leader, sentences(decision, recovery, /* withCounts= */ false));
  }

  private static List<String> forLeader(
      Decision decision, OptionalInt leader, List<String> sentences) {
    boolean overridden =
        decision.leader().isPresent() && leader.isPresent() && !leader.equals(decision.leader());
    if (overridden && !sentences.isEmpty()) {
      sentences.add(0, "The following is about the recommended leader, not yours.");
    }
    return List.copyOf(sentences);
  }

  /** All of it in whole sentences. */
  public static List<String> sentences(Decision decision, Map<Integer, BrokerRecovery> recovery) {
    return sentences(decision, recovery, /* withCounts= */ true);
  }

  private static List<String> sentences(
      Decision decision, Map<Integer, BrokerRecovery> recovery, boolean withCounts) {
    List<String> sentences = new ArrayList<>();
    LastKnownLeader.wiped(decision.partition())
        .ifPresent(broker -> sentences.add(stopFirst(broker)));
    for (Replica replica : decision.partition().replicas()) {
      beforeStart(decision, replica, sentences);
    }
    switch (decision.kind()) {
      case ELECT_IN_SYNC -> inSync(decision, sentences);
      case AWAIT_BROKER -> awaited(decision, recovery, withCounts, sentences);
      case ELECT_NEWEST -> newest(decision, withCounts, sentences);
      case UNDECIDED -> {
        whyUndecided(decision.partition(), sentences);
        if (!decision.brokers().isEmpty()) {
          comesBack(decision, sentences);
        }
      }
      case NO_REPLICA -> noReplica(decision, recovery, sentences);
      case HAS_LEADER ->
          sentences.add(
              decision.partition().leader().isPresent()
                  ? "Broker %d leads.".formatted(decision.partition().leader().getAsInt())
                  : "It has a leader that is not visible on this listener.");
    }
    if (decision.kind() == Decision.Kind.NO_REPLICA && !decision.better().isEmpty()) {
      sentences.add(
          "Otherwise %s can be elected once started, which may lose records."
              .formatted(Words.brokers(decision.better())));
    }
    sentences.addAll(JournalText.lastSeen(decision));
    if (decision.diskOffline()) {
      sentences.add(
          "A log directory is offline: repair it, check again, then restart the broker with it."
              + " Without it the broker would lead with an empty log, and the other replicas"
              + " would truncate theirs. "
              + RestartText.HOW);
    }
    int leader = decision.leader().orElse(-1);
    sentences.addAll(WarningText.limits(decision.partition(), leader));
    if (ControllerRule.removes(decision.partition(), leader)) {
      sentences.add(Words.capital(removedNext(leader)) + ".");
    } else if (decision
        .partition()
        .reassignment()
        .asOptional()
        .filter(r -> r.inFlight())
        .isPresent()) {
      sentences.add("A reassignment is in progress and continues once the partition has a leader.");
    }
    return sentences;
  }

  /** What the quorum risks by the restarts that the sentences on these decisions advise. */
  public static List<String> beforeRestarts(List<Decision> decisions, ClusterSnapshot cluster) {
    Set<Integer> brokers = new TreeSet<>();
    for (Decision decision : decisions) {
      if (decision.diskOffline()) {
        brokers.addAll(
            decision
                .partition()
                .brokers(replica -> replica.state() == Replica.State.LOG_DIR_OFFLINE));
      }
    }
    return VoterText.restartWarning(cluster, brokers);
  }

  static String stopFirst(int broker) {
    return "Broker %d was the last leader and restarted without its records. Take the step that stops it before you start another replica: Kafka may elect it then, and the others would truncate to its log."
        .formatted(broker);
  }

  private static void beforeStart(Decision decision, Replica replica, List<String> sentences) {
    int broker = replica.broker();
    String why = replica.log().why().map(Observed.Unknown::detail).orElse("");
    String detail = why.isEmpty() ? "" : " (%s)".formatted(why);
    switch (decision.beforeStart(replica)) {
      case FIX_LOG ->
          sentences.add(
              "Keep broker %d down: Kafka may not load this log (%s) and would lead with an empty one. Do not rename or edit its files by hand. A check with all its log directories prints the repair, or what prevents one. Otherwise save the log, and elect first."
                  .formatted(
                      broker,
                      replica.storage().flatMap(Replica.Storage::notLoadable).orElseThrow()));
      case KEEP_DOWN_AND_ELECT ->
          sentences.add(
              "Broker %d was in sync and lacks committed records. Keep it down and %s first: Kafka may elect it when it starts, and the other replicas would truncate to its log%s."
                  .formatted(
                      broker,
                      decision.leader().isPresent() ? "elect" : "bring another replica online",
                      detail));
      case INSPECT ->
          sentences.add(
              "Broker %d lost records of this partition%s, and no other replica has them."
                  .formatted(broker, detail));
      case KEEP_DOWN ->
          sentences.add(
              "Keep broker %d down for now: starting it would lose records of other partitions, or harm the quorum. Its start verdict says which."
                  .formatted(broker));
      case SUPPLY_DIRS ->
          sentences.add(
              "This log is in none of the supplied log directories of broker %d%s. Supply its other directories. If it has no others, the log is gone: keep it down and elect first."
                  .formatted(broker, detail));
      default -> {}
    }
  }

  /** What the return of the brokers that were in sync last gains, and what it risks. */
  private static void comesBack(Decision decision, List<String> sentences) {
    String brokers = Words.brokers(decision.brokers());
    boolean single = decision.brokers().size() == 1;
    String returns = brokers + (single ? " returns" : " return");
    String its = single ? "its" : "their";
    risksOfReturn(decision, sentences);
    if (decision.start() == StartAdvice.Need.SAVE) {
      sentences.add(
          "Salvage before you start %s (kafka-recovery save): a start truncates records that are not saved."
              .formatted(brokers));
    } else if (decision.returnsWhole()) {
      sentences.add(
          switch (decision.start()) {
            case KEEP_DOWN ->
                "This partition can wait: it loses nothing if %s afterwards with this log intact."
                    .formatted(returns);
            case START ->
                "If %s %s back with %s data, this partition loses nothing."
                    .formatted(brokers, single ? "comes" : "come", its);
            default ->
                "This outage loses nothing if %s, but only if %s logs are complete: an empty, replaced or stale disk truncates the other replicas."
                    .formatted(returns, its);
          });
    }
  }

  private static void risksOfReturn(Decision decision, List<String> sentences) {
    String brokers = Words.brokers(decision.brokers());
    if (decision.committedOnlyOnLeader() > 0) {
      sentences.add(
          "Each log lacks records of the other: with the return of %s, broker %d truncates %s. Whichever is to lead, only a save keeps what the other truncates."
              .formatted(
                  brokers,
                  decision.leader().orElseThrow(),
                  LossText.records(
                      decision.loss(), decision.committedOnlyOnLeader(), "committed record")));
    }
    if (!decision.notLoadable().isEmpty()) {
      sentences.add(
          "Waiting saves these records only if that log is repaired before the broker starts.");
    }
    if (!decision.damaged().isEmpty()) {
      sentences.add(
          "The log on %s is damaged or unusual, and may lack records after a start%s."
              .formatted(
                  Words.brokers(decision.damaged()),
                  decision.start() == StartAdvice.Need.START ? "" : ": salvage it first"));
    }
    if (decision.lastLeaderRestarted()) {
      sentences.add(
          "Kafka may elect the last leader once %s %s, whatever records it lacks: start only after the verdict."
              .formatted(brokers, decision.brokers().size() == 1 ? "returns" : "return"));
    }
  }

  public static String removedNext(int leader) {
    return ("a reassignment in progress removes broker %d and its log on any election:"
            + " first reassign the partition to its original replicas that are live")
        .formatted(leader);
  }

  private static void inSync(Decision decision, List<String> sentences) {
    int leader = decision.leader().orElseThrow();
    if (decision.loss().none()) {
      sentences.add(
          "Broker %d is up, was in sync and has the newest log: electing it loses %s."
              .formatted(
                  leader,
                  decision.loss().abandoned() == 0
                      ? "nothing"
                      : "only "
                          + LossText.records(
                              decision.loss(), decision.loss().abandoned(), "abandoned record")));
      return;
    }
    if (decision.loss().unreadBrokers().contains(leader)) {
      sentences.add(
          "Broker %d was in sync, but its log is empty or lacks committed records. Check that its volumes are mounted."
              .formatted(leader));
    } else {
      sentences.add(
          "Broker %d was in sync, which does not prove that it has every record."
              .formatted(leader));
    }
    boolean alone = decision.partition().replicas().size() == 1;
    if (!alone) {
      sentences.add(
          "If it becomes leader, other replicas truncate the records it lacks. Data loss: %s."
              .formatted(LossText.loss(decision.loss())));
      sentences.add(
          decision.loss().removed() > 0
              ? "To keep them, and if the controller quorum can spare broker %d, stop it and elect another replica."
                  .formatted(leader)
              : "Read the disks of any stopped replicas first.");
    }
  }

  private static void awaited(
      Decision decision,
      Map<Integer, BrokerRecovery> recovery,
      boolean withCounts,
      List<String> sentences) {
    boolean single = decision.brokers().size() == 1;
    sentences.add(
        "%s %s last in sync and %s starting%s."
            .formatted(
                Words.capital(Words.brokers(decision.brokers())),
                single ? "was" : "were",
                single ? "is" : "are",
                decision
                    .timeLeft()
                    .asOptional()
                    .map(time -> ", ready in " + Words.about(time))
                    .orElse("")));
    if (decision.returnsWhole()) {
      sentences.add(
          "The partition then comes back online automatically, and nothing is lost if the log is complete.");
    } else {
      risksOfReturn(decision, sentences);
    }
    for (int broker : decision.brokers()) {
      BrokerRecovery known = recovery.get(broker);
      if (known != null && known.restarts() > 0) {
        sentences.add(
            "Broker %d restarted %s during its recovery: check the liveness probe or operator that restarts it."
                .formatted(broker, Words.times(known.restarts())));
      }
    }
    if (withCounts && decision.leader().isPresent()) {
      sentences.add(
          (decision.savableMeanwhile()
                  ? "Electing broker %d now truncates %s."
                  : "Data loss if broker %d is elected now: %s.")
              .formatted(decision.leader().getAsInt(), LossText.loss(decision.loss())));
    }
  }

  private static void newest(Decision decision, boolean withCounts, List<String> sentences) {
    DataLoss loss = decision.loss();
    boolean canReturn = !loss.none() && !decision.brokers().isEmpty();
    if (canReturn) {
      comesBack(decision, sentences);
    }
    if (!decision.better().isEmpty()) {
      sentences.add(
          "%s for %s, %s more records than any electable replica."
              .formatted(
                  canReturn ? "Otherwise wait" : "Wait",
                  Words.brokers(decision.better()),
                  decision.savableMeanwhile() ? "whose disk has" : "which may have"));
    }
    if (withCounts) {
      sentences.add(
          "Broker %d has the newest log of the electable replicas."
              .formatted(decision.leader().orElseThrow()));
    }
    if (loss.lost().isEmpty()) {
      sentences.add("The data loss is unknown: not all logs could be compared.");
    } else if (withCounts && loss.lost().getAsLong() > 0) {
      sentences.add(
          "An election would truncate %s on other replicas."
              .formatted(LossText.records(loss, loss.lost().getAsLong(), "record")));
    }
    List<Integer> disks = decision.disksWithMore();
    if (!disks.isEmpty()) {
      sentences.add(
          ("The new leader lacks records that are on disk at %s. The review of the election says"
                  + " whether it salvages them first.")
              .formatted(Words.brokers(disks)));
    }
    if (withCounts && loss.older() > 0) {
      sentences.add(
          "%s of them %s older and already deleted on the new leader."
              .formatted(Words.number(loss.older()), Words.are(loss.older())));
    }
    List<Integer> unread = new ArrayList<>(loss.unseen());
    unread.removeAll(decision.lostRecords());
    Replica leader = decision.partition().replica(decision.leader().orElse(-1)).orElse(null);
    if (leader != null && leader.hasHiddenFlaw()) {
      unread.removeAll(List.of(leader.broker()));
      sentences.add(HistoryText.flawedLeader(leader));
    }
    List<Integer> guessed = decision.partition().brokers(Replica::guessed);
    if (unread.removeAll(guessed)) {
      sentences.add(
          "The disk of %s may be an old copy, so more may be lost: name its current directories with --log-dirs."
              .formatted(Words.brokers(guessed)));
    }
    if (withCounts && !unread.isEmpty()) {
      sentences.add(
          "%s cannot be read in full, so an election would lose an unknown number of records%s."
              .formatted(
                  Words.capital(Words.brokers(unread)),
                  LostWrites.of(decision.partition(), decision.leader().orElseThrow(), loss)
                      .map(writes ->
                          ": writes after "
                              + Words.moment(writes.after())
                              + ImpactText.orEarlier(writes))
                      .orElse("")));
    }
    if (withCounts && loss.none()) {
      sentences.add(
          loss.abandoned() > 0
              ? "Electing it loses no current record."
              : "Electing it loses nothing: no other replica has more records.");
    }
    List<Integer> partly = decision.partly();
    if (!partly.isEmpty()) {
      sentences.add(
          "%s may have some of the lost records, and %s them if another replica is elected."
              .formatted(
                  Words.capital(Words.brokers(partly)),
                  partly.size() == 1 ? "truncates" : "truncate"));
    }
    if (!loss.gone().isEmpty()) {
      sentences.add(
          "%s %s declared lost: records that existed only there are lost."
              .formatted(Words.capital(Words.brokers(loss.gone())), Words.are(loss.gone().size())));
    }
    if (loss.abandoned() > 0) {
      sentences.add(
          "%s on other replicas %s truncated: an earlier election dropped them, and the newest epoch went on without them."
              .formatted(
                  Words.capital(LossText.records(loss, loss.abandoned(), "abandoned record")),
                  Words.are(loss.abandoned())));
    }
  }

  private static void whyUndecided(PartitionState partition, List<String> sentences) {
    if (!ControllerRule.known(partition)) {
      sentences.add(
          "The ISR is empty and the ELR is unknown: the controller's choice of leader"
              + " cannot be predicted.");
    }
    for (Replica replica : partition.replicas()) {
      if (replica.online() && replica.log() instanceof Observed.Unknown<?> why) {
        String inSync = partition.inSync(replica.broker()) ? ", which was in sync," : "";
        sentences.add("Broker %d%s %s.".formatted(replica.broker(), inSync, unknown(why)));
      }
    }
  }

  private static void noReplica(
      Decision decision, Map<Integer, BrokerRecovery> recovery, List<String> sentences) {
    List<String> states = new ArrayList<>();
    for (Replica replica : decision.partition().replicas()) {
      // Unless it waits for its in-sync brokers, a partition waits for every broker that is not
      // lost.
      boolean lost =
          !decision.awaitsInSync()
              && !decision.brokers().contains(replica.broker())
              && !decision.lostRecords().contains(replica.broker());
      states.add(
          "broker %d: %s"
              .formatted(
                  replica.broker(), lost ? "declared lost" : ReplicaText.state(replica, recovery)));
    }
    sentences.add("No replica is up (%s).".formatted(String.join(", ", states)));
    if (decision.brokers().isEmpty()) {
      sentences.add(
          decision.partition().replicas().stream().anyMatch(Replica::readable)
              ? "All its brokers are declared lost. Their records are on the"
                  + " disks that were read: create empty replicas, then restore the records."
              : "All its brokers are declared lost, and with them all its records. It"
                  + " can be recreated with empty replicas.");
    } else if (decision.awaitsInSync()) {
      comesBack(decision, sentences);
    } else if (decision.heldBack().isEmpty()) {
      sentences.add(
          "%s %s: whatever is left there can then be elected."
              .formatted(
                  decision.starting() ? "Wait for" : "Once its start verdict allows it, bring back",
                  Words.brokers(decision.brokers())));
    }
  }

  /** Why a value is unknown, to go on behind the broker's name. */
  public static String unknown(Observed.Unknown<?> why) {
    String reason =
        switch (why.reason()) {
          case NOT_REQUESTED -> "was not queried";
          case NOT_RESPONDING -> "is not responding";
          case UNREACHABLE -> "is unreachable";
          case NOT_LIVE -> "is not live";
          case RECOVERING -> "has not loaded this log yet";
          case LOG_DIR_OFFLINE -> "has an offline log directory";
          case NO_REPLICA -> "has no replica of this partition";
          case NOT_SUPPLIED -> "has no log for this partition in the supplied directories";
          case NOT_AUTHORIZED -> "denied access";
          case UNSUPPORTED -> "cannot report this";
          case FAILED -> "failed";
        };
    return why.detail().isEmpty() ? reason : "%s (%s)".formatted(reason, why.detail());
  }
}
