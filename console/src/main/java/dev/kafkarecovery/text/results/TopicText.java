package dev.kafkarecovery.text.results;

import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.UnreadSource;
import dev.kafkarecovery.check.brokers.BrokerCheck;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.replicas.ReplicaCheck;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.IncidentReport.Topic;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.WriteAccess;
import dev.kafkarecovery.journal.repairs.FindingSummary;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionResult;
import dev.kafkarecovery.plan.ExternalElection;
import dev.kafkarecovery.plan.Impact;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.ResultCode;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.FindingTexts;
import dev.kafkarecovery.text.partitions.ExternalElectionText;
import dev.kafkarecovery.text.partitions.ImpactText;
import dev.kafkarecovery.text.partitions.WarningText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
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
          UnreadSource.UNKNOWN.code());

  /** What its owners need, with the net result first. */
  List<String> facts(Topic topic, WriteAccess writes, Map<String, Set<String>> rewound, int named) {
    RecordTotals net = report.net(topic);
    RecordTotalsText sums = new RecordTotalsText(net);
    OwnerText owners = new OwnerText(topic, net, report.begunAt());
    List<String> facts = new ArrayList<>(List.of(sums.sentence()));

    if (net.restored() > 0) {
      facts.add(
          "Those put back were appended and may have new offsets, so consumers may get them late or twice.");
    }
    if (net.has(RecordTotals.Flag.MARKERS_UNCHECKED)) {
      facts.add(
          "Not checked: transactions that ended during the outage. From Kafka 4.3 they get no marker, so their producer's next abort hides committed records, and its next commit reveals aborted ones. Compare those with their source.");
    }
    owners.missingOffsets(named).ifPresent(facts::add);
    owners.transactionsInDoubt(named).ifPresent(facts::add);
    owners.offsetsOutsideKafka(named).ifPresent(facts::add);
    remoteReads(topic).ifPresent(facts::add);
    facts.addAll(owners.outage(writes.of(topic), named));
    Set<Outage> latest = new HashSet<>(topic.latest());

    byPartitions(
        topic,
        named,
        outage -> outage.external().map(election -> external(election, !latest.contains(outage))),
        facts);
    byPartitions(topic, named, outage -> failure(topic, outage), facts);
    byPartitions(topic, named, outage -> recreated(topic, outage), facts);
    otherEffects(topic, net, facts);
    clients(topic, rewound.getOrDefault(topic.topic(), Set.of()), named, facts);
    byPartitions(topic, named, outage -> openTransactions(topic, outage), facts);
    byPartitions(topic, named, TopicText::choice, facts);
    return facts;
  }

  /** Returns the warning for a truncated topic that a check has found to be tiered. */
  private Optional<String> remoteReads(Topic topic) {
    List<TopicPartition> ids =
        topic.partings().stream()
            .map(parting -> new TopicPartition(topic.topic(), parting.partition()))
            .distinct()
            .toList();
    boolean mayBeUnnamed = false;
    for (RepairHistory.LastCheck check : report.checks()) {
      for (FindingSummary found : check.findings()) {
        if (!found.kind().equals(ElectionCheck.REMOTE_READS_MAY_SKIP.code())) {
          continue;
        }
        if (ids.stream().anyMatch(id -> found.subjects().contains(id.toString()))) {
          return Optional.of(WarningText.staleRemoteReads(ids));
        }
        // A journal has only the first names of a finding.
        mayBeUnnamed |= found.subjects().size() < found.count();
      }
    }
    return mayBeUnnamed && !ids.isEmpty() && !topic.internal()
        ? Optional.of("If this topic uses tiered storage: " + WarningText.staleRemoteReads(ids))
        : Optional.empty();
  }

  private String external(ExternalElection election, boolean anyLater) {
    String what =
        election.elected().isPresent()
            ? "unclean election by somebody else: "
            : "its leader lacks committed records: ";
    return what + ExternalElectionText.election(election, report.begunAt(), anyLater) + ".";
  }

  private static Optional<String> failure(Topic topic, Outage outage) {
    return failed(outage) && outage.external().isEmpty()
        ? Optional.of(outcome(topic.topic(), outage) + ".")
        : Optional.empty();
  }

  private static Optional<String> recreated(Topic topic, Outage outage) {
    if (outage.state() != Outage.State.RECREATED_EMPTY) {
      return Optional.empty();
    }
    boolean commits = topic.topic().equals(ClusterHealth.OFFSETS);
    return Optional.of(
        "recreated empty." + (commits ? " " + ExternalElectionText.COMMITS_DESTROYED : ""));
  }

  private Optional<String> openTransactions(Topic topic, Outage outage) {
    boolean open = outage.impact().isPresent() && outage.impact().get().openTransactions() > 0;
    return open && !transactionsEnded(topic)
        ? Optional.of("open transactions at the election may block read_committed consumers.")
        : Optional.empty();
  }

  private static Optional<String> choice(Outage outage) {
    return outage
        .choice()
        .filter(choice -> choice.overrides().isPresent() || !choice.note().isEmpty())
        .map(ImpactText::choice);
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
    for (Outage outage : topic.outages()) {
      Optional<String> text = remark.apply(outage);
      if (text.isPresent()) {
        partitions
            .computeIfAbsent(text.get(), any -> new ArrayList<>())
            .add("" + outage.partition());
      }
    }
    partitions.forEach((text, numbers) -> {
      String noun = numbers.size() == 1 ? "Partition" : "Partitions";
      facts.add("%s %s: %s".formatted(noun, Words.few(numbers, named), text));
    });
  }

  static DataLoss counted(Topic topic) {
    return DataLoss.sum(
        impacts(topic).map(Impact::loss).filter(loss -> loss.lost().isPresent()).toList());
  }

  private static void otherEffects(Topic topic, RecordTotals net, List<String> facts) {
    List<Impact> all = impacts(topic).toList();
    DataLoss counted = counted(topic);
    long proven = all.stream().mapToLong(impact -> impact.atLeast().orElse(0)).sum();
    if (proven > 0 && net.unknown()) {
      facts.add(
          "Committed offsets prove at least %s truncated."
              .formatted(Words.count(proven, "offset")));
    }
    new RecordTotalsText(net).unverified().ifPresent(facts::add);
    abortMarkers(List.of(topic)).ifPresent(facts::add);
    ImpactText.revived(DataLoss.sum(all.stream().map(Impact::loss).toList())).ifPresent(facts::add);
    long mayRevive = all.stream().mapToLong(impact -> impact.mayRevive().orElse(0)).sum();
    if (mayRevive > 0) {
      facts.add(ImpactText.mayRevive(mayRevive) + ". Consumers can get them twice.");
    }
    long abandoned =
        net.untracked() > 0
            ? counted.abandoned()
            : net.abandonedUnsaved() + net.salvaged().getOrDefault(RecordStatus.ABANDONED, 0L);
    // A restore can find a further reason to leave out an abandoned record, and journals only that.
    long most =
        Math.max(abandoned, Math.min(counted.abandoned(), net.abandonedUnsaved() + net.leftOut()));
    if (most > 0) {
      facts.add(
          "Among the %s: %s. An earlier election, or a broker that returned without them, had replaced that history. They may have been acknowledged, or resent since; a record counts once for each leader that wrote it."
              .formatted(
                  net.untracked() > 0 ? "truncated records" : "records that are not put back",
                  (net.upperBound() || most > abandoned ? "up to " : "")
                      + Words.count(most, "abandoned record")));
    }
  }

  /** Returns the warning for those of the topics whose leaders may lack an abort marker. */
  static Optional<String> abortMarkers(List<Topic> topics) {
    List<String> names =
        topics.stream()
            .filter(topic -> topic.totals().has(RecordTotals.Flag.ABORT_CUT))
            .map(Topic::topic)
            .toList();
    if (names.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "In %s, an abort marker may have been truncated, so that a later commit reveals aborted records."
            .formatted(Words.few(names, 3)));
  }

  private void clients(Topic topic, Set<String> rewound, int named, List<String> facts) {
    Map<String, Long> groups = new TreeMap<>();
    for (Impact impact : impacts(topic).toList()) {
      impact.groups().forEach((group, offsets) -> groups.merge(group, offsets, Long::sum));
    }
    List<String> past = new ArrayList<>(ImpactText.groups(groups));
    for (String group : report.groups().pastTruncation(topic.topic())) {
      if (!groups.containsKey(group)) {
        past.add(group);
      }
    }
    boolean known = impacts(topic).allMatch(Impact::clientsKnown) || groupsChecked(topic);
    String afterwards =
        rewound.isEmpty()
            ? ""
            : "; rewound: %s. A rewound group may process records twice"
                .formatted(Words.few(rewound, named));
    if (!past.isEmpty()) {
      facts.add(
          "Groups that were or may have been past the truncation offset: %s%s%s."
              .formatted(
                  Words.few(past, named),
                  known ? "" : "; others could not be checked",
                  afterwards));
    } else if (!rewound.isEmpty()
        || (!known && impacts(topic).anyMatch(impact -> !impact.loss().none()))) {
      facts.add("Groups past the truncation offset: unknown%s.".formatted(afterwards));
    }
    Set<String> left = new TreeSet<>(groups.keySet());
    left.addAll(report.groups().pastTruncation(topic.topic()));
    left.removeAll(rewound);
    if (!left.isEmpty()) {
      facts.add(
          "Not rewound by this tool: %s. A running consumer that tracks leader epochs goes back by itself%s. Any other, and one that seeks to its commit, may skip records."
              .formatted(
                  Words.few(left, named),
                  counted(topic).revived() > 0
                      ? ", but not to the records that became current again"
                      : ""));
    }
    List<String> lost = report.groups().lostCommits(topic.topic());
    if (!lost.isEmpty()) {
      facts.add(
          "Groups that may have lost recent commits, and so may read records again, or may have read truncated ones: %s. One without any commit starts where auto.offset.reset says. A recent reset of their offsets may be undone."
              .formatted(Words.few(lost, named)));
    }
  }

  private boolean transactionsEnded(Topic topic) {
    return groupsChecked(topic)
        && report.checks().get(report.checks().size() - 1).findings().stream()
            .noneMatch(found ->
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
            .anyMatch(check ->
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
    changes.forEach((change, partitions) ->
        parts.add(
            "%s in %s %s"
                .formatted(
                    change,
                    partitions.size() == 1 ? "partition" : "partitions",
                    Words.few(partitions.stream().map(String::valueOf).toList(), 20))));
    return "The replication factor was lowered %s. The topic survives fewer failures until the Kafka operators raise it again."
        .formatted(String.join("; ", parts));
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
              : leader + " became leader" + howItReturned(outage);
      case DELETED -> "topic deleted, or no longer visible";
      case UNVERIFIED -> "election sent, leader not verified";
      case OFFLINE ->
          outage.result().isPresent()
              ? "still offline; at the last attempt, " + lastAttempt(topic, outage, designated)
              : "still offline";
    };
  }

  private static String howItReturned(Outage outage) {
    DataLoss loss = outage.impact().map(Impact::loss).orElse(DataLoss.UNKNOWN);
    long lacking = loss.lost().orElse(0);
    if (failed(outage) && lacking > 0 && loss.unreadBrokers().isEmpty()) {
      return " without up to %s that another replica had".formatted(Words.count(lacking, "record"));
    }
    return " without an election by this tool" + (failed(outage) ? ", and may lack records" : "");
  }

  private static String lastAttempt(String topic, Outage outage, int designated) {
    ResultCode code = outage.result().orElseThrow();
    if (code == ResultCode.LOSS_GREW) {
      return "not elected: it would have lost more than was approved";
    }
    if (code == ResultCode.IN_SYNC_ONLINE) {
      return "not elected: an in-sync replica was up";
    }
    if (designated < 0) {
      return "not elected";
    }
    TopicPartition id = new TopicPartition(topic, outage.partition());
    PlannedElection election = new PlannedElection(id, designated, Optional.empty(), "");
    return ResultText.clause(
        ElectionResult.unsent(election, code, Optional.empty(), outage.detail()));
  }
}
