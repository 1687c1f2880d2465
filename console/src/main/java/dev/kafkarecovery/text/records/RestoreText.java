package dev.kafkarecovery.text.records;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.operation.salvage.RestoreProgress;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.salvage.restore.RestoreTask;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.ApplicationText;
import dev.kafkarecovery.text.partitions.BalanceText;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** What a restore is about to do, and what it did. */
public final class RestoreText {
  private static final int BLOCKERS_SHOWN = 10;

  private RestoreText() {}

  /** The risk of restoring a doubtful class. */
  static String reason(RecordStatus status) {
    return switch (status) {
      case REMOVED_SINCE -> "Consumers may have read them already.";
      case ABANDONED -> "The partition has gone on without them.";
      case POSSIBLY_RESENT ->
          "The leader has the same key and value, or has deleted that part of its log. Each of its records stands for only one saved record.";
      case OPEN_TRANSACTION -> "They may have been aborted, and would become visible.";
      case POSSIBLY_DELETED ->
          "A part of the log was cleaned or deleted, so a tombstone may be gone.";
      default -> "";
    };
  }

  static String sentAs(RecordStatus status) {
    return status == RecordStatus.PENDING ? "that their topics lack" : BalanceText.status(status);
  }

  static String skippedAs(RecordStatus status) {
    return switch (status) {
      case PENDING -> "up to --resume-after";
      case RESTORED -> "that are there already";
      default -> BalanceText.status(status);
    };
  }

  private static List<TopicPartition> targets(
      RestoreProposal proposal, Predicate<PartitionReview> wanted) {
    return proposal.partitions().stream()
        .filter(wanted)
        .map(review -> review.task().target())
        .toList();
  }

  static List<String> warnings(RestoreProposal proposal) {
    List<String> lines = new ArrayList<>(ApplicationText.harms(proposal));
    lines.addAll(traffic(proposal));
    List<TopicPartition> abandoned = targets(proposal, PartitionReview::restoresAbandoned);
    if (!abandoned.isEmpty()) {
      lines.add(
          "This includes records of %s that their save took for abandoned. The election that dropped them is known too, so they belong to this incident."
              .formatted(Words.partitions(abandoned)));
    }
    long renewed = proposal.partitions().stream().mapToLong(PartitionReview::renewed).sum();
    if (renewed > 0) {
      lines.add(
          "New timestamps for %s; the header salvage.timestamp keeps the original."
              .formatted(Words.count(renewed, "record")));
    }
    List<String> recreated =
        proposal.partitions().stream()
            .filter(partition -> partition.records() > 0 && partition.task().recreated())
            .map(partition -> partition.task().target().topic())
            .distinct()
            .toList();
    if (!recreated.isEmpty()) {
      lines.add(
          "%s: the topic was recreated since these records were saved. They keep their partition numbers, which may no longer match their keys."
              .formatted(Words.few(recreated)));
    }
    List<String> renumbered = new ArrayList<>();
    for (PartitionReview partition : proposal.partitions()) {
      TopicPartition target = partition.task().target();
      for (RestoreTask.Source source : partition.task().sources()) {
        if (partition.records() > 0 && source.id().partition() != target.partition()) {
          renumbered.add(source.id() + " to " + target);
        }
      }
    }
    if (!renumbered.isEmpty()) {
      lines.add(
          "The target has fewer partitions, so records go from %s."
              .formatted(Words.few(renumbered)));
    }
    List<TopicPartition> undeleted = targets(proposal, PartitionReview::missedTombstones);
    if (!undeleted.isEmpty()) {
      lines.add(
          "%s: deleted keys may be back. The leader may have been behind for longer than delete.retention.ms, and the saved log may have lost tombstones to the cleaner. Compare the keys with their source, or with the old leader's disk before it starts."
              .formatted(Words.partitions(undeleted)));
    }
    List<String> overfull =
        proposal.partitions().stream()
            .filter(partition -> partition.againstRetention().isPresent())
            .map(partition ->
                "%s (up to %s)"
                    .formatted(
                        partition.task().target(),
                        Words.size(partition.againstRetention().getAsLong())))
            .toList();
    if (!overfull.isEmpty()) {
      lines.add(
          "%s: the records and their added headers count towards retention.bytes, so Kafka may delete the oldest records, also unread ones. Unless there is that much room, raise it first."
              .formatted(Words.few(overfull)));
    }
    return lines;
  }

  /** What the writes of others to the targets mean for the restore. */
  private static List<String> traffic(RestoreProposal proposal) {
    List<String> lines = new ArrayList<>();
    Set<String> guarded = new LinkedHashSet<>();
    Set<String> others = new LinkedHashSet<>();
    for (PartitionReview partition : proposal.partitions()) {
      PartitionReview.Traffic traffic = partition.traffic();
      String target = partition.task().target().toString();
      if (traffic.live() && partition.records() > 0) {
        (traffic.guarded() ? guarded : others).add(target);
      }
      if (traffic.unsettledKeys().orElse(0) > 0) {
        lines.add(
            "%s: an interrupted restore may have left %s with an older value. The newer values are written again first, where the log still has them."
                .formatted(target, Words.count(traffic.unsettledKeys().getAsInt(), "key")));
      }
    }
    if (!guarded.isEmpty()) {
      lines.add(
          "Being written: %s. A restored record can replace a value that arrives at the same moment. That value is then written again, so consumers see the older one in between."
              .formatted(Words.few(guarded)));
    }
    if (!others.isEmpty()) {
      lines.add(
          "Being written: %s. The restored records will lie among new ones."
              .formatted(Words.few(others)));
    }
    return lines;
  }

