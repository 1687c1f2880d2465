package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.Unread;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.IncidentReport.Topic;
import dev.kafkarecovery.journal.NetResult;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.WriteAccess;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.salvage.RecordSpan;
import dev.kafkarecovery.text.TextTable.Align;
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
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The incident report's part on each topic. */
record TopicText(IncidentReport report) {
  /** The findings beside which a check may have missed a commit. */
  private static final Set<String> HIDING_COMMITS =
      Set.of(
          ReplicaCheck.OFFLINE.code(),
          ReplicaCheck.INTERNAL_BELOW_MIN_ISR.code(),
          BrokerCheck.COORDINATOR_UNAVAILABLE.code(),
          GroupCheck.UNCHECKED.code(),
          Unread.UNKNOWN.code());

  /** What its owners need, with the net result first. */
  List<String> facts(Topic topic, WriteAccess writes, Map<String, Set<String>> rewound, int named) {
    NetResult net = report.net(topic);
    NetText sums = new NetText(net);
    OwnerText owners = new OwnerText(topic, net, report.begunAt());
    List<String> facts = new ArrayList<>(List.of(sums.sentence()));

    if (net.restored() > 0) {
      facts.add("Those put back have new offsets, so consumers may get them late or twice.");
    }
    owners.missingOffsets(named).ifPresent(facts::add);
    facts.addAll(owners.outage(writes.of(topic), named));

    byPartitions(
        topic,
        named,
        outage ->
            outage
                .external()
                .map(
                    election ->
                        (election.elected().isPresent()
                                ? "unclean election by somebody else: "
                                : "its leader lacks committed records: ")
                            + ExternalElectionText.election(election, report.begunAt())
                            + "."),
        facts);
    byPartitions(
        topic,
        named,
        outage ->
            Optional.of(outage)
                .filter(one -> failed(one) && one.external().isEmpty())
                .map(one -> outcome(topic.topic(), one) + "."),
        facts);
    byPartitions(
        topic,
        named,
        outage ->
            Optional.of(outage)
                .filter(one -> one.state() == Outage.State.RECREATED_EMPTY)
                .map(
                    one ->
                        "recreated empty."
                            + (topic.topic().equals(ClusterHealth.OFFSETS)
                                ? " " + ExternalElectionText.COMMITS_DESTROYED
                                : "")),
        facts);
    otherEffects(topic, net, facts);
    clients(topic, rewound.getOrDefault(topic.topic(), Set.of()), named, facts);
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

  /** The totals and tables behind a topic's facts, in Markdown. */
  List<String> details(Topic topic) {
    List<String> lines = new ArrayList<>();
    List<String> counts = new ArrayList<>();
    otherCounts(topic, counts);
    foundLater(topic, counts);
    counts.addAll(BalanceText.untracked(topic.balances()));

    counts.forEach(fact -> lines.add("- " + Markdown.escape(fact)));
    BiConsumer<Boolean, Supplier<TextTable>> table =
        (wanted, made) -> {
          if (wanted) {
            if (!lines.isEmpty()) {
              lines.add("");
            }
            lines.addAll(made.get().markdown());
          }
        };
    table.accept(!topic.outages().isEmpty(), () -> outages(topic));
    table.accept(!topic.saved().isEmpty() || !copies(topic).isEmpty(), () -> salvage(topic));
    table.accept(
        topic.balances().stream()
            .anyMatch(balance -> !balance.statuses().isEmpty() || !balance.remote().isEmpty()),
        () -> BalanceText.ranges(topic.balances()));
    return lines;
  }

  static boolean failed(Outage outage) {
    return outage.result().filter(code -> !code.outcome().success()).isPresent();
  }

  static Stream<Impact> impacts(Topic topic) {
    return topic.outages().stream().flatMap(outage -> outage.impact().stream());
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

  /** The counts that are not part of the net result, and why they differ from it. */
  private static void otherCounts(Topic topic, List<String> facts) {
    NetResult net = NetResult.of(List.of(topic));
    List<DataLoss> losses = impacts(topic).map(Impact::loss).toList();
    DataLoss counted = counted(topic);
    if (losses.stream().anyMatch(loss -> !loss.none())) {
      String amount = LossText.loss(counted);
      if (losses.stream().anyMatch(loss -> loss.lost().isEmpty())) {
        amount = counted.none() ? "unknown" : amount + ", and more that could not be counted";
      }
      facts.add(
          "Counted when the leaders were elected, before any restore: %s.%s"
              .formatted(amount, new NetText(net).gap().map(gap -> " " + gap).orElse("")));
    }
    if (net.others() > 0) {
      facts.add(
          "Also saved, but not lost: %s (duplicate or still in the log)."
              .formatted(Words.number(net.others())));
    }
  }

  private static DataLoss counted(Topic topic) {
    return DataLoss.sum(
        impacts(topic).map(Impact::loss).filter(loss -> loss.lost().isPresent()).toList());
  }

  private static void otherEffects(Topic topic, NetResult net, List<String> facts) {
    List<Impact> all = impacts(topic).toList();
    DataLoss counted = counted(topic);
    long proven = all.stream().mapToLong(impact -> impact.atLeast().orElse(0)).sum();
    if (proven > 0 && net.unknown()) {
      facts.add(
          "Committed offsets prove at least %s truncated."
              .formatted(Words.count(proven, "offset")));
    }
    new NetText(net).unverified().ifPresent(facts::add);
    ImpactText.revived(counted).ifPresent(facts::add);
    if (counted.abandoned() > 0) {
      facts.add(
          "Among the truncated records: %s. An earlier election, or a broker that returned without them, had replaced that history. They may have been acknowledged."
              .formatted(LossText.records(counted, counted.abandoned(), "abandoned record")));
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

  private void clients(Topic topic, Set<String> rewound, int named, List<String> facts) {
    Map<String, Long> groups = new TreeMap<>();
    impacts(topic)
        .forEach(
            impact ->
                impact
                    .groups()
                    .forEach((group, offsets) -> groups.merge(group, offsets, Long::sum)));
    List<String> past = new ArrayList<>(ImpactText.groups(groups));
    for (String group : report.groups().pastTruncation(topic.topic())) {
      if (!groups.containsKey(group)) {
        past.add(group);
      }
    }
    boolean known = impacts(topic).allMatch(Impact::clientsKnown) || groupsChecked(topic);
    String afterwards = rewound.isEmpty() ? "" : "; rewound: " + Words.few(rewound, named);
    if (!past.isEmpty()) {
      facts.add(
          "Groups past the truncation offset: %s%s%s."
              .formatted(
                  Words.few(past, named),
                  known ? "" : "; others could not be checked",
                  afterwards));
    } else if (!rewound.isEmpty()
        || (!known && impacts(topic).anyMatch(impact -> !impact.loss().none()))) {
      facts.add("Groups past the truncation offset: unknown%s.".formatted(afterwards));
    }
    List<String> lost = report.groups().lostCommits(topic.topic());
    if (!lost.isEmpty()) {
      facts.add(
          "Groups that may have lost recent commits, and so may read records again: %s. One without any commit starts where auto.offset.reset says."
              .formatted(Words.few(lost, named)));
    }
    byPartitions(
        topic,
        named,
        outage ->
            outage
                .impact()
                .filter(impact -> impact.openTransactions() > 0 && !transactionsEnded(topic))
                .map(
                    any -> "open transactions at the election may block read_committed consumers."),
        facts);
  }

  private boolean transactionsEnded(Topic topic) {
    return groupsChecked(topic)
        && report.checks().get(report.checks().size() - 1).findings().stream()
            .noneMatch(
                found ->
                    HIDING_COMMITS.contains(found.kind())
                        || FindingTexts.entry(found.kind())
                            .filter(entry -> entry.kind().stage() != Stage.TRANSACTIONS)
                            .isEmpty());
  }

  /** Whether a check could compare every group's commits with the topic's new leaders. */
  private boolean groupsChecked(Topic topic) {
    Instant offline =
        topic.latest().stream()
            .map(Outage::offlineSince)
            .max(Comparator.naturalOrder())
            .orElse(Instant.MIN);
    return IncidentReport.ended(topic.latest()).isPresent()
        && report.checks().stream()
            .filter(check -> !check.at().isBefore(offline))
            .anyMatch(
                check ->
                    check.findings().stream()
                        .noneMatch(finding -> HIDING_COMMITS.contains(finding.kind())));
  }

  static String lowered(List<RepairChange.Move> moves) {
    Map<String, Set<Integer>> changes = new TreeMap<>();
    for (RepairChange.Move move : moves) {
      String change = "from %d to %d".formatted(move.from().size(), move.to().size());
      changes.computeIfAbsent(change, any -> new TreeSet<>()).add(move.id().partition());
    }
    List<String> parts = new ArrayList<>();
    changes.forEach(
        (change, partitions) ->
            parts.add(
                "%s in %s %s"
                    .formatted(
                        change,
                        partitions.size() == 1 ? "partition" : "partitions",
                        Words.few(partitions.stream().map(String::valueOf).toList(), 20))));
    return "The replication factor was lowered %s. The topic survives fewer failures until the Kafka operators raise it again."
        .formatted(String.join("; ", parts));
  }

  private TextTable outages(Topic topic) {
    TextTable table = new TextTable().column("partition", Align.RIGHT);
    Stream.of("seen offline", "leader back", "outcome", "truncated", "original offsets", "written")
        .forEach(title -> table.column(title, Align.LEFT));
    for (Outage outage : topic.outages()) {
      Optional<Impact> impact = outage.impact();
      table.row(
          "" + outage.partition(),
          time(outage.offlineSince()),
          outage.backOnlineAt().map(this::time).orElse("-"),
          outcome(topic.topic(), outage),
          impact.map(ImpactText::truncated).orElse("-"),
          impact.map(ImpactText::offsets).orElse("-"),
          impact.map(one -> ImpactText.written(one, report.begunAt())).orElse("-"));
    }
    return table;
  }

  static String outcome(String topic, Outage outage) {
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
          outage.external().flatMap(ExternalElection::elected).isPresent()
              ? leader + " elected uncleanly by somebody else"
              : leader
                  + " became leader without an election by this tool"
                  + (failed(outage) ? ", and may lack records" : "");
      case DELETED -> "topic deleted, or no longer visible";
      case UNVERIFIED -> "election sent, leader not verified";
      case OFFLINE ->
          outage
              .result()
              .map(
                  code ->
                      "still offline; at the last attempt, "
                          + (code == ResultCode.LOSS_GREW
                              ? "not elected: it would have lost more than was approved"
                              : code == ResultCode.IN_SYNC_ONLINE
                                  ? "not elected: an in-sync replica was up"
                                  : designated < 0
                                      ? "not elected"
                                      : ResultText.clause(
                                          ElectionResult.unsent(
                                              new PlannedElection(
                                                  new TopicPartition(topic, outage.partition()),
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
