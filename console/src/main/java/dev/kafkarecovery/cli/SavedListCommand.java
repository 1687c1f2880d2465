package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.JsonVersion;
import dev.kafkarecovery.cli.options.LegacyOptions;
import dev.kafkarecovery.cli.options.SavedRecordsOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.v1.SalvageJsonV1;
import dev.kafkarecovery.salvage.SalvageContents;
import dev.kafkarecovery.salvage.SavedRange;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.records.SalvageText;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    customSynopsis = "<dir>",
    description =
        "Shows each saved range: the records an election truncated from one replica. The totals count each replica's copy.",
    footer = "incident-42 --verify")
final class SavedListCommand extends VerbCommand {
  /** The document of {@code list --output json}; without faults if nothing was verified. */
  record Listing(String clusterId, List<SavedRange> ranges, Optional<List<String>> faults) {}

  @Option(names = "--verify", description = "Read all files; report missing and damaged ones.")
  private boolean verify;

  @Option(
      names = "--output",
      paramLabel = "table|json",
      description = "Format of standard output; json is one document and nothing else.")
  private Output.Format format = Output.Format.table;

  @Mixin private final JsonVersion version = new JsonVersion();

  @Mixin private final LegacyOptions.Verbose unused = new LegacyOptions.Verbose();

  @Mixin private final SavedRecordsOptions choice = new SavedRecordsOptions();

  SavedListCommand(Environment environment) {
    super(environment);
  }

  @Override
  public Integer call() {
    Output output = new Output(environment, format);
    SalvageContents salvage = choice.read(environment);
    output.lines(SalvageText.table(salvage));
    output.line(
        "%s, from cluster %s"
            .formatted(
                SalvageText.size(salvage),
                salvage.clusterId().isEmpty()
                    ? "with these topic IDs (the manifest has no cluster ID)"
                    : salvage.clusterId()));
    output.line(SalvageText.IN_FILES);
    List<String> faults =
        salvage.ranges().stream()
            .filter(saved -> verify)
            .flatMap(saved -> salvage.verify(saved).stream())
            .toList();
    faults.forEach(output::error);
    if (verify && faults.isEmpty()) {
      output.line("All files are intact.");
    }
    if (!environment.released()) {
      output.error(
          "Next: run %s on that cluster. It says when to restore.".formatted(Verb.CHECK.command()));
    }
    output.document(() ->
        version.isOne()
            ? SalvageJsonV1.listing(salvage, verify, faults)
            : new Listing(
                salvage.clusterId(),
                salvage.ranges(),
                verify ? Optional.of(faults) : Optional.empty()));
    return faults.isEmpty() ? ExitStatus.FINE : ExitStatus.FAILED;
  }
}
