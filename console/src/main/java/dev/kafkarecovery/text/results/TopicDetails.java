package dev.kafkarecovery.text.results;

import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.IncidentReport.Topic;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.text.Markdown;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.BalanceText;
import dev.kafkarecovery.text.partitions.ImpactText;
import dev.kafkarecovery.text.partitions.LossText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/** The totals and tables behind the facts of {@link TopicText}, for the report in Markdown. */
record TopicDetails(IncidentReport report) {
  List<String> lines(Topic topic) {
    List<String> lines = new ArrayList<>();
    List<String> counts = new ArrayList<>();
    otherCounts(topic, counts);
    foundLater(topic, counts);
    counts.addAll(BalanceText.untracked(topic.balances()));

    counts.forEach(fact -> lines.add("- " + Markdown.escape(fact)));
    List<TextTable> tables = new ArrayList<>();
    if (!topic.outages().isEmpty()) {
      tables.add(outages(topic));
    }
    if (!topic.saved().isEmpty() || !copies(topic).isEmpty()) {
      tables.add(salvage(topic));
    }
    if (topic.balances().stream()
        .anyMatch(balance -> !balance.statuses().isEmpty() || !balance.remote().isEmpty())) {
      tables.add(BalanceText.ranges(topic.balances()));
    }
    for (TextTable table : tables) {
      if (!lines.isEmpty()) {
        lines.add("");
      }
      lines.addAll(table.markdown());
    }
    return lines;
  }

  /** The counts that are not part of the net result, and why they differ from it. */
  private static void otherCounts(Topic topic, List<String> facts) {
    RecordTotals net = RecordTotals.of(List.of(topic));
    List<DataLoss> losses = TopicText.impacts(topic).map(Impact::loss).toList();
    DataLoss counted = TopicText.counted(topic);
    if (mayCountTwice(topic.outages())) {
      facts.add(
          "The outages of one partition can count the same records, so their rows do not add up.");
    } else if (losses.stream().anyMatch(loss -> !loss.none())) {
      String amount = LossText.loss(counted);
      if (losses.stream().anyMatch(loss -> loss.lost().isEmpty())) {
        amount = counted.none() ? "unknown" : amount + ", and more that could not be counted";
      }
      Optional<String> gap =
          counted.lost().orElse(0) > 0 && counted.abandoned() == 0
              ? new RecordTotalsText(net).gap()
              : Optional.empty();
      facts.add(
          "Counted when the leaders were elected, before any restore: %s.%s"
              .formatted(amount, gap.map(why -> " " + why).orElse("")));
    }
    if (net.count(RecordTotals.Term.NOT_LOST) > 0) {
      facts.add(
          "Also saved, but not lost: %s (duplicate or not truncated)."
              .formatted(Words.number(net.count(RecordTotals.Term.NOT_LOST))));
    }
  }

  /** An election by others is counted afterwards, against a log that other outages have cut too. */
  static boolean mayCountTwice(List<Outage> outages) {
    Set<Integer> lossy = new HashSet<>();
    Set<Integer> several = new HashSet<>();
    Set<Integer> byOthers = new HashSet<>();
    for (Outage outage : outages) {
      boolean anyLoss = outage.impact().filter(impact -> !impact.loss().none()).isPresent();
      if (anyLoss && !lossy.add(outage.partition())) {
        several.add(outage.partition());
      }
      if (outage.external().isPresent()) {
        byOthers.add(outage.partition());
      }
    }
    return !Collections.disjoint(several, byOthers);
  }

  /** What a disk that was unread at the election turned out to hold. */
  private static void foundLater(Topic topic, List<String> facts) {
    Map<Integer, List<Integer>> unread = new HashMap<>();
    for (Outage outage : topic.latest()) {
      outage
          .impact()
          .ifPresent(impact -> unread.put(outage.partition(), impact.loss().unreadBrokers()));
    }
    Map<Integer, Long> saved = new TreeMap<>();
    for (RecordSpan span :
        topic.saved().stream().map(IncidentEvent.Saved::span).distinct().toList()) {
      if (unread.getOrDefault(span.partition().partition(), List.of()).contains(span.broker())) {
        saved.merge(span.broker(), span.records(), Long::sum);
      }
    }
    saved.forEach((broker, records) ->
        facts.add(
            "Broker %d was not read at the election, but %s that it would truncate %s saved."
                .formatted(broker, Words.count(records, "record"), Words.are(records))));
  }

