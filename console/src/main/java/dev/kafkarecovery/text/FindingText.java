package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterHealth;
import dev.kafkarecovery.cluster.PartitionHealth;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.repair.BlockingTransaction;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Finding.Kind;
import dev.kafkarecovery.repair.Rewind;
import dev.kafkarecovery.repair.Unfinished;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A finding in words, the same in the tools and in the console. */
public record FindingText(NextStep step, Findings all) {
  private static final String CLEAR =
      "No blocking problem found (checked: leaders, minimum ISR, coordinators, offsets, transactions)";
  public static final String UNFINISHED = CLEAR + ", but the recovery is not finished.";

  /** {@code 53 partitions below min ISR}. */
  public static String problem(Finding finding) {
    long n = finding.count();
    return switch (finding.kind()) {
      case NO_CONTROLLER -> "no controller responds";
      case UNSAVED_RECORDS -> Words.count(n, "log") + " with unsaved records";
      case OFFLINE -> Words.count(n, "partition") + " without a leader";
      case INTERNAL_BELOW_MIN_ISR -> Words.count(n, "internal partition") + " below min ISR";
      case COORDINATOR_UNAVAILABLE -> Words.count(n, "coordinator") + " unavailable";
      case GROUPS_WILL_SKIP -> Words.count(n, "group") + " past the truncation offset";
      case GROUPS_UNCERTAIN -> Words.count(n, "group") + " with uncertain commits";
      case GROUPS_UNCHECKED -> Words.count(n, "group") + " not checked";
      case BELOW_MIN_ISR -> Words.count(n, "partition") + " below min ISR";
      case HIGH_WATERMARK_BEHIND -> Words.count(n, "high watermark") + " behind";
      case HANGING_TRANSACTIONS -> Words.count(n, "hanging transaction");
      case OPEN_TRANSACTIONS -> Words.count(n, "transaction") + " still open";
      case STUCK_TRANSACTIONAL_IDS -> Words.count(n, "stuck transactional ID");
      case REPLICAS_OFFLINE -> Words.count(n, "partition") + " with offline replicas";
      case REPLICAS_OUT_OF_SYNC -> Words.count(n, "partition") + " with lagging replicas";
      case REPLICAS_SWAPPED -> Words.count(n, "partition") + " with swapped replicas";
      case NOT_RESTORED -> Words.count(n, "salvaged record") + " not restored";
      case TEMPORARY_SETTINGS -> Words.count(n, "temporary setting") + " in force";
      case UNKNOWN -> Words.count(n, "check") + " incomplete";
      case GROUPS_SET_BACK -> Words.count(n, "group") + " possibly set back";
      case GROUPS_MOVED_ON -> Words.count(n, "commit") + " of running consumers";
      case LEADERS_NOT_SERVING -> Words.count(n, "leader") + " not serving";
      case INTERNAL_TOPIC_MISSING, TRANSACTIONS_CANNOT_START ->
          Words.count(n, "internal topic") + " cannot be created";
      case PRODUCER_EPOCHS_SET_BACK -> Words.count(n, "transactional ID") + " set back";
      case GROUPS_AT_CORRUPT_BATCH -> Words.count(n, "group") + " at a corrupt batch";
      case GROUPS_BEFORE_LOG_START -> Words.count(n, "group") + " before the log start";
      case GROUPS_OLD_EPOCH -> Words.count(n, "group") + " with an old leader epoch";
      case LONG_TRANSACTIONS -> Words.count(n, "transaction") + " open for long";
      case REASSIGNMENTS_STALLED -> Words.count(n, "reassignment") + " not advancing";
    };
  }

  /** The all-clear, or why there is none. */
  public static String verdict(List<Finding> rows) {
    Set<Finding.Severity> found =
        rows.stream().map(row -> row.kind().severity()).collect(Collectors.toSet());
    if (found.contains(Finding.Severity.BLOCKING)) {
      return "Applications are still affected.";
    }
    if (found.contains(Finding.Severity.UNKNOWN)) {
      return "It is unknown whether applications work.";
    }
    return found.contains(Finding.Severity.PENDING)
        ? UNFINISHED
        : CLEAR + ", and no repair is left.";
  }

  /** What the check could not know without a journal, and what else it left out. */
  public static Optional<String> limit(Findings all) {
    return Stream.concat(
            Stream.of(
                    "No election is journalled here, so commits without a leader epoch were only compared with the log end.")
                .filter(any -> !all.history().anyElection()),
            all.symptoms().limits().stream())
        .reduce((some, more) -> some + " " + more);
  }

  public Finding finding() {
    return step.finding();
  }

