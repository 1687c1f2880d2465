package dev.kafkarecovery.cli;

import dev.kafkarecovery.check.replicas.MoveRepair;
import dev.kafkarecovery.check.replicas.MoveRequest;
import dev.kafkarecovery.check.replicas.RecreateRepair;
import dev.kafkarecovery.cli.options.Journals;
import dev.kafkarecovery.cli.options.LostBrokers;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.run.RepairRunner;
import dev.kafkarecovery.store.TextFile;
import dev.kafkarecovery.text.RateText;
import dev.kafkarecovery.text.Words;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "--lost-brokers <id,...>",
    description = {
      "Moves replicas from lost brokers to live ones.",
      "Without --lost-brokers it follows earlier moves and removes their throttle."
    },
    footer = "--lost-brokers 3,4 --throttle 50MiB --bootstrap-server b1:9092")
final class ReplicasCommand extends VerbCommand {
  @Mixin private final LostBrokers lost = new LostBrokers();

  @Option(
      names = "--internal-only",
      description = "Only Kafka's own topics, so that groups can be rewound first.")
  private boolean internalOnly;

  @Option(
      names = "--lower-replication-factor",
      description = "Keep fewer replicas where too few brokers are live.")
  private boolean lower;

  @Option(
      names = "--throttle",
      paramLabel = "<rate>",
      description = "Bytes per second and broker, e.g. 50MiB. Removed afterwards.")
  private @Nullable String throttle;

  @Option(
      names = "--export",
      paramLabel = "<file>",
      description = "Only write the plan, for kafka-reassign-partitions.sh.")
  private @Nullable Path export;

  @Option(
      names = "--salvage-dir",
      paramLabel = "<dir>",
      description = "Where records from --log-dirs are saved first, or none.")
  private @Nullable Path salvage;

  @Option(
      names = "--recreate",
      paramLabel = "<id,...>",
      split = ",",
      hideParamSyntax = true,
      description = "Only delete these live brokers' stalled followers, and copy them again.")
  private @Nullable Set<Integer> recreate;

  @Mixin private final RepairRunner run = new RepairRunner();

  ReplicasCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() throws InterruptedException {
    if (recreate != null) {
      refuse("with --recreate, which saves nothing", List.of("--salvage-dir"));
      RepairRunner.alone(
          "--recreate",
          !lost.ids().isEmpty() || internalOnly || lower || throttle != null || export != null);
      return run.repair(
          environment,
          Optional.of("recreating followers"),
          Optional.empty(),
          new RecreateRepair.Request(recreate),
          (repair, found, output) -> {});
    }
    OptionalLong rate = throttle == null ? OptionalLong.empty() : RateText.parse(throttle);
    if (throttle != null && rate.isEmpty()) {
      throw new UsageException("--throttle " + RateText.mistake(throttle));
    }
    if (export != null) {
      refuse(
          "with --export, which only writes the plan",
          List.of("--yes", "--throttle", "--salvage-dir"));
      TextFile.checkWritable(export, /* overwrite= */ false);
    }
    boolean unsaved = String.valueOf(salvage).equals("none");
    Path directory =
        salvage == null ? Journals.stateFolder(environment).resolve("salvage") : salvage;
    return run.repair(
        environment,
        export == null ? Optional.of("moving replicas") : Optional.empty(),
        unsaved ? Optional.empty() : Optional.of(directory),
        new MoveRequest(lost.ids(), internalOnly, lower, rate),
        (repair, found, output) -> {
          MoveRepair move = (MoveRepair) repair;
          if (lost.ids().isEmpty()
              && move.changes().isEmpty()
              && !found.health().downBrokers().isEmpty()) {
            throw new UsageException(
                "--lost-brokers is required: name those that will not come back (down: %s)"
                    .formatted(Words.brokers(found.health().downBrokers())));
          }
          if (export != null && !run.dryRun() && !move.plan().moves().isEmpty()) {
            move.export(export);
            output.line("Written: " + export);
          }
        });
  }
}
