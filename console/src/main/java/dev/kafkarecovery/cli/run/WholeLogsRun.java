package dev.kafkarecovery.cli.run;

import dev.kafkarecovery.check.quorum.DifferencesOperation;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.SaveResult;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.journal.IncidentEvent;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.file.JournalStore;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.node.disk.NodeDisk;
import dev.kafkarecovery.operation.salvage.WholeLogs;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.UnfinishedSave;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.records.DifferencesText;
import dev.kafkarecovery.text.records.RestoreText;
import dev.kafkarecovery.text.records.SaveText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Saves from disks without a cluster, for {@code collect --whole-logs} and {@code --differences}.
 */
public record WholeLogsRun(
    Environment environment,
    ConnectionOptions connection,
    JournalStore journals,
    Output output,
    SaveResult outcome) {
  /**
   * Gives the exit status.
   *
   * @param named the topics; none for all
   */
  public int save(Set<String> named, Path directory, boolean dryRun) throws InterruptedException {
    Set<String> topics = new TreeSet<>(named);
    topics.remove("");
    BrokerDisks disks = connection.disksOfAnyNode(environment);
    StoppedCluster stopped = connection.stopped(disks);
    List<String> unreached = disks.withDirectories().isEmpty() ? stopped.problems() : List.of();
    unreached.forEach(outcome::problem);
    List<Broker> nodes = new ArrayList<>(stopped.brokers());
    if (!disks.withDirectories().isEmpty()) {
      nodes.removeIf(node -> !disks.withDirectories().contains(node.id()));
    }
    if (nodes.isEmpty()) {
      throw new UsageException(
          "--whole-logs needs --log-dirs: the log directories of a stopped broker");
    }
    List<NodeDisk> read = readStopped(disks, nodes);
    WholeLogs.Result result =
        WholeLogs.save(
            read,
            topics,
            directory,
            /* write= */ !dryRun,
            this::journal,
            environment.stop()::requested);
    result.logs().forEach(log -> topics.remove(log.id().topic()));
    topics.forEach(topic ->
        outcome.problem(
            "No log of '%s' on these disks has records that can be saved.".formatted(topic)));
    for (String folder : result.refused()) {
      outcome.problem(
          "Not saved: %s. Copy that folder yourself, before the broker starts.".formatted(folder));
    }
    int saved = report(result, "whole log", directory, dryRun);
    output.line(SaveText.NOT_READ);
    if (saved > 0 && !dryRun) {
      output.line(
          "To restore a topic, create it again, and then: "
              + RestoreText.wholeLog(Words.path(directory), connection.asTyped()));
    }
    return result.failed().isEmpty()
            && result.refused().isEmpty()
            && topics.isEmpty()
            && unreached.isEmpty()
            && read.size() == nodes.size()
            && saved > 0
        ? ExitStatus.FINE
        : ExitStatus.FAILED;
  }

  /** A disk that no option names does not stop the save of the others, if there are any. */
  private List<NodeDisk> readStopped(BrokerDisks disks, List<Broker> nodes)
      throws InterruptedException {
    List<NodeDisk> read = new ArrayList<>();
    int failures = 0;
    for (Broker node : nodes) {
      try {
        read.add(WholeLogs.readStopped(disks, node));
      } catch (SalvageException e) {
        failures++;
        if (disks.namedSingly().contains(node.id()) || failures == nodes.size()) {
          throw e;
        }
        outcome.problem(
            "Not saved: %s. To choose the disks, name them with --log-dirs ID=DIR."
                .formatted(e.getMessage()));
      }
    }
    return read;
  }

  /** Gives the exit status. */
  public int saveDifferences(Path directory, boolean dryRun) throws InterruptedException {
    BrokerDisks disks = connection.disksOfAnyNode(environment);
    DifferencesOperation operation =
        new DifferencesOperation(journals, disks, connection.stopped(disks), directory);
    OperationRunner runner = new OperationRunner(environment, output, /* yes= */ true, dryRun);
    DifferencesOperation.Saved saved =
        runner.run(operation, DifferencesText.STEP, any -> Optional.empty()).orElseThrow();
    saved.problems().forEach(outcome::problem);
    WholeLogs.Result result = saved.result();
    if (result.logs().isEmpty()) {
      output.line("No unsaved record differs between the logs that were read.");
    } else if (report(result, "differing range", directory, dryRun) > 0
        && !dryRun
        && result.failed().isEmpty()) {
      output.line(
          "Once the cluster serves, %s leads to restoring what the leaders lack."
              .formatted(Verb.CHECK.command()));
    }
    if (!dryRun && !result.failed().isEmpty()) {
      output.error(
          "Start no broker yet. "
              + (UnfinishedSave.canContinue(directory)
                  ? SaveText.STOPPED
                  : "Save again, into a new directory."));
    }
    return runner.status();
  }

  /** Saving the records matters more than journalling it, so a failure is only a warning. */
  private void journal(String clusterId, IncidentEvent event) {
    if (clusterId.isEmpty()) {
      outcome.problem("This save is not journalled, because no meta.properties names the cluster.");
      return;
    }
    try {
      new IncidentLog(journals, clusterId).record(List.of(event));
    } catch (FileException e) {
      outcome.problem(JournalText.notRecorded(e));
    }
  }

  /** Gives how many are saved. */
  private int report(WholeLogs.Result result, String noun, Path directory, boolean dryRun) {
    DifferencesText.failures(result).forEach(outcome::problem);
    result.gaps().forEach(outcome::problem);
    int saved = result.logs().size() - result.failed().size();
    output.line(
        "%s %s in %s."
            .formatted(
                dryRun ? "Dry run: would save" : "Saved", Words.count(saved, noun), directory));
    return saved;
  }
}
