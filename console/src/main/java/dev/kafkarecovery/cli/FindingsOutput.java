package dev.kafkarecovery.cli;

import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Findings;
import dev.kafkarecovery.text.FindingText;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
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

  static FindingsOutput of(
      Findings findings, ConnectionOptions connection, @Nullable Path journal) {
    return new FindingsOutput(
        findings,
        connection.asTyped() + (journal == null ? "" : " --journal " + Words.path(journal)));
  }

  private List<FindingText> texts() {
    return findings.rows().stream().map(row -> new FindingText(row, findings)).toList();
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
                    text.next(),
                    text.command(connection),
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
          text -> table.row(FindingText.problem(text.finding()), text.effect(), text.next()));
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
    next(texts).forEach(output::line);
  }

  private static void printDetails(Output output, FindingText text) {
    List<String> lines = text.details();
    int most = text.finding().kind() == Finding.Kind.NO_CONTROLLER ? lines.size() : DETAILS;
    output.line(FindingText.problem(text.finding()) + ". " + lines.get(0));
    lines.stream().skip(1).limit(most).forEach(line -> output.line("  " + line));
    if (lines.size() > most + 1) {
      output.line(
          "  and %s more (--output json lists all)"
              .formatted(Words.number(lines.size() - most - 1L)));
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

  /** Offline partitions may have no replica to elect, and must not hide the step after them. */
  private List<String> next(List<FindingText> texts) {
    if (findings.noController()) {
      return List.of(
          "Next: restore the controller (for KRaft, see docs/lost-quorum.md), then check again.");
    }
    List<String> lines = new ArrayList<>();
    for (FindingText text :
        texts.stream().sorted(Comparator.comparing(FindingText::waits)).toList()) {
      Optional<String> command = text.command(connection);
      if (command.isEmpty()) {
        continue;
      }
      Finding.Kind kind = text.finding().kind();
      if (kind == Finding.Kind.OPEN_TRANSACTIONS && !text.fenceable().isEmpty()) {
        lines.add(
            "Only if their producers are gone: "
                + command.get()
                + text.fenceable().stream()
                    .map(id -> " --fence=" + Words.shell(id))
                    .collect(Collectors.joining()));
        continue;
      }
      if (kind == Finding.Kind.STUCK_TRANSACTIONAL_IDS) {
        lines.add("Once their applications have new IDs: " + command.get());
        continue;
      }
      lines.add(
          (command.get().contains(" --lost-brokers ")
                  ? "Next, if %s will not come back: "
                      .formatted(Words.brokers(findings.downBrokers()))
                  : "Next: ")
              + command.get());
      if (kind != Finding.Kind.OFFLINE) {
        break;
      }
    }
    return lines;
  }
}
