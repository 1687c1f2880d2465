package dev.kafkarecovery.text.records;

import dev.kafkarecovery.operation.salvage.RemoteLoss;
import dev.kafkarecovery.operation.salvage.RemoteSurvey;
import dev.kafkarecovery.operation.salvage.SegmentOperation;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.salvage.SavedRange.Offsets;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.results.ReportText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Names the segments to copy from remote storage, and says what came of the copies. */
public final class SegmentText {
  public static final String NAMES =
      "Object names depend on the plugin: search the store for the segment ID. Aiven's plugin uses TOPIC-TOPIC_ID/PARTITION/FIRST_OFFSET-SEGMENT_ID.log, after its prefix. Keep the names; indexes are not needed.";
  public static final String FOLDER =
      "The folder that holds the copies, in any layout. Their records are saved, and the folder is not modified.";
  public static final String STEP = "copy and save the remote segments";
  public static final String TITLE = "Copied remote segments";
  public static final String DISMISS =
      "Give up these segments? Their records then count as lost, and Kafka may delete them after an election. Until it does, kafka-recovery save segments lists them.";
  public static final String DISMISSED =
      "These segments are no longer asked for. Their records count as lost.";

  private static final int REFUSED_NAMED = 20;

  private SegmentText() {}

  /** What is left to copy, with all that limits the answer. */
  public static List<String> listing(RemoteSurvey survey) {
    List<String> lines = new ArrayList<>(List.of(headline(survey)));
    for (RemoteLoss loss : survey.open()) {
      lines.add("");
      lines.addAll(partition(loss));
    }
    if (survey.open().stream().anyMatch(loss -> !loss.toCopy().isEmpty())) {
      lines.addAll(List.of("", NAMES));
    }
    survey
        .unread()
        .forEach(why -> lines.add("Segments may be missing from this answer: %s.".formatted(why)));
    if (!survey.uncompared().isEmpty()) {
      lines.add(
          "Not compared, because the leader or next leader is unknown or did not answer: %s."
              .formatted(Words.partitions(survey.uncompared())));
    }
    for (RemoteLoss loss : survey.losses()) {
      if (!loss.abandoned().isEmpty()) {
        lines.add(
            "%s also has %s of another lost history, which is not collected: %s."
                .formatted(
                    loss.id(),
                    Words.count(loss.abandoned().size(), "segment"),
                    Words.few(loss.abandoned().stream().map(RemoteSegment::segmentId).toList())));
      }
    }
    return lines;
  }

  private static String headline(RemoteSurvey survey) {
    if (survey.open().isEmpty()) {
      return survey.unread().isEmpty() && survey.uncompared().isEmpty()
          ? "No unsaved offset was found that is only in remote storage and that a leader lacks."
          : "It is unknown whether remote segments must be copied. To be safe, copy all objects of the tiered partitions that lost their leader.";
    }
    String cost =
        survey.missing() == 0
            ? "Remote segments of %s may be lost."
                .formatted(Words.count(survey.open().size(), "partition"))
            : "%s that the leaders lack %s only in remote storage, and not saved."
                .formatted(Words.count(survey.missing(), "offset"), Words.are(survey.missing()));
    return cost
        + (survey.beforeElection()
            ? " Copy them before the election: a new leader may delete them."
            : " Copy them now: the new leaders may delete them.");
  }

  private static List<String> partition(RemoteLoss loss) {
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s, topic ID %s%s"
            .formatted(
                loss.id(),
                loss.topicId(),
                loss.missing().isEmpty() ? "" : ", lacks offsets " + offsets(loss.missing())));
    if (!loss.toCopy().isEmpty()) {
      TextTable table =
          new TextTable()
              .column("SEGMENT ID", Align.LEFT)
              .column("OFFSETS", Align.LEFT)
              .column("EPOCHS", Align.LEFT)
              .column("BYTES", Align.RIGHT)
              .column("STATE", Align.LEFT);
      for (RemoteSegment segment : loss.toCopy()) {
        table.row(
            segment.segmentId(),
            offsets(List.of(segment.offsets())),
            segment.epochs().stream()
                .map(range -> String.valueOf(range.epoch()))
                .collect(Collectors.joining(",")),
            Words.number(segment.bytes()),
            state(segment.state()));
      }
      table.lines().forEach(line -> lines.add("  " + line));
    }
    if (!loss.unnamed().isEmpty()) {
      lines.add(
          "  The metadata that was read names no segment for offsets %s. Copy the objects that hold them into a folder %s/%d, and save them with --log-dirs."
              .formatted(offsets(loss.unnamed()), loss.topicId(), loss.id().partition()));
    }
    if (!loss.atRisk().isEmpty()) {
      lines.add(
          "  The leader has offsets %s only in remote storage, and no segment within its history is known to hold them. Copy their objects and keep them: they are not collected."
              .formatted(offsets(loss.atRisk())));
    }
    return lines;
  }

  private static String state(RemoteSegment.State state) {
    return switch (state) {
      case COPYING -> "upload not finished";
      case COPIED -> "stored";
      case DELETING -> "being deleted";
      case DELETED -> "deleted; look for an older version or a backup";
    };
  }

  private static String offsets(List<Offsets> ranges) {
    return ranges.stream()
        .map(range -> range.from() + "-" + (range.to() - 1))
        .collect(Collectors.joining(", "));
  }

  /** The copies that are not used, and why. */
  public static List<String> refused(RemoteSurvey survey) {
    List<String> lines = new ArrayList<>();
    survey.refused().stream()
        .limit(REFUSED_NAMED)
        .forEach(
            refused -> lines.add("%s is not used: %s.".formatted(refused.file(), refused.why())));
    if (survey.refused().size() > REFUSED_NAMED) {
      lines.add(
          "Not used either: %s."
              .formatted(Words.count(survey.refused().size() - REFUSED_NAMED, "more file")));
    }
    return lines;
  }

  /** What went wrong while saving. */
  public static List<String> problems(SegmentOperation.Collected collected) {
    List<String> lines = new ArrayList<>();
    collected.failed().forEach((id, why) -> lines.add(SaveText.notSaved(id, why)));
    collected.journalFailure().map(ReportText::notRecorded).ifPresent(lines::add);
    return lines;
  }

  public static String saved(long offsets, Path directory) {
    return "Saved %s from remote segments in %s."
        .formatted(Words.count(offsets, "offset"), Words.place(directory));
  }

  public static Review review(RemoteSurvey survey, Path directory) {
    RemoteSurvey after = survey.joined(Set.of());
    List<String> remarks = new ArrayList<>();
    remarks.add(
        "Saves %s from the copied segments in %s. The cluster and the copies are not changed."
            .formatted(
                Words.count(survey.missing() - after.missing(), "offset"), Words.place(directory)));
    if (after.open().isEmpty() && after.unread().isEmpty() && after.uncompared().isEmpty()) {
      remarks.add("No other segment is needed.");
      remarks.addAll(listing(after).stream().skip(1).toList());
    } else {
      remarks.add("Afterwards:");
      remarks.addAll(listing(after));
    }
    return new Review(TITLE, List.of(), remarks, refused(after), Review.Layout.TABLE, List.of());
  }
}