  public String effect() {
    return switch (finding().kind()) {
      case NO_CONTROLLER -> "no failover, no repairs";
      case UNSAVED_RECORDS ->
          step.action() == NextStep.Action.COLLECT ? "truncated at startup" : "probably truncated";
      case OFFLINE, LEADERS_NOT_SERVING -> "reads and writes fail";
      case INTERNAL_TOPIC_MISSING -> "groups cannot start";
      case TRANSACTIONS_CANNOT_START -> "transactions cannot start";
      case PRODUCER_EPOCHS_SET_BACK -> "their producers fail";
      case GROUPS_AT_CORRUPT_BATCH -> "consumers stand still";
      case GROUPS_BEFORE_LOG_START ->
          "missed "
              + Words.count(
                  -all.symptoms().resets(Rewind.Cause.BEFORE_LOG_START).stream()
                      .mapToLong(Rewind::distance)
                      .sum(),
                  "offset");
      case GROUPS_OLD_EPOCH -> "probably none";
      case LONG_TRANSACTIONS -> "read_committed waits";
      case REASSIGNMENTS_STALLED -> "the move does not end";
      case INTERNAL_BELOW_MIN_ISR, COORDINATOR_UNAVAILABLE -> {
        boolean groups = concerns(ClusterHealth.OFFSETS);
        boolean transactions = concerns(ClusterHealth.TRANSACTIONS);
        yield groups && transactions
            ? "groups, transactions fail"
            : groups
                ? "groups cannot commit"
                : transactions ? "transactions fail" : "Kafka's own writes fail";
      }
      case GROUPS_WILL_SKIP, GROUPS_UNCERTAIN ->
          "%s skip %s"
              .formatted(
                  finding().kind() == Kind.GROUPS_WILL_SKIP ? "will" : "may",
                  Words.count(rewinds().stream().mapToLong(Rewind::distance).sum(), "offset"));
      case GROUPS_UNCHECKED, UNKNOWN -> "unknown";
      case BELOW_MIN_ISR -> "acks=all writes fail";
      case HIGH_WATERMARK_BEHIND ->
          concerns(ClusterHealth.OFFSETS) ? "some groups not checked" : "last records unreadable";
      case HANGING_TRANSACTIONS, OPEN_TRANSACTIONS -> "read_committed is blocked";
      case STUCK_TRANSACTIONAL_IDS -> "producers cannot start";
      case REPLICAS_OFFLINE -> "no copy on " + Words.brokers(all.downBrokers());
      case REPLICAS_OUT_OF_SYNC -> "fewer in-sync copies";
      case REPLICAS_SWAPPED -> "replica order differs";
      case NOT_RESTORED -> "missing from their topics";
      case TEMPORARY_SETTINGS ->
          !lowered()
              ? "replication is throttled"
              : all.settings().stream().allMatch(one -> one.key().isMinIsr())
                  ? "min ISR is lowered"
                  : "min ISR lowered, throttled";
      case GROUPS_SET_BACK -> "may read records again";
      case GROUPS_MOVED_ON -> "may have skipped records";
    };
  }

  /** What it means, then who is affected. */
  public List<String> details() {
    List<String> symptom = new SymptomText(all).details(finding().kind());
    if (!symptom.isEmpty()) {
      return symptom;
    }
    List<String> lines = new ArrayList<>(List.of(explanation() + hiddenCommits() + dismissal()));
    lines.addAll(SymptomText.still(all.still(finding().kind())));
    switch (finding().kind()) {
      case GROUPS_WILL_SKIP, GROUPS_UNCERTAIN ->
          rewinds()
              .forEach(
                  one ->
                      lines.add(
                          (one.estimated() && !one.certain()
                                  ? "%s: committed %d beyond the log end, without a known truncation; would go to %d%s"
                                  : "%s: committed %d, histories diverge at %d%s")
                              .formatted(
                                  one.planned().subject(),
                                  one.commit().offset(),
                                  one.to(),
                                  one.estimated() && one.certain()
                                      ? " (estimated: no journalled election)"
                                      : "")));
      case GROUPS_UNCHECKED ->
          all.unchecked()
              .forEach((group, type) -> lines.add("%s: %s group".formatted(group, type)));
      case HANGING_TRANSACTIONS, OPEN_TRANSACTIONS, LONG_TRANSACTIONS ->
          transactions()
              .forEach(
                  one ->
                      lines.add(
                          "%s: %s%s"
                              .formatted(
                                  one.planned().subject(), one.planned().change(), timeout(one))));
      case NO_CONTROLLER -> lines.addAll(GapText.sentences(all.health().cluster()));
      case UNKNOWN -> {
        if (!all.noController()) {
          lines.addAll(GapText.sentences(all.health().cluster()));
        }
        lines.addAll(all.unknown());
        all.unreadJournals().stream().map(MemoryText::unread).forEach(lines::add);
      }
      case GROUPS_SET_BACK -> all.setBack().forEach((group, what) -> lines.add(group + " " + what));
      case GROUPS_MOVED_ON ->
          all.movedOn().forEach(one -> lines.add(one.subject() + ": " + one.detail()));
      case STUCK_TRANSACTIONAL_IDS -> lines.addAll(new SymptomText(all).stuck());
      case COORDINATOR_UNAVAILABLE -> all.coordinators().forEach(id -> lines.add(coordinator(id)));
      case NOT_RESTORED, TEMPORARY_SETTINGS -> lines.addAll(finding().subjects());
      default ->
          partitions().stream()
              .collect(
                  Collectors.groupingBy(
                      one -> one.id().topic(),
                      LinkedHashMap::new,
                      Collectors.mapping(one -> "" + one.id().partition(), Collectors.toList())))
              .forEach(
                  (topic, numbers) ->
                      lines.add(
                          "%s: %s %s"
                              .formatted(
                                  topic,
                                  numbers.size() == 1 ? "partition" : "partitions",
                                  Words.few(numbers, 8))));
    }
    return lines;
  }

