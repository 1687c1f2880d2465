package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.execute.RecoveryReport;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.history.IncidentReport.Topic;
import dev.kafkarecovery.history.NetResult;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.history.WriteAccess;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.repair.RepairChange;
import dev.kafkarecovery.repair.RepairHistory;
import dev.kafkarecovery.repair.RepairResult;
import dev.kafkarecovery.repair.Rewind;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The incident report for people: in full as Markdown, and by topic for a screen.
 *
 * @param cluster its name or ID
 */
public record ReportText(IncidentReport report, String cluster) {
  private static final String TIMES =
      "Times are UTC, and tell when a change was first seen. Write times are the records' own timestamps.";

  /** Whether the incident is over. */
  public String status() {
    List<Outage> latest = report.latest();
    if (latest.isEmpty()) {
      return "0 partitions were seen offline.";
    }
    long online = latest.stream().filter(one -> one.backOnlineAt().isPresent()).count();
    long offline = latest.stream().filter(one -> one.state() == Outage.State.OFFLINE).count();
    long unverified = latest.stream().filter(one -> one.state() == Outage.State.UNVERIFIED).count();
    return "%s of %s%s %s a leader again%s."
            .formatted(
                Words.number(online),
                Words.count(latest.size(), "partition"),
                report.silence().isPresent() ? " seen offline" : "",
                latest.size() == 1 || online == 1 ? "has" : "have",
                report
                    .recoveredAt()
                    .map(at -> " since " + Words.moment(at) + foundLater())
                    .orElse(""))
        + (offline == 0
            ? ""
            : " %s %s STILL OFFLINE.".formatted(Words.number(offline), Words.are(offline)))
        + (unverified == 0
            ? ""
            : " %s %s unverified."
                .formatted(Words.count(unverified, "election"), Words.are(unverified)));
  }

  /** Nobody was watching when others elected. */
  private String foundLater() {
    return report.latest().stream().anyMatch(one -> one.foreign().isPresent()) ? " or earlier" : "";
  }

  /** What was changed, a sentence for each kind. */
  public static List<String> changes(IncidentReport report) {
    List<String> changes = new ArrayList<>();
    long elected =
        report.latest().stream().filter(outage -> outage.state() == Outage.State.ELECTED).count();
    if (elected > 0) {
      changes.add("Elections: %s done.".formatted(Words.number(elected)));
    }
    changes.addAll(
        RepairText.totals(
            report.repairs().stream()
                .map(RepairHistory.Entry::result)
                .filter(RepairResult::success)
                .toList()));
    return changes;
  }

  private String title() {
    return "Recovery of %s, %s".formatted(cluster, Words.moment(report.begunAt()));
  }

  /** What the sums do not cover. */
  public List<String> limits(NetResult net) {
    List<String> limits = new ArrayList<>();
    new NetText(net).unverified().ifPresent(limits::add);
    internalLoss().ifPresent(limits::add);
    otherCount().ifPresent(limits::add);
    report
        .silence()
        .ifPresent(
            silence ->
                limits.add(
                    silence(silence, report.begunAt())
                        + " Any partition may have been offline then. Only those still offline afterwards were checked for a loss."));
    RepairText.lowered(report).ifPresent(limits::add);
    if (!report.unread().isEmpty()) {
      limits.add("The report is incomplete: see its notes.");
    }
    return limits;
  }

  private Optional<String> internalLoss() {
    NetResult internal = NetResult.of(report.topics(/* internal= */ true));
    if (!internal.anyLoss()) {
      return Optional.empty();
    }
    String amount = "an unknown number of records";
    if (internal.truncated() > 0) {
      amount =
          (internal.upperBound() ? "up to " : "")
              + Words.count(internal.truncated(), "record")
              + (internal.unknown() ? " and perhaps more" : "");
    }
    return Optional.of(
        "Not in this result: Kafka's internal topics, which are never restored, lost %s."
            .formatted(amount));
  }

  /** Why the reviews gave a higher count, if internal topics alone do not explain it. */
  private Optional<String> otherCount() {
    long empty = NetResult.of(report.topics()).empty();
    if (empty == 0) {
      return Optional.empty();
    }
    long counted =
        report.topics().stream()
            .flatMap(TopicText::impacts)
            .mapToLong(impact -> impact.loss().lost().orElse(0))
            .sum();
    return Optional.of(
        "The elections counted %s in all topics; %s of them held no record."
            .formatted(Words.count(counted, "offset"), Words.number(empty)));
  }

