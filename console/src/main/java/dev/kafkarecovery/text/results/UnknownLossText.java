package dev.kafkarecovery.text.results;

import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.ledger.UnknownLoss;
import dev.kafkarecovery.text.Words;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Names what the sum could not count, and what would settle it. */
final class UnknownLossText {
  private static final String BY_SOURCE =
      "Only a comparison with the records' source can settle that.";

  private UnknownLossText() {}

  /** Returns a few sentences for each cause. */
  static List<String> of(RecordTotals totals) {
    Map<UnknownLoss.Cause, UnknownLoss> byCause = new EnumMap<>(UnknownLoss.Cause.class);
    for (UnknownLoss loss : totals.unknowns()) {
      UnknownLoss all =
          byCause.computeIfAbsent(
              loss.cause(), cause -> new UnknownLoss(cause, new TreeSet<>(), new TreeSet<>()));
      all.topics().addAll(loss.topics());
      all.brokers().addAll(loss.brokers());
    }
    return byCause.values().stream()
        .map(loss -> "Unknown for %s: %s".formatted(Words.few(loss.topics(), 3), explanation(loss)))
        .toList();
  }

  /** Returns one sentence for all causes; empty if nothing is unknown. */
  static Optional<String> brief(RecordTotals totals) {
    Set<String> topics = new TreeSet<>();
    totals.unknowns().forEach(loss -> topics.addAll(loss.topics()));
    return topics.isEmpty()
        ? Optional.empty()
        : Optional.of("Unknown for %s: the report says why.".formatted(Words.few(topics, 3)));
  }

  private static String explanation(UnknownLoss loss) {
    String brokers = loss.brokers().isEmpty() ? "" : Words.brokers(loss.brokers());
    return switch (loss.cause()) {
      case DISK_NOT_READ ->
          "what only %s had. Reading the disk before a start could settle that.".formatted(brokers);
      case READ_TOO_LATE ->
          "whether %s had more, and truncated it after an election before it was read. A copy of the disk from that time would settle that."
              .formatted(brokers);
      case LOG_DAMAGED ->
          "what only %s had, since a log is damaged or gone, lacks committed records, was still being written, or may be an old copy. Only a complete copy of that log, if one exists, can settle that."
              .formatted(brokers);
      case LEADER_NOT_ASKED ->
          "which records the leaders have. A check asks them, once they serve.";
      case NOT_COMPARABLE ->
          "which records the leaders kept, since their logs no longer tell. " + BY_SOURCE;
      case NOT_COUNTED -> "what a change of leader truncated, since no log shows it. " + BY_SOURCE;
      case TRANSACTION_CUT ->
          "whether a transaction without a marker had been committed. An abort hides its records; until then, its producer's next commit can reveal them. A read_uncommitted consumer gets those that the leader has, until retention or the cleaner removes them. "
              + BY_SOURCE;
      case REPLICA_FLAWED ->
          "what consumers miss if the leader is a replica on %s, or one that has copied its flaw. A check names those that can be replaced. Transactions around a hole can end otherwise there. Save a hole with --verify-leaders. Let an intact replica lead and replace the others; only if there is none, restore it while that replica leads. Keep the saved records until then."
              .formatted(brokers);
      case RETURNED_UNREAD ->
          "whether %s was the next leader, and on its old disk. A check with --broker-shell or --metadata-log may settle that."
              .formatted(brokers);
      case EMPTIED_LOG_LED ->
          "whether a stale replica led first, whose first records the emptied log on %s would have skipped. A check with --broker-shell or --metadata-log may settle that."
              .formatted(brokers);
      case LAST_LEADER_UNKNOWN ->
          "whether the last leader had more than was found. If somebody else elected, a check with --metadata-log may settle that.";
      case WHOLE_LOGS_NOT_COMPARED ->
          "which records of the logs that were saved whole the cluster lacks. Keep that salvage directory: a restore of it puts them back and counts them.";
      case OFFSETS_SKIPPED ->
          "what was at the offsets that the leader and the disks all skip. Unless the topic was once compacted, those records are lost, or only on another replica.";
      case METADATA_OLDER ->
          "what the controllers have forgotten, since a stopped node's disk was ahead of them. Whole topics may be missing too: a check with --broker-shell lists their stray logs.";
      case FILES_MISSING ->
          "where their saved files are, so those records count as unsaved. Put the salvage directory back, or restore from its new place.";
    };
  }
}
