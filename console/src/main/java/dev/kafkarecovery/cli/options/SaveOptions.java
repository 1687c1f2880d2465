package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Output;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that {@code save} and {@code save segments} have only as verbs: a picocli mixin. */
public final class SaveOptions {
  public static final List<String> NAMES = List.of("--output", "--read-only");

  @Option(
      names = "--output",
      paramLabel = "table|json",
      description = "Format of standard output; json is one document and nothing else.")
  public Output.Format format = Output.Format.table;

  @Option(
      names = "--read-only",
      fallbackValue = "true",
      description =
          "Protects the cluster, which a save never changes. Files and the journal are still written.")
  @SuppressWarnings("unused") // A save has nothing to refuse.
  private boolean readOnly;
}