  private TextTable outages(Topic topic) {
    TextTable table = new TextTable().column("partition", Align.RIGHT);
    Stream.of("seen offline", "leader back", "outcome", "truncated", "original offsets", "written")
        .forEach(title -> table.column(title, Align.LEFT));
    Set<Outage> latest = new HashSet<>(topic.latest());
    Set<Integer> saved = new HashSet<>();
    topic.saved().forEach(save -> saved.add(save.span().partition().partition()));
    for (Outage outage : topic.outages()) {
      Optional<Impact> impact = outage.impact();
      String scope = mayIncludeLater(outage, latest) ? "by this or a later election: " : "";
      String unknown = shownBySaves(outage, latest, saved) ? "see the saved ranges" : "unknown";
      table.row(
          "" + outage.partition(),
          time(outage.offlineSince()),
          outage.backOnlineAt().map(this::time).orElse("-"),
          TopicText.outcome(topic.topic(), outage),
          scope + impact.map(ImpactText::truncated).orElse("-"),
          scope + impact.map(known -> offsets(topic, outage, known, unknown)).orElse("-"),
          impact
              .map(known ->
                  ImpactText.written(known, topic.lostWrites(outage), report.begunAt(), unknown))
              .orElse("-"));
    }
    return table;
  }

  /** Whether the table of saves has the offsets and times that an outage's own count lacks. */
  static boolean shownBySaves(Outage outage, Set<Outage> latest, Set<Integer> saved) {
    boolean counted = outage.impact().filter(impact -> impact.loss().removed() > 0).isPresent();
    return saved.contains(outage.partition()) && (counted || latest.contains(outage));
  }

  /** An election by others is counted against the present leader, whose log others have cut too. */
  static boolean mayIncludeLater(Outage outage, Set<Outage> latest) {
    return !latest.contains(outage)
        && outage.external().filter(election -> election.lostAtLeast() > 0).isPresent();
  }

  /** An impact has the offsets of the current history, as far as its logs were read. */
  private static String offsets(Topic topic, Outage outage, Impact impact, String unknown) {
    if (impact.fromOffset().isEmpty()) {
      return ImpactText.offsets(impact, unknown);
    }
    boolean mayBeLower =
        !impact.loss().unreadBrokers().isEmpty()
            && !topic.withOneHistory().contains(outage.partition());
    return ImpactText.offsets(impact, unknown)
        + (mayBeLower ? ", or lower if diverged" : "")
        + (impact.loss().abandoned() > 0 ? "; without the abandoned ones" : "");
  }

  private TextTable salvage(Topic topic) {
    TextTable table =
        new TextTable()
            .column("partition", Align.RIGHT)
            .column("from broker", Align.RIGHT)
            .column("records", Align.RIGHT);
    Stream.of("offsets", "written", "salvage").forEach(title -> table.column(title, Align.LEFT));
    BiConsumer<RecordSpan, String> row =
        (span, what) ->
            table.row(
                "" + span.partition().partition(),
                "" + span.broker(),
                Words.number(span.records()),
                span.fromOffset() + "-" + (span.toOffset() - 1),
                span.firstWrite()
                    .flatMap(
                        first -> span.lastWrite().map(last -> time(first) + " to " + time(last)))
                    .orElse("unknown"),
                what);
    topic.saved().forEach(saved -> row.accept(saved.span(), "saved in " + saved.directory()));
    copies(topic)
        .forEach(restored -> row.accept(restored.span(), "restored to " + restored.topic()));
    return table;
  }

  private static List<IncidentEvent.Restored> copies(Topic topic) {
    return topic.restored().stream()
        .filter(restored -> !restored.topic().equals(topic.topic()))
        .toList();
  }

  private String time(Instant moment) {
    return Words.time(moment, report.begunAt());
  }
}