  private String dismissal() {
    return all.dismissible(finding().kind())
        .map(
            work ->
                " %s: kafka-repair dismiss %s, or x in the console."
                    .formatted(
                        work == Unfinished.JOURNALS
                            ? "Replace a damaged journal with a copy, or dismiss it"
                            : "To leave them as they are",
                        work.name().toLowerCase(Locale.ROOT)))
        .orElse("");
  }

  private String hiddenCommits() {
    return Set.of(Kind.INTERNAL_BELOW_MIN_ISR, Kind.GROUPS_WILL_SKIP).contains(finding().kind())
            && all.health().topic(ClusterHealth.OFFSETS).stream()
                .anyMatch(PartitionHealth::mayHideRecords)
        ? " More groups may need a rewind: some commits cannot be read until __consumer_offsets is repaired."
        : "";
  }

  private String explanation() {
    if (step.action() == NextStep.Action.CONTINUE_MOVE) {
      return "A move has begun. If no console or kafka-repair is running it any more, continue it: Kafka does not send its remaining steps or remove its throttle.";
    }

    if (step.action() == NextStep.Action.FIX_FOLLOWERS
        || step.action() == NextStep.Action.RECREATE) {
      return "These replicas are live, but outside the ISR and not advancing, so waiting does not help."
          + (finding().kind() == Kind.REPLICAS_OUT_OF_SYNC
              ? ""
              : " You can lower min ISR meanwhile.");
    }
    if (step.action() == NextStep.Action.RELOAD_COORDINATORS) {
      return "Their coordinators have not delivered a marker, so initTransactions() times out. After a refusal, Kafka tries again only when the coordinator loads anew.";
    }
    if (step.action() == NextStep.Action.KEEP_SETTINGS) {
      return "The previous min.insync.replicas is above the replica count. Before Kafka 3.7, reverting it makes acks=all writes fail again, unless you add replicas first.";
    }
    return switch (finding().kind()) {
      case LONG_TRANSACTIONS ->
          "They have been open for more than a minute, which some applications intend. Fence only if the producer is gone.";
      case NO_CONTROLLER -> "The other findings may rest on stale metadata.";
      case OFFLINE ->
          "Groups and transactions that use these partitions can be checked once they have leaders.";
      case INTERNAL_BELOW_MIN_ISR, BELOW_MIN_ISR ->
          step.action() == NextStep.Action.AWAIT_FOLLOWERS
              ? "Enough replicas are live, but not in sync yet. If catching up takes too long, lower min ISR meanwhile."
              : step.action() == NextStep.Action.LOWER_MIN_ISR
                  ? "min.insync.replicas is higher than the replica count, which Kafka before 3.7 does not allow for."
                  : "Too few replicas are live. %s, or move the replicas if they are lost. If copying takes too long, lower min ISR meanwhile."
                      .formatted(new SymptomText(all).restart());
      case COORDINATOR_UNAVAILABLE ->
          "These partitions have leaders, but their coordinators are loading or not responding. If it lasts, read those brokers' logs."
              + (concerns(ClusterHealth.OFFSETS)
                  ? " From Kafka 4.0 a group coordinator can also stand still after an election until its next write; its log then says \"timed out after 5000ms\". Keep its groups stopped, and run its command below, which commits for an unused group. Add --command-config if the cluster needs it."
                  : "");
      case GROUPS_WILL_SKIP ->
          "These commits belong to truncated records, so new records at those offsets would be skipped. Rewind before the consumers restart."
              + stop();
      case GROUPS_UNCERTAIN ->
          "These commits may belong to truncated records, or to the present history. Rewinding may repeat records; keeping them may skip records."
              + stop();
      case GROUPS_UNCHECKED ->
          "Their positions could not be read. For share groups, compare kafka-share-groups.sh --describe with the lost offsets in the report. One without a start offset may have lost its state in __share_group_state, and then cannot fetch: give it one with kafka-share-groups.sh --reset-offsets.";
      case HIGH_WATERMARK_BEHIND ->
          "Consumers cannot read the last records until the next write, or until another replica joins the ISR. In __consumer_offsets this also hides the latest commits from this check: keep the groups stored there stopped, because they may need a rewind."
              + (partitions().stream().anyMatch(one -> one.isr().size() > 1)
                  ? " A slow in-sync follower has the same effect while it lags, so check again first."
                  : "");
      case HANGING_TRANSACTIONS ->
          "Their end markers are missing, and their producers have finished with them.";
      case OPEN_TRANSACTIONS ->
          "They are not known to hang. Kafka ends an Ongoing transaction when its producer finishes it or restarts, or at its timeout. One that no coordinator lists never ends, unless its ID is only hidden from this user. Fence only if the producer is gone.";
      case STUCK_TRANSACTIONAL_IDS ->
          "Their coordinators were set back to a producer epoch that the partitions refuse, so initTransactions() times out. Give these applications a new transactional.id, then abandon the old ones. Kafka Streams takes new ones if you delete kafka-streams-process-metadata in its state.dir.";
      case REPLICAS_OFFLINE ->
          "%s, or move the replicas if the data is lost for good."
              .formatted(new SymptomText(all).restart());
      case REPLICAS_OUT_OF_SYNC -> "These replicas are live, but not in the ISR yet.";
      case REPLICAS_SWAPPED ->
          "A run that advanced their high watermarks ended before it had restored their replica order.";
      case NOT_RESTORED ->
          "Restore them after the rewinds, once their partitions accept acks=all writes.";
      case TEMPORARY_SETTINGS -> "This tool changed them. A move restores them when it completes.";
      case UNKNOWN -> "Problems may be hidden until these can be read.";
      case GROUPS_SET_BACK ->
          "__consumer_offsets was elected with possible data loss. A group that lost all its commits starts where auto.offset.reset says.";
      case GROUPS_MOVED_ON ->
          "Their present commits are valid in the new history, so they are not rewound.";
      default -> throw new IllegalArgumentException("a symptom: " + finding().kind());
    };
  }

