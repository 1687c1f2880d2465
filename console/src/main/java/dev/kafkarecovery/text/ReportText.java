package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.history.IncidentReport.Topic;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.text.TextTable.Align;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The incident report for people: in full as Markdown, and by topic for a screen.
 *
 * @param cluster its name or ID
 */
public record ReportText(IncidentReport report, String cluster) {
  /** Whether the incident is over. */
  public String status() {
    List<Outage> latest = report.latest();
    if (latest.isEmpty()) {
      return "0 partitions were seen offline.";
    }
    long online = latest.stream().filter(one -> one.backOnlineAt().isPresent()).count();
    long offline = latest.stream().filter(one -> one.state() == Outage.State.OFFLINE).count();
    long unverified = latest.stream().filter(one -> one.state() == Outage.State.UNVERIFIED).count();
    return "%s of %s %s back online%s."
            .formatted(
                Words.number(online),
                Words.count(latest.size(), "partition"),
                Words.are(latest.size() == 1 ? 1 : online),
                report.recoveredAt().map(at -> " since " + Words.moment(at)).orElse(""))
        + (offline == 0
            ? ""
            : " %s %s STILL OFFLINE.".formatted(Words.number(offline), Words.are(offline)))
        + (unverified == 0
            ? ""
            : " %s %s unverified."
                .formatted(Words.count(unverified, "election"), Words.are(unverified)));
  }

  private String title() {
    return "Recovery of %s, %s".formatted(cluster, Words.moment(report.begunAt()));
  }

  /** A few lines for each topic, with headings marked as in Markdown. */
  public List<String> summary() {
    List<String> lines =
        new ArrayList<>(List.of("# " + title(), "", "By the journals, " + status()));
    lines.addAll(List.of("", "## Applications"));
    RepairText.facts(report, 2).forEach(fact -> lines.add("- " + fact));
    Map<String, Set<String>> rewound = Rewind.groupsByTopic(report.repairs());
    for (Topic topic : topics()) {
      lines.addAll(List.of("", "## " + topic.topic()));
      facts(topic, rewound, 5).forEach(fact -> lines.add("- " + fact));
    }
    lines.addAll(List.of("", "## Notes"));
    notes().forEach(note -> lines.add("- " + note));
    return lines.stream().map(Sanitizer::clean).toList();
  }

