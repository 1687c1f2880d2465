package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.JsonVersion;
import dev.kafkarecovery.cli.options.LegacyOptions;
import dev.kafkarecovery.cli.options.SavedRecordsOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.v1.SalvageJsonV1;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.salvage.SalvagedRecord;
import dev.kafkarecovery.salvage.SalvagedRecords;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.records.SalvageText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "<dir>",
    description =
        "Prints the salvaged records as JSON, one per line. A record that was saved from several replicas is printed for each.",
    footer = "incident-42 --topic payments --limit 10")
final class SavedPrintCommand extends VerbCommand {

  @Option(
      names = "--limit",
      paramLabel = "<n>",
      description = "Maximum number of records per range.")
  private @Nullable Long limit;

  @Option(
      names = "--with-markers",
      description = "Include the commit and abort markers of transactions.")
  private boolean withMarkers;

  @Mixin private final JsonVersion version = new JsonVersion();

  @Mixin private final LegacyOptions.Verbose unused = new LegacyOptions.Verbose();

  @Mixin private final SavedRecordsOptions choice = new SavedRecordsOptions();

  SavedPrintCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() {
    Output output = new Output(environment, Output.Format.json);
    SalvageContents salvage = choice.read(environment);

    int status = ExitStatus.FINE;
    for (SavedRange saved : salvage.ranges()) {
      try (SalvagedRecords records = new SalvagedRecords(salvage, List.of(saved))) {
        long printed = 0;
        while ((limit == null || printed < limit) && records.hasNext()) {
          SalvagedRecord record = records.next();
          if (!version.isOne()
              && (!record.truncated() || (record.kind().marker() && !withMarkers))) {
            continue;
          }
          printed++;
          if (!output.jsonLine(
              version.isOne() ? SalvageJsonV1.record(record) : SalvageText.fields(record))) {
            return status;
          }
        }
      } catch (SalvageException e) {
        output.error(String.valueOf(e.getMessage()));
        status = ExitStatus.FAILED;
      }
    }
    return status;
  }
}
