package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "<file> --all-offline-partitions",
    description =
        "Writes a plan that names the newest log of each offline partition, for apply. Never changes the cluster.",
    footer = "plan.json --all-offline-partitions --bootstrap-server b1:9092")
final class PlanCommand extends OfflineCommand {
  @Parameters(paramLabel = "<file>", description = "The plan to write; - for standard output.")
  private @Nullable Path file;

  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  PlanCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return allExcept(
        "--lost-brokers",
        "--details",
        "--recovery-duration-ms",
        "--save-snapshot",
        "--snapshot",
        "--overwrite",
        "--read-only",
        "--journal",
        "--max-loss",
        "--dry-run");
  }

  @Override
  Mode mode() {
    return Mode.PLAN;
  }

  @Override
  @Nullable TargetOptions target() {
    return target;
  }

  @Override
  @Nullable Path planFile() {
    return file;
  }
}
