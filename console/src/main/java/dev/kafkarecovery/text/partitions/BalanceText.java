package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.journal.SalvageBalance;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The report's account of a topic's lost records: saved, restored and gone. */
public final class BalanceText {
  private BalanceText() {}

  /** Follows a count: {@code 20 abandoned at an earlier change of leader}. */
  public static String status(RecordStatus status) {
    return switch (status) {
      case PENDING -> "can be restored";
      case RESTORED -> "restored";
      case REMOVED_SINCE -> "restored earlier and since deleted or compacted";
      case COPIED -> "produced to another topic";
      case NOT_TRUNCATED -> "not truncated on the leader";
      case RESENT -> "resent by their producer";
      case DUPLICATE -> "duplicated on another replica";
      case ABORTED -> "of aborted transactions";
      case OPEN_TRANSACTION -> "of open transactions";
      case ABANDONED -> "abandoned at an earlier change of leader";
      case POSSIBLY_RESENT -> "possibly resent or purged";
      case NEWER_VALUE -> "of keys with a newer value";
      case POSSIBLY_DELETED -> "of keys that may have been deleted since";
      case INTERNAL -> "of an internal topic";
      case APPLICATION_STATE -> "of an application's positions or derived state";
      case OUT_OF_ORDER -> "of a log that is replayed in order and has newer records";
    };
  }

  /** What a release that did not journal restores had begun to save. */
  public static List<String> untracked(List<SalvageBalance> balances) {
    Map<String, Long> begun = new TreeMap<>();
    balances.stream()
        .flatMap(balance -> balance.untracked().stream())
        .forEach(untracked ->
            untracked
                .directory()
                .ifPresent(
                    directory -> begun.merge(directory, untracked.offsets().orElse(0), Long::sum)));
    return begun.entrySet().stream()
        .map(entry ->
            "Before the election, %s were to be saved in %s."
                .formatted(Words.count(entry.getValue(), "offset"), entry.getKey()))
        .toList();
  }

  /**
   * What is left to do.
   *
   * @param named how many partitions a sentence names
   */
  public static List<String> open(List<SalvageBalance> balances, int named) {
    List<String> facts = new ArrayList<>();
    WarningText.copy(
            balances.stream().flatMap(balance -> balance.remote().stream()).toList(),
            "unless Kafka has deleted them")
        .ifPresent(facts::add);
    if (balances.stream().anyMatch(SalvageBalance::interrupted)) {
      facts.add(
          "A restore was cut short or is still running. Repeat kafka-recovery restore to finish and count it.");
    }
    List<String> stopped = new ArrayList<>();
    for (SalvageBalance balance : balances) {
      if (balance.stoppedBy().isPresent() && stopped.size() < named) {
        stopped.add(
            "Partition %d: the restore stopped: %s."
                .formatted(balance.partition(), balance.stoppedBy().get()));
      }
    }
    facts.addAll(stopped);
    return facts;
  }

  /** A row for each range of original offsets. */
  public static TextTable ranges(List<SalvageBalance> balances) {
    TextTable table =
        new TextTable()
            .column("partition", Align.RIGHT)
            .column("epoch", Align.RIGHT)
            .column("original offsets", Align.LEFT)
            .column("records", Align.RIGHT)
            .column("outcome", Align.LEFT);
    for (SalvageBalance balance : balances) {
      String partition = String.valueOf(balance.partition());
      for (StatusRange range : balance.statuses()) {
        table.row(
            partition,
            range.leaderEpoch() < 0 ? "-" : String.valueOf(range.leaderEpoch()),
            offsets(range),
            Words.number(range.records()),
            status(range.status()));
      }
      Set<Integer> unread = new TreeSet<>();
      for (SalvageBalance.Gone gone : balance.gone()) {
        boolean onlyNamesBrokers = gone.fromOffset().isEmpty() && !gone.unreadBrokers().isEmpty();
        if (onlyNamesBrokers && balance.untracked().isEmpty()) {
          unread.addAll(gone.unreadBrokers());
        } else {
          table.row(
              partition,
              "-",
              offsets(gone),
              gone.offsets().isPresent()
                  ? "up to " + Words.number(gone.offsets().getAsLong())
                  : "unknown",
              outcome(balance, gone));
        }
      }
      if (!unread.isEmpty()) {
        table.row(partition, "-", "unknown", "unknown", unread(unread));
      }
    }
    return table;
  }

  private static String outcome(SalvageBalance balance, SalvageBalance.Gone gone) {
    if (balance.remote(gone) > 0) {
      return "not salvaged; may still be in remote storage";
    }
    if (balance.untracked().isPresent()) {
      return "not journalled";
    }
    return gone.unreadBrokers().isEmpty() ? "not salvaged" : unread(gone.unreadBrokers());
  }

  private static String unread(Collection<Integer> brokers) {
    return Words.brokers(brokers) + " may have had more";
  }

  public static String offsets(StatusRange range) {
    return (range.mixed() ? "within " : "") + range.fromOffset() + "-" + (range.toOffset() - 1);
  }

  public static String offsets(SalvageBalance.Gone gone) {
    if (gone.fromOffset().isEmpty()) {
      return "unknown";
    }
    long from = gone.fromOffset().getAsLong();
    return gone.toOffset().isPresent()
        ? from + "-" + (gone.toOffset().getAsLong() - 1)
        : "from " + from;
  }
}
