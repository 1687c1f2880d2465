package dev.kafkarecovery.cli;

import dev.kafkarecovery.files.FileException;
import dev.kafkarecovery.files.JournalStore;
import dev.kafkarecovery.files.UnfinishedRun;
import dev.kafkarecovery.history.IncidentReport;
import dev.kafkarecovery.text.OrderText;
import dev.kafkarecovery.text.ReportText;
import dev.kafkarecovery.workflow.IncidentLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Where this user's journals are, and what the commands say about them. */
final class Journals {
  private Journals() {}

  /**
   * @param asked the file of {@code --journal}; null for the default
   */
  static JournalStore store(@Nullable Path asked, Environment environment) {
    return new JournalStore(
        Optional.ofNullable(asked),
        stateFolder(environment),
        Path.of(System.getProperty("java.io.tmpdir")),
        environment.clock());
  }

  /** What earlier runs on this cluster left undone, each with the command that helps. */
  static List<String> leftUndone(
      @Nullable Path asked,
      String clusterId,
      ConnectionOptions connection,
      Environment environment) {
    List<String> sentences = new ArrayList<>();
    for (UnfinishedRun run : store(asked, environment).unfinished(clusterId, sentences::add)) {
      sentences.add(
          OrderText.leftChanged(
              run.journal().equals(asked),
              run.orders().size(),
              connection.asTyped(),
              run.journal()));
    }
    return sentences;
  }

  /** Writes the incident report and names its file. A failure to do so is only a warning. */
  static ReportText writeReport(
      IncidentLog log, IncidentReport report, ConnectionOptions connection, Output output) {
    ReportText text =
        new ReportText(
            report,
            connection.clusterName().isEmpty() ? report.clusterId() : connection.clusterName());
    try {
      output.line("report: " + log.write(report, text::markdown));
    } catch (FileException e) {
      output.error(ReportText.notWritten(e));
    }
    return text;
  }

  static Path stateFolder(Environment environment) {
    return Environment.folder(environment.variables(), "XDG_STATE_HOME", ".local/state");
  }
}
