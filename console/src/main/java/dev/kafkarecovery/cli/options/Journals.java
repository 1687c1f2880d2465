package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.journal.Declarations;
import dev.kafkarecovery.journal.IncidentHistory;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.IncidentReport;
import dev.kafkarecovery.journal.LastSeenState;
import dev.kafkarecovery.journal.ParsedJournals;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.results.OrderText;
import dev.kafkarecovery.text.results.ReportText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Where this user's journals are, and what the commands say about them. */
public final class Journals {
  private Journals() {}

  /**
   * Returns where this command's journals are written and found.
   *
   * @param asked the file of {@code --journal}; null for the default
   */
  public static JournalStore store(@Nullable Path asked, Environment environment) {
    return new JournalStore(
        Optional.ofNullable(asked),
        stateFolder(environment),
        Path.of(System.getProperty("java.io.tmpdir")),
        environment.clock());
  }

  /**
   * The journals of a cluster, without asking one for its ID.
   *
   * @param clusterId empty for the only cluster with an incident, in the chosen journal if any
   */
  public static IncidentLog withIncident(JournalStore store, String clusterId) {
    if (!clusterId.isEmpty()) {
      return new IncidentLog(store, clusterId);
    }
    List<IncidentLog> logs = new ArrayList<>();
    List<String> incidents = new ArrayList<>();
    for (String id : ParsedJournals.clusters(store)) {
      IncidentLog log = new IncidentLog(store, id);
      Optional<IncidentReport> report = log.report();
      if (report.isPresent()) {
        logs.add(log);
        incidents.add("%s (%s)".formatted(id, Words.moment(report.get().begunAt())));
      }
    }
    if (logs.isEmpty()) {
      Set<String> unread = new LinkedHashSet<>(notices(new IncidentLog(store, "")));
      ParsedJournals.clusters(store)
          .forEach(id -> unread.addAll(notices(new IncidentLog(store, id))));
      if (!unread.isEmpty()) {
        throw new UsageException(
            "it is unknown whether an incident is recorded. " + String.join(" ", unread));
      }
      throw new UsageException(
          "no incident is recorded in %s: name a journal with --journal, or a cluster with --bootstrap-server"
              .formatted(store.chosen().orElse(store.folder())));
    }
    if (logs.size() > 1) {
      throw new UsageException(
          "the journals have incidents of several clusters. Choose one with --from-journals=ID: "
              + String.join(", ", incidents));
    }
    return logs.get(0);
  }

  /** Lets a command's first snapshot, which comes before its context, use the journalled proofs. */
  public static void recallProofs(
      BrokerDisks disks, @Nullable Path asked, Environment environment) {
    LastSeenState.recall(disks.proofs(), id -> new IncidentLog(store(asked, environment), id));
  }

  /** What could not be read of the journals, and a chosen one that does not exist. */
  public static List<String> notices(IncidentLog log, IncidentHistory history) {
    return Stream.concat(
            log.journals().missing().map(JournalText::missing).stream(),
            Stream.concat(history.unreadable().stream(), log.lastSeen().unread().stream())
                .map(JournalText::unread))
        .toList();
  }

  public static List<String> notices(IncidentLog log) {
    return notices(log, log.history());
  }

  /** What earlier runs on this cluster left undone, each with the command that helps. */
  public static List<String> leftUndone(
      Advice advice, @Nullable Path asked, ConnectionOptions connection) {
    return advice.changedOrders().stream()
        .map(run ->
            OrderText.leftChanged(
                run.journal().equals(asked),
                run.orders().size(),
                connection.asTyped(),
                run.journal()))
        .toList();
  }

  /**
   * Tells of the declarations of earlier runs that these options lack.
   *
   * @param applied whether this run goes by them all the same
   */
  public static Optional<String> declaredEarlier(
      IncidentHistory history,
      ClusterSnapshot now,
      Set<Integer> given,
      Map<Integer, BrokerRecovery> nodes,
      boolean applied) {
    List<Declarations.Lost> lost =
        history.declarations(now).holding(now, nodes).stream()
            .filter(declared ->
                !given.contains(declared.broker()) && now.broker(declared.broker()).isPresent())
            .toList();
    return lost.isEmpty()
        ? Optional.empty()
        : Optional.of(applied ? JournalText.stillLost(lost) : JournalText.suggestLost(lost, given));
  }

  /** Writes the incident report and names its file. A failure to do so is only a warning. */
  public static ReportText writeReport(
      IncidentLog log, IncidentReport report, ConnectionOptions connection, Output output) {
    String name = connection.clusterName();
    return writeReport(log, report, name.isEmpty() ? report.clusterId() : name, output);
  }

  public static ReportText writeReport(
      IncidentLog log, IncidentReport report, String clusterName, Output output) {
    ReportText text = new ReportText(report, clusterName);
    try {
      output.line("report: " + log.write(report, text::markdown));
    } catch (FileException e) {
      output.error(ReportText.notWritten(e));
    }
    return text;
  }

  public static Path stateFolder(Environment environment) {
    return Environment.folder(environment.variables(), "XDG_STATE_HOME", ".local/state");
  }

  /** Where each run gets a salvage directory, unless one is named. */
  public static Path salvageFolder(Environment environment, String clusterId) {
    return stateFolder(environment).resolve("salvage").resolve(clusterId);
  }
}
