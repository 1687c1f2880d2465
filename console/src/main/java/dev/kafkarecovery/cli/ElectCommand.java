package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.TargetOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;

@Command(
    customSynopsis = "--all-offline-partitions",
    description = {
      "Elects the newest log of each offline partition, after a review.",
      "It first saves the records that this truncates, where it can read them. An election cannot be undone. With --create-empty-replicas it elects no existing replica."
    },
    footer =
        "--all-offline-partitions --lost-brokers 3,4 --bootstrap-server b1:9092 --broker-shell 'ssh {host}'")
final class ElectCommand extends OfflineCommand {
  @ArgGroup(exclusive = true, multiplicity = "0..1")
  private @Nullable TargetOptions target;

  ElectCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return List.of("--snapshot");
  }

  @Override
  public Integer call() throws InterruptedException {
    if (createEmpty) {
      refuse("with --create-empty-replicas", List.of("--wait"));
    }
    return super.call();
  }

  @Override
  Mode mode() {
    return createEmpty ? Mode.RECREATE : Mode.ELECT;
  }

  @Override
  @Nullable TargetOptions target() {
    return target;
  }
}
