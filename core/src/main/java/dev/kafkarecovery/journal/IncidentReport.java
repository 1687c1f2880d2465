package dev.kafkarecovery.journal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.cluster.Uptimes;
import dev.kafkarecovery.journal.repairs.AffectedGroups;
import dev.kafkarecovery.journal.repairs.RepairChange;
import dev.kafkarecovery.journal.repairs.RepairHistory;
import dev.kafkarecovery.journal.repairs.RepairResult;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.LostWrites;
import dev.kafkarecovery.plan.OrderResult;
import dev.kafkarecovery.plan.RecoveryReport.Note;
import dev.kafkarecovery.store.Json;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The latest incident of a cluster, computed from its journals alone (docs/reference/files.md).
 *
 * @param begunAt when the first partition was seen offline, or no broker answered
 * @param recoveredAt when the last one was seen online; empty while any is not
 * @param orders replica orders that were left changed
 * @param journals the files that it rests on
 * @param unread journals, or lines of them, that it does not cover
 * @param brokers when they went down or came back during the incident
 * @param checks oldest first
 * @param silence from the first to the last time that no broker answered
 * @param searched where elections by others were looked for, by the runs that found any
 */
public record IncidentReport(
    int version,
    String clusterId,
    Instant begunAt,
    Optional<Instant> recoveredAt,
    List<Topic> topics,
    List<OrderResult> orders,
    List<Note> notes,
    List<RepairHistory.Entry> repairs,
    Optional<RepairHistory.LastCheck> lastCheck,
    List<String> journals,
    List<String> unread,
    @JsonIgnore List<Declarations.Lost> declaredLost,
    @JsonIgnore List<Uptimes.Change> brokers,
    @JsonIgnore List<RepairHistory.LastCheck> checks,
    @JsonIgnore Optional<IncidentEvent.Silence> silence,
    @JsonIgnore AffectedGroups groups,
    @JsonIgnore List<ElectionTraces.Searched> searched,
    @JsonIgnore QuorumLedger.Summary quorum) {
  static final int VERSION = 1;

  /**
   * The first offset that may stand for another record after a change of leader.
   *
   * @param at when the new leader was first seen, if that is known
   * @param current false if a clean election can explain all that was truncated
   * @param orLower whether a later election may have replaced the elected log before it was read
   */
  public record Parting(
      int partition, long offset, Optional<Instant> at, boolean current, boolean orLower) {}

  /**
   * What the owners of a topic ask about.
   *
   * @param suspected the partitions in which an election by others is neither proven nor ruled out
   * @param withOneHistory the partitions whose new leaders' epochs show that an unread log can only
   *     continue theirs
   * @param inDoubt the transactions that may have been committed without a marker
   */
  public record Topic(
      String topic,
      List<Outage> outages,
      List<IncidentEvent.Saved> saved,
      List<IncidentEvent.Restored> restored,
      List<SalvageBalance> balances,
      @JsonIgnore RecordTotals totals,
      @JsonIgnore List<Parting> partings,
      @JsonIgnore List<TopicPartition> suspected,
      @JsonIgnore Set<Integer> withOneHistory,
      @JsonIgnore List<TransactionDoubt> inDoubt) {
    /** Returns when the records were written that an outage has cost. */
    public Optional<LostWrites> lostWrites(Outage outage) {
      return outage
          .impact()
          .flatMap(impact -> LostWrites.of(impact, !withOneHistory.contains(outage.partition())));
    }

    public boolean internal() {
      return new TopicPartition(topic, 0).internal();
    }

    /** The last outage of each partition. */
    public Collection<Outage> latest() {
      Map<Integer, Outage> latest = new TreeMap<>();
      outages.forEach(outage -> latest.put(outage.partition(), outage));
      return latest.values();
    }
  }

  /** The last outage of each partition. */
  public List<Outage> latest() {
    return topics.stream().flatMap(topic -> topic.latest().stream()).toList();
  }

  /** Kafka's own topics, or all the others. */
  public List<Topic> topics(boolean internal) {
    return topics.stream().filter(topic -> topic.internal() == internal).toList();
  }

  /** What became of the records of all topics but Kafka's own, which are never restored. */
  public RecordTotals net() {
    boolean internalLoss = RecordTotals.of(topics(/* internal= */ true)).anyLoss();
    return withSilence(RecordTotals.of(topics(/* internal= */ false)))
        .with(RecordTotals.Flag.INTERNAL_LOSS, internalLoss);
  }

  /** What the offline partitions may add, for a run that has not read their logs. */
  public RecordsAtRisk atRiskUnread() {
    return RecordsAtRisk.of(RecordTotals.of(topics).open() ? DataLoss.UNKNOWN : DataLoss.NONE);
  }

  /** What became of the records of one topic. */
  public RecordTotals net(Topic topic) {
    return withSilence(topic.totals());
  }

  private RecordTotals withSilence(RecordTotals totals) {
    return totals.with(
        RecordTotals.Flag.UNWATCHED,
        silence.filter(time -> time.disksCompared().isEmpty()).isPresent());
  }

  /** When the last of these outages ended; empty if one has not. */
  public static Optional<Instant> ended(Collection<Outage> outages) {
    return outages.stream().anyMatch(outage -> outage.state().open())
        ? Optional.empty()
        : outages.stream()
            .flatMap(outage -> outage.backOnlineAt().stream())
            .max(Comparator.naturalOrder());
  }

  /** The same with a check that may not be journalled. */
  public IncidentReport checked(RepairHistory.LastCheck check) {
    return new IncidentReport(
        version,
        clusterId,
        begunAt,
        recoveredAt,
        topics,
        orders,
        notes,
        repairs,
        Optional.of(check),
        journals,
        unread,
        declaredLost,
        brokers,
        Stream.concat(checks.stream(), Stream.of(check)).toList(),
        silence,
        groups,
        searched,
        quorum);
  }

  /** The part about one topic; empty if the incident did not concern it. */
  public Optional<IncidentReport> only(String name) {
    return topics.stream()
        .filter(topic -> topic.topic().equals(name))
        .findFirst()
        .map(topic ->
            new IncidentReport(
                version,
                clusterId,
                begunAt,
                ended(topic.latest()),
                List.of(topic),
                orders.stream().filter(order -> order.id().topic().equals(name)).toList(),
                List.of(),
                repairs.stream().filter(entry -> concerns(entry.result(), name)).toList(),
                Optional.empty(),
                journals,
                unread,
                declaredLost,
                List.of(),
                checks,
                silence,
                groups,
                searched,
                quorum));
  }

  private static boolean concerns(RepairResult repair, String topic) {
    if (repair.what() instanceof RepairChange.Move move) {
      return repair.loweredFactor() && move.id().topic().equals(topic);
    }
    return repair.what() instanceof RepairChange.Reset reset && reset.id().topic().equals(topic);
  }

  /** The moves that left partitions with fewer replicas, by topic. */
  public Map<String, List<RepairChange.Move>> lowered() {
    Map<String, List<RepairChange.Move>> lowered = new TreeMap<>();
    for (RepairHistory.Entry entry : repairs) {
      if (entry.result().loweredFactor()
          && entry.result().what() instanceof RepairChange.Move move) {
        lowered.computeIfAbsent(move.id().topic(), any -> new ArrayList<>()).add(move);
      }
    }
    return lowered;
  }

  /** The report as commands print it. The released schemas allow no further field there. */
  public String json() {
    return Json.text(tree());
  }

  /** The report's JSON file, which has no envelope to carry the net result. */
  String jsonWithNetResult() {
    ObjectNode document = tree();
    document.set("netResult", Json.tree(NetResult.of(this, atRiskUnread(), /* allRead= */ true)));
    return Json.text(document);
  }

  private ObjectNode tree() {
    ObjectNode document =
        Json.tree(
            new IncidentReport(
                version,
                clusterId,
                begunAt,
                recoveredAt,
                List.of(),
                orders,
                notes,
                repairs,
                lastCheck,
                journals,
                unread,
                declaredLost,
                brokers,
                checks,
                silence,
                groups,
                searched,
                quorum));

    for (Topic topic : topics) {
      ObjectNode node =
          Json.tree(
              new Topic(
                  topic.topic,
                  List.of(),
                  topic.saved,
                  topic.restored,
                  List.of(),
                  topic.totals,
                  topic.partings,
                  topic.suspected,
                  topic.withOneHistory,
                  topic.inDoubt));

      // One tree of 100,000 outages would not fit into the heap.
      topic.outages.forEach(outage ->
          node.withArrayProperty("outages")
              .addRawValue(new RawValue(Json.lineForSums(outage.withUnreadLeaderAsUnseen()))));
      topic.balances.forEach(balance ->
          node.withArrayProperty("balances").addRawValue(new RawValue(Json.line(balance))));
      document.withArrayProperty("topics").add(node);
    }
    return document;
  }
}
