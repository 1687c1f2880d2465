package dev.kafkarecovery.text;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.KeepDown;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.Situation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What a plan costs in all, for whoever has to say yes to it. */
public final class PlanSummary {
  private final List<PlannedElection> elections;
  private final int lossy;
  private long lost;
  private int unknown;
  private long abandoned;

  /** Without those that are older than the elected log: retention has deleted them there. */
  private long removed;

  private final DataLoss total;

  public PlanSummary(List<PlannedElection> elections) {
    this.elections = elections;
    int count = 0;
    for (PlannedElection election : elections) {
      if (election.basis().isEmpty()) {
        unknown++;
        count++;
        continue;
      }
      DataLoss loss = election.basis().get().loss();
      count += loss.none() ? 0 : 1;
      unknown += loss.lost().isEmpty() ? 1 : 0;
      lost += loss.lost().orElse(0);
      abandoned += loss.abandoned();
      removed += loss.removed();
    }
    lossy = count;
    total = DataLoss.sum(elections.stream().map(PlannedElection::loss).toList());
  }

  /** What is removed besides, which nobody misses; empty if nothing. */
  public Optional<String> abandoned() {
    List<String> partitions =
        elections.stream()
            .filter(one -> one.basis().filter(seen -> seen.loss().abandoned() > 0).isPresent())
            .map(one -> one.id().toString())
            .toList();
    return partitions.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s %s truncated from other replicas of %s: an earlier election dropped them."
                .formatted(
                    DecisionText.capital(
                        DecisionText.records(total, abandoned, "abandoned record")),
                    Words.are(abandoned),
                    Words.few(partitions)));
  }

  /** Whether a salvage directory would save any record that is current. */
  boolean salvageable() {
    return removed > abandoned;
  }

  /** What is saved in this directory first, and what cannot be; empty if nothing is removed. */
  public Optional<String> saved(Path directory, long offloaded, long lastSeen) {
    if (removed == 0) {
      return unknown == 0
          ? Optional.empty()
          : Optional.of("Nothing is salvaged: the records to be truncated are unknown.");
    }
    List<String> not = unread();
    if (offloaded > 0) {
      not.add(DecisionText.records(total, offloaded, "record") + " in tiered storage");
    }
    if (lastSeen > 0) {
      not.add(DecisionText.records(total, lastSeen, "record") + " that can no longer be read");
    }
    if (unknown > 0) {
      not.add("an unknown number of records in " + Words.count(unknown, "partition"));
    }
    return Optional.of(
        "Salvaged first to %s: %s on other replicas, where readable.%s"
            .formatted(
                Words.place(directory),
                DecisionText.records(total, Math.max(0, removed - offloaded - lastSeen), "record"),
                not.isEmpty() ? "" : " Cannot be salvaged: %s.".formatted(String.join(", ", not))));
  }

  /** The part that only brokers hold whose logs are unknown. */
  private List<String> unread() {
    List<String> what = new ArrayList<>();
    if (!total.unreadBrokers().isEmpty()) {
      what.add("an unknown number of records on " + Words.brokers(total.unreadBrokers()));
    }
    return what;
  }

  /**
   * The loss first, then what waiting would save.
   *
   * @param decisions about the partitions, as far as they are known
   */
  public List<String> sentences(Collection<Decision> decisions) {
    List<String> sentences = new ArrayList<>();
    if (lossy == 0) {
      sentences.add("Nothing is lost: every new leader was in sync, or has all records.");
      return sentences;
    }
    List<String> what = new ArrayList<>();
    if (lost > 0) {
      what.add(DecisionText.records(total, lost, "record"));
    }
    if (unknown > 0) {
      what.add("an unknown number of records in " + Words.count(unknown, "partition"));
    }
    what.addAll(unread());
    sentences.add(
        "DATA MAY BE LOST in %s: %s."
            .formatted(Words.count(lossy, "partition"), String.join(", ", what)));
    waiting(decisions, sentences);
    return sentences;
  }

  private void waiting(Collection<Decision> decisions, List<String> sentences) {
    Set<Object> planned = new HashSet<>();
    elections.forEach(one -> planned.add(one.id()));
    Set<Integer> coming = new TreeSet<>();
    Set<Integer> startable = new TreeSet<>();
    Set<Integer> partly = new TreeSet<>();
    Set<Integer> keepDown = new TreeSet<>();
    Set<Integer> better = new TreeSet<>();
    int improved = 0;
    int canWait = 0;
    int saved = 0;
    for (Decision decision : decisions) {
      if (planned.contains(decision.id())) {
        keepDown.addAll(decision.keepDown());
        better.addAll(decision.better());
        improved += decision.better().isEmpty() ? 0 : 1;
        KeepDown.wipedLastLeader(decision.partition())
            .map(RestartAdvice::stopFirst)
            .filter(sentence -> !sentences.contains(sentence))
            .ifPresent(sentences::add);
        if (!decision.heldBack().isEmpty()) {
          canWait +=
              decision.loss().none() || Situation.of(decision).evidence() != Situation.Evidence.READ
                  ? 0
                  : 1;
          continue;
        }
        boolean starting = decision.kind() == Kind.AWAIT_BROKER;
        saved += starting || decision.brokers().isEmpty() || decision.loss().none() ? 0 : 1;
        partly.addAll(decision.partly());
        (starting ? coming : startable).addAll(decision.brokers());
      }
    }
    if (!keepDown.isEmpty()) {
      sentences.add(
          "Keep %s down until the partitions whose records %s lost have leaders.%s"
              .formatted(
                  Words.brokers(keepDown),
                  keepDown.size() == 1 ? "it" : "they",
                  canWait == 0
                      ? ""
                      : " %s of these can wait for a restart after that, and may then lose nothing."
                          .formatted(Words.number(canWait))));
    }
    if (!better.isEmpty()) {
      sentences.add(
          "Wait for %s if you can: %s may have more records than the new leaders of %s."
              .formatted(
                  Words.brokers(better),
                  better.size() == 1 ? "it" : "they",
                  Words.count(improved, "partition")));
    }
    partly.removeAll(better);
    partly.removeAll(keepDown);
    startable.removeAll(coming);
    if (!coming.isEmpty()) {
      sentences.add(
          "%s %s starting. Wait: nothing is lost there if the data is intact."
              .formatted(
                  DecisionText.capital(Words.brokers(coming)), coming.size() == 1 ? "is" : "are"));
    }
    if (!startable.isEmpty()) {
      sentences.add(
          "Bring %s back first if you can, but only with %s data intact: nothing is lost %sthen."
              .formatted(
                  Words.brokers(startable),
                  startable.size() == 1 ? "its" : "their",
                  saved < lossy ? "in %s ".formatted(Words.count(saved, "partition")) : ""));
    }
    partly.removeAll(coming);
    partly.removeAll(startable);
    if (!partly.isEmpty()) {
      sentences.add(
          "%s: that may reduce the loss."
              .formatted(
                  (startable.isEmpty()
                          ? "Bring %s back first if you can"
                          : "Otherwise bring %s back first")
                      .formatted(Words.brokers(partly))));
    }
  }
}
