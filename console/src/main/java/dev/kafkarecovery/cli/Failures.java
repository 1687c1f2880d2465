package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConfigFile;
import dev.kafkarecovery.cli.options.HostOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.common.DebugLog;
import dev.kafkarecovery.host.HostException;
import dev.kafkarecovery.node.progress.InvalidOptionException;
import dev.kafkarecovery.operation.NotStartedException;
import dev.kafkarecovery.salvage.SalvageException;
import dev.kafkarecovery.store.FileException;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.Verb;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.MaxValuesExceededException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Turns whatever goes wrong in a command into a sentence and an exit status. */
final class Failures {
  private Failures() {}

  /**
   * Picocli quotes the arguments that it cannot place, and those may be parts of a shell command.
   */
  private static Exception withoutCommands(ParameterException mistake, String[] arguments) {
    if (mistake instanceof UnmatchedArgumentException unknown
        && !unknown.getUnmatched().isEmpty()) {
      String name = unknown.getUnmatched().get(0).split("=", 2)[0];
      if (name.matches("--[a-z.-]+")) {
        return new UsageException("Unknown option: '%s'".formatted(name));
      }
      Optional<String> unquoted = Suggestions.unquotedCommand(List.of(arguments));
      if (unquoted.isPresent()) {
        return new UsageException(unquoted.get());
      }
    }
    if (mistake instanceof MaxValuesExceededException) {
      return new UsageException(repeated(mistake.getCommandLine().getCommandSpec(), arguments));
    }
    String message = oneLine(mistake);
    for (String argument : arguments) {
      String name = argument.split("=", 2)[0];
      if (HostOptions.COMMAND_OPTIONS.contains(name)) {
        message = message.replace(argument.replace('\n', ' '), name);
      }
    }
    return new UsageException(message);
  }

  /** Words a group of options that was given more than once. */
  private static String repeated(CommandSpec command, String[] arguments) {
    Set<OptionSpec> given = new HashSet<>();
    for (String argument : arguments) {
      OptionSpec option = command.optionsMap().get(argument.split("=", 2)[0]);
      if (option != null
          && option.group() != null
          && !option.isMultiValue()
          && !given.add(option)) {
        return option.longestName() + " can be given only once";
      }
    }
    return "an option was given with one that excludes it";
  }

  static String explained(
      ParameterException mistake,
      String[] arguments,
      Optional<ConfigFile> config,
      Environment environment) {
    if (mistake instanceof UnmatchedArgumentException unknown
        && !unknown.getUnmatched().isEmpty()
        && !environment.released()) {
      CommandSpec verb = mistake.getCommandLine().getCommandSpec();
      return Suggestions.unknownOption(
          verb.name().substring(Verb.PROGRAM.length() + 1),
          unknown.getUnmatched().get(0),
          verb.optionsMap().keySet(),
          List.of(arguments));
    }
    return Sanitizer.withoutCredentials(explained(withoutCommands(mistake, arguments), config))
        + " (--help shows the options)";
  }

  private static String explained(Exception failure, Optional<ConfigFile> config) {
    return config.map(file -> file.explain(oneLine(failure))).orElse(oneLine(failure));
  }

  static int failed(
      Exception failure, Optional<ConfigFile> config, boolean verbose, Environment environment) {
    environment.out().flush();
    DebugLog.failure("the command", failure);
    if (verbose) {
      failure.printStackTrace(environment.err());
    }
    Throwable cause = failure instanceof NotStartedException ? failure.getCause() : failure;
    if (cause instanceof UsageException
        || cause instanceof InvalidOptionException
        || cause instanceof FileException
        || cause instanceof SalvageException
        || (cause instanceof ClusterException cluster
            && cluster.kind() == ClusterException.Kind.CONFIGURATION)) {
      // Status 2 promises that nothing was sent.
      if (environment.stop().anyChange()) {
        return failed(explained(failure, config), environment);
      }
      say(environment, explained(failure, config));
      return ExitStatus.USAGE;
    }
    if (cause instanceof ClusterException
        || cause instanceof HostException
        || cause instanceof UncheckedIOException) {
      return failed(oneLine(failure), environment);
    }
    String hint = verbose ? "" : "; --verbose shows the stack trace";
    return failed(
        "unexpected failure, %s: %s%s"
            .formatted(failure.getClass().getSimpleName(), oneLine(failure), hint),
        environment);
  }

  /** Such as for a native library that cannot be loaded. The JSON document is due all the same. */
  static int crashed(Error error, Environment environment) {
    return failed(
        "unexpected failure, %s; --debug-log has the stack trace".formatted(error), environment);
  }

  static int failed(String sentence, Environment environment) {
    say(environment, sentence);
    int status = environment.stop().status().orElse(ExitStatus.FAILED);
    environment.stop().printFinalOutput(sentence, status);
    return status;
  }

  private static String oneLine(Exception failure) {
    return String.valueOf(failure.getMessage()).replace('\n', ' ');
  }

  static void say(Environment environment, String sentence) {
    environment.err().println(Sanitizer.printable(sentence, environment.ascii()));
  }
}
