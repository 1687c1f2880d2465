package dev.kafkarecovery.cli;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cli.options.ChangeOptions;
import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.LegacyOptions;
import dev.kafkarecovery.cli.options.SavedRecordsOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.RestoreResult;
import dev.kafkarecovery.cli.output.StopSignal;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.NextStep;
import dev.kafkarecovery.cli.run.OperationRunner;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.journal.IncidentLog;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.RestoreOperation;
import dev.kafkarecovery.operation.salvage.RestorePlanner;
import dev.kafkarecovery.operation.salvage.RestoreProgress;
import dev.kafkarecovery.operation.salvage.RestoreProposal;
import dev.kafkarecovery.salvage.RecordStatus;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvagedRecord.Position;
import dev.kafkarecovery.salvage.restore.RestoreBlocker;
import dev.kafkarecovery.salvage.restore.RestoreOptions;
import dev.kafkarecovery.salvage.restore.TargetScans;
import dev.kafkarecovery.salvage.restore.TopicChoices;
import dev.kafkarecovery.salvage.topics.TopicKind;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.ApplicationText;
import dev.kafkarecovery.text.records.RestoreReview;
import dev.kafkarecovery.text.records.RestoreText;
import dev.kafkarecovery.text.records.SalvageText;
import dev.kafkarecovery.text.steps.AdviceStepText;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "<dir>",
    description =
        "Restores each saved record once: to its source partition, or with --to-topic to another topic.",
    footer = "incident-42 --bootstrap-server b1:9092")
