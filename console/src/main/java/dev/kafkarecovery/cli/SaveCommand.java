package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.SaveOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.SaveResult;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.NextStep;
import dev.kafkarecovery.cli.run.OperationRunner;
import dev.kafkarecovery.cli.run.WholeLogsRun;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.DiskContents;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.journal.Observations;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.operation.salvage.LeaderVerification;
import dev.kafkarecovery.operation.salvage.RemoteComparison;
import dev.kafkarecovery.operation.salvage.RemoteSurvey;
import dev.kafkarecovery.operation.salvage.SaveOperation;
import dev.kafkarecovery.operation.salvage.SaveProposal;
import dev.kafkarecovery.operation.salvage.SegmentOperation;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.records.ReleaseText;
import dev.kafkarecovery.text.records.SalvageText;
import dev.kafkarecovery.text.records.SaveText;
import dev.kafkarecovery.text.records.SegmentText;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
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
      description = "Record it in this journal, for the incident report.")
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
          "Save whole logs, of these topics or of all. Needs no cluster: it is for topics that the cluster does not know.")
  private @Nullable Set<String> wholeLogs;

  @Option(
      names = "--differences",
      description =
          "Save the records that some of these disks have and others lack. Needs no cluster.")
  private boolean differences;

  @Option(
      names = "--verify-leaders",
      description =
          "First read all that the live replicas share with these disks, and also save what a leader lacks in a hole. It can take long.")
  private boolean verifyLeaders;

  @Option(names = "--dry-run", description = "Show what would be saved; write nothing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Has no effect: collecting asks no question.")
  private boolean yes;

  @Mixin private final SaveOptions options = new SaveOptions();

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
  List<String> notReleased() {
    return Stream.concat(SaveOptions.NAMES.stream(), Stream.of("--verify-leaders")).toList();
  }

  @Override
  public Integer call() throws InterruptedException {
    if (differences && (wholeLogs != null || segments != null)) {
      throw new UsageException(
          "--differences cannot be combined with --whole-logs or --segments: run them one after the other");
    }
    if (wholeLogs != null && segments != null) {
      throw new UsageException(
          "--whole-logs and --segments cannot be combined: run them one after the other");
    }
    if (verifyLeaders && (differences || wholeLogs != null)) {
      throw new UsageException(
          "--verify-leaders needs the leaders, which --differences and --whole-logs do not ask: leave one of them out");
    }
    Output output = new Output(environment, options.format);
    SaveResult result = new SaveResult(output, directory, dryRun);
    Contexts readOnly = Contexts.of(environment, journal, Optional.of("This is a dry run."));
    Contexts contexts = dryRun ? readOnly : readOnly.neverReadOnly();
    NextStep next = new NextStep(environment, connection, config(), contexts, output);
    if (differences || wholeLogs != null) {
      WholeLogsRun run =
          new WholeLogsRun(environment, connection, contexts.journals(), output, result);
      int status =
          wholeLogs == null
              ? run.saveDifferences(directory, dryRun)
              : run.save(wholeLogs, directory, dryRun);
      result.finish(status);
      if (!environment.released()) {
        next.print(/* byDisks= */ differences || (status == ExitStatus.FINE && !dryRun));
      }
      return status;
    }
    try {
      return saveWhatLeadersLack(contexts, result, output);
    } catch (ClusterException e) {
      next.printAfter(e);
      throw e;
    }
  }

  private int saveWhatLeadersLack(Contexts contexts, SaveResult result, Output output)
      throws InterruptedException {
    connection.properties();
    BrokerDisks disks = connection.disks(environment);
    if (environment.released() && !config().anyClusterHasShell()) {
      requireDisks(disks);
    }
    CopiedSegments copies = segments == null ? CopiedSegments.NONE : CopiedSegments.read(segments);

    try (Cluster cluster = connection.open(environment, disks)) {
      CommandAdvice advice =
          new CommandAdvice(environment, connection, disks, journal, output, Set.of());
      RecoveryContext opened = contexts.identify(cluster);
      var unused = advice.selectSavedSources(config(), opened.log().clusterId());
      RecoveryContext context = advice.connect(opened);
      requireDisks(disks);
      new DiskComparison(context).findFailedDirectories(disks);
      Map<Integer, String> unreached =
          connection.reachesDisks() ? unreached(cluster, disks) : Map.of();
      unreached.values().forEach(result::problem);
      Set<Integer> brokers = disks.brokers();
      if (brokers.isEmpty() && segments == null) {
        if (!environment.released()) {
          advice.printNext();
        }
        throw new UsageException(
            connection.kubernetes().isPresent()
                ? "no disk of a stopped broker could be read. A check says whether to hold its pod. Add a reader: "
                    + Verb.READERS.command(connection.asTyped(journal))
                : "no disk of a stopped broker was found behind --broker-shell. For one that the cluster no longer lists, write --broker-shell ID=COMMAND");
      }
      ClusterSnapshot snapshot =
          cluster.snapshot(Targets.of(Set.of()), DiskComparison.READ_TIMEOUT);

      Journals.notices(context.log()).forEach(output::error);
      Set<Integer> missed = new TreeSet<>(unreached.keySet());
      Set<Integer> lost = advice.readLost(context.log().history(), snapshot);
      missed.removeIf(id -> lost.contains(id) && !disks.namedSingly().contains(id));
      int status = missed.isEmpty() ? ExitStatus.FINE : ExitStatus.FAILED;
      boolean tiered = segments != null || !context.log().history().salvage().tiered().isEmpty();
      if (!brokers.isEmpty()) {
        SaveProposal proposal = new DiskComparison(context).propose(disks, brokers, lost);
        if (!proposal.running().isEmpty()) {
          throw new UsageException(SaveText.live(proposal));
        }
        if (verifyLeaders) {
          boolean verified = verify(context, proposal, result, output);
          proposal = new DiskComparison(context).propose(disks, brokers, lost);
          if (!verified) {
            proposal = proposal.keepingVolumes("a live replica is not verified");
            status = ExitStatus.FAILED;
          }
        }
        OperationRunner runner = new OperationRunner(environment, output, yes, dryRun);
        Review review = SaveText.review(proposal, directory);
        runner.show(review);
        result.shown(review.problems());
        runner
            .run(
                new SaveOperation(context, proposal, directory),
                review.title(),
                any -> Optional.empty())
            .ifPresent(collected -> print(collected, context.log(), disks, result, output));
        status = Math.max(status, runner.status());
        rememberDisks(context, output);
        tiered |= proposal.offloaded();
      }
      if (!missed.isEmpty()) {
        result.problem(SaveText.unreached(missed));
      }

      if (!tiered || environment.stop().requested()) {
        result.finish(status);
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
          .ifPresent(collected -> print(collected, context.log(), result, output));
      if (segments != null) {
        status = Math.max(status, runner.status());
      }
      result.finish(status);
      advice.printNext();
      return status;
    }
  }

  private void print(
      SaveOperation.Collected collected,
      IncidentLog log,
      BrokerDisks disks,
      SaveResult result,
      Output output) {
    SaveProposal after = collected.after();
    SaveText.problems(collected).forEach(result::problem);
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
      Observations verified = log.history().observations();
      disks
          .listing()
          .contents()
          .forEach((broker, disk) ->
              result.volume(
                  after, broker, disk, verdict(after, broker, disk, disks.current(), verified)));
      output.line(SaveText.complete(after));
    } else {
      output.error(SaveText.incomplete(after.incomplete()));
      output.error(
          environment.stop().requested() ? SaveText.STOPPED : SaveText.afterIncomplete(collected));
    }
  }

  private void print(
      SegmentOperation.Collected collected, IncidentLog log, SaveResult result, Output output) {
    RemoteSurvey after = collected.after();
    SegmentText.problems(collected).forEach(result::problem);
    result.shown(after.unread());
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

  /** Verifies the leaders, and returns whether every log was read. */
  private boolean verify(
      RecoveryContext context, SaveProposal proposal, SaveResult result, Output output)
      throws InterruptedException {
    LeaderVerification verification =
        new LeaderVerification(
            proposal.snapshot(), proposal.brokers(), context.history().observations());
    LeaderVerification.Result found = verification.run(context, environment.stop()::requested);
    output.line(
        "Verifying the leaders of %s: %s."
            .formatted(
                Words.count(
                    verification.partitions().size() + (long) found.earlier().size(), "partition"),
                ReleaseText.outcome(found)));
    ReleaseText.remarks(found).forEach(output::line);
    ReleaseText.holes(found).forEach(result::problem);
    ReleaseText.failures(found).forEach(result::problem);
    if (dryRun && !found.holes().isEmpty()) {
      output.line(
          "A dry run does not remember these, so the list below lacks them. Keep --verify-leaders for the save.");
    }
    return found.failed().isEmpty();
  }

  private String verdict(
      SaveProposal after,
      int broker,
      DiskContents disk,
      Set<Integer> ownDisks,
      Observations verified) {
    Optional<LeaderVerification> offer = after.beforeRelease(broker, disk, verified);
    return SaveText.verdict(after, broker, disk, ownDisks, offer.isPresent())
        + offer
            .map(verification ->
                " %s To do that first: %s --verify-leaders %s"
                    .formatted(
                        ReleaseText.offer(verification),
                        VerdictText.collect(directory),
                        connection.asTyped(journal)))
            .orElse("");
  }

  /** Journals whether the directories are current, which cannot be seen after the elections. */
  private static void rememberDisks(RecoveryContext context, Output output) {
    try {
      context.remember(List.of(), List.of());
    } catch (FileException e) {
      output.error(JournalText.notRecorded(e));
    }
  }

  private void requireDisks(BrokerDisks disks) {
    if (segments == null && disks.brokers().isEmpty() && !connection.reachesDisks()) {
      throw new UsageException(
          !disks.withDirectories().isEmpty()
              ? "--log-dirs names no partition directory of a stopped broker. If %s running, those logs are truncated already"
                  .formatted(
                      Words.brokers(disks.withDirectories())
                          + " "
                          + Words.are(disks.withDirectories().size()))
              : "--log-dirs is required: the log directories of a stopped broker, mounted here. Or add --broker-shell or --segments");
    }
  }

  /** Finds the disks behind shells; gives why some could not be opened. */
  private static Map<Integer, String> unreached(Cluster cluster, BrokerDisks disks)
      throws InterruptedException {
    Map<Integer, String> problems = new TreeMap<>();
    for (Broker broker :
        cluster.snapshot(Targets.of(Set.of()), DiskComparison.READ_TIMEOUT).brokers()) {
      String problem =
          !disks.hasIdleLogs(broker)
              ? ""
              : disks
                  .site(broker)
                  .handle((site, failure) ->
                      failure == null
                          ? site.problem()
                          : String.valueOf(
                              Objects.requireNonNullElse(failure.getCause(), failure).getMessage()))
                  .getNow("its host has not answered");
      if (!problem.isEmpty()) {
        problems.put(
            broker.id(),
            "The disk of broker %d is not collected: %s.".formatted(broker.id(), problem));
      }
    }
    return problems;
  }
}
