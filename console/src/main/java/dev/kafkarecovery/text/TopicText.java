package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.execute.ElectionResult;
import dev.kafkarecovery.history.IncidentEvent;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.history.IncidentReport.Topic;
import dev.kafkarecovery.history.NetResult;
import dev.kafkarecovery.history.Outage;
import dev.kafkarecovery.plan.DataLoss;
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
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The incident report's part on each topic. */
record TopicText(IncidentReport report) {
  /** The net result of these topics. */
  static String result(List<Topic> topics) {
    return NetText.of(
        NetResult.of(topics),
        topics.stream()
            .flatMap(topic -> topic.latest().stream())
            .anyMatch(outage -> outage.state().open()));
  }

  List<String> facts(Topic topic, Map<String, Set<String>> rewound, int named) {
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
            Optional.of(outage)
                .filter(TopicText::failed)
                .map(one -> outcome(topic.topic(), one) + "."),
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
    facts.addAll(BalanceText.open(topic.balances(), named));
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

  /** The totals and tables behind a topic's facts, in Markdown. */
  List<String> details(Topic topic) {
    List<String> lines = new ArrayList<>();
    BalanceText.facts(topic.balances()).forEach(fact -> lines.add("- " + Markdown.escape(fact)));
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
            .anyMatch(one -> !one.fates().isEmpty() || !one.remote().isEmpty()),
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

  private void loss(Topic topic, List<String> facts) {
    List<Impact> all = impacts(topic).toList();
    if (all.stream().allMatch(impact -> impact.loss().none() && impact.loss().abandoned() == 0)) {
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
        "Counted when the leaders were elected: %s%s.%s%s"
            .formatted(
                amount,
                after,
                proven == 0
                    ? ""
                    : " Committed offsets prove at least %s."
                        .formatted(Words.count(proven, "offset")),
                NetText.gap(NetResult.of(List.of(topic))).map(gap -> " " + gap).orElse("")));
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
          outcome(topic.topic(), outage),
          impact.map(ImpactText::amount).orElse("-"),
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
    topic.saved().forEach(one -> row.accept(one.span(), "saved in " + one.directory()));
    copies(topic).forEach(one -> row.accept(one.span(), "restored to " + one.topic()));
    return table;
  }

  private static List<IncidentEvent.Restored> copies(Topic topic) {
    return topic.restored().stream().filter(one -> !one.topic().equals(topic.topic())).toList();
  }

  private String time(Instant moment) {
    return Words.time(moment, report.begunAt());
  }
}
