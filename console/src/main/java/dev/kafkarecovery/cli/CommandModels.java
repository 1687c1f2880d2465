package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ProgressOptions;
import dev.kafkarecovery.cli.output.Environment;
import dev.kafkarecovery.cli.output.Version;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.screen.ConsoleProgram;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Builds picocli's models of the verbs and of the released programs. */
public final class CommandModels {
  /** Options of the first release that no verb takes. */
  private static final List<String> OBSOLETE = List.of("--json-version", "--rpc-keys");

  private CommandModels() {}

  static VerbCommand command(Verb verb, Environment environment) {
    return switch (verb) {
      case CONSOLE -> new ConsoleCommand(environment, ConsoleProgram::run);
      case CHECK -> new CheckCommand(environment);
      case PARTITIONS -> new PartitionsCommand(environment);
      case BROKERS -> new BrokersCommand(environment);
      case READERS -> new ReadersCommand(environment);
      case QUORUM -> new QuorumCommand(environment);
      case QUORUM_LOGS -> new QuorumLogsCommand(environment);
      case PLAN -> new PlanCommand(environment);
      case APPLY -> new ApplyCommand(environment);
      case ELECT -> new ElectCommand(environment);
      case SAVE -> new SaveCommand(environment);
      case SEGMENTS -> new SegmentsCommand(environment);
      case SAVED_LIST -> new SavedListCommand(environment);
      case SAVED_PRINT -> new SavedPrintCommand(environment);
      case REPLICAS -> new ReplicasCommand(environment);
      case OFFSETS -> new OffsetsCommand(environment);
      case TRANSACTIONS -> new TransactionsCommand(environment);
      case MIN_ISR -> new MinIsrCommand(environment);
      case DISMISS -> new DismissCommand(environment);
      case ORDER -> new OrderCommand(environment);
      case RESTORE -> new RestoreCommand(environment);
      case REPORT -> new ReportCommand(environment);
      case CLUSTERS -> new ClustersCommand(environment);
      case PREPARE -> new PrepareCommand(environment);
    };
  }

  /** Only to be looked at. */
  public static CommandLine of(Verb verb) {
    CommandLine line = of(verb, command(verb, Environment.ofConsole(/* terminal= */ false)));
    if (line.getCommandSpec().findOption("--jmx") != null) {
      new ProgressOptions.Listed().transform(line.getCommandSpec());
    }
    return line;
  }

  static CommandLine of(Verb verb, VerbCommand command) {
    CommandLine line = new CommandLine(command).setCommandName(Verb.PROGRAM + " " + verb.words());
    remove(line, OBSOLETE);
    remove(line, command.notInVerb());
    return line;
  }

  /** By their file names, only to be looked at. */
  public static Map<String, CommandLine> releasedPrograms() {
    Environment environment = Environment.ofConsole(/* terminal= */ false);
    return new TreeMap<>(
        Map.of(
            "kafka-unclean-recovery.sh", released(new UncleanRecoveryCommand(environment)),
            "kafka-elect-leaders.sh", released(new ElectLeadersCommand(environment)),
            "kafka-salvage", released(new SalvageCommand(environment)),
            "kafka-repair", released(new RepairCommand(environment)),
            "kafka-recovery-console", released(command(Verb.CONSOLE, environment)),
            "kafka-recovery-clusters", released(command(Verb.CLUSTERS, environment))));
  }

  /** Builds only the subcommand that the arguments name, or else all: each one slows the start. */
  static CommandLine released(Object command, String... arguments) {
    // Picocli puts it in place of ${bin} in the help texts, which are format strings.
    System.setProperty("bin", Verb.prefix().replace("%", "%%"));
    CommandLine line = new CommandLine(command);
    if (command instanceof VerbCommand verb) {
      remove(line, verb.notReleased());
    }
    if (!line.getCommandSpec().mixinStandardHelpOptions()) {
      addHelp(line, line.getCommandName());
    }
    if (command instanceof LegacyProgram program) {
      Map<String, Verb> commands = new TreeMap<>(program.commands());
      if (arguments.length > 0 && commands.containsKey(arguments[0])) {
        commands.keySet().retainAll(Set.of(arguments[0]));
      }
      for (Map.Entry<String, Verb> named : commands.entrySet()) {
        VerbCommand verb = command(named.getValue(), program.environment);
        CommandLine subcommand = new CommandLine(verb);
        remove(subcommand, verb.notReleased());
        addHelp(subcommand, line.getCommandName() + " " + named.getKey());
        subcommand
            .getCommandSpec()
            .usageMessage()
            .exitCodeList(Map.of())
            .footer(line.getCommandSpec().usageMessage().footer());
        line.addSubcommand(named.getKey(), subcommand);
      }
    }
    return line;
  }

  /** A verb's annotation has only the arguments of its synopsis and of its example. */
  private static void addHelp(CommandLine line, String name) {
    CommandSpec spec = line.getCommandSpec();
    String example = "  ${bin}" + name + " " + String.join(" ", spec.usageMessage().footer());
    spec.mixinStandardHelpOptions(true).versionProvider(new Version());
    spec.usageMessage()
        .sortOptions(false)
        .customSynopsis("${bin}" + VerbHelp.synopsis(name, spec))
        .footer("", "Example:", example, "", Commands.EXIT_STATUS, "");
  }

  /**
   * @param names of options, or the labels of parameters
   */
  private static void remove(CommandLine line, List<String> names) {
    CommandSpec spec = line.getCommandSpec();
    for (ArgSpec argument : List.copyOf(spec.args())) {
      if (names.contains(
          argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel())) {
        spec.remove(argument);
      }
    }
  }
}
