package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import dev.kafkarecovery.text.Verb;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    customSynopsis = "--log-dirs <dir,...>",
    description = "Ranks KRaft metadata logs, the newest first. Needs no broker.",
    footer = "--log-dirs /mnt/node-1,/mnt/node-2")
final class QuorumLogsCommand extends OfflineCommand {
  QuorumLogsCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return allExcept();
  }

  @Override
  Mode mode() {
    return Mode.RANK_METADATA_LOGS;
  }

  @Override
  public Integer call() throws InterruptedException {
    int status = super.call();
    if (!environment.stop().requested()) {
      Output output = Output.forPossibleJson(environment);
      output.error(
          "Next: get the steps that bring back the quorum, before you start or copy anything.");
      output.error("  Run: " + Verb.QUORUM.command(connection.withAllSources(null)));
    }
    return status;
  }
}
