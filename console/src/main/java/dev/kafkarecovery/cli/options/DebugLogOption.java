package dev.kafkarecovery.cli.options;

import dev.kafkarecovery.cli.output.DebugLogFile;
import dev.kafkarecovery.common.DebugLog;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;

/** {@code --debug-log}: a picocli mixin. */
public final class DebugLogOption {
  public static final String NAME = "--debug-log";

  @Option(
      names = NAME,
      paramLabel = "<file>",
      description = "Append a log for bug reports, without secrets.")
  @SuppressWarnings("unused") // Read from the parse result, for whichever command has it.
  private @Nullable Path file;

  /** Starts the log if the command line asks for one, and writes the command to it. */
  public static Optional<DebugLogFile> open(ParseResult parsed) {
    ParseResult command = parsed;
    while (command.hasSubcommand()) {
      command = command.subcommand();
    }
    if (!command.hasMatchedOption(NAME)) {
      return Optional.empty();
    }
    DebugLogFile log = DebugLogFile.open(command.matchedOption(NAME).getValue());
    StringBuilder line = new StringBuilder(command.commandSpec().qualifiedName());
    for (OptionSpec option : command.matchedOptionsSet()) {
      line.append(' ').append(option.longestName());
      // Free text may hold a secret; numbers, paths and choices do not.
      if (option.auxiliaryTypes()[0] == String.class) {
        line.append("=***");
      } else if (option.arity().max() > 0) {
        line.append('=').append(String.join(",", option.originalStringValues()));
      }
    }
    DebugLog.log("%s", line);
    return Optional.of(log);
  }
}
