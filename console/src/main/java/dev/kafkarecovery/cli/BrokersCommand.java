package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "",
    description = {
      "Shows why brokers do not start, whether a start is safe, and how long their log recovery takes. Never changes the cluster.",
      "Add --broker-shell, or --log-dirs and --broker-log. A log alone shows the cause. The verdicts do not affect its exit status."
    },
    footer = "--broker-log server.log")
final class BrokersCommand extends OfflineCommand {
  @Option(names = "--watch", description = "Repeat until interrupted.")
  private boolean watch;

  BrokersCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return allExcept("--read-only", "--journal");
  }

  @Override
  public Integer call() throws InterruptedException {
    if (connection.withoutCluster()) {
      refuse("without --bootstrap-server", List.of("--watch"));
    }
    return super.call();
  }

  @Override
  Mode mode() {
    return watch ? Mode.WATCH_LOG_RECOVERY : Mode.SHOW_LOG_RECOVERY;
  }
}
