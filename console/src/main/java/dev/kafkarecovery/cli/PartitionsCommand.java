package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

@Command(
    customSynopsis = "",
    description =
        "Shows the offline partitions, the log of each replica, and what an election would lose. Never changes the cluster.",
    footer = "--details --bootstrap-server b1:9092")
final class PartitionsCommand extends OfflineCommand {
  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  PartitionsCommand(Environment environment) {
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
        "--journal");
  }

  @Override
  Mode mode() {
    return Mode.SHOW;
  }

  @Override
  @Nullable TargetOptions target() {
    return target;
  }

  @Override
  boolean showsReplicas() {
    return true;
  }
}
