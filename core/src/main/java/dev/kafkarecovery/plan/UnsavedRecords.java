package dev.kafkarecovery.plan;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the journals and the salvage directories say about the records that stopped brokers would
 * remove.
 *
 * @param open seen now or earlier, and neither saved nor dismissed
 * @param settled seen now, but saved or dismissed; each as its {@link LogTail#range}
 * @param dismissed those of the settled ones that are not saved
 * @param directory a new salvage directory that could take them; empty if none is known
 * @param unread the brokers whose logs a recent election has cut unread, and that were not
 *     collected
 * @param doubted why the supplied disks of some of those do not settle that
 * @param cannotSave why that directory cannot take the records
 */
public record UnsavedRecords(
    List<LogTail> open,
    Set<LogTail> settled,
    Set<LogTail> dismissed,
    Optional<Path> directory,
    Set<Integer> unread,
    Map<Integer, Doubt> doubted,
    Optional<String> cannotSave) {
  /**
   * Why a supplied disk does not have a log that an election went without.
   *
   * @param endangered false if the broker is shown to run without that log, as on a new volume
   */
  public record Doubt(String why, boolean endangered) {}

  public static final UnsavedRecords NONE =
      new UnsavedRecords(
          List.of(), Set.of(), Set.of(), Optional.empty(), Set.of(), Map.of(), Optional.empty());

  public UnsavedRecords {
    open = List.copyOf(open);
    settled = Set.copyOf(settled);
    dismissed = Set.copyOf(dismissed);
    unread = Set.copyOf(unread);
  }

  public UnsavedRecords withUnread(Set<Integer> brokers, Map<Integer, Doubt> doubts) {
    return new UnsavedRecords(open, settled, dismissed, directory, brokers, doubts, cannotSave);
  }

  /**
   * Whether an election went without the logs of any of these brokers, so that a start may lose
   * records.
   */
  public boolean electedWithout(Collection<Integer> brokers) {
    return !Collections.disjoint(brokers, unread);
  }

  /** The verdict without what is settled, and with what was seen on this broker earlier. */
  public StartVerdict apply(int broker, StartVerdict verdict) {
    List<LogTail> tails = new ArrayList<>();
    Set<TopicPartition> compared = new HashSet<>();
    for (LogTail tail : verdict.unsaved()) {
      if (tail.broker() == broker) {
        compared.add(tail.id());
      }
      if (!settled.contains(tail.range())) {
        tails.add(tail);
      }
    }
    for (LogTail tail : open) {
      if (tail.broker() == broker && !compared.contains(tail.id())) {
        tails.add(tail);
      }
    }
    List<TopicPartition> givenUp =
        verdict.unsaved().stream()
            .filter(tail -> dismissed.contains(tail.range()))
            .map(LogTail::id)
            .toList();
    List<StartRisk> risks = new ArrayList<>();
    if (!givenUp.isEmpty()) {
      risks.add(new StartRisk(StartRisk.Kind.TRUNCATES_DISMISSED, givenUp, List.of(), ""));
    }
    Doubt doubt = doubted.get(broker);
    if (doubt != null
        && doubt.endangered()
        && !verdict.has(StartRisk.Kind.DIRECTORIES_UNCONFIRMED)
        && !verdict.has(StartRisk.Kind.LOGS_NOT_FOUND)) {
      risks.add(StartRisk.of(StartRisk.Kind.DIRECTORIES_UNCONFIRMED, doubt.why()));
    }
    return verdict.withUnsaved(tails).with(risks);
  }
}
