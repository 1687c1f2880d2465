package dev.kafkarecovery.text.records;

import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.salvage.restore.RestoreBlocker.Cause;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.ApplicationText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The review of a restore. The front ends differ in how a choice is made: by an option or a key.
 */
public record RestoreReview(RestoreProposal proposal) {
  /** The classes that the operator can add, each with its control key. */
  public static final Map<RecordStatus, Character> KEYS =
      Collections.unmodifiableMap(
          new EnumMap<>(
              Map.of(
                  RecordStatus.ABANDONED,
                  'a',
                  RecordStatus.POSSIBLY_RESENT,
                  'r',
                  RecordStatus.OPEN_TRANSACTION,
                  'o',
                  RecordStatus.POSSIBLY_DELETED,
                  'd')));

  private static final int PREVIEW_ROWS = 200;

  private static final Map<RecordStatus, String> INCLUDING =
      Map.of(
          RecordStatus.REMOVED_SINCE,
          "--again",
          RecordStatus.POSSIBLY_DELETED,
          "--with-possibly-deleted",
          RecordStatus.ABANDONED,
          "--with-abandoned",
          RecordStatus.POSSIBLY_RESENT,
          "--with-possibly-resent",
          RecordStatus.OPEN_TRANSACTION,
          "--with-open-transactions");
  private static final Map<RecordStatus, String> EXCLUDING =
      Map.of(
          RecordStatus.ABANDONED,
          "--skip-abandoned",
          RecordStatus.POSSIBLY_RESENT,
          "--skip-possibly-resent",
          RecordStatus.OPEN_TRANSACTION,
          "--skip-open-transactions");

  /**
   * Without a preview: the output of a command ends up in logs, where records do not belong.
   *
   * @param skipOptions whether the command restores doubtful records unless it is told to skip them
   */
  public Review withOptions(Function<Cause, String> advice, boolean skipOptions) {
    Map<RecordStatus, String> excluding = skipOptions ? EXCLUDING : Map.of();
    Map<RecordStatus, String> including = new EnumMap<>(INCLUDING);
    including.keySet().removeAll(excluding.keySet());
    List<String> remarks =
        remarks(including, excluding, "--topic", "--treat-as TOPIC=ordinary, or another kind");
    if (!proposal.repeatingGroups().isEmpty()) {
      remarks.add(
          "If the named ones stay stopped, the next check offers to move them past those records, where that is known to skip no others.");
    }
    return review(remarks, advice, List.of());
  }

  public Review withKeys(Instant now, boolean movesGroups) {
    Map<RecordStatus, String> keys = new EnumMap<>(RecordStatus.class);
    KEYS.forEach((status, letter) -> keys.put(status, "^" + letter));
    List<String> remarks = remarks(keys, keys, "^w", "^g");
    if (!proposal.repeatingGroups().isEmpty()) {
      remarks.add(
          movesGroups
              ? "THE NAMED GROUPS ARE THEN MOVED past the restored records that they had read, if they stay stopped and that is known to skip no others. What they wrote from those records is not written again. ^k leaves them."
              : "The named groups stay where they are. ^k moves them past those records, which is right only if what they wrote from them was not lost.");
    }
    return review(remarks, RestoreReview::advice, preview(now));
  }

  private Review review(List<String> remarks, Function<Cause, String> advice, List<String> table) {
    List<String> blocked = RestoreText.blocked(proposal, advice);
    return new Review(
        action(), RestoreText.warnings(proposal), remarks, blocked, Review.Layout.TABLE, table);
  }

  public String action() {
    if (proposal.records() == 0 && proposal.hasWork()) {
      return "Finish the interrupted restore";
    }
    return proposal.records() == 0
        ? "Update the report: no record is to be put back"
        : "Restore " + Words.count(proposal.records(), "record");
  }

  public static String topicsLeftOut(Set<String> topics) {
    return "Left out: %s. Their records stay salvaged, and the step stays open until you restore or dismiss them."
        .formatted(Words.few(topics, 20));
  }

