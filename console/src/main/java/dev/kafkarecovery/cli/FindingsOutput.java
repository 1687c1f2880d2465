package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.RemedyScript;
import dev.kafkarecovery.text.StepText;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.VerdictText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Prints the findings of a check.
 *
 * @param connection the options that the next command needs
 */
record FindingsOutput(Findings findings, String connection) {
  private static final int DETAILS = 6;

  /** A finding in the JSON document. */
  record Row(
      Finding.Kind kind,
      Finding.Severity severity,
      long count,
      String problem,
      String effect,
      String next,
      Optional<String> command,
      List<String> subjects,
      List<String> details) {}

  /**
   * A stopped broker in the JSON document.
   *
   * @param verdict on a start as things are
   * @param remedy only if it may be run
   */
  record Stopped(
      int broker, StartVerdict.Kind verdict, String explanation, Optional<Script> remedy) {}

  /**
   * @param verdict on a start after the script has succeeded
   */
  record Script(String host, long userId, String script, StartVerdict.Kind verdict) {}

  static List<Stopped> stopped(Findings findings) {
    List<Stopped> rows = new ArrayList<>();
    for (StartAdvice advice : findings.symptoms().starts().values()) {
      Optional<Script> script =
          advice
              .remedy()
              .map(
                  remedy ->
                      new Script(
                          remedy.host(),
                          remedy.user().id(),
                          String.join("\n", RemedyScript.lines(remedy)),
                          remedy.after().kind()));
      rows.add(
          new Stopped(
              advice.node(), advice.verdict().kind(), VerdictText.sentence(advice), script));
    }
    return rows;
  }

  static FindingsOutput of(
      Findings findings, ConnectionOptions connection, @Nullable Path journal) {
    return new FindingsOutput(findings, connection.asTyped(journal));
  }

  private List<FindingText> texts() {
    return NextStep.of(findings).stream().map(step -> new FindingText(step, findings)).toList();
  }

  List<Row> rows() {
    return texts().stream()
        .map(
            text ->
                new Row(
                    text.finding().kind(),
                    text.finding().kind().severity(),
                    text.finding().count(),
                    FindingText.problem(text.finding()),
                    text.effect(),
                    words(text.step()).label(),
                    words(text.step()).unattendedCommand(connection),
                    text.finding().subjects(),
                    text.details()))
        .toList();
  }

  /** The table, the verdict and the next command. */
  void print(Output output, boolean details) {
    List<FindingText> texts = texts();
    if (!texts.isEmpty()) {
      TextTable table =
          new TextTable()
              .column("PROBLEM", Align.LEFT)
              .column("EFFECT", Align.LEFT)
              .column("NEXT STEP", Align.LEFT);
      texts.forEach(
          text ->
              table.row(
                  FindingText.problem(text.finding()), text.effect(), words(text.step()).label()));
      output.line("");
      output.table(table);
      output.line("");
    }
    for (FindingText text : texts) {
      if (details
          || Set.of(Finding.Kind.NO_CONTROLLER, Finding.Kind.UNKNOWN)
              .contains(text.finding().kind())) {
        printDetails(output, text);
      }
    }
    output.line(FindingText.verdict(texts.stream().map(FindingText::finding).toList()));
    FindingText.limit(findings).filter(any -> details).ifPresent(output::line);
    for (StartAdvice advice : findings.symptoms().starts().values()) {
      VerdictText.beforeElections(advice).ifPresent(output::line);
    }
    next(texts).forEach(output::line);
  }

  private void printDetails(Output output, FindingText text) {
    List<String> lines = text.details();
    int most = text.finding().kind() == Finding.Kind.NO_CONTROLLER ? lines.size() : DETAILS;
    output.line(FindingText.problem(text.finding()) + ". " + lines.get(0));
    lines.stream().skip(1).limit(most).forEach(line -> output.line("  " + line));
    if (lines.size() > most + 1) {
      output.line(
          "  and %s more (--output json lists all)"
              .formatted(Words.number(lines.size() - most - 1L)));
    }
    if (text.step().optional() && text.step().repair().isPresent()) {
      output.line("  " + words(text.step()).line(connection));
    }
    output.line("");
  }

  /** The same in sentences, for a JSON document that has no place for findings. */
  List<String> sentences() {
    List<FindingText> texts = texts();
    return Stream.concat(
            texts.stream()
                .map(
                    text ->
                        "%s: %s.".formatted(FindingText.problem(text.finding()), text.effect())),
            next(texts).stream())
        .toList();
  }

  private List<String> next(List<FindingText> texts) {
    return NextStep.first(texts.stream().map(FindingText::step).toList()).stream()
        .map(step -> words(step).line(connection))
        .toList();
  }

  private StepText words(NextStep step) {
    return new StepText(step, findings);
  }
}
