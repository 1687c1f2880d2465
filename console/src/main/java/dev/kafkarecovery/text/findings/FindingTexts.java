package dev.kafkarecovery.text.findings;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.journal.repairs.Unfinished;
import dev.kafkarecovery.text.Verb;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * The words for every kind of finding. Its step is in {@code FindingStepText}, and its repair in
 * {@code RepairReviewText}.
 */
public final class FindingTexts {
  /**
   * The words for one kind of finding.
   *
   * @param noun what is counted, as in {@code 3 partitions below min ISR}; empty for no count
   * @param state what follows it
   * @param meaning its entry in the manual, in Markdown
   */
  public record KindText<E>(
      FindingKind<E> kind,
      String noun,
      String state,
      String meaning,
      BiFunction<Finding<E>, Findings, Description> describe) {
    Description description(Findings all) {
      return describe.apply(all.get(kind).orElseThrow(), all);
    }
  }

  /**
   * One finding in words.
   *
   * @param effect on applications, for a column of a table
   * @param affected a line for each partition, group or cause
   * @param dismissal if the operator may leave it as it is
   */
  record Description(
      String effect, String explanation, List<String> affected, Optional<Dismissal> dismissal) {
    Description(String effect, String explanation, List<String> affected) {
      this(effect, explanation, affected, Optional.empty());
    }
  }

  /** How to dismiss a finding, after a clause that says what for. */
  record Dismissal(String lead, Unfinished work) {
    String sentence(String connection) {
      String arguments = work.name().toLowerCase(Locale.ROOT) + " " + connection;
      return connection.isEmpty()
          ? lead + ", press x."
          : lead + ": " + Verb.DISMISS.command(arguments);
    }
  }

  private static final List<KindText<?>> ALL =
      Stream.of(
              GroupFindingText.findings(),
              TransactionFindingText.findings(),
              ControllerFindingText.findings(),
              BrokerFindingText.findings(),
              ReplicaFindingText.findings(),
              ElectionFindingText.findings(),
              ApplicationFindingText.findings(),
              UnfinishedFindingText.findings())
          .flatMap(List::stream)
          .sorted(Comparator.comparing(text -> text.kind().stage()))
          .toList();

  private FindingTexts() {}

  /** Every kind of finding, in the order in which a check lists them. */
  public static List<FindingKind<?>> kinds() {
    return ALL.stream().<FindingKind<?>>map(KindText::kind).toList();
  }

  /** Empty for a code that a later release has journalled. */
  public static Optional<KindText<?>> entry(String code) {
    return ALL.stream().filter(text -> text.kind().code().equals(code)).findFirst();
  }
}
