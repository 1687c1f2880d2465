package dev.kafkarecovery.text.results;

import dev.kafkarecovery.cluster.ElectionTraces;
import dev.kafkarecovery.cluster.OpenTransaction;
import dev.kafkarecovery.cluster.TransactionDoubt;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.Outage;
import dev.kafkarecovery.journal.RecordTotals;
import dev.kafkarecovery.journal.SalvageBalance;
import dev.kafkarecovery.journal.WriteAccess;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.StatusRange;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.BalanceText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What the owners of a topic need to know and do.
 *
 * @param day times on this day are given without their date
 */
record OwnerText(IncidentReport.Topic topic, RecordTotals net, Instant day) {
  private static final String UNDATED = "and perhaps at another time";

  /** When the topic could not be read and written. Nothing if it had no outage. */
  List<String> outage(WriteAccess.Seen writes, int named) {

    Optional<Instant> since =
        topic.outages().stream()
            .filter(OwnerText::timed)
            .map(Outage::offlineSince)
            .min(Comparator.naturalOrder());
    if (since.isEmpty()) {
      return List.of();
    }
    List<String> numbers = topic.latest().stream().map(outage -> "" + outage.partition()).toList();
    String begin =
        "%s %s could not be read or written%s from %s or earlier"
            .formatted(
                numbers.size() == 1 ? "Partition" : "Partitions",
                Words.few(numbers, Math.min(named, 20)),
                topic.outages().size() > numbers.size() ? ", in several outages," : "",
                time(since.get()));
    Optional<Instant> led = IncidentReport.ended(topic.latest());
    if (led.isEmpty()) {
      long without =
          topic.latest().stream().filter(outage -> outage.backOnlineAt().isEmpty()).count();
      return List.of(
          "%s. Not seen with a leader since: %s."
              .formatted(begin, Words.count(without, "partition")));
    }
    String writing = "whether acks=all writes work again is unknown.";
    if (writes.writableAt().isPresent()) {
      writing = "acks=all writes were possible by %s.".formatted(time(writes.writableAt().get()));
    } else if (writes.refusedAt().isPresent()) {
      writing =
          "acks=all writes STILL FAILED at %s, and were not seen to work since."
              .formatted(time(writes.refusedAt().get()));
    }
    return List.of(
        "%s; leaders were back by %s, and %s".formatted(begin, time(led.get()), writing));
  }

  /** The original offsets of the missing records. */
  Optional<String> missingOffsets(int named) {
    Map<Integer, List<Outage>> outages =
        topic.outages().stream().collect(Collectors.groupingBy(Outage::partition));
    List<String> places = new ArrayList<>();
    boolean anyEmptied = false;
    for (SalvageBalance balance : topic.balances()) {
      Set<String> ranges = new LinkedHashSet<>();
      boolean emptied =
          outages.getOrDefault(balance.partition(), List.of()).stream()
              .anyMatch(outage -> outage.state() == Outage.State.RECREATED_EMPTY);
      anyEmptied |= emptied;
      if (balance.untracked().isEmpty()) {
        for (SalvageBalance.Gone gone : balance.gone()) {
          boolean openEnded = gone.fromOffset().isPresent() && gone.toOffset().isEmpty();
          ranges.add(
              (openEnded ? (emptied ? "all " : "perhaps any ") : "") + BalanceText.offsets(gone));
        }
      }
      for (StatusRange range : balance.statuses()) {
        if (range.status() == RecordStatus.PENDING && net.restorable() > 0) {
          ranges.add(BalanceText.offsets(range));
        }
      }
      if (!ranges.isEmpty()) {
        places.add(
            "partition %d (%s)%s"
                .formatted(
                    balance.partition(),
                    Words.few(ranges, 4),
                    written(outages.getOrDefault(balance.partition(), List.of()))));
      }
    }
    if (places.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s%s, by original offset: %s."
            .formatted(
                !anyEmptied && net.unknown() && (net.missing() == 0 || net.upperBound())
                    ? "Perhaps not in the topic"
                    : "Not in the topic",
                net.leftOut() > 0 ? ", besides any that were left out" : "",
                Words.few(places, named)));
  }

  private static String seen(TransactionDoubt doubt) {
    List<String> facts = new ArrayList<>();
    if (doubt.commitSeen()) {
      facts.add("its producer's last transaction was COMMITTED");
    }
    if (doubt.missed()) {
      facts.add("consumers may have missed records");
    }
    return facts.isEmpty() ? "" : " (%s)".formatted(String.join("; ", facts));
  }

  /** Returns where to look for the records that an abort may hide. */
  Optional<String> transactionsInDoubt(int named) {
    List<String> places = new ArrayList<>();
    for (TransactionDoubt doubt : topic.inDoubt()) {
      OpenTransaction.Key transaction = doubt.transaction();
      boolean located = transaction.startOffset() != OpenTransaction.Key.NO_OFFSET;
      places.add(
          "%sproducer ID %d in partition %d%s%s"
              .formatted(
                  doubt.transactionalId().map(name -> name + " with ").orElse(""),
                  transaction.producerId(),
                  transaction.id().partition(),
                  located ? " from offset " + transaction.startOffset() : "",
                  seen(doubt)));
    }
    if (places.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Transactions that may have been committed without a marker: %s."
            .formatted(Words.few(places, named)));
  }

