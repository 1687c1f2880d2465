package dev.kafkarecovery.text;

import dev.kafkarecovery.history.NetResult;
import dev.kafkarecovery.salvage.Fate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The net result of an incident, which a report and each of its topics begin with. */
final class NetText {
  private NetText() {}

  /**
   * @param open whether some of the partitions are still offline
   */
  static String of(NetResult net, boolean open) {
    if (net.nothingLost()) {
      return open ? "No record is known to be lost so far." : "No record was lost.";
    }
    List<String> sentences = new ArrayList<>();
    if (net.salvagedRecords() > 0) {
      sentences.add(salvaged(net));
      if (net.others() > 0) {
        sentences.add(
            "Also saved, but not lost: %s (abandoned, duplicate or still in the log)."
                .formatted(Words.number(net.others())));
      }
    }
    if (net.untracked() > 0) {
      sentences.add(
          "%s %s truncated. Whether they were salvaged or restored is not journalled."
              .formatted(Words.count(net.untracked(), "offset"), were(net.untracked())));
    }
    if (net.unsalvaged() > 0) {
      sentences.add(
          "%s %s lost and not salvaged."
              .formatted(Words.count(net.unsalvaged(), "offset"), were(net.unsalvaged())));
    }
    if (net.remote() > 0) {
      sentences.add(
          "%s %s not salvaged, and may still be in remote storage."
              .formatted(Words.count(net.remote(), "offset"), were(net.remote())));
    }
    if (!net.unread().isEmpty()) {
      sentences.add("Writes that only %s had are unknown.".formatted(Words.brokers(net.unread())));
    }
    if (net.uncounted()) {
      sentences.add(
          sentences.isEmpty()
              ? "Whether records were lost is unknown."
              : "More may be lost that could not be counted.");
    }
    return String.join(" ", sentences);
  }

  private static String salvaged(NetResult net) {
    long all = net.salvagedRecords();
    String truncated = "%s %s truncated".formatted(Words.count(all, "record"), were(all));
    if (net.salvaged().keySet().equals(Set.of(Fate.RESTORED))
        && net.unsalvaged() + net.remote() == 0) {
      return truncated + (all == 1 ? " and restored." : " and all were restored.");
    }
    return net.salvaged().entrySet().stream()
        .sorted(Comparator.comparing(one -> one.getKey() != Fate.RESTORED))
        .map(
            one ->
                (net.interrupted() && one.getKey() == Fate.RESTORED
                        ? "at least "
                        : net.interrupted() && one.getKey() == Fate.PENDING ? "at most " : "")
                    + Words.number(one.getValue())
                    + " "
                    + BalanceText.fate(one.getKey()))
        .collect(Collectors.joining(", ", truncated + " and salvaged: ", "."));
  }

  private static String were(long count) {
    return count == 1 ? "was" : "were";
  }

  /** Why fewer records were salvaged than the elections counted; empty if there is no such gap. */
  static Optional<String> gap(NetResult net) {
    return Optional.of(
            "That count is of offsets. %s of them held no record, only transaction markers or gaps left by compaction."
                .formatted(Words.number(net.empty())))
        .filter(any -> net.empty() > 0);
  }
}
