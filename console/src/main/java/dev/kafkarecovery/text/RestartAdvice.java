package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.Situation.Evidence;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Whether to start the brokers that a partition waits for, and on what condition. */
final class RestartAdvice {

  private RestartAdvice() {}

  private static List<Integer> awaited(Decision decision, Evidence disk) {
    return decision
        .partition()
        .brokers(
            replica ->
                Evidence.of(replica) == disk && decision.brokers().contains(replica.broker()));
  }

  /** The warnings against starting brokers. They come before everything else. */
  static List<String> warnings(Decision decision) {
    List<String> sentences = new ArrayList<>();
    PartitionState partition = decision.partition();
    KeepDown.wipedLastLeader(partition).map(RestartAdvice::stopFirst).ifPresent(sentences::add);
    Set<Integer> here = KeepDown.of(List.of(partition), Set.of()).keySet();
    for (Replica replica : partition.replicas()) {
      int broker = replica.broker();
      String detail =
          replica
              .log()
              .why()
              .map(Observed.Unknown::detail)
              .filter(text -> !text.isEmpty())
              .map(" (%s)"::formatted)
              .orElse("");
      boolean needed = decision.brokers().contains(broker);
      if (needed && decision.start() == StartAdvice.Step.REPAIR) {
        continue;
      }
      if (awaited(decision, Evidence.NOT_LOADABLE).contains(broker)) {
        sentences.add(
            "Keep broker %d down: Kafka may not load this log (%s) and would lead with an empty one. Repair that, or salvage the log and elect first."
                .formatted(
                    broker, replica.storage().flatMap(Replica.Storage::notLoadable).orElseThrow()));
      } else if (here.contains(broker) && !needed) {
        sentences.add(
            "Broker %d was in sync and lost records. Keep it down and %s first: Kafka may elect it when it starts, and the other replicas would truncate to its log%s."
                .formatted(
                    broker,
                    decision.leader().isPresent() ? "elect" : "bring another replica online",
                    detail));
      } else if (DataLoss.lostRecords(partition, replica)) {
        sentences.add(
            "Broker %d lost records of this partition%s, and no other replica has them."
                .formatted(broker, detail));
      } else if (decision.keepDown().contains(broker)) {
        sentences.add(keepDown(broker));
      } else if (needed && Evidence.of(replica) == Evidence.NOT_SUPPLIED) {
        sentences.add(
            "This log is in none of the supplied log directories of broker %d%s. Supply its other directories. If it has no others, the log is gone: keep it down and elect first."
                .formatted(broker, detail));
      }
    }
    return sentences;
  }

  static String stopFirst(int broker) {
    return ("Broker %d was the last leader and restarted without its records. Stop it"
            + " before you start another replica: Kafka may elect it then, and the others"
            + " would truncate to its log.")
        .formatted(broker);
  }

  private static String keepDown(int broker) {
    return "Keep broker %d down for now: starting it would lose records of other partitions, or harm the quorum. Its start verdict says which."
        .formatted(broker);
  }

  private static String diverged(Decision decision) {
    return "Each log lacks records of the other: with the return of %s, broker %d truncates %s. Salvage first, whichever is to lead."
        .formatted(
            Words.brokers(decision.brokers()),
            decision.leader().orElseThrow(),
            DecisionText.records(
                decision.loss(), decision.committedOnlyOnLeader(), "committed record"));
  }

  /** What the return of the brokers that were in sync last gains. */
  static String comesBack(Decision decision) {
    String brokers = Words.brokers(decision.brokers());
    boolean one = decision.brokers().size() == 1;
    if (decision.committedOnlyOnLeader() > 0) {
      return diverged(decision);
    }
    if (!awaited(decision, Evidence.NOT_LOADABLE).isEmpty()) {
      return "Waiting saves these records only if that log is repaired before the broker starts.";
    }
    if (decision.start() == StartAdvice.Step.SAVE) {
      return "Salvage before you start %s (kafka-salvage collect): a start truncates records that are not saved."
          .formatted(brokers);
    }
    if (!decision.damaged().isEmpty()) {
      return "The log on %s is damaged or unusual, and may lack records after a start%s."
          .formatted(
              Words.brokers(decision.damaged()),
              decision.start() == StartAdvice.Step.START ? "" : ": salvage it first");
    }
    if (decision.lastLeaderRestarted()) {
      return "Kafka may elect the last leader once %s %s, whatever records it lacks: start only after the verdict."
          .formatted(brokers, one ? "returns" : "return");
    }
    if (!decision.heldBack().isEmpty()) {
      return "This partition can wait: it loses nothing if %s %s afterwards with this log intact."
          .formatted(brokers, one ? "returns" : "return");
    }
    return decision.start() == StartAdvice.Step.START
        ? "If %s %s back with %s data, this partition loses nothing."
            .formatted(brokers, one ? "comes" : "come", one ? "its" : "their")
        : "Nothing is lost if %s %s, but only with %s data intact: an empty or replaced disk truncates the other replicas."
            .formatted(brokers, one ? "returns" : "return", one ? "its" : "their");
  }
}
