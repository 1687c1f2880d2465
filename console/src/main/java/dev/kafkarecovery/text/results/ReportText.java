package dev.kafkarecovery.text.results;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.IncidentReport.Topic;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.SalvageBalance;
import dev.kafkarecovery.journal.WriteAccess;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.journal.repairs.Rewind;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.RecoveryReport;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.Markdown;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.QuorumText;
import dev.kafkarecovery.text.partitions.BalanceText;
import dev.kafkarecovery.text.partitions.ExternalElectionText;
import dev.kafkarecovery.text.partitions.JournalText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The incident report for people: the sum, what is left to do, each topic, and the notes.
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
      RecordTotals net = report.net();
      boolean onlyDisks =
          net.unknowns().stream()
              .anyMatch(loss -> loss.cause() == UnknownLoss.Cause.LEADER_NOT_ASKED);
      return onlyDisks
          ? "Only disks were compared so far, and %s saved."
              .formatted(Words.count(net.count(RecordTotals.Term.NOT_LOST), "differing record"))
          : "0 partitions were seen offline.";
    }
    long online = latest.stream().filter(outage -> outage.backOnlineAt().isPresent()).count();
    long offline = latest.stream().filter(outage -> outage.state() == Outage.State.OFFLINE).count();
    long unverified =
        latest.stream().filter(outage -> outage.state() == Outage.State.UNVERIFIED).count();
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
    return report.latest().stream().anyMatch(outage -> outage.external().isPresent())
        ? " or earlier"
        : "";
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
  private List<String> limits(RecordTotals net) {
    return limits(net, UnknownLossText.of(RecordTotals.of(report.topics())));
  }

  private List<String> limits(RecordTotals net, List<String> unknowns) {
    List<String> limits = new ArrayList<>(unknowns);
    suspected().ifPresent(limits::add);
    TopicText.abortMarkers(report.topics()).ifPresent(limits::add);
    recreated().ifPresent(limits::add);
    internalLoss().ifPresent(limits::add);
    new RecordTotalsText(net).unverified().ifPresent(limits::add);
    silence().ifPresent(limits::add);
    if (!report.unread().isEmpty()) {
      limits.add("The report is incomplete: see its notes.");
    }
    return limits;
  }

  /** What the sums do not cover, without the causes of unknown losses. */
  public List<String> briefLimits(RecordTotals net) {
    return limits(net, UnknownLossText.brief(RecordTotals.of(report.topics())).stream().toList());
  }

  private Optional<String> suspected() {
    List<TopicPartition> ids =
        report.topics().stream().flatMap(topic -> topic.suspected().stream()).toList();
    return ids.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "What was read does not rule out an unclean election by somebody else in %s. After one, consumers can skip records."
                .formatted(Words.partitions(ids)));
  }

  private Optional<String> recreated() {
    Set<String> names = new LinkedHashSet<>();
    for (Topic topic : report.topics()) {
      Set<Integer> withUnsaved =
          topic.balances().stream()
              .filter(balance -> !balance.gone().isEmpty())
              .map(SalvageBalance::partition)
              .collect(Collectors.toSet());
      for (Outage outage : topic.outages()) {
        if (outage.state() == Outage.State.RECREATED_EMPTY
            && withUnsaved.contains(outage.partition())) {
          names.add(new TopicPartition(topic.topic(), outage.partition()).toString());
        }
      }
    }
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "Recreated empty, so ALL their unsaved records are lost: %s."
                .formatted(Words.few(names, 3)));
  }

  private Optional<String> silence() {
    return report
        .silence()
        .map(silence ->
            "No broker answered from %s or earlier until %s. %s"
                .formatted(
                    Words.time(silence.since(), report.begunAt()),
                    Words.time(silence.until(), report.begunAt()),
                    silence.disksCompared().isPresent()
                        ? "The stopped brokers' disks were compared meanwhile."
                        : "Only the partitions still offline afterwards were checked for a loss."));
  }

  private Optional<String> internalLoss() {
    RecordTotals internal = RecordTotals.of(report.topics(/* internal= */ true));
    if (!internal.anyLoss()) {
      return Optional.empty();
    }
    String upTo = internal.upperBound() ? "up to " : "";
    long lost = internal.truncated() - internal.abandoned();
    List<String> sentences = new ArrayList<>();
    if (lost > 0) {
      sentences.add(
          "Kafka's internal topics lost %s for good%s."
              .formatted(
                  upTo + Words.count(lost, "record"),
                  internal.unknown() ? ", and perhaps more" : ""));
    } else if (internal.unknown()) {
      sentences.add("Kafka's internal topics may have lost records for good.");
    }
    if (internal.abandoned() > 0) {
      sentences.add(
          "Replicas of internal topics had %s, which their last leaders already lacked."
              .formatted(upTo + Words.count(internal.abandoned(), "abandoned record")));
    }
    return Optional.of(String.join(" ", sentences));
  }

  /** Empty unless every topic of the incident was seen to accept writes. */
  private Optional<String> writable() {
    return new WriteAccess(report)
        .allWritableAt()
        .map(at ->
            "Writes with acks=all were possible again by %sZ%s."
                .formatted(Words.time(at, report.begunAt()), foundLater()));
  }

  /** What became of the records, in a few lines. */
  private List<String> records() {
    RecordTotalsText sum = new RecordTotalsText(report.net());
    List<String> lines = new ArrayList<>();
    if (!report.topics(/* internal= */ false).isEmpty()) {
      lines.add(sum.sentence());
    }
    sum.details().forEach(detail -> lines.add("- " + detail));
    return lines;
  }

  /** What became of the records, and what that sum does not cover. */
  public List<String> recordsAndLimits() {
    List<String> lines = records();
    lines.addAll(limits(report.net()));
    return lines;
  }

  /** What became of the records, the state of the partitions, and what no check asks for. */
  public List<String> result() {
    List<String> lines = records();
    lines.addAll(state(report.net()));
    reminders(report.net()).forEach(reminder -> lines.add("To do: " + reminder));
    return lines;
  }

  private List<String> state(RecordTotals net) {
    List<String> state = new ArrayList<>(limits(net));
    state.add(status());
    if (report.recoveredAt().isPresent()) {
      state.add(writable().orElse("acks=all writes were not yet seen to be possible everywhere."));
    }
    List<String> lines = new ArrayList<>(List.of(String.join(" ", state)));
    lines.addAll(QuorumText.report(report.quorum(), report.begunAt()));
    return lines;
  }

  /** What is left to do, and is no finding of a check. */
  public List<String> reminders(RecordTotals net) {
    List<String> reminders = new ArrayList<>();
    if (net.needsRemoteCopy()) {
      List<String> topics =
          report.topics().stream()
              .filter(topic -> topic.totals().needsRemoteCopy())
              .map(Topic::topic)
              .toList();
      reminders.add(
          "copy the remote segments of %s that kafka-recovery save segments lists, before Kafka deletes them, and save them."
              .formatted(Words.few(topics)));
    }
    RepairText.lowered(report).ifPresent(reminders::add);
    return reminders;
  }

  /**
   * A few lines for each topic, with headings marked as in Markdown.
   *
   * @param remarks follow the result
   */
  public List<String> summary(List<String> remarks) {
    return whole(remarks, 5, /* markdown= */ false).stream().map(Sanitizer::clean).toList();
  }

  /** The whole report, with its tables. */
  public String markdown() {
    List<String> lines = whole(List.of(), Integer.MAX_VALUE, /* markdown= */ true);
    lines.addAll(details());
    return String.join("\n", lines) + "\n";
  }

  /** The tables of each partition and each repair, in Markdown. */
  private List<String> details() {
    List<String> lines = new ArrayList<>(List.of("", "## Details"));
    for (boolean internal : new boolean[] {false, true}) {
      for (Topic topic : topics(internal)) {
        List<String> details = new TopicDetails(report).lines(topic);
        if (!details.isEmpty()) {
          lines.addAll(List.of("", "### " + Markdown.escape(topic.topic()), ""));
          lines.addAll(details);
        }
      }
    }
    if (!report.repairs().isEmpty()) {
      lines.addAll(List.of("", "### Repairs", ""));
      lines.addAll(RepairText.table(report).markdown());
    }
    return lines;
  }

  private List<String> whole(List<String> remarks, int named, boolean markdown) {
    List<String> lines = new ArrayList<>(List.of("# " + escaped(title(), markdown)));
    RecordTotals net = report.net();
    RecordTotalsText sum = new RecordTotalsText(net);
    if (!report.topics(/* internal= */ false).isEmpty()) {
      lines.addAll(List.of("", escaped(sum.sentence(), markdown)));
    }
    list(lines, sum.details(), markdown);
    state(net).forEach(paragraph -> lines.addAll(List.of("", escaped(paragraph, markdown))));
    lines.addAll(remarks);
    List<String> left = RepairText.facts(report, Math.min(named, 20));
    reminders(net).forEach(reminder -> left.add(Words.capital(reminder)));
    report
        .topics()
        .forEach(topic ->
            BalanceText.open(topic.balances(), named)
                .forEach(work -> left.add(topic.topic() + ": " + work)));
    long doubtful =
        RecordStatus.OPTIONAL.stream()
            .mapToLong(status -> net.salvaged().getOrDefault(status, 0L))
            .sum();
    if (doubtful > 0) {
      left.add(
          "Review %s left out: a restore's review shows which ones producers have resent. Decide on the others with their owners."
              .formatted(Words.count(doubtful, "doubtful record")));
    }
    section(lines, "## Left to do", left, markdown);
    topics(lines, topics(/* internal= */ false), named, markdown);
    topics(lines, topics(/* internal= */ true), named, markdown);
    section(lines, "## For all owners", OwnerText.advice(net), markdown);
    section(lines, "## Repairs", repairs(named), markdown);
    section(lines, "## Notes", notes(markdown), markdown);
    return lines;
  }

  /** Returns the totals, and the rewinds in topics that have no section of their own. */
  private List<String> repairs(int named) {
    List<String> lines =
        new ArrayList<>(
            RepairText.totals(report.repairs().stream().map(RepairHistory.Entry::result).toList()));
    Map<String, Set<String>> rewound = new TreeMap<>(Rewind.groupsByTopic(report.repairs()));
    report.topics().forEach(topic -> rewound.remove(topic.topic()));
    rewound.forEach((topic, groups) ->
        lines.add("Also rewound in %s: %s.".formatted(topic, Words.few(groups, named))));
    return lines;
  }

  /** For the owners of the report's only topic: its result, and what it rests on. */
  public List<String> forOwners(boolean markdown) {
    List<String> lines = new ArrayList<>(List.of("# " + escaped(title(), markdown)));
    topics(lines, report.topics(), Integer.MAX_VALUE, markdown);
    List<String> advice = new ArrayList<>(new RecordTotalsText(report.net()).details());
    advice.addAll(UnknownLossText.of(report.net()));
    suspected().ifPresent(advice::add);
    advice.addAll(OwnerText.advice(report.net()));
    section(lines, "## For the owners", advice, markdown);
    List<String> notes = new ArrayList<>(List.of(TIMES));
    silence().ifPresent(notes::add);
    report.lowered().values().forEach(moves -> notes.add(TopicText.lowered(moves)));
    report.unread().forEach(what -> notes.add(notCovered(what)));
    section(lines, "## Notes", notes, markdown);
    return lines.stream().map(Sanitizer::clean).toList();
  }

  private static String escaped(String text, boolean markdown) {
    return markdown ? Markdown.escape(text) : text;
  }

  private static void list(List<String> lines, List<String> facts, boolean markdown) {
    if (markdown && !facts.isEmpty()) {
      lines.add("");
    }
    facts.forEach(fact -> lines.add("- " + escaped(fact, markdown)));
  }

  private static void section(
      List<String> lines, String heading, List<String> facts, boolean markdown) {
    if (!facts.isEmpty()) {
      lines.addAll(List.of("", heading));
      list(lines, facts, markdown);
    }
  }

  private void topics(List<String> lines, List<Topic> topics, int named, boolean markdown) {
    Map<String, Set<String>> rewound = Rewind.groupsByTopic(report.repairs());
    WriteAccess writes = new WriteAccess(report);

    for (Topic topic : topics) {
      List<String> facts = new TopicText(report).facts(topic, writes, rewound, named);
      section(lines, "## " + escaped(topic.topic(), markdown), facts, markdown);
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

  private List<String> notes(boolean withTables) {
    List<String> notes = new ArrayList<>(List.of(TIMES));
    notes.add(
        "A count with \"up to\" is of offsets, some of which may hold no record."
            + (withTables
                ? ""
                : " kafka-recovery report --output markdown adds tables of each partition and each repair."));
    // Releases before 0.4.0 journalled a declaration only in the loss that it caused.
    Set<Integer> lost =
        new TreeSet<>(
            DataLoss.sum(
                    report.topics().stream().flatMap(TopicText::impacts).map(Impact::loss).toList())
                .gone());
    report.declaredLost().forEach(declared -> lost.add(declared.broker()));
    Set<Integer> holding = new TreeSet<>(lost);
    report.declaredLost().stream()
        .filter(declared -> !declared.holds())
        .forEach(declared -> holding.remove(declared.broker()));
    if (!lost.isEmpty()) {
      notes.add(
          "Declared lost: %s.%s"
              .formatted(
                  Words.brokers(lost),
                  holding.isEmpty()
                      ? ""
                      : " Keep a volume until a save says that it can be released, which may need --verify-leaders. For later elections: "
                          + JournalText.lostOption(holding)));
    }
    Map<Integer, List<String>> seen = new TreeMap<>();
    for (Uptimes.Change change : report.brokers()) {
      String state = change.serving() ? "serving at " : "not serving at ";
      seen.computeIfAbsent(change.broker(), any -> new ArrayList<>())
          .add(state + Words.time(change.at(), report.begunAt()));
    }
    seen.forEach((broker, changes) ->
        notes.add("Broker %d was seen %s.".formatted(broker, Words.few(changes, 10))));
    for (RecoveryReport.Note note : report.notes()) {
      boolean dismissed = note.kind() == RecoveryReport.Note.Kind.DISMISSED;
      notes.add((dismissed ? "" : "During a run: ") + ResultText.note(note));
    }
    ExternalElectionText.searched(report.searched(), report.begunAt()).ifPresent(notes::add);
    report.orders().forEach(order -> notes.add("When a run ended: " + ResultText.order(order)));
    report.topics().stream()
        .flatMap(topic -> topic.saved().stream())
        .map(IncidentEvent.Saved::directory)
        .distinct()
        .forEach(directory ->
            notes.add(
                "To see the saved records: "
                    + Verb.SAVED_LIST.command(Words.path(Path.of(directory)))));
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