  public String markdown() {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "# " + Markdown.escape(title()),
                "",
                status(),
                "",
                "Times are UTC. Write times are the records' own timestamps."));
    lines.addAll(List.of("", "## Applications", ""));
    RepairText.facts(report, 20).forEach(fact -> lines.add("- " + Markdown.escape(fact)));
    Map<String, Set<String>> rewound = Rewind.groupsByTopic(report.repairs());
    for (Topic topic : topics()) {
      lines.addAll(List.of("", "## " + Markdown.escape(topic.topic()), ""));
      facts(topic, rewound, Integer.MAX_VALUE)
          .forEach(fact -> lines.add("- " + Markdown.escape(fact)));
      if (!topic.outages().isEmpty()) {
        lines.add("");
        lines.addAll(outages(topic).markdown());
      }
      if (!topic.saved().isEmpty() || !copies(topic).isEmpty()) {
        lines.add("");
        lines.addAll(salvage(topic).markdown());
      }
      if (topic.balances().stream().anyMatch(one -> !one.fates().isEmpty())) {
        lines.add("");
        lines.addAll(BalanceText.ranges(topic.balances()).markdown());
      }
    }
    if (!report.repairs().isEmpty()) {
      lines.addAll(List.of("", "## Repairs", ""));
      lines.addAll(RepairText.table(report).markdown());
    }
    lines.addAll(List.of("", "## Notes", ""));
    notes().forEach(note -> lines.add("- " + Markdown.escape(note)));
    return String.join("\n", lines) + "\n";
  }

  /** Topics with a failed election first, then those with a loss. */
  private List<Topic> topics() {
    return report.topics().stream()
        .sorted(
            Comparator.comparing(
                    (Topic topic) -> topic.latest().stream().noneMatch(ReportText::failed))
                .thenComparing(topic -> impacts(topic).allMatch(impact -> impact.loss().none())))
        .toList();
  }

  private static boolean failed(Outage outage) {
    return outage.result().filter(code -> !code.outcome().success()).isPresent();
  }

  private static Stream<Impact> impacts(Topic topic) {
    return topic.outages().stream().flatMap(outage -> outage.impact().stream());
  }

  private List<String> facts(Topic topic, Map<String, Set<String>> rewound, int named) {
    List<String> facts = new ArrayList<>();
    topic.outages().stream()
        .map(Outage::offlineSince)
        .min(Comparator.naturalOrder())
        .ifPresent(
            since ->
                facts.add(
                    "%s seen offline at %s; %s."
                        .formatted(
                            Words.count(topic.latest().size(), "partition"),
                            time(since),
                            IncidentReport.ended(topic.latest())
                                .map(at -> "back online at " + time(at))
                                .orElse(
                                    Words.number(
                                            topic.latest().stream()
                                                .filter(one -> one.backOnlineAt().isEmpty())
                                                .count())
                                        + " not back online"))));
    byPartitions(
        topic,
        named,
        outage ->
            Optional.of(outage).filter(ReportText::failed).map(one -> outcome(topic, one) + "."),
        facts);
    byPartitions(
        topic,
        named,
        outage ->
            Optional.of(outage)
                .filter(one -> one.state() == Outage.State.RECREATED_EMPTY)
                .map(one -> "recreated empty."),
        facts);
    loss(topic, facts);
    clients(topic, named, facts);
    Optional.ofNullable(rewound.get(topic.topic()))
        .ifPresent(
            groups ->
                facts.add(
                    "Groups rewound afterwards: %s."
                        .formatted(Words.few(List.copyOf(groups), named))));
    facts.addAll(BalanceText.facts(topic.balances(), named));
    foundLater(topic, facts);
    byPartitions(
        topic,
        named,
        outage ->
            outage
                .choice()
                .filter(choice -> choice.overrides().isPresent() || !choice.note().isEmpty())
                .map(ImpactText::choice),
        facts);
    return facts;
  }

  /** Says each thing once, with the partitions that it holds for. */
  private static void byPartitions(
      Topic topic, int named, Function<Outage, Optional<String>> remark, List<String> facts) {
    Map<String, List<String>> partitions = new LinkedHashMap<>();
    topic
        .outages()
        .forEach(
            outage ->
                remark
                    .apply(outage)
                    .ifPresent(
                        text ->
                            partitions
                                .computeIfAbsent(text, any -> new ArrayList<>())
                                .add("" + outage.partition())));
    partitions.forEach(
        (text, numbers) ->
            facts.add(
                "%s %s: %s"
                    .formatted(
                        numbers.size() == 1 ? "Partition" : "Partitions",
                        Words.few(numbers, named),
                        text)));
  }

  private void loss(Topic topic, List<String> facts) {
    List<Impact> all = impacts(topic).toList();
    if (all.isEmpty()) {
      return;
    }
    List<Impact> lossy = all.stream().filter(impact -> !impact.loss().none()).toList();
    DataLoss counted =
        DataLoss.sum(
            all.stream().map(Impact::loss).filter(loss -> loss.lost().isPresent()).toList());
    boolean uncounted = all.stream().anyMatch(impact -> impact.loss().lost().isEmpty());
    String amount =
        !uncounted
            ? DecisionText.loss(counted)
            : counted.none()
                ? "unknown"
                : DecisionText.loss(counted) + ", and more that could not be counted";
    String after =
        lossy.stream().allMatch(impact -> impact.writesAfter().isPresent())
            ? lossy.stream()
                .flatMap(impact -> impact.writesAfter().stream())
                .min(Comparator.naturalOrder())
                .map(at -> ", written after " + time(at))
                .orElse("")
            : "";
    long proven = lossy.stream().mapToLong(impact -> impact.atLeast().orElse(0)).sum();
    facts.add(
        "Lost%s: %s%s.%s"
            .formatted(
                IncidentReport.ended(topic.latest()).isEmpty() ? " so far" : "",
                amount,
                after,
                proven == 0
                    ? ""
                    : " Committed offsets prove at least %s."
                        .formatted(Words.count(proven, "offset"))));
    long atRisk = all.stream().mapToLong(impact -> impact.atRisk().orElse(0)).sum();
    if (atRisk > 0) {
      facts.add(
          "Not verified: %s that the new leaders have only in tiered storage. Kafka may have deleted some of them too."
              .formatted(Words.count(atRisk, "offset")));
    }
    ImpactText.revived(counted).ifPresent(facts::add);
    if (counted.abandoned() > 0) {
      facts.add(
          "Also truncated: %s that an earlier election had dropped."
              .formatted(DecisionText.records(counted, counted.abandoned(), "abandoned record")));
    }
  }

  /** What a disk that was unread at the election turned out to hold. */
  private static void foundLater(Topic topic, List<String> facts) {
    Map<Integer, List<Integer>> unread = new HashMap<>();
    topic
        .latest()
        .forEach(
            outage ->
                outage
                    .impact()
                    .ifPresent(
                        impact -> unread.put(outage.partition(), impact.loss().unreadBrokers())));
    topic.saved().stream()
        .map(IncidentEvent.Saved::span)
        .distinct()
        .filter(
            span ->
                unread
                    .getOrDefault(span.partition().partition(), List.of())
                    .contains(span.broker()))
        .collect(
            Collectors.groupingBy(
                RecordSpan::broker, TreeMap::new, Collectors.summingLong(RecordSpan::records)))
        .forEach(
            (broker, records) ->
                facts.add(
                    "Broker %d was not read at the election, but %s that it would truncate %s saved."
                        .formatted(broker, Words.count(records, "record"), Words.are(records))));
  }

  private static void clients(Topic topic, int named, List<String> facts) {
    Map<String, Long> groups = new TreeMap<>();
    impacts(topic)
        .forEach(
            impact ->
                impact
                    .groups()
                    .forEach((group, offsets) -> groups.merge(group, offsets, Long::sum)));
    boolean known = impacts(topic).allMatch(Impact::clientsKnown);
    if (impacts(topic).anyMatch(impact -> !impact.loss().none())) {
      facts.add(
          "Consumer groups past the truncation offset at the election: %s."
              .formatted(
                  groups.isEmpty()
                      ? (known ? "none" : "unknown")
                      : Words.few(ImpactText.groups(groups), named)
                          + (known ? "" : "; others could not be checked")));
    }
    byPartitions(
        topic,
        named,
        outage ->
            outage
                .impact()
                .filter(impact -> impact.openTransactions() > 0)
                .map(
                    any -> "open transactions at the election may block read_committed consumers."),
        facts);
  }

  private TextTable outages(Topic topic) {
    TextTable table = new TextTable().column("partition", Align.RIGHT);
    Stream.of("seen offline", "back online", "outcome", "lost", "lost offsets", "written")
        .forEach(title -> table.column(title, Align.LEFT));
    for (Outage outage : topic.outages()) {
      Optional<Impact> impact = outage.impact();
      table.row(
          "" + outage.partition(),
          time(outage.offlineSince()),
          outage.backOnlineAt().map(this::time).orElse("-"),
          outcome(topic, outage),
          impact.map(ImpactText::amount).orElse("-"),
          impact.map(ImpactText::offsets).orElse("-"),
          impact.map(one -> ImpactText.written(one, report.begunAt())).orElse("-"));
    }
    return table;
  }

  private static String outcome(Topic topic, Outage outage) {
    String leader =
        outage.leader().isPresent() ? "broker " + outage.leader().getAsInt() : "another broker";
    int designated = outage.choice().map(Outage.Choice::leader).orElse(-1);
    return switch (outage.state()) {
      case ELECTED ->
          leader
              + " elected"
              + (failed(outage) && outage.leader().orElse(-1) != designated
                  ? " instead of broker " + designated
                  : "");
      case RECREATED_EMPTY -> "recreated empty on " + leader;
      case RETURNED ->
          leader
              + " became leader without an election by this tool"
              + (failed(outage) ? ", and may lack records" : "");
      case DELETED -> "topic deleted, or no longer visible";
      case UNVERIFIED -> "election sent, leader not verified";
      case OFFLINE ->
          outage
              .result()
              .map(
                  code ->
                      "still offline, "
                          + (designated < 0
                                  || code == ResultCode.LOSS_GREW
                                  || code == ResultCode.IN_SYNC_ONLINE
                              ? "election skipped (" + code + ")"
                              : ResultText.clause(
                                  ElectionResult.unsent(
                                      new PlannedElection(
                                          new TopicPartition(topic.topic(), outage.partition()),
                                          designated,
                                          Optional.empty(),
                                          ""),
                                      code,
                                      Optional.empty(),
                                      outage.detail()))))
              .orElse("still offline");
    };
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
    topic.saved().forEach(one -> row.accept(one.span(), "saved in " + one.directory()));
    copies(topic).forEach(one -> row.accept(one.span(), "restored to " + one.topic()));
    return table;
  }

  private static List<IncidentEvent.Restored> copies(Topic topic) {
    return topic.restored().stream().filter(one -> !one.topic().equals(topic.topic())).toList();
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    List<Integer> lost =
        DataLoss.sum(
                report.topics().stream().flatMap(ReportText::impacts).map(Impact::loss).toList())
            .gone();
    if (!lost.isEmpty()) {
      notes.add(
          "Declared lost: %s. For later runs: --lost-brokers %s"
              .formatted(
                  Words.brokers(lost),
                  lost.stream().map(String::valueOf).collect(Collectors.joining(","))));
    }
    report.notes().forEach(note -> notes.add("During a run: " + ResultText.note(note)));
    report.orders().forEach(order -> notes.add(ResultText.order(order)));
    report.topics().stream()
        .flatMap(topic -> topic.saved().stream())
        .map(IncidentEvent.Saved::directory)
        .distinct()
        .forEach(
            directory ->
                notes.add(
                    "To see the saved records: bin/kafka-salvage list "
                        + Words.path(Path.of(directory))));
    report.unread().forEach(what -> notes.add("Not covered by this report: " + what));
    report.journals().forEach(journal -> notes.add("Journal: " + Words.place(Path.of(journal))));
    return notes;
  }

  private String time(Instant moment) {
    return Words.time(moment, report.begunAt());
  }

  public static String notWritten(Exception cause) {
    return "The incident report was not written: " + cause.getMessage();
  }

  public static String notRecorded(Exception cause) {
    return "Missing from the incident report: " + cause.getMessage();
  }

  public static String location(Path file) {
    return "Full report: " + Words.place(file);
  }
}
