package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.KeepDown;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Whether to start the brokers that a partition waits for, and on what condition. */
final class RestartAdvice {
  /** What is known about the log of a broker that is down, the most worrying last. */
  enum Disk {
    INTACT,
    NOT_READ,
    DAMAGED,
    NOT_SUPPLIED
  }

  private RestartAdvice() {}

  static Disk disk(Replica replica) {
    if (replica.log().isUnknown(Reason.NOT_SUPPLIED)) {
      return Disk.NOT_SUPPLIED;
    }
    if (replica.state() == Replica.State.ON_DISK_DAMAGED) {
      return Disk.DAMAGED;
    }
    return replica.log().isKnown() ? Disk.INTACT : Disk.NOT_READ;
  }

  private static List<Integer> awaited(Decision decision, Disk disk) {
    return decision
        .partition()
        .brokers(replica -> disk(replica) == disk && decision.brokers().contains(replica.broker()));
  }

  private static List<Integer> notLoadable(Decision decision) {
    return decision
        .partition()
        .brokers(
            replica ->
                replica.storage().flatMap(Replica.Storage::notLoadable).isPresent()
                    && decision.brokers().contains(replica.broker()));
  }

  /** What sets a partition apart from others that wait for the same brokers; empty if nothing. */
  static String qualifier(Decision decision) {
    Optional<Integer> wiped = KeepDown.wipedLastLeader(decision.partition());
    if (wiped.isPresent()) {
      return ", records lost on " + wiped.get();
    }
    if (!notLoadable(decision).isEmpty()) {
      return ", log not loadable";
    }
    if (!awaited(decision, Disk.NOT_SUPPLIED).isEmpty()) {
      return ", log not found";
    }
    if (!awaited(decision, Disk.DAMAGED).isEmpty()) {
      return ", log damaged";
    }
    return awaited(decision, Disk.NOT_READ).isEmpty() ? ", log read" : "";
  }

  /** The next step in place of any that would start or await these brokers; empty if none. */
  static Optional<String> instead(Decision decision) {
    Optional<Integer> wiped = KeepDown.wipedLastLeader(decision.partition());
    if (wiped.isPresent()) {
      return Optional.of("stop %d first".formatted(wiped.get()));
    }
    if (!notLoadable(decision).isEmpty()) {
      return Optional.of("keep %s down, fix the log".formatted(Words.ids(notLoadable(decision))));
    }
    if (!decision.heldBack().isEmpty()) {
      return Optional.of("keep %s down for now".formatted(Words.ids(decision.heldBack())));
    }
    List<Integer> missing = awaited(decision, Disk.NOT_SUPPLIED);
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of("add log dirs of " + Words.ids(missing));
  }

  /** {@code start 3}, with the condition where its disk was not read. */
  static String start(Decision decision) {
    return "start "
        + Words.ids(decision.brokers())
        + (awaited(decision, Disk.NOT_READ).isEmpty() ? "" : " if intact");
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
      if (notLoadable(decision).contains(broker)) {
        sentences.add(
            "Keep broker %d down: Kafka may not load this log (%s) and would lead with an empty one. Repair that, or salvage the log and elect first."
                .formatted(
                    broker, replica.storage().flatMap(Replica.Storage::notLoadable).orElseThrow()));
      } else if (here.contains(broker) && !needed) {
        sentences.add(
            "Broker %d was in sync and lost records. Keep it down and elect first: Kafka may elect it when it starts, and the other replicas would truncate to its log%s."
                .formatted(broker, detail));
      } else if (decision.keepDown().contains(broker)) {
        sentences.add(keepDown(broker));
      } else if (needed && disk(replica) == Disk.NOT_SUPPLIED) {
        sentences.add(
            "This log is in none of the supplied log directories of broker %d%s. Supply its other directories. If it has no others, the log is gone: keep it down and elect first."
                .formatted(broker, detail));
      }
    }
    return sentences;
  }

  static String stopFirst(int broker) {
    return "Broker %d led last and is back without its records. Stop it before you start another replica: Kafka may elect it then, and the others would truncate to its log."
        .formatted(broker);
  }

  private static String keepDown(int broker) {
    return "Broker %d lost records of other offline partitions. Keep it down until those have leaders: starting it would truncate their surviving replicas."
        .formatted(broker);
  }

  /** What the return of the brokers that were in sync last gains. */
  static String comesBack(Decision decision) {
    String brokers = Words.brokers(decision.brokers());
    boolean one = decision.brokers().size() == 1;
    if (!awaited(decision, Disk.DAMAGED).isEmpty()) {
      return "The log on %s is damaged, and Kafka may truncate it at the damage when it starts: salvage it first."
          .formatted(Words.brokers(awaited(decision, Disk.DAMAGED)));
    }
    if (!decision.heldBack().isEmpty()) {
      return "This partition can wait: it loses nothing if %s %s afterwards with this log intact."
          .formatted(brokers, one ? "returns" : "return");
    }
    return awaited(decision, Disk.INTACT).size() == decision.brokers().size()
        ? "If %s %s back with %s data, nothing is lost."
            .formatted(brokers, one ? "comes" : "come", one ? "its" : "their")
        : "Nothing is lost if %s %s, but only with %s data intact: an empty or replaced disk truncates the other replicas."
            .formatted(brokers, one ? "returns" : "return", one ? "its" : "their");
  }
}
