package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.options.Contexts;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.SaveOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.run.CommandAdvice;
import dev.kafkarecovery.cli.run.NextStep;
import dev.kafkarecovery.cluster.Cluster;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.BrokerDisks;
import dev.kafkarecovery.operation.RecoveryContext;
import dev.kafkarecovery.operation.salvage.DiskComparison;
import dev.kafkarecovery.operation.salvage.RemoteComparison;
import dev.kafkarecovery.operation.salvage.RemoteSurvey;
import dev.kafkarecovery.salvage.CopiedSegments;
import dev.kafkarecovery.salvage.RemoteSegment;
import dev.kafkarecovery.text.records.SegmentText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "",
    description = {
      "Lists the remote segments with records that the (next) leaders lack.",
      "Copy them before the election, and save their folder with --segments."
    },
    footer = "--bootstrap-server b1:9092")
final class SegmentsCommand extends VerbCommand {
  /**
   * The {@code result} of the JSON document.
   *
   * @param complete false if more segments may be needed than are listed
   */
  record Listing(
      boolean complete,
      boolean dismissed,
      List<Partition> partitions,
      List<String> unread,
      List<TopicPartition> uncompared) {}

  /** A partition of which something is left to copy. */
  record Partition(String topic, int partition, List<RemoteSegment> segments) {}

  @Mixin private final ConnectionOptions connection = new ConnectionOptions();

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Record them in this journal, for the incident report.")
  private @Nullable Path journal;

  @Option(
      names = "--dismiss",
      description = "Stop asking for these segments; their records stay missing.")
  private boolean dismiss;

  @Mixin private final SaveOptions options = new SaveOptions();

  SegmentsCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notReleased() {
    return SaveOptions.NAMES;
  }

  @Override
  public Integer call() throws InterruptedException {

    Output output = new Output(environment, options.format);
    connection.properties();
    BrokerDisks disks = connection.disks(environment);
    Contexts contexts = Contexts.of(environment, journal, Optional.empty()).neverReadOnly();
    try (Cluster cluster = connection.open(environment, disks)) {
      RecoveryContext context = contexts.connect(cluster);
      CommandAdvice advice =
          CommandAdvice.of(environment, connection, config(), disks, journal, context, output);
      if (connection.reachesDisks()) {
        // It finds the disks behind the shells.
        var unused = cluster.snapshot(Targets.ALL_OFFLINE, DiskComparison.READ_TIMEOUT);
      }
      Journals.notices(context.log()).forEach(output::error);
      RemoteSurvey survey =
          new RemoteComparison(context, Optional.empty())
              .compare(disks.listing().partitions(), /* all= */ true, CopiedSegments.NONE);
      output.verbatim(SegmentText.listing(survey));
      survey.record(context.log(), dismiss);
      if (dismiss && !survey.open().isEmpty()) {
        output.line(SegmentText.DISMISSED);
      }
      boolean complete = survey.unread().isEmpty() && survey.uncompared().isEmpty();
      List<Partition> open =
          survey.open().stream()
              .map(loss -> new Partition(loss.id().topic(), loss.id().partition(), loss.segments()))
              .toList();
      output.document(
          () -> new Listing(complete, dismiss, open, survey.unread(), survey.uncompared()));
      advice.printNext();
      return complete ? ExitStatus.FINE : ExitStatus.FAILED;
    } catch (ClusterException e) {
      new NextStep(environment, connection, config(), contexts, output).printAfter(e);
      throw e;
    }
  }
}
