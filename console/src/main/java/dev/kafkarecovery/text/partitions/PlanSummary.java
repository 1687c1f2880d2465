package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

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
    List<DataLoss> losses = new ArrayList<>(elections.size());
    for (PlannedElection election : elections) {
      DataLoss loss = election.loss();
      losses.add(loss);
      count += loss.none() ? 0 : 1;
      unknown += loss.lost().isEmpty() ? 1 : 0;
      lost += loss.lost().orElse(0);
      abandoned += loss.abandoned();
      removed += loss.removed();
    }
    lossy = count;
    total = DataLoss.sum(losses);
  }

  public int lossy() {
    return lossy;
  }

  public DataLoss total() {
    return total;
  }

  /** What is removed besides, which no consumer can read any more; empty if nothing. */
  public Optional<String> abandoned() {
    List<String> partitions =
        elections.stream()
            .filter(election ->
                election.basis().filter(seen -> seen.loss().abandoned() > 0).isPresent())
            .map(election -> election.id().toString())
            .toList();
    return partitions.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "%s %s truncated from other replicas of %s: an earlier election dropped them."
                .formatted(
                    Words.capital(LossText.records(total, abandoned, "abandoned record")),
                    Words.are(abandoned),
                    Words.few(partitions)));
  }

  /** What is saved in this directory first, and what cannot be; empty if nothing is removed. */
  public Optional<String> saved(Path directory, long offloaded, long lastSeen, long uncompared) {
    List<String> saved = new ArrayList<>();
    if (removed > 0) {
      saved.add(
          LossText.records(total, Math.max(0, removed - offloaded - lastSeen), "record")
              + " on other replicas");
    }
    long withWholeLogs = Math.max(unknown, uncompared);
    if (withWholeLogs > 0) {
      saved.add(
          "the whole logs that cannot be compared in " + Words.count(withWholeLogs, "partition"));
    }
    if (saved.isEmpty()) {
      return Optional.empty();
    }
    List<String> not = unread();
    if (offloaded > 0) {
      not.add(LossText.records(total, offloaded, "record") + " in tiered storage");
    }
    if (lastSeen > 0) {
      not.add(LossText.records(total, lastSeen, "record") + " that can no longer be read");
    }

    return Optional.of(
        "Salvaged first to %s: %s, where readable.%s"
            .formatted(
                Words.place(directory),
                String.join(", and ", saved),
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

  /** The loss in one sentence. */
  public String loss() {
    if (lossy == 0) {
      return abandoned > 0
          ? "No current record is lost: every new leader has them all."
          : "This election loses nothing.";
    }
    return "DATA MAY BE LOST in " + amounts();
  }

  /** The same where a salvage comes first. */
  public String truncation() {
    return "Truncated in " + amounts();
  }

  private String amounts() {
    List<String> what = new ArrayList<>();
    if (lost > 0) {
      what.add(LossText.records(total, lost, "record"));
    }
    if (unknown > 0) {
      what.add("an unknown number of records in " + Words.count(unknown, "partition"));
    }
    what.addAll(unread());
    return "%s: %s.".formatted(Words.count(lossy, "partition"), String.join(", ", what));
  }

  /** The same with the elections that lose nothing. */
  public String decision() {
    if (lossy == 0) {
      return loss();
    }
    List<String> what = new ArrayList<>();
    if (lost > 0) {
      what.add(LossText.records(total, lost, "record"));
    }
    if (!total.unreadBrokers().isEmpty()) {
      what.add(unknownNumber(what) + " on " + Words.brokers(total.unreadBrokers()));
    }
    if (unknown > 0) {
      what.add(unknownNumber(what) + " in " + Words.count(unknown, "partition"));
    }
    int safe = elections.size() - lossy;
    return (safe == 0
            ? ""
            : "%s %s nothing. ".formatted(Words.number(safe), safe == 1 ? "loses" : "lose"))
        + "%s may lose data: %s.".formatted(Words.number(lossy), String.join(", plus ", what));
  }

  /** Only the first part of a sum says what is counted. */
  private static String unknownNumber(List<String> earlierParts) {
    return earlierParts.isEmpty() ? "an unknown number of records" : "an unknown number";
  }

  /** {@code 30 abandoned records}. */
  public String abandonedRecords() {
    return LossText.records(total, abandoned, "abandoned record");
  }
}
