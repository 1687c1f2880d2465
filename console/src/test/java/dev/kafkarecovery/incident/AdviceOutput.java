package dev.kafkarecovery.incident;

import dev.kafkarecovery.incident.PrintedAdvice.Verdict;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The output of one {@code kafka-recovery check}, read for whether its steps lead anywhere. */
record AdviceOutput(String text) {
  private static final Pattern PARAGRAPH = Pattern.compile("\n(?! )");

  /** The requests in prose that would change a verdict, and that the operator cannot follow. */
  private static final Pattern REQUEST =
      Pattern.compile("DISKS|\\. (Add|Name|Compare|Repair|Once it is)\\b|a process already runs");

  PrintedAdvice advice(int broker) {
    return PrintedAdvice.parse(text, broker);
  }

  /** The broker's verdict with its reasons; empty if there is none. */
  String verdict(int broker) {
    return paragraphs()
        .filter(paragraph -> PrintedAdvice.parse(paragraph, broker).verdict() != Verdict.NONE)
        .findFirst()
        .orElse("");
  }

  /** The next step with its commands; empty if there is none. */
  String next() {
    return paragraphs().filter(paragraph -> paragraph.startsWith("Next: ")).findFirst().orElse("");
  }

  /** The command that is offered to verify the broker's segments before its start. */
  Optional<String> verification(int broker) {
    return Pattern.compile("To verify first: (.* --verify-disks " + broker + "\\b.*)")
        .matcher(text)
        .results()
        .map(offer -> offer.group(1))
        .findFirst();
  }

  /**
   * Whether the next step is only to check again, with nothing under way. The work on a verdict
   * ends with its command, so a wait for a verdict is such a step. So is any step beside an
   * unfinished verdict, such as to supply the same disk again.
   */
  boolean onlyChecksAgain() {
    String next = next();
    return next.startsWith("Next: wait for the verdict")
        || text.contains("disk is still being compared")
        || (next.startsWith("Next: wait for broker") && text.contains("Its start is stuck"))
        || (next.startsWith("Next: check what the verdict") && !REQUEST.matcher(next).find());
  }

  boolean keepsDownForEachOther(int one, int other) {
    return keepsDownFor(one, other) && keepsDownFor(other, one);
  }

  private boolean keepsDownFor(int broker, int awaited) {
    String comesFirst =
        "Bring # back first|# was the last leader|# may have records from before"
            .replace("#", among(awaited));
    return !advice(broker).start()
        && advice(broker).verdict() != Verdict.SAVE_FIRST
        && (says(broker, comesFirst)
            || says(awaited, "Keep " + among(broker) + " down until a new verdict"));
  }

  private boolean says(int broker, String pattern) {
    return Pattern.compile(pattern).matcher(verdict(broker)).find();
  }

  /** A pattern for a list of brokers that includes this one. */
  private static String among(int broker) {
    return "[Bb]rokers? (\\d+(, | and ))*" + broker + "((, | and )\\d+)*";
  }

  private Stream<String> paragraphs() {
    return PARAGRAPH.splitAsStream(text);
  }
}
