package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection.Basis;
import dev.kafkarecovery.plan.ResultCode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The report of an incident in Markdown: who leads again, who does not, what was lost.
 *
 * @param cluster its name or id
 * @param elections that were carried out, the oldest first
 * @param notElected how partitions got a leader without these elections
 * @param begunAnew partitions with new, empty replicas
 * @param offline what has no leader now
 * @param files sentences that name journals and saved records
 */
public record PostMortem(
    String cluster,
    Instant begun,
    Instant now,
    List<RecoveryReport> elections,
    List<ElectionResult> notElected,
    Set<TopicPartition> begunAnew,
    Collection<Decision> offline,
    List<String> files) {
  /** The report for a file: every partition is named, and only headings and bullets are markup. */
  public String markdown() {
    StringBuilder text = new StringBuilder();
    for (String line : lines(Integer.MAX_VALUE)) {
      int start = line.startsWith("#") || line.startsWith("- ") ? line.indexOf(' ') : 0;
      text.append(line, 0, start).append(Markdown.escape(line.substring(start))).append('\n');
    }
    return text.toString();
  }

  /**
   * The report for a terminal.
   *
   * @param named how many partitions are named in each line at most
   */
  public List<String> lines(int named) {
    Map<TopicPartition, ElectionResult> results = new TreeMap<>();
    elections.forEach(one -> one.results().forEach(result -> results.put(result.id(), result)));
    Groups without = new Groups(named);
    Groups led = new Groups(named);
    Groups lost = new Groups(named);
    Groups removed = new Groups(named);
    for (Decision decision : offline) {
      ElectionResult last = results.remove(decision.id());
      without.add(
          last == null || last.code().outcome().success()
              ? DecisionText.cause(decision)
              : ResultText.clause(last),
          decision.id(),
          "");
      if (decision.allLost()) {
        lost.add("all records", decision.id(), "");
      }
    }
    // Each of them may have cost something, also where there was a later one.
    Set<TopicPartition> counted = new HashSet<>();
    for (RecoveryReport run : elections) {
      for (ElectionResult result : run.results()) {
        // An earlier run may have elected the broker that leads already.
        if (result.code().sent() || (result.asPlanned() && !counted.contains(result.id()))) {
          counted.add(result.id());
          lost(result, lost, removed);
        }
      }
    }
    notElected.forEach(result -> results.put(result.id(), result));
    int again = 0;
    for (ElectionResult result : results.values()) {
      String how = ResultText.clause(result);
      switch (result.code()) {
        case ELECTED, OTHER_LEADER -> again++;
        case HAS_LEADER, CAME_BACK -> {
          again++;
          if (!result.asPlanned()) {
            led.add(how, result.id(), "");
          }
        }
        case CAME_BACK_WITH_LOSS -> {
          again++;
          lost.add(how, result.id(), "");
        }
        case TOPIC_RECREATED -> {
          if (result.leader().isPresent()) {
            again++;
            lost.add(how, result.id(), "");
          } else {
            without.add(how, result.id(), "");
          }
        }
        default -> without.add(how, result.id(), "");
      }
    }
    for (TopicPartition id : begunAnew) {
      if (offline.stream().noneMatch(one -> one.id().equals(id))) {
        again++;
        lost.add("all records: new, empty replicas were made", id, "");
      }
    }
    List<String> lines = new ArrayList<>();
    lines.add("# Recovery of %s, %s".formatted(cluster, Words.moment(begun)));
    lines.add("");
    lines.add(
        "%s of %s %s a leader again at %s."
            .formatted(
                Words.number(again),
                Words.count(again + without.size(), "partition"),
                again == 1 ? "has" : "have",
                Words.moment(now)));
    without.print("Without a leader, or unknown", lines);
    lines.add("");
    lines.add("## Lost, or perhaps lost");
    if (lost.size() == 0) {
      lines.add(without.size() == 0 ? "Nothing." : "Nothing so far.");
    }
    lost.print("", lines);
    removed.print("Abandoned records that were removed from other replicas", lines);
    led.print("Got a leader without this tool", lines);
    List<String> notes = new ArrayList<>();
    elections.forEach(one -> one.notes().forEach(note -> notes.add(ResultText.note(note))));
    elections.forEach(one -> one.orders().forEach(order -> notes.add(ResultText.order(order))));
    notes.addAll(files);
    if (!notes.isEmpty()) {
      lines.add("");
      lines.add("## Notes");
      notes.stream().distinct().forEach(note -> lines.add("- " + note));
    }
    return lines.stream().map(Sanitizer::clean).toList();
  }

  /** What was agreed to, or what another leader than the planned one costs. */
  private static Optional<DataLoss> loss(ElectionResult result) {
    return result.code() == ResultCode.OTHER_LEADER && result.leader().isPresent()
        ? result.seen().map(one -> DataLoss.of(one, result.leader().getAsInt(), Set.of()))
        : result.election().basis().map(Basis::loss);
  }

  private void lost(ElectionResult result, Groups lost, Groups removed) {
    TopicPartition id = result.id();
    Optional<DataLoss> loss = loss(result);
    OptionalLong records = loss.map(DataLoss::lost).orElse(OptionalLong.empty());
    if (records.isEmpty()) {
      lost.add("an unknown number of records", id, "");
    } else if (records.getAsLong() > 0) {
      lost.add("current records", id, ": " + Words.number(records.getAsLong()));
    }
    Set<Integer> unread = new TreeSet<>(loss.map(DataLoss::unseen).orElse(List.of()));
    unread.addAll(loss.map(DataLoss::gone).orElse(List.of()));
    if (!unread.isEmpty()) {
      // Nobody knows how much that is, but when the new leader got its last record.
      String since =
          result
              .seen()
              .flatMap(
                  partition -> partition.log(result.leader().orElse(result.election().leader())))
              .filter(log -> log.lastTimestampMs().isPresent())
              .map(log -> Instant.ofEpochMilli(log.lastTimestampMs().getAsLong()))
              .map(last -> " " + Words.time(last, now))
              .orElse("");
      lost.add(
          "records that only %s had, written after the time shown (UTC)"
              .formatted(Words.brokers(unread)),
          id,
          since);
    }
    long abandoned = loss.map(DataLoss::abandoned).orElse(0L);
    if (abandoned > 0) {
      removed.add("abandoned records", id, ": " + Words.number(abandoned));
    }
  }

  /** Partitions by what is said of them. */
  private static final class Groups {
    private final int named;
    private final Map<String, List<String>> partitions = new TreeMap<>();

    Groups(int named) {
      this.named = named;
    }

    void add(String what, TopicPartition id, String more) {
      partitions.computeIfAbsent(what, any -> new ArrayList<>()).add(id + more);
    }

    int size() {
      return partitions.values().stream().mapToInt(List::size).sum();
    }

    void print(String title, List<String> lines) {
      if (!partitions.isEmpty() && !title.isEmpty()) {
        lines.add("");
        lines.add("## " + title);
      }
      partitions.forEach(
          (what, ids) ->
              lines.add(
                  "- %s, in %s (%s)"
                      .formatted(
                          DecisionText.capital(what),
                          Words.count(ids.size(), "partition"),
                          Words.few(ids, named))));
    }
  }
}
