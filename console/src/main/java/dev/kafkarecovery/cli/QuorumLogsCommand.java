package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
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
}