  /** Returns where consumers that Kafka does not know have to read again. */
  Optional<String> offsetsOutsideKafka(int named) {
    if (topic.internal() || topic.partings().isEmpty()) {
      return Optional.empty();
    }
    Map<String, List<IncidentReport.Parting>> byPlace = new LinkedHashMap<>();
    Set<String> uncertain = new LinkedHashSet<>();
    for (IncidentReport.Parting parting : topic.partings()) {
      if (parting.orLower()) {
        uncertain.add(topic.topic() + "-" + parting.partition());
      }
      String place = "offset %d in partition %d".formatted(parting.offset(), parting.partition());
      byPlace.computeIfAbsent(place, any -> new ArrayList<>()).add(parting);
    }
    long partitions =
        topic.partings().stream().map(IncidentReport.Parting::partition).distinct().count();
    boolean severalElections = partitions < topic.partings().size();
    List<String> places = new ArrayList<>();
    byPlace.forEach((place, partings) -> places.add(place + when(partings)));
    return Optional.of(
        "A consumer that stores its offsets outside Kafka must go back to the lowest of these that it had passed when that leader changed: %s.%s%s%s%s"
            .formatted(
                Words.few(places, named),
                places.size() > named ? " The report for this --topic has all." : "",
                severalElections
                    ? " Where the logs no longer show an earlier election, its offset can be lower than needed."
                    : "",
                uncertain.isEmpty()
                    ? ""
                    : " In %s, the offset of an earlier election may be too high, since a later one may have replaced that log. A consumer that read between them is sure to miss nothing only from the log start."
                        .formatted(Words.few(uncertain, named)),
                net.unknown()
                    ? " If there was an earlier unclean election, a log that was not read may have parted before that."
                    : ""));
  }

  /** When the leader changed, for the elections that parted the logs at one offset. */
  private String when(List<IncidentReport.Parting> partings) {
    if (partings.stream().noneMatch(IncidentReport.Parting::current)) {
      return " (needed only if it had read abandoned records)";
    }
    Set<String> times = new LinkedHashSet<>();
    for (IncidentReport.Parting parting : partings) {
      times.add(
          parting.at().filter(at -> parting.current()).map(at -> "by " + time(at)).orElse(UNDATED));
    }
    return times.equals(Set.of(UNDATED)) ? "" : " (" + String.join(", ", times) + ")";
  }

  /** The bounds of all that the partition's last election truncated. */
  private String written(List<Outage> outages) {
    List<Outage> lossy = new ArrayList<>(outages);
    lossy.removeIf(outage -> outage.impact().filter(impact -> !impact.loss().none()).isEmpty());
    if (lossy.size() != 1) {
      return "";
    }
    return topic
        .lostWrites(lossy.get(0))
        .map(writes ->
            " written after "
                + Words.time(writes.after(), day)
                + (writes.orEarlier()
                    ? ", or from a lower offset and an earlier time if the logs diverged"
                    : ""))
        .orElse("");
  }

  /** What restored records mean for consumers, and what the owners have to do. */
  static List<String> advice(RecordTotals net) {
    List<String> advice = new ArrayList<>();
    if (net.restored() > 0) {
      advice.add(
          "Restored records arrive late, after newer ones, and twice for consumers that had read them before. They may include writes that were never acknowledged. The header salvage.offset has the original offset.");
      advice.add("To do: check that consumers can handle late and repeated records.");
    }
    if (net.restorable() > 0) {
      advice.add(
          "To do: ask the Kafka operators whether they will restore the saved records, before you send those again.");
    }
    if (net.count(RecordTotals.Term.IN_REMOTE_STORAGE) > 0) {
      advice.add(
          "To do: ask the Kafka operators whether they could copy the records from remote storage.");
    }
    if (net.lost() + net.atRisk() + net.untracked() > 0) {
      advice.add(
          "To do: send what stays missing again from its source, if you can. Producers do not retry writes that were acknowledged.");
    } else if (net.unknown()) {
      advice.add(
          "To do: compare the records from before the outage with their source, and send again only those that are missing. Producers do not retry writes that were acknowledged.");
    }
    if (net.reasonsLeftOut().keySet().stream().anyMatch(RecordStatus.OPTIONAL::contains)) {
      advice.add(
          "To do: tell the Kafka operators if you want doubtful records that were left out. They are saved.");
    }
    if (!net.unreadLeaders().isEmpty()) {
      advice.add(
          "To do: if every record matters, compare the last ones before the outage with their source. A broker that crashed can return without them.");
    }
    if (net.has(RecordTotals.Flag.UNFLUSHED)) {
      advice.add(
          "If the brokers lost power, the last records before the outage may have reached no disk, and are in no count.");
    }
    if (net.anyLoss()) {
      advice.add(
          "To do: if you store offsets outside Kafka and had read truncated records, set them back to where the logs parted. New records reuse truncated offsets, and would be skipped.");
    }
    return advice;
  }

  private String time(Instant moment) {
    return Words.time(moment, day);
  }

  /** An election by others can come without an outage, or with one that nobody has timed. */
  private static boolean timed(Outage outage) {
    if (outage.external().isEmpty()) {
      return true;
    }
    return outage
        .external()
        .get()
        .elected()
        .flatMap(ElectionTraces.Elected::offlineSince)
        .isPresent();
  }
}