  static String silence(IncidentEvent.Silence silence, Instant day) {
    return "No broker answered from %s or earlier until %s."
        .formatted(Words.time(silence.since(), day), Words.time(silence.until(), day));
  }

  /** Empty unless every topic of the incident was seen to accept writes. */
  public Optional<String> writable() {
    return new WriteAccess(report)
        .allWritableAt()
        .map(
            at ->
                "Reads and acks=all writes are possible again since %sZ%s."
                    .formatted(Words.time(at, report.begunAt()), foundLater()));
  }

  /** What became of the records, in a few lines. */
  public List<String> records() {
    return records(report.net());
  }

  private List<String> records(NetResult net) {
    List<String> lines = headline(net);
    new NetText(net).details().forEach(detail -> lines.add("- " + detail));
    return lines;
  }

  private List<String> headline(NetResult net) {
    List<String> lines = new ArrayList<>();
    if (!report.topics(/* internal= */ false).isEmpty()) {
      lines.add(new NetText(net).sentence());
    }
    return lines;
  }

  /** What became of the records, then the state of the partitions. */
  public List<String> result() {
    NetResult net = report.net();
    List<String> lines = records(net);
    lines.addAll(state(net));
    return lines;
  }

  private List<String> state(NetResult net) {
    List<String> lines = new ArrayList<>();
    List<String> state = new ArrayList<>(List.of(status()));
    if (report.recoveredAt().isPresent()) {
      state.add(writable().orElse("acks=all writes were not yet seen to be possible everywhere."));
    }
    state.addAll(limits(net));
    lines.add(String.join(" ", state));
    lines.addAll(QuorumText.report(report.quorum(), report.begunAt()));
    if (net.needsRemoteCopy()) {
      lines.add(
          "To do: copy the remote segments that kafka-salvage segments lists, before Kafka deletes them, and collect them.");
    }
    return lines;
  }

  /**
   * A few lines for each topic, with headings marked as in Markdown.
   *
   * @param remarks follow the result
   */
  public List<String> summary(List<String> remarks) {
    List<String> lines = new ArrayList<>(List.of("# " + title(), ""));
    lines.addAll(result());
    lines.addAll(remarks);
    section(lines, "## Applications", RepairText.facts(report, 2), /* markdown= */ false);
    for (boolean internal : new boolean[] {false, true}) {
      topics(lines, topics(internal), 5, /* markdown= */ false);
    }
    section(lines, "## Notes", notes(), /* markdown= */ false);
    return lines.stream().map(Sanitizer::clean).toList();
  }

  /** For the owners of the report's only topic: its result, and what it rests on. */
  public List<String> forOwners(boolean markdown) {
    List<String> lines =
        new ArrayList<>(List.of("# " + (markdown ? Markdown.escape(title()) : title())));
    topics(lines, report.topics(), Integer.MAX_VALUE, markdown);
    if (!report.unread().isEmpty()) {
      section(
          lines,
          "## Notes",
          report.unread().stream().map(ReportText::notCovered).toList(),
          markdown);
    }
    lines.addAll(List.of("", TIMES));
    return lines.stream().map(Sanitizer::clean).toList();
  }

  public String markdown() {
    List<String> lines = new ArrayList<>(List.of("# " + Markdown.escape(title())));
    NetResult net = report.net();
    headline(net).forEach(paragraph -> lines.addAll(List.of("", Markdown.escape(paragraph))));
    List<String> details = new NetText(net).details();
    if (!details.isEmpty()) {
      lines.add("");
      details.forEach(detail -> lines.add("- " + Markdown.escape(detail)));
    }
    state(net).forEach(paragraph -> lines.addAll(List.of("", Markdown.escape(paragraph))));
    lines.addAll(List.of("", TIMES));
    section(lines, "## Applications", RepairText.facts(report, 20), /* markdown= */ true);
    List<Topic> topics =
        Stream.concat(topics(/* internal= */ false).stream(), topics(/* internal= */ true).stream())
            .toList();
    topics(lines, topics, Integer.MAX_VALUE, /* markdown= */ true);
    section(lines, "## Notes", notes(), /* markdown= */ true);
    lines.addAll(List.of("", "## Details"));
    for (Topic topic : topics) {
      lines.addAll(List.of("", "### " + Markdown.escape(topic.topic()), ""));
      lines.addAll(new TopicText(report).details(topic));
    }
    if (!report.repairs().isEmpty()) {
      lines.addAll(List.of("", "### Repairs", ""));
      lines.addAll(RepairText.table(report).markdown());
    }
    return String.join("\n", lines) + "\n";
  }