  /** The partitions that cannot take all their records, with the next steps. */
  static List<String> blocked(RestoreProposal proposal, Function<Cause, String> advice) {
    if (proposal.blockers().isEmpty()) {
      return List.of();
    }
    boolean counted =
        proposal.partitions().stream().allMatch(partition -> partition.blocked().isPresent());
    long records =
        proposal.partitions().stream().mapToLong(partition -> partition.blocked().orElse(0)).sum();
    List<String> lines = new ArrayList<>();
    lines.add(
        "Cannot be restored now: %s of %s."
            .formatted(
                counted ? Words.count(records, "record") : "records",
                Words.count(proposal.blockers().size(), "partition")));
    lines.addAll(blockers(proposal.blockers(), advice));
    return List.copyOf(lines);
  }

  /** Each blocker once with its partitions, and each cause's next step. */
  public static List<String> blockers(
      Map<TopicPartition, RestoreBlocker> blockers, Function<Cause, String> advice) {
    Map<Cause, Map<String, List<String>>> grouped = new EnumMap<>(Cause.class);
    blockers.forEach((id, blocker) ->
        grouped
            .computeIfAbsent(blocker.cause(), any -> new LinkedHashMap<>())
            .computeIfAbsent(blocker.detail(), any -> new ArrayList<>())
            .add(id.toString()));
    List<String> lines = new ArrayList<>();
    grouped.forEach((cause, details) -> {
      details.entrySet().stream()
          .limit(BLOCKERS_SHOWN)
          .forEach(
              entry -> lines.add("%s: %s.".formatted(Words.few(entry.getValue()), entry.getKey())));
      if (details.size() > BLOCKERS_SHOWN) {
        lines.add(
            "... and %s more like these.".formatted(Words.number(details.size() - BLOCKERS_SHOWN)));
      }
      String next = advice.apply(cause);
      if (!next.isEmpty()) {
        lines.add("  " + next);
      }
    });
    return lines;
  }

  /**
   * The next step for a user of the command.
   *
   * @param connection the connection options as they were typed
   */
  public static String advice(Cause cause, String connection) {
    return switch (cause) {
      case NO_TOPIC -> "Create the topic, or grant DESCRIBE on it.";
      case NO_PARTITION ->
          "Add the partitions to the topic, or produce these records to another topic with --to-topic.";
      case RECREATED -> "Review the restore again.";
      case NO_LEADER -> "Elect a leader first: " + Verb.CONSOLE.command(connection);
      case BELOW_MIN_ISR ->
          "acks=all writes fail. For the repair: " + Verb.CHECK.command(connection);
      case HANGING_TRANSACTION ->
          "Abort it first; its committed records are then restored too. For the repair: "
              + Verb.CHECK.command(connection);
      case PERMISSION -> "A restore needs READ, WRITE and DESCRIBE_CONFIGS on the topic.";
      case TOO_LARGE -> "Raise that limit on the topic with kafka-configs.sh.";
      case NO_KEY -> "Produce these records to a topic that is not compacted, with --to-topic.";
      case TIMESTAMP_REJECTED ->
          "Add --new-timestamps, which keeps the original in a header, or raise that limit.";
      case TIMESTAMP_EXPIRED ->
          "Add --new-timestamps, which keeps the original in a header, raise retention.ms once all brokers serve, or accept it with --keep-timestamps.";
      case RUNNING_TRANSACTION -> "Try again when that transaction has ended.";
      case OVERWROTE_NEWER_VALUE ->
          "For the keys and their next step: " + Verb.CHECK.command(connection);
      case BROKE_ORDER ->
          "Export what that application holds in memory, stop it, and have its owners compare those records: it replays them in the wrong order.";
      case LOG_CHANGED ->
          "Check for another restore of a copy of these records, or a new unclean election.";
      case MISSING_FILE ->
          "Put the file back, or save that disk again if its broker has not started since.";
      case DAMAGED_FILE -> "kafka-recovery saved list --verify names every damaged file.";
      case CORRUPT_TARGET ->
          "Consumers stop there too. Let a replica with an intact copy lead, or restore to another topic with --to-topic.";
      case FLAWED_LEADER ->
          "Its log does not show which records are missing. Replace that replica first: "
              + Verb.CHECK.command(connection);
      case UNREACHABLE -> "Check that the broker is running and reachable from here.";
      case BROKER_ERROR -> "The leader's server log may say more.";
      case LOCAL_FAILURE, STOPPED -> "";
    };
  }

  public static String progress(RestoreProgress progress, long total) {
    return "%s of %s%s"
        .formatted(
            Words.number(progress.acknowledged()),
            Words.count(total, "record"),
            progress.throttled() ? ", throttled by a quota" : "");
  }

  public static String result(RestoreProgress progress, long total, boolean whole) {
    long acknowledged = progress.acknowledged();
    String rewritten =
        progress.rewritten() == 0
            ? ""
            : " Wrote %s again that the restore had replaced."
                .formatted(Words.count(progress.rewritten(), "newer value"));
    return "Produced %s of %s, acknowledged by all in-sync replicas.%s%s"
        .formatted(
            Words.number(acknowledged),
            Words.count(total, "record"),
            rewritten,
            whole && acknowledged != total
                ? " The topics changed after the review; the report accounts for each record."
                : "");
  }

  /** The command that restores a whole log. No election has made any of its records doubtful. */
  public static String wholeLog(String quotedDirectory, String connection) {
    return Verb.RESTORE.command(
        "%s --topic TOPIC --to-topic TOPIC --into-source-topic --with-abandoned --with-possibly-resent --with-open-transactions %s"
            .formatted(quotedDirectory, connection));
  }
}
