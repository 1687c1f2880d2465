package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.node.DiskDifferences;
import java.util.Collection;
import java.util.List;

/** The words for {@link DiskDifferences}, for a lost quorum and for a total outage. */
final class DifferencesText {
  private DifferencesText() {}

  /**
   * @param disks the options that lead to all the disks
   * @param start the step that would follow, as a clause
   */
  static List<AdviceLine> saveFirst(DiskDifferences unsaved, String disks, String start) {
    List<LogTail> tails = unsaved.tails();
    long offsets = LogTail.offsets(tails);
    String size =
        tails.stream().allMatch(tail -> tail.bytes().isPresent())
            ? " (about %s)"
                .formatted(
                    Words.size(tails.stream().mapToLong(tail -> tail.bytes().orElseThrow()).sum()))
            : "";
    List<String> logs =
        ComputedList.of(tails, tail -> "%s on broker %d".formatted(tail.id(), tail.broker()));
    return List.of(
        AdviceLine.warning(
            "Save first: other replicas lack up to %s%s of %s. If Kafka elects one of those, the records are truncated."
                .formatted(Words.count(offsets, "record"), size, Words.few(logs))),
        AdviceLine.command(
            Verb.SAVE.command(
                "%s --differences %s"
                    .formatted(unsaved.directory().map(Words::path).orElse("DIR"), disks))),
        AdviceLine.detail(
            "Any directory with room will do. If you cannot save them or cannot wait, %s, at the risk of losing them."
                .formatted(start)));
  }

  static String uncompared(Collection<Integer> brokers) {
    return "Not compared with the other disks: logs of %s. If Kafka elects one of those, the others truncate to it. Keep such a broker down, if you can, until its own verdict allows the start."
        .formatted(Words.brokers(List.copyOf(brokers)));
  }
}