  public static String label(RecordStatus status) {
    return status == RecordStatus.OPEN_TRANSACTION
        ? "in open transactions"
        : status.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  private String effect() {
    String topics = Words.few(proposal.topics(), 20);
    Optional<String> other = proposal.options().topic();
    if (proposal.records() == 0 && proposal.hasWork()) {
      return "Writes only the newer values that the interrupted restore has replaced, if any.";
    }
    if (proposal.records() == 0) {
      return other.isPresent()
          ? "Nothing is written."
          : "Nothing is written to Kafka. The records stay in the salvage directory.";
    }
    return other.isPresent()
        ? "Appends the records of %s to %s.".formatted(topics, other.get())
        : "Appends to %s, in the original order, after the records that are there now. Consumers that had read them before the election read them again."
            .formatted(topics);
  }

  /** Each class with its count, whether it is restored, and the option or key that changes that. */
  private List<String> remarks(
      Map<RecordStatus, String> including,
      Map<RecordStatus, String> excluding,
      String naming,
      String correcting) {
    List<String> lines = new ArrayList<>(List.of(effect(), ""));
    for (var sent : proposal.sending().entrySet()) {
      String records = Words.number(sent.getValue()) + " " + RestoreText.sentAs(sent.getKey());
      lines.add("Put back: " + records + "." + choice(sent.getKey(), excluding, "leaves them out"));
    }
    Map<RecordStatus, Long> skipped = proposal.skipped();
    // A record counts once, however many replicas held it.
    skipped.remove(RecordStatus.DUPLICATE);
    for (var left : skipped.entrySet()) {
      String records = Words.number(left.getValue()) + " " + RestoreText.skippedAs(left.getKey());
      // A record is listed for its first reason, and a possible resend is the last one.
      String effect =
          left.getKey() == RecordStatus.POSSIBLY_RESENT
              ? "includes them"
              : "includes them, unless another doubt remains";
      lines.add("Leave out: " + records + "." + choice(left.getKey(), including, effect));
    }
    if (skipped.containsKey(RecordStatus.ABANDONED) && skipped.size() > 1) {
      lines.add("A record with several reasons counts under only one, so more may be abandoned.");
    }
    if (proposal.omitsDismissed()) {
      lines.add("Dismissed records stay out while an interrupted restore is being finished.");
    }
    if (proposal.internalRanges() > 0) {
      lines.add("Records of Kafka's internal topics cannot be put back.");
    }
    lines.addAll(ApplicationText.review(proposal, naming, correcting));
    return lines;
  }

  private static String choice(
      RecordStatus status, Map<RecordStatus, String> controls, String effect) {
    return controls.containsKey(status)
        ? " %s %s %s.".formatted(RestoreText.reason(status), controls.get(status), effect)
        : "";
  }

  /** The next step for a user of the console. */
  public static String advice(Cause cause) {
    return switch (cause) {
      case OVERWROTE_NEWER_VALUE -> "A step of its own names the keys.";
      case NO_LEADER -> "Elect a leader first.";
      case FLAWED_LEADER -> "Replace that replica first.";
      case BELOW_MIN_ISR -> "Move the replicas or lower min ISR first.";
      case HANGING_TRANSACTION -> "Abort it first; its committed records are then restored too.";
      case TIMESTAMP_EXPIRED, TIMESTAMP_REJECTED ->
          "Raise that limit, or press ^t in the review for new timestamps with the original in a header.";
      default -> RestoreText.advice(cause, "");
    };
  }

  /**
   * A table of the first records of each partition and class, those to restore first, with the
   * topics taking turns.
   */
  private List<String> preview(Instant now) {
    List<PartitionReview.Sample> samples =
        proposal.partitions().stream()
            .flatMap(partition -> partition.samples().stream())
            .filter(sample -> sample.sent() || RecordStatus.OPTIONAL.contains(sample.status()))
            .sorted(
                Comparator.comparing((PartitionReview.Sample sample) -> !sample.sent())
                    .thenComparingInt(sample -> sample.position().partition().partition()))
            .limit(PREVIEW_ROWS)
            .toList();
    TextTable table = new TextTable().column("PARTITION", Align.LEFT).column("OFFSET", Align.RIGHT);
    Stream.of("WRITTEN", "ACTION", "KEY", "VALUE")
        .forEach(title -> table.column(title, Align.LEFT));
    for (PartitionReview.Sample sample : samples) {
      table.row(
          sample.position().partition().toString(),
          String.valueOf(sample.position().offset()),
          sample.timestampMs() < 0
              ? Words.UNKNOWN
              : Words.time(Instant.ofEpochMilli(sample.timestampMs()), now),
          sample.sent() ? "restore" : "leave out",
          bytes(sample.key(), 16),
          sample.valueHidden() ? "(not shown)" : bytes(sample.value(), 100));
    }
    return samples.isEmpty() ? List.of() : table.lines();
  }

  /** Text as it is, and anything else in hexadecimal. */
  private static String bytes(Optional<ByteBuffer> bytes, int most) {
    if (bytes.isEmpty()) {
      return "null";
    }
    byte[] raw = new byte[bytes.get().remaining()];
    bytes.get().duplicate().get(raw);
    // The last character may be cut off.
    String text =
        new String(raw, StandardCharsets.UTF_8)
            .replaceFirst("(?<=.{20})\\uFFFD$", "")
            .replaceAll("\\s", " ");
    String shown =
        text.codePoints().allMatch(point -> point != 0xFFFD && Sanitizer.harmless(point))
            ? text
            : "0x" + HexFormat.of().formatHex(raw);
    return shown.codePointCount(0, shown.length()) <= most
        ? shown
        : shown.substring(0, shown.offsetByCodePoints(0, most - 1)) + "…";
  }
}
