package dev.kafkarecovery.text.records;

import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.cluster.LogTail;
import dev.kafkarecovery.node.DiskDifferences;
import dev.kafkarecovery.operation.salvage.WholeLogs;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/** The words for {@link DiskDifferences}, for a lost quorum and for a total outage. */
public final class DifferencesText {
  public static final String STEP = "save the records that differ between the disks";

  private DifferencesText() {}

  /**
   * Returns the lines that ask to save what differs between the disks.
   *
   * @param directory the advisor's choice, which knows the settings
   * @param disks the options that lead to all the disks
   * @param start the step that would follow, as a clause
   */
  public static List<AdviceLine> saveFirst(
      DiskDifferences unsaved, Optional<Path> directory, String disks, String start) {
    return List.of(
        AdviceLine.warning("Save first: " + risk(unsaved.tails())),
        AdviceLine.command(
            Verb.SAVE.command(
                "%s --differences %s"
                    .formatted(
                        directory.or(unsaved::directory).map(Words::path).orElse("DIR"), disks))),
        AdviceLine.detail(
            "Any directory with room will do. If you cannot save them or cannot wait, %s, at the risk of losing them."
                .formatted(start)));
  }

  private static String risk(List<LogTail> tails) {
    String size =
        tails.stream().allMatch(tail -> tail.bytes().isPresent())
            ? " (about %s)"
                .formatted(
                    Words.size(tails.stream().mapToLong(tail -> tail.bytes().orElseThrow()).sum()))
            : "";
    List<String> logs =
        ComputedList.of(tails, tail -> "%s on broker %d".formatted(tail.id(), tail.broker()));
    return "other replicas lack up to %s%s of %s. If Kafka elects one of those, the records are truncated."
        .formatted(Words.count(LogTail.offsets(tails), "record"), size, Words.few(logs));
  }

  public static Review review(DifferencesOperation operation) {
    List<LogTail> tails = operation.stopped().differences().tails();
    return new Review(
        Words.capital(STEP),
        List.of(),
        List.of(
            Words.capital(risk(tails)),
            "They are copied to %s. No broker or disk is changed."
                .formatted(Words.place(operation.directory()))),
        operation.stopped().problems(),
        Review.Layout.SENTENCES,
        ComputedList.of(tails, LogTail::subject));
  }

  /** A sentence for each log that was not saved. */
  public static List<String> failures(WholeLogs.Result result) {
    List<String> sentences = new ArrayList<>();
    result
        .failed()
        .forEach((log, why) ->
            sentences.add(
                "Not saved: %s on broker %d: %s.".formatted(log.id(), log.broker(), why)));
    return sentences;
  }

  public static String uncompared(Collection<Integer> brokers) {
    return "Not compared with the other disks: logs of %s. If Kafka elects one of those, the others truncate to it. Keep such a broker down, if you can, until its own verdict allows the start."
        .formatted(Words.brokers(List.copyOf(brokers)));
  }
}
