package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.run.RecoveryRequest.Mode;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    customSynopsis = "<journal>",
    description = "Restores the order of replicas that a killed election left changed.",
    footer = "journal.jsonl --bootstrap-server b1:9092")
final class OrderCommand extends OfflineCommand {
  @Parameters(paramLabel = "<journal>", description = "The journal of that election.")
  private @Nullable Path file;

  OrderCommand(Environment environment) {
    super(environment);
  }

  @Override
  List<String> notInVerb() {
    return allExcept("--yes", "--dry-run", "--read-only", "--journal");
  }

  @Override
  Mode mode() {
    return Mode.RESTORE_ORDER;
  }

  @Override
  @Nullable Path orderJournal() {
    return file;
  }
}
