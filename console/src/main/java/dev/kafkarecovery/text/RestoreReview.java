package dev.kafkarecovery.text;

import dev.kafkarecovery.salvage.Fate;
import dev.kafkarecovery.salvage.restore.Obstacle.Cause;
import dev.kafkarecovery.salvage.restore.PartitionReview;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.workflow.salvage.RestoreProposal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The console's review of a restore. */
public record RestoreReview(RestoreProposal proposal) {
  /** The classes that the operator can add, each with its control key. */
  public static final Map<Fate, Character> KEYS =
      Collections.unmodifiableMap(
          new EnumMap<>(
              Map.of(
                  Fate.ABANDONED,
                  'a',
                  Fate.POSSIBLY_RESENT,
                  'r',
                  Fate.OPEN_TRANSACTION,
                  'o',
                  Fate.POSSIBLY_DELETED,
                  'd')));

  private static final int PREVIEW_ROWS = 200;

  public String action() {
    return proposal.records() == 0
        ? "Restore no records"
        : "Restore " + Words.count(proposal.records(), "record");
  }

  public static String topicsLeftOut(Set<String> topics) {
    return "Left out: %s. Their records stay salvaged, and the step stays open until you restore or dismiss them."
        .formatted(Words.few(topics, 20));
  }

  public static String label(Fate fate) {
    return fate == Fate.OPEN_TRANSACTION
        ? "in open transactions"
        : fate.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  public String effect() {
    return proposal.records() == 0
        ? "Nothing is written. If you confirm, the incident report lists these records as left out."
        : "Appends to %s, in the original order and after all newer records. Consumers that had read them before the election read them again."
            .formatted(Words.few(proposal.topics(), 20));
  }

  /** Each class with its count, and whether it is restored. */
  public List<String> classes() {
    List<String> lines = new ArrayList<>();
    proposal
        .sending()
        .forEach(
            (fate, count) ->
                lines.add(
                    "Restore: %s %s.%s"
                        .formatted(
                            Words.number(count),
                            RestoreText.sentAs(fate),
                            choice(fate, "leaves them out"))));
    Map<Fate, Long> skipped = new LinkedHashMap<>(proposal.skipped());
    // A second copy of a record is neither a choice nor a loss.
    skipped.remove(Fate.DUPLICATE);
    skipped.forEach(
        (fate, count) ->
            lines.add(
                "Leave out: %s %s.%s"
                    .formatted(
                        Words.number(count),
                        RestoreText.skippedAs(fate),
                        choice(fate, "includes them"))));
    if (proposal.internalRanges() > 0) {
      lines.add(
          "Leave out: %s of internal topics."
              .formatted(Words.count(proposal.internalRanges(), "range")));
    }
    lines.addAll(ApplicationText.review(proposal, "^w then restores them", "correct it with ^g"));
    return lines;
  }

  private static String choice(Fate fate, String effect) {
    return KEYS.containsKey(fate)
        ? " %s ^%s %s.".formatted(RestoreText.reason(fate), KEYS.get(fate), effect)
        : "";
  }

  /** The next step for a user of the console. */
  public static String advice(Cause cause) {
    return switch (cause) {
      case NO_LEADER -> "Elect a leader first.";
      case BELOW_MIN_ISR -> "Move the replicas or lower min ISR first.";
      case HANGING_TRANSACTION -> "Abort it first; its committed records are then restored too.";
      case TIMESTAMP_EXPIRED, TIMESTAMP_REJECTED ->
          "Raise that limit, or press ^t in the review for new timestamps with the original in a header.";
      default -> RestoreText.advice(cause, "");
    };
  }

  /** A table of the first records of each partition and class, with the topics taking turns. */
  public List<String> preview(Instant now) {
    List<PartitionReview.Sample> samples =
        proposal.partitions().stream()
            .flatMap(one -> one.samples().stream())
            .filter(one -> one.sent() || Fate.OPTIONAL.contains(one.fate()))
            .sorted(Comparator.comparingInt(one -> one.position().partition().partition()))
            .limit(PREVIEW_ROWS)
            .toList();
    TextTable table = new TextTable().column("PARTITION", Align.LEFT).column("OFFSET", Align.RIGHT);
    Stream.of("WRITTEN", "ACTION", "KEY", "VALUE")
        .forEach(title -> table.column(title, Align.LEFT));
    for (PartitionReview.Sample one : samples) {
      table.row(
          one.position().partition().toString(),
          String.valueOf(one.position().offset()),
          one.timestampMs() < 0
              ? Words.UNKNOWN
              : Words.time(Instant.ofEpochMilli(one.timestampMs()), now),
          one.sent() ? "restore" : "leave out",
          bytes(one.key(), 16),
          one.valueHidden() ? "(not shown)" : bytes(one.value(), 100));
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