  private String timeout(BlockingTransaction one) {
    Instant now = all.health().cluster().takenAt();
    return one.open()
        .coordinated()
        .filter(any -> one.needsFencing())
        .map(
            known ->
                "; times out at "
                    + Words.time(Instant.ofEpochMilli(known.startedMs() + known.timeoutMs()), now)
                    + "Z")
        .orElse("");
  }

  private boolean concerns(String topic) {
    return (finding().kind() == Kind.COORDINATOR_UNAVAILABLE
            ? all.coordinators().stream()
            : partitions().stream().map(PartitionHealth::id))
        .anyMatch(id -> id.topic().equals(topic));
  }

  private boolean lowered() {
    return all.settings().stream().anyMatch(one -> one.key().isMinIsr());
  }

  private String stop() {
    return active().isEmpty()
        ? ""
        : " Stop these groups first: %s.".formatted(String.join(", ", active()));
  }

  private List<String> active() {
    return rewinds().stream().filter(Rewind::active).map(Rewind::group).distinct().toList();
  }

  private List<PartitionHealth> partitions() {
    return all.partitions(finding().kind());
  }

  private List<Rewind> rewinds() {
    return all.rewinds(finding().kind() == Kind.GROUPS_WILL_SKIP);
  }

  private List<BlockingTransaction> transactions() {
    return finding().kind() == Kind.LONG_TRANSACTIONS
        ? all.symptoms().longRunning()
        : all.transactions(finding().kind() == Kind.HANGING_TRANSACTIONS);
  }

  /**
   * A group coordinator comes with a command that writes to it. A stalled log has no latest offset.
   */
  private String coordinator(TopicPartition id) {
    ClusterHealth health = all.health();
    Optional<Broker> leader =
        health.partition(id).flatMap(one -> health.cluster().broker(one.leader()));
    if (!id.topic().equals(ClusterHealth.OFFSETS)
        || leader.isEmpty()
        || health.silent().contains(leader.get().id())) {
      return id.toString();
    }
    TopicPartition any =
        health.partitions().values().stream()
            .filter(one -> one.served() && !one.id().internal())
            .map(PartitionHealth::id)
            .findFirst()
            .orElse(id);
    return "%s: kafka-consumer-groups.sh --bootstrap-server %s --reset-offsets --to-earliest --execute --topic=%s --group %s"
        .formatted(
            id,
            Words.shell(leader.get().address()),
            Words.shell(any.topic() + ":" + any.partition()),
            String.join("", health.probes(List.of(id)).keySet()));
  }
}
