package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.ExitStatus;
import dev.kafkarecovery.cli.output.JsonEnvelope;
import dev.kafkarecovery.cli.output.Output;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.cli.output.Version;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.terminal.Tty;
import java.util.Optional;

/** bin/kafka-recovery: prints help, or runs a verb. */
public final class KafkaRecovery {
  private KafkaRecovery() {}

  public static void main(String[] arguments) {
    Commands.logMore(arguments);
    VerbLine typed;
    try {
      typed = VerbLine.parse(arguments);
    } catch (UsageException mistake) {
      Commands.exit(environment -> refuse(mistake, environment));
      return;
    }
    if (!typed.help() && !typed.version() && typed.verb().isPresent()) {
      switch (typed.verb().get()) {
        case CONSOLE -> System.exit(run(typed, Environment.ofConsole(Tty.present())));
        case CLUSTERS, PREPARE, SAVED_LIST, SAVED_PRINT -> {}
        case PARTITIONS, PLAN, APPLY, ELECT -> Commands.warmUp(Commands::prepareElection);
        default -> Commands.warmUp(Commands::prepareCheck);
      }
    }
    Commands.exit(environment -> run(typed, environment));
  }

  /** Gives the exit status. */
  static int run(String[] arguments, Environment environment) {
    try {
      return run(VerbLine.parse(arguments), environment);
    } catch (UsageException mistake) {
      return refuse(mistake, environment);
    }
  }

  private static int run(VerbLine typed, Environment environment) {
    if (typed.help()) {
      environment.out().print(VerbHelp.of(typed.words()));
      return ExitStatus.FINE;
    }
    if (typed.version()) {
      environment.out().println(String.join("\n", new Version().getVersion()));
      return ExitStatus.FINE;
    }
    if (typed.verb().isEmpty()) {
      environment.err().print(VerbHelp.of(typed.words()));
      return ExitStatus.USAGE;
    }
    Verb verb = typed.verb().get();
    JsonEnvelope envelope = new JsonEnvelope(verb, environment);
    environment
        .stop()
        .afterFinalOutput((reason, status) -> envelope.print(status, Optional.of(reason)));
    VerbCommand command = CommandModels.command(verb, environment.with(envelope));
    int status =
        Commands.run(
            CommandModels.of(verb, command),
            typed.arguments().toArray(String[]::new),
            command.environment);
    if (status != ExitStatus.USAGE) {
      envelope.print(status, Optional.empty());
    } else if (typed.words().isEmpty() && typed.arguments().isEmpty()) {
      environment.err().println(Verb.PROGRAM + " --help lists the verbs.");
    }
    return status;
  }

  private static int refuse(UsageException mistake, Environment environment) {
    new Output(environment, Output.Format.table).error(String.valueOf(mistake.getMessage()));
    return ExitStatus.USAGE;
  }
}
