package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.UsageException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Whether a command may change the cluster, and whether it asks first: a picocli mixin. */
public class ChangeOptions {
  @Option(names = "--yes", description = "Skip the confirmation. Required without a terminal.")
  private boolean yes;

  @Option(names = "--dry-run", description = "Show what would be done; send and write nothing.")
  private boolean dryRun;

  // The fallback: else it would turn off what the configuration turns on.
  @Option(
      names = "--read-only",
      fallbackValue = "true",
      description = "Refuse any change to the cluster, and write no journal.")
  private boolean readOnly;

  public boolean yes() {
    return yes;
  }

  public boolean dryRun() {
    return dryRun;
  }

  /**
   * Refuses, before anything is connected to, what nobody could say yes to.
   *
   * @param what would be done, for the sentence
   */
  public void checkMayChange(Environment environment, String what) {
    if (dryRun) {
      return;
    }
    if (readOnly) {
      throw new UsageException("--read-only refuses %s; --dry-run shows it".formatted(what));
    }
    if (!yes && !environment.terminal()) {
      throw new UsageException(
          ("there is no terminal for the confirmation: add --yes for %s, or --dry-run to"
                  + " preview it")
              .formatted(what));
    }
  }

  /** The contexts of a command with these options. */
  public Contexts contexts(Environment environment, @Nullable Path journal) {
    return Contexts.of(
        environment,
        journal,
        dryRun || readOnly ? Optional.of("This run is read-only.") : Optional.empty());
  }
}
