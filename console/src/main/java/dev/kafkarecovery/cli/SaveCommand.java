package dev.kafkarecovery.cli;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.operation.salvage.RemoteComparison;
import dev.kafkarecovery.operation.salvage.RemoteSurvey;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.operation.salvage.SegmentOperation;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.SalvageText;
import dev.kafkarecovery.text.SaveText;
import dev.kafkarecovery.text.SegmentText;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "<dir>",
    description = {
      "Saves the records on stopped brokers' disks that the leaders lack.",
      "Run it before such a broker starts: it truncates them on startup. It asks nothing, and never changes the cluster."
    },
    footer = "incident-42 --log-dirs /mnt/broker-3 --bootstrap-server b1:9092")
final class SaveCommand extends VerbCommand {

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record it in this journal, for the incident report. Not with --whole-logs.")
  private @Nullable Path journal;

  @Option(
      names = "--segments",
      paramLabel = "<folder>",
      description =
          "Also save the lost records of the remote segments that were copied to this folder.")
  private @Nullable Path segments;

  @Option(
      names = "--whole-logs",
      arity = "0..1",
      split = ",",
      fallbackValue = "",
      paramLabel = "<topic,...>",
      hideParamSyntax = true,
      description =
          "Save whole logs, of these topics or of all, and ask no cluster. For topics that it does not know.")
  private @Nullable Set<String> wholeLogs;

  @Option(
      names = "--differences",
      description =
          "Save the records that some of these disks have and others lack, and ask no cluster.")
  private boolean differences;

  @Option(names = "--dry-run", description = "Show what would be saved; write nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Has no effect: collecting asks no question.")
  private boolean yes;

  @Parameters(paramLabel = "<dir>", description = "A new or existing salvage directory.")
  private Path directory = Path.of("");

  SaveCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return List.of("--yes");
  }

  @Override
  public Integer call() throws InterruptedException {

    Output output = new Output(environment, Output.Format.table);
    if (differences) {
      if (wholeLogs != null || segments != null) {
        throw new UsageException(
            "--differences cannot be combined with --whole-logs or --segments: run them one after the other");
      }
      return new WholeLogsRun(environment, connection, output)
          .saveDifferences(Journals.store(journal, environment), directory, dryRun);
    }
    if (wholeLogs != null) {
      if (segments != null) {
        throw new UsageException(
            "--whole-logs and --segments cannot be combined: run them one after the other");
      }
      return new WholeLogsRun(environment, connection, output).save(wholeLogs, directory, dryRun);
    }
    connection.properties();
    BrokerDisks disks = connection.disks(environment);
    boolean mayBeSaved = config().anyClusterHasShell();
    if (!mayBeSaved) {
      requireDisks(disks);
    }
    CopiedSegments copies = segments == null ? CopiedSegments.NONE : CopiedSegments.read(segments);

    try (Cluster cluster = connection.open(environment, disks)) {
      if (mayBeSaved) {
        var unused =
            connection.hosts().select(config(), cluster.clusterId(DiskComparison.READ_TIMEOUT));
        requireDisks(disks);
      }
      if (connection.reachesDisks()) {
        unreached(cluster, disks).forEach(output::error);
      }
      Set<Integer> brokers = disks.brokers();
      if (brokers.isEmpty() && segments == null) {
        throw new UsageException(
            connection.kubernetes().isPresent()
                ? "no disk of a stopped broker could be read. A check says whether to hold its pod. Add a reader: "
                    + Verb.READERS.command(connection.asTyped(journal))
                : "no disk of a stopped broker was found behind --broker-shell");
      }
      ClusterSnapshot snapshot =
          cluster.snapshot(Targets.of(Set.of()), DiskComparison.READ_TIMEOUT);
      Contexts readOnly = Contexts.of(environment, journal, Optional.of("This is a dry run."));
      RecoveryContext context =
          (dryRun ? readOnly : readOnly.neverReadOnly())
              .open(cluster, snapshot.clusterId())
              .searching(connection.electionSources(disks));
      Journals.notices(context.log()).forEach(output::error);
      int status = ExitStatus.FINE;
      boolean tiered = segments != null || !context.log().history().salvage().tiered().isEmpty();
      if (!brokers.isEmpty()) {
        SaveProposal proposal = new DiskComparison(context).propose(disks, brokers);
        if (!proposal.running().isEmpty()) {
          throw new UsageException(SaveText.live(proposal));
        }
        OperationRunner runner = new OperationRunner(environment, output, yes, dryRun);
        Review review = SaveText.review(proposal, directory);
        runner.show(review);
        runner
            .run(
                new SaveOperation(context, proposal, directory),
                review.title(),
                any -> Optional.empty())
            .ifPresent(collected -> print(collected, context.log(), disks, directory, output));
        status = runner.status();
        tiered |= proposal.offloaded();
      }
      CommandAdvice advice =
          CommandAdvice.of(environment, connection, config(), disks, journal, context, output);
      if (!tiered || environment.stop().requested()) {
        advice.printNext();
        return status;
      }
      // Without copies this still joins a disk's records with segments that were saved earlier.
      RemoteSurvey survey =
          new RemoteComparison(context, Optional.of(directory))
              .compare(disks.listing().partitions(), /* all= */ segments != null, copies);
      OperationRunner runner = new OperationRunner(environment, output, yes, dryRun);
      SegmentOperation operation = new SegmentOperation(context, survey, directory);
      if (segments != null) {
        runner.show(SegmentText.review(survey, directory));
      }
      runner
          .run(operation, SegmentText.TITLE, any -> Optional.empty())
          .ifPresent(collected -> print(collected, context.log(), directory, output));
      advice.printNext();
      return segments == null ? status : Math.max(status, runner.status());
    }
  }

  private void print(
      SaveOperation.Collected collected,
      IncidentLog log,
      BrokerDisks disks,
      Path directory,
      Output output) {
    SaveProposal after = collected.after();
    SaveText.problems(collected).forEach(output::error);
    if (dryRun) {
      output.line(
          "Dry run: %s would hold the truncated records of %s."
              .formatted(
                  directory, Words.count(after.unsaved().size() + (long) after.saved(), "log")));
      return;
    }
    log.report().ifPresent(report -> Journals.writeReport(log, report, connection, output));
    output.line(SaveText.contents(directory, SalvageText.size(SalvageContents.read(directory))));
    if (after.alone() > 0) {
      output.line(SaveText.withoutLiveReplica(after.alone()));
    }
    if (collected.complete()) {
      disks
          .listing()
          .contents()
          .forEach((broker, disk) -> output.line(SaveText.verdict(after, broker, disk)));
      output.line(SaveText.complete(after));
    } else {
      output.error(SaveText.incomplete(after.brokers()));
      output.error(
          environment.stop().requested() ? SaveText.STOPPED : SaveText.afterIncomplete(collected));
    }
  }

  private void print(
      SegmentOperation.Collected collected, IncidentLog log, Path directory, Output output) {
    RemoteSurvey after = collected.after();
    SegmentText.problems(collected).forEach(output::error);
    boolean asReviewed = segments != null && collected.failed().isEmpty();
    if (!asReviewed) {
      output.verbatim(SegmentText.listing(after));
    }
    if (dryRun) {
      output.line("Dry run: nothing was saved.");
      return;
    }
    log.report().ifPresent(report -> Journals.writeReport(log, report, connection, output));
    if (segments != null) {
      output.line(SegmentText.saved(collected.offsets(), directory));
    }
  }

  private void requireDisks(BrokerDisks disks) {
    if (segments == null && disks.brokers().isEmpty() && !connection.reachesDisks()) {
      throw new UsageException(
          "--log-dirs is required: the log directories of a stopped broker, mounted here. Or add --broker-shell or --segments");
    }
  }

  /** Finds the disks behind shells; gives why some could not be opened. */
  private static List<String> unreached(Cluster cluster, BrokerDisks disks)
      throws InterruptedException {
    List<String> problems = new ArrayList<>();
    for (Broker broker :
        cluster.snapshot(Targets.of(Set.of()), DiskComparison.READ_TIMEOUT).brokers()) {
      String problem =
          broker.live()
              ? ""
              : disks
                  .site(broker)
                  .handle(
                      (site, failure) ->
                          failure == null
                              ? site.problem()
                              : String.valueOf(
                                  Objects.requireNonNullElse(failure.getCause(), failure)
                                      .getMessage()))
                  .getNow("its host has not answered");
      if (!problem.isEmpty()) {
        problems.add("The disk of broker %d is not collected: %s.".formatted(broker.id(), problem));
      }
    }
    return problems;
  }
}
