package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.FindingKind;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.check.Repair;
import dev.kafkarecovery.journal.repairs.Unfinished;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The words for one family of findings: its findings, its next steps and its repairs.
 *
 * @param <A> the family's next steps
 */
interface FamilyText<A extends NextStep.Action> {
  /**
   * The words for one kind of finding.
   *
   * @param noun what is counted, as in {@code 3 partitions below min ISR}; empty for no count
   * @param state what follows it
   * @param meaning its entry in the manual, in Markdown
   */
  record Entry<E>(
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

  /**
   * A next step in words.
   *
   * @param label for a column of a table
   * @param lead what the operator has to do or know before the command
   * @param command for a step without a repair; empty if none helps
   */
  record StepWords(String label, String lead, Optional<String> command) {
    /** Without a repair, its command checks again. */
    StepWords(String label, String lead) {
      this(label, lead, Optional.of(Verb.CHECK.command()));
    }
  }

  /** The review of one type of repair. */
  record Review<R extends Repair>(Class<R> type, Function<R, RepairReview> words) {
    RepairReview of(Repair repair) {
      return words.apply(type.cast(repair));
    }
  }

  List<Entry<?>> findings();

  Class<A> steps();

  StepWords words(A action, NextStep step, Findings all);

  List<Review<?>> reviews();
}