  private static void section(
      List<String> lines, String heading, List<String> facts, boolean markdown) {
    lines.addAll(markdown ? List.of("", heading, "") : List.of("", heading));
    facts.forEach(fact -> lines.add("- " + (markdown ? Markdown.escape(fact) : fact)));
  }

  private void topics(List<String> lines, List<Topic> topics, int named, boolean markdown) {
    Map<String, Set<String>> rewound = Rewind.groupsByTopic(report.repairs());
    WriteAccess writes = new WriteAccess(report);
    Map<String, List<RepairChange.Move>> lowered = report.lowered();
    for (Topic topic : topics) {
      List<String> facts =
          new TopicText(report)
              .facts(topic, writes, rewound, lowered.getOrDefault(topic.topic(), List.of()), named);
      section(
          lines,
          "## " + (markdown ? Markdown.escape(topic.topic()) : topic.topic()),
          facts,
          markdown);
    }
  }

  /** Topics with a failed election first, then those with a loss. */
  private List<Topic> topics(boolean internal) {
    return report.topics(internal).stream()
        .sorted(
            Comparator.comparing(
                    (Topic topic) -> topic.latest().stream().noneMatch(TopicText::failed))
                .thenComparing(
                    topic -> TopicText.impacts(topic).allMatch(impact -> impact.loss().none())))
        .toList();
  }

  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    // Releases before 0.4.0 journalled a declaration only in the loss that it caused.
    Set<Integer> lost =
        new TreeSet<>(
            DataLoss.sum(
                    report.topics().stream().flatMap(TopicText::impacts).map(Impact::loss).toList())
                .gone());
    report.declaredLost().forEach(one -> lost.add(one.broker()));
    Set<Integer> holding = new TreeSet<>(lost);
    report.declaredLost().stream()
        .filter(one -> !one.holds())
        .forEach(one -> holding.remove(one.broker()));
    if (!lost.isEmpty()) {
      notes.add(
          "Declared lost: %s.%s"
              .formatted(
                  Words.brokers(lost),
                  holding.isEmpty() ? "" : " For later runs: " + MemoryText.lostOption(holding)));
    }
    report.brokers().stream()
        .collect(
            Collectors.groupingBy(
                Uptimes.Change::broker,
                TreeMap::new,
                Collectors.mapping(
                    change ->
                        (change.serving() ? "serving at " : "down at ")
                            + Words.time(change.at(), report.begunAt()),
                    Collectors.toList())))
        .forEach(
            (broker, changes) ->
                notes.add("Broker %d was seen %s.".formatted(broker, Words.few(changes, 10))));
    report
        .notes()
        .forEach(
            note ->
                notes.add(
                    (note.kind() == RecoveryReport.Note.Kind.DISMISSED ? "" : "During a run: ")
                        + ResultText.note(note)));
    ForeignText.searched(report.searched(), report.begunAt()).ifPresent(notes::add);
    report.orders().forEach(order -> notes.add(ResultText.order(order)));
    report.topics().stream()
        .flatMap(topic -> topic.saved().stream())
        .map(IncidentEvent.Saved::directory)
        .distinct()
        .forEach(
            directory ->
                notes.add(
                    "To see the saved records: "
                        + Program.SALVAGE.command("list " + Words.path(Path.of(directory)))));
    report.unread().forEach(what -> notes.add(notCovered(what)));
    report.journals().forEach(journal -> notes.add("Journal: " + Words.place(Path.of(journal))));
    return notes;
  }

  private static String notCovered(String what) {
    return "Not covered by this report: " + what;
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
