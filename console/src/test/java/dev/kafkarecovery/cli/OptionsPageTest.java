package dev.kafkarecovery.cli;

import static java.util.stream.Collectors.joining;

import dev.kafkarecovery.kafka.KafkaCluster;
import dev.kafkarecovery.screen.Golden;
import dev.kafkarecovery.text.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The manual lists the options that {@code --help} lists. */
final class OptionsPageTest {
  private static final String INTRODUCTION =
      """
      # Options

      This page is [generated](../contributing/testing.md#generated-pages) from the commands' `--help`. [Tools](tools.md) explains how the options work together, and [settings](../setup/settings.md) how to keep them in a file.

      ## Common options
      """;

  private record Row(String name, String usage, String description) {
    static Row of(ArgSpec argument) {
      String label = argument.paramLabel();
      String description = String.join(" ", argument.description());
      if (argument instanceof OptionSpec option) {
        String value = option.arity().max() == 0 ? "" : " " + label;
        return new Row(
            option.longestName(), String.join(", ", option.names()) + value, description);
      }
      return new Row(label, label, description);
    }
  }

  @Test
  void the_manual_lists_every_option() throws IOException {
    Map<String, CommandSpec> commands = commands();
    List<Row> all = commands.values().stream().flatMap(one -> rows(one).stream()).toList();
    List<Row> common =
        all.stream()
            .distinct()
            .filter(row -> 2 * Collections.frequency(all, row) > commands.size())
            .toList();
    StringBuilder page = new StringBuilder(INTRODUCTION).append(table(common));
    commands.forEach((name, command) -> page.append(section(name, command, common)));
    Golden.check("docs/reference/%s.md", "options", page.toString());
  }

  private static String section(String name, CommandSpec command, List<Row> common) {
    List<Row> own = new ArrayList<>(rows(command));
    own.removeAll(common);
    List<Row> taken = common.stream().filter(row -> takes(command, row)).toList();
    List<Row> others = common.stream().filter(row -> !takes(command, row)).toList();
    String shared = "It takes the common options";
    if (taken.size() < others.size()) {
      shared += " " + names(taken);
    } else if (!others.isEmpty()) {
      shared += " except " + names(others);
    }
    String description = String.join(" ", command.usageMessage().description());
    return "\n## %s\n\n%s %s.\n%s".formatted(name, description, shared, table(own));
  }

  private static boolean takes(CommandSpec command, Row row) {
    return rows(command).stream().anyMatch(one -> one.name().equals(row.name()));
  }

  private static String names(List<Row> rows) {
    return rows.stream().map(row -> "`" + row.name() + "`").collect(joining(", "));
  }

  private static String table(List<Row> rows) {
    if (rows.isEmpty()) {
      return "";
    }
    return rows.stream()
        .map(row -> "| `%s` | %s |\n".formatted(cell(row.usage()), cell(row.description())))
        .collect(joining("", "\n| Option | Effect |\n| --- | --- |\n", ""));
  }

  private static String cell(String text) {
    return text.replace("|", "\\|");
  }

  private static List<Row> rows(CommandSpec command) {
    return command.args().stream().filter(argument -> !argument.hidden()).map(Row::of).toList();
  }

  /** By the words that run them. */
  private static Map<String, CommandSpec> commands() {
    Map<String, CommandSpec> commands = new LinkedHashMap<>();
    Environment environment =
        new Environment(
            System.out,
            System.err,
            new BufferedReader(Reader.nullReader()),
            /* terminal= */ false,
            /* ascii= */ false,
            Map.of(),
            Clock.systemUTC(),
            KafkaCluster::open,
            new StopSignal(System.err, status -> {}));
    for (Program program : Program.values()) {
      CommandLine line = Commands.commandLine(command(program, environment));
      if (line.getSubcommands().isEmpty()) {
        commands.put(program.fileName(), line.getCommandSpec());
      }
      line.getSubcommands()
          .forEach(
              (name, one) -> commands.put(program.fileName() + " " + name, one.getCommandSpec()));
    }
    return commands;
  }

  private static Callable<Integer> command(Program program, Environment environment) {
    return switch (program) {
      case CONSOLE -> new ConsoleCommand(environment, setup -> 0);
      case UNCLEAN_RECOVERY -> new UncleanRecoveryCommand(environment);
      case ELECT_LEADERS -> new ElectLeadersCommand(environment);
      case SALVAGE -> new SalvageCommand(environment);
      case REPAIR -> new RepairCommand(environment);
    };
  }
}