final class RestoreCommand extends VerbCommand {

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--into-source-topic",
      description = "Restore to the source partitions, or let --to-topic name a source topic.")
  private boolean intoSource;

  @Option(
      names = "--to-topic",
      paramLabel = "<topic>",
      description = "Produce to this existing topic instead, modulo its partition count.")
  private @Nullable String topic;

  @Option(
      names = "--older-values",
      description = "In compacted topics, include keys that have a newer value or may be deleted.")
  private boolean olderValues;

  @Option(names = "--with-aborted", description = "Include records of aborted transactions.")
  private boolean withAborted;

  @Option(
      names = "--with-possibly-deleted",
      description = "In compacted topics, include keys whose tombstone may have been cleaned.")
  private boolean withPossiblyDeleted;

  @Option(
      names = "--with-abandoned",
      description = "Include records that an earlier election had dropped.")
  private boolean withAbandoned;

  @Option(
      names = "--with-possibly-resent",
      description =
          "Include records that their producer may have sent again, or that may have been purged.")
  private boolean withPossiblyResent;

  @Option(
      names = "--with-open-transactions",
      description = "Include records of transactions without a commit or abort.")
  private boolean withOpen;

  @Option(
      names = "--skip-abandoned",
      description = "Leave out records that an earlier election had dropped.")
  private boolean skipAbandoned;

  @Option(
      names = "--skip-possibly-resent",
      description =
          "Leave out records that their producer may have sent again, or that may have been purged.")
  private boolean skipPossiblyResent;

  @Option(
      names = "--skip-open-transactions",
      description = "Leave out records of transactions without a commit or abort.")
  private boolean skipOpen;

  @Option(
      names = "--new-timestamps",
      description = "Use the current time where the topic would reject or expire the original.")
  private boolean newTimestamps;

  @Option(
      names = "--keep-timestamps",
      description = "Keep the original timestamps even if retention then deletes the records.")
  private boolean keepTimestamps;

  @Option(
      names = "--again",
      description = "Include restored records that the topic has deleted since.")
  private boolean again;

  @Option(
      names = "--treat-as",
      paramLabel = "<topic>=<kind>",
      description =
          "Correct the guess of what a topic is for, e.g. audit=ordinary. Can be repeated.")
  private Map<String, String> kinds = new TreeMap<>();

  @Mixin private final ChangeOptions change = new ChangeOptions();

  @Mixin private final LegacyOptions.Produce legacy = new LegacyOptions.Produce();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record it in this journal, for the incident report.")
  private @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|json",
      description = "Format of standard output; json is one document and nothing else.")
  private Output.Format format = Output.Format.table;

  @Mixin private final SavedRecordsOptions choice = new SavedRecordsOptions();

  RestoreCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return List.of(
        "--skip-abandoned",
        "--skip-possibly-resent",
        "--skip-open-transactions",
        "--plain",
        "--resume-after");
  }

  @Override
  List<String> notReleased() {
    return List.of(
        "--output", "--with-abandoned", "--with-possibly-resent", "--with-open-transactions");
  }

  @Override
  public Integer call() throws InterruptedException {

    Output output = new Output(environment, format);
    SalvageContents salvage = choice.withAllBrokers(environment);
    change.checkMayChange(environment, "producing records");
    checkOptions(salvage);
    connection.properties();
    RestoreOptions options =
        options(choice.broker(), legacy.resumeAfter(salvage), choices(salvage, choice.topics()));
    Contexts contexts = change.contexts(environment, journal);
    NextStep next = new NextStep(environment, connection, config(), contexts, output);
    try (Cluster cluster = connection.open(environment, BrokerDisks.none());
        TargetScans scans = new TargetScans()) {
      OperationRunner runner = new OperationRunner(environment, output, change);

      RecoveryContext context = runner.admit(contexts.connect(cluster), connection);
      Journals.notices(context.log()).forEach(output::error);
      // Another topic may be in another cluster, and no step of the incident concerns it.
      boolean partOfRecovery = topic == null && !legacy.plain;

      // The check comes first, since the review goes by the flawed leaders that it finds.
      Optional<Advice> advice = partOfRecovery ? next.read() : Optional.empty();
      RestoreProposal proposal = review(context, salvage, options, scans, runner, output);
      if (advice.isPresent()) {
        AdviceStepText.warnings(advice.get(), advice.get().before(proposal)).forEach(output::error);
      }
      if (proposal.needsNewTimestamps()
          && !change.yes()
          && !change.dryRun()
          && output.agreed(
              "Use new timestamps where the old ones do not fit, with the original in a header?")) {
        proposal =
            review(
                context,
                salvage,
                options.withTimestamps(RestoreOptions.Timestamps.RENEW),
                scans,
                runner,
                output);
      }
      boolean open = proposal.blockers().isEmpty();
      if (legacy.plain) {
        output.error(
            open
                ? "--plain adds no headers: a second run repeats these records, and in a compacted topic they replace newer values."
                : "Nothing was sent: --plain cannot resume around a partition that is not writable.");
      }
      if (legacy.plain && !open) {
        return ExitStatus.FAILED;
      }
      var unused =
          runner.run(
              new RestoreOperation(context, proposal, scans),
              new Presenter(proposal, context.log(), environment.stop(), output));
      boolean sameCluster = salvage.clusterId().equals(context.log().clusterId());
      if (partOfRecovery || (sameCluster && !environment.released())) {
        next.print(/* byDisks= */ true);
        if (proposal.needsNewTimestamps() && change.yes()) {
          output.error(
              "With --yes, add --new-timestamps to that restore. Without, it asks about the timestamps.");
        }
      } else if (!environment.released()) {
        output.error(
            "Next: run %s on the cluster that these records came from."
                .formatted(Verb.CHECK.command()));
      }
      return runner.status();
    } catch (ClusterException e) {
      next.printAfter(e);
      throw e;
    }
  }

  private void checkOptions(SalvageContents salvage) {
    if (environment.released() && !intoSource && topic == null) {
      throw new UsageException(
          "specify either --into-source-topic, to restore the records to their source"
              + " partitions, or --to-topic");
    }
    if (topic != null && topic.isEmpty()) {
      throw new UsageException("--to-topic needs the name of a topic");
    }
    // Beside --to-topic, --into-source-topic only lifts this check, as in the first release.
    if (!intoSource
        && salvage.ranges().stream()
            .anyMatch(saved -> saved.range().partition().topic().equals(topic))) {
      throw new UsageException(
          "--to-topic: records come from %s; specify another topic, or --into-source-topic"
              .formatted(topic));
    }
    if (newTimestamps && keepTimestamps) {
      throw new UsageException("specify either --new-timestamps or --keep-timestamps");
    }
  }

  private TopicChoices choices(SalvageContents salvage, Set<String> named) {
    TopicChoices choices = TopicChoices.NONE.naming(named);
    for (Map.Entry<String, String> given : kinds.entrySet()) {
      String name = given.getKey();
      Optional<TopicKind> kind = TopicKind.parse(given.getValue());
      if (kind.isEmpty()) {
        throw new UsageException(
            "--treat-as: '%s' is no kind of topic; specify one of %s"
                .formatted(given.getValue(), ApplicationText.kinds()));
      }
      if (salvage.ranges().stream()
          .noneMatch(saved -> saved.range().partition().topic().equals(name))) {
        throw new UsageException(
            "--treat-as: none of the chosen records is of the topic '%s'; kafka-recovery saved list shows the topics"
                .formatted(name));
      }
      choices = choices.correcting(name, kind.get());
    }
    return choices;
  }

  private RestoreOptions options(
      OptionalInt broker, Optional<Position> resumeAfter, TopicChoices choices) {
    boolean anyValue = olderValues || legacy.plain;
    Map<RecordStatus, Boolean> included = new EnumMap<>(RecordStatus.class);
    included.put(RecordStatus.REMOVED_SINCE, again);
    included.put(RecordStatus.ABORTED, withAborted);
    included.put(RecordStatus.NEWER_VALUE, anyValue);
    included.put(RecordStatus.POSSIBLY_DELETED, anyValue || withPossiblyDeleted);
    included.put(RecordStatus.ABANDONED, environment.released() ? !skipAbandoned : withAbandoned);
    included.put(
        RecordStatus.POSSIBLY_RESENT,
        environment.released() ? !skipPossiblyResent : withPossiblyResent);
    included.put(RecordStatus.OPEN_TRANSACTION, environment.released() ? !skipOpen : withOpen);
    included.values().removeIf(wanted -> !wanted);
    RestoreOptions.Timestamps original =
        keepTimestamps ? RestoreOptions.Timestamps.KEEP : RestoreOptions.Timestamps.CHECK;
    return new RestoreOptions(
        Optional.ofNullable(topic),
        broker,
        included.keySet(),
        newTimestamps ? RestoreOptions.Timestamps.RENEW : original,
        legacy.plain,
        resumeAfter,
        choices);
  }

  private RestoreProposal review(
      RecoveryContext context,
      SalvageContents salvage,
      RestoreOptions options,
      TargetScans scans,
      OperationRunner runner,
      Output output)
      throws InterruptedException {
    output.error("Comparing %s with the topics ...".formatted(SalvageText.size(salvage)));
    // Until something is sent, a signal ends the process.
    RestoreProposal proposal =
        new RestorePlanner(context).propose(salvage, options, scans, () -> false);
    for (RestoreBlocker blocker : proposal.blockers().values()) {
      if (blocker.cause() == RestoreBlocker.Cause.NO_TOPIC) {
        throw new UsageException(blocker.detail() + "; create it, or choose others with --topic");
      }
      boolean refusedForMissing =
          blocker.cause() == RestoreBlocker.Cause.MISSING_FILE
              && (environment.released() || !proposal.hasWork());
      if (blocker.cause() == RestoreBlocker.Cause.DAMAGED_FILE || refusedForMissing) {
        throw new UsageException(
            "nothing was sent: %s (--topic, --partition and --broker choose what is produced)"
                .formatted(blocker.detail()));
      }
    }
    runner.show(new RestoreReview(proposal).withOptions(this::advice, environment.released()));
    return proposal;
  }

  private String advice(RestoreBlocker.Cause cause) {
    return RestoreText.advice(cause, connection.withAllSources(journal));
  }

  private final class Presenter
      implements OperationRunner.Presenter<RestoreProgress, RestoreProgress> {
    private final RestoreProposal proposal;
    private final IncidentLog log;
    private final StopSignal stop;
    private final Output output;
    private volatile RestoreProgress latest = RestoreProgress.NONE;

    Presenter(RestoreProposal proposal, IncidentLog log, StopSignal stop, Output output) {
      this.proposal = proposal;
      this.log = log;
      this.stop = stop;
      this.output = output;
    }

    @Override
    public String action() {
      return new RestoreReview(proposal).action();
    }

    @Override
    public boolean takesYes() {
      return true;
    }

    @Override
    public void declined() {
      result(latest, /* ended= */ false);
    }

    private void result(RestoreProgress progress, boolean ended) {
      output.document(() -> RestoreResult.of(proposal, progress, change.dryRun(), ended));
    }

    @Override
    public void starting() {
      stop.finalOutput((reason, status) -> {
        result(latest, /* ended= */ false);
        if (stop.requested() || latest.acknowledged() > 0) {
          report(proposal, latest, /* whole= */ false, output);
        }
      });
    }

    @Override
    public void progress(RestoreProgress progress) {
      latest = progress;
    }

    @Override
    public Optional<String> gauge(RestoreProgress progress) {
      return Optional.of(RestoreText.progress(progress, proposal.records()) + " ...");
    }

    @Override
    public void predicted(RestoreProgress outcome) {
      result(outcome, /* ended= */ true);
      output.line(
          "Dry run: %s would be produced.".formatted(Words.count(proposal.records(), "record")));
    }

    @Override
    public void applied(RestoreProgress outcome) {
      result(outcome, /* ended= */ true);
      log.report().ifPresent(report -> Journals.writeReport(log, report, connection, output));
      if (proposal.hasWork()) {
        report(proposal, outcome, outcome.complete(), output);
      }
    }
  }

  /** Says what was produced, and how to continue. */
  private void report(
      RestoreProposal proposal, RestoreProgress progress, boolean whole, Output output) {
    output.line(RestoreText.result(progress, proposal.records(), whole));
    if (!whole) {
      RestoreText.blockers(progress.blockers(), this::advice).forEach(output::error);
      output.error(
          legacy.plain
              ? "To continue, repeat the command%s. Records that were in flight may be produced twice."
                  .formatted(
                      progress
                          .last()
                          .map(position -> " with --resume-after " + position)
                          .orElse(""))
              : "To continue, repeat the command: records already restored are skipped.");
    }
  }
}
