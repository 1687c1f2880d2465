package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.Situation;
import dev.kafkarecovery.plan.StartAdvice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** What waiting for brokers, or keeping them down, would do for the partitions of a plan. */
final class WaitAdvice {
  /** Brokers, and the partitions that they matter to. */
  private static final class Reason {
    final Set<Integer> brokers = new TreeSet<>();
    final List<TopicPartition> partitions = new ArrayList<>();

    void add(Collection<Integer> more, Decision decision) {
      if (!more.isEmpty()) {
        brokers.addAll(more);
        partitions.add(decision.id());
      }
    }

    String names() {
      return Words.brokers(brokers);
    }

    String count() {
      return Words.count(partitions.size(), "partition");
    }

    String one(String singular, String plural) {
      return brokers.size() == 1 ? singular : plural;
    }
  }

  private final Map<Integer, Reason> stopFirst = new TreeMap<>();
  private final Reason keepDown = new Reason();
  private final Reason better = new Reason();
  private final Reason coming = new Reason();
  private final Reason startable = new Reason();
  private final Reason unsaved = new Reason();
  private final Reason partly = new Reason();
  private final int lossy;
  private int canWait;

  WaitAdvice(List<PlannedElection> elections, Map<TopicPartition, Decision> decisions) {
    lossy = (int) elections.stream().filter(one -> !one.losesNothing()).count();
    if (lossy > 0) {
      elections.forEach(one -> Optional.ofNullable(decisions.get(one.id())).ifPresent(this::take));
    }
    startable.brokers.removeAll(coming.brokers);
    Stream.of(better, keepDown, coming, startable, unsaved)
        .forEach(other -> partly.brokers.removeAll(other.brokers));
  }

  private void take(Decision decision) {
    keepDown.add(decision.keepDown(), decision);
    better.add(decision.better(), decision);
    KeepDown.wipedLastLeader(decision.partition())
        .ifPresent(
            broker ->
                stopFirst
                    .computeIfAbsent(broker, any -> new Reason())
                    .add(List.of(broker), decision));
    if (!decision.heldBack().isEmpty()) {
      canWait +=
          decision.loss().none() || Situation.of(decision).evidence() != Situation.Evidence.READ
              ? 0
              : 1;
    } else if (!decision.loss().none()
        && decision.committedOnlyOnLeader() == 0
        && !decision.lastLeaderRestarted()
        && decision.damaged().isEmpty()) {
      partly.add(
          decision.partly().stream().filter(id -> !decision.keepDown().contains(id)).toList(),
          decision);
      Reason reason = decision.start() == StartAdvice.Step.SAVE ? unsaved : startable;
      (decision.kind() == Decision.Kind.AWAIT_BROKER ? coming : reason)
          .add(decision.brokers(), decision);
    }
  }

  /** The most urgent first. */
  List<Notice> notices(Map<Integer, BrokerRecovery> recovery) {
    List<Notice> notices = new ArrayList<>();
    stopFirst.forEach(
        (broker, reason) ->
            notices.add(
                new Notice(
                    "Stop broker %d before you start another replica".formatted(broker),
                    DecisionText.stopFirst(broker),
                    reason.partitions)));
    BiConsumer<Reason, Supplier<List<String>>> add =
        (reason, words) -> {
          if (!reason.brokers.isEmpty()) {
            notices.add(new Notice(words.get().get(0), words.get().get(1), reason.partitions));
          }
        };
    Function<Reason, String> time =
        reason ->
            BrokerRecovery.timeLeft(reason.brokers, recovery)
                .map(left -> " " + Words.about(left))
                .orElse("");
    add.accept(
        keepDown,
        () ->
            List.of(
                "Keep %s down: a start would lose records".formatted(keepDown.names()),
                "Keep %s down until %s start verdict allows a start.%s"
                    .formatted(
                        keepDown.names(),
                        keepDown.one("its", "their"),
                        canWait == 0
                            ? ""
                            : " %s of these can wait for a restart after that, and may then lose nothing."
                                .formatted(Words.number(canWait)))));
    add.accept(
        coming,
        () ->
            List.of(
                "Wait%s for %s: no loss in %s, if intact"
                    .formatted(time.apply(coming), coming.names(), coming.count()),
                "%s %s starting. Wait%s: nothing is lost there if the data is intact."
                    .formatted(
                        DecisionText.capital(coming.names()),
                        coming.one("is", "are"),
                        time.apply(coming))));
    add.accept(
        startable,
        () ->
            List.of(
                "Starting %s intact avoids %s"
                    .formatted(
                        startable.names(),
                        startable.partitions.size() < lossy
                            ? "the loss in " + startable.count()
                            : "the loss"),
                "Bring %s back first if you can, but only with %s data intact: nothing is lost %sthen."
                    .formatted(
                        startable.names(),
                        startable.one("its", "their"),
                        startable.partitions.size() < lossy
                            ? "in %s ".formatted(startable.count())
                            : "")));
    add.accept(
        unsaved,
        () ->
            List.of(
                "Salvaging and then starting %s avoids the loss in %s"
                    .formatted(unsaved.names(), unsaved.count()),
                "Bring %s back first if you can, but run kafka-salvage collect before: a start truncates records that are not saved."
                    .formatted(unsaved.names())));
    add.accept(
        better,
        () ->
            List.of(
                "Wait%s for %s: %s may have more in %s"
                    .formatted(
                        time.apply(better),
                        better.names(),
                        better.one("it", "they"),
                        better.count()),
                "Wait for %s if you can: %s may have more records than the new leaders of %s."
                    .formatted(better.names(), better.one("it", "they"), better.count())));
    add.accept(
        partly,
        () ->
            List.of(
                "Starting %s may reduce the loss".formatted(partly.names()),
                "%s: that may reduce the loss."
                    .formatted(
                        (startable.brokers.isEmpty()
                                ? "Bring %s back first if you can"
                                : "Otherwise bring %s back first")
                            .formatted(partly.names()))));
    return notices;
  }
}
