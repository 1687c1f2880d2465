package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Messages about writing a plan file. */
public final class PlanFileText {

  public static final String NONE_ADVISED =
      "No election is advised now. Press ^o to write them all the same.";

  /** Which elections an exported plan has. */
  public enum Scope {
    ADVISED,
    SELECTED,
    REVIEWED,
    ALL
  }

  private PlanFileText() {}

  public static String dryRun(int partitions) {
    return "Dry run: the plan of %s is not written."
        .formatted(Words.count(partitions, "partition"));
  }

  public static String written(int partitions, Path planFile) {
    return "plan of %s: %s".formatted(Words.count(partitions, "partition"), planFile);
  }

  public static String nextStep(String connectionOptions, Path planFile) {
    return "Review it, then: " + Verb.APPLY.command(Words.path(planFile) + " " + connectionOptions);
  }

  /** What the console is about to write. */
  public static String offer(
      Scope scope,
      List<PlannedElection> elections,
      int electable,
      int offline,
      boolean withReview) {
    int partitions = elections.size();
    String names = Words.few(ComputedList.of(elections, election -> election.id().toString()), 8);
    String which =
        switch (scope) {
          case ADVISED ->
              ". Left out: %s that the console advises against (^o changes that)%s"
                  .formatted(
                      Words.count(electable - partitions, "election"),
                      offline == electable
                          ? ""
                          : ", and %s without a leader to elect"
                              .formatted(Words.number(offline - electable)));
          case SELECTED -> ": only the selected ones";
          case REVIEWED -> ": those of this review";
          case ALL -> partitions < offline ? ": all that have a leader to elect" : "";
        };
    return "The plan holds %s of %s%s%s.%s Nothing is overwritten."
        .formatted(
            Words.number(partitions),
            Words.count(offline, "offline partition"),
            names.isEmpty() ? "" : " (" + names + ")",
            which,
            withReview ? " Its review goes in a .md file of the same name." : "");
  }

  /** Empty if an import replaces no override. */
  public static Optional<Notice> overruled(List<TopicPartition> ids) {
    if (ids.isEmpty()) {
      return Optional.empty();
    }
    String names = Words.few(ComputedList.of(ids, TopicPartition::toString), 2);
    return Optional.of(new Notice("The plan replaced your override of " + names, "", ids));
  }

  /** With the causes for which elections no longer fit their basis. */
  public static String imported(int taken, RecoveryPlan plan, Path file, List<Notice> stale) {
    return "Imported %s of %s from %s."
            .formatted(
                Words.number(taken),
                Words.count(plan.elections().size(), "election"),
                stale.isEmpty() ? file : file.getFileName())
        + (plan.declaredLost().isEmpty()
            ? ""
            : " Declared lost: %s.".formatted(Words.brokers(plan.declaredLost())))
        + stale.stream().map(notice -> " " + notice.headline() + ".").collect(Collectors.joining())
        + (taken == 0 ? "" : " c reviews it.");
  }

  /** For elections whose plan rests on logs that are not read here; empty if there are none. */
  public static Optional<Notice> betterKnown(List<PlannedElection> planned) {
    if (planned.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Notice(
            "By the plan, which read more logs: " + new PlanSummary(planned).decision(),
            "The plan's figures for %s cannot be confirmed here: it read logs that are unread now. For a broker that is down, r in the table reads its disk, and p takes a shell."
                .formatted(Words.count(planned.size(), "partition")),
            planned.stream().map(PlannedElection::id).toList()));
  }
}
