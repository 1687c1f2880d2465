package dev.kafkarecovery.cli;

import dev.kafkarecovery.execute.ExecutionSettings;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the tools that elect have in common: a picocli mixin. */
final class RunOptions extends ChangeOptions {
  @Option(
      names = "--max-loss",
      paramLabel = "<records>",
      description = "Elect only what loses at most so many records, such as 0.")
  private @Nullable Long maxLoss;

  @Option(
      names = "--salvage-dir",
      paramLabel = "<dir>",
      description = "First save the records that elections remove.")
  private @Nullable Path salvageDir;

  @Option(
      names = "--recovery-election-attempts",
      paramLabel = "<n>",
      defaultValue = "3",
      hidden = true)
  private int attempts;

  @Option(
      names = "--journal",
      paramLabel = "<file>",
      description = "Append every request to this file.")
  private @Nullable Path journal;

  @Option(
      names = "--output",
      paramLabel = "table|markdown|json",
      description = "Format of standard output.")
  private Output.Format output = Output.Format.table;

  @Mixin private final JsonVersion jsonVersion = new JsonVersion();
  @Mixin private final LegacyOptions.Election legacy = new LegacyOptions.Election();

  JsonVersion jsonVersion() {
    return jsonVersion;
  }

  boolean electWithoutSalvage() {
    return legacy.withoutSalvage;
  }

  Output.Format format() {
    return output;
  }

  @Nullable Path journal() {
    return journal;
  }

  @Nullable Path salvageDir() {
    return salvageDir == null || salvageDir.toString().equals("none") ? null : salvageDir;
  }

  /** Null for any loss. */
  @Nullable Long maxLoss() {
    return maxLoss;
  }

  ExecutionSettings settings() {
    return ExecutionSettings.DEFAULT.withRetries(attempts);
  }

  @Override
  void checkMayChange(Environment environment, String what) {
    if (attempts < 0) {
      throw new UsageException("--recovery-election-attempts must not be negative: " + attempts);
    }
    if (maxLoss != null && maxLoss < 0) {
      throw new UsageException("--max-loss must not be negative: " + maxLoss);
    }
    super.checkMayChange(environment, what);
  }
}
