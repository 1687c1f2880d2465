package dev.kafkarecovery.cli;

import static java.util.stream.Collectors.joining;

import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.screen.Golden;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/** The manual lists the options that {@code --help} lists. */
final class OptionsPageTest {
  private static final String INTRODUCTION =
      """
      ## Options

      This section is generated from `kafka-recovery help`. Many options can be kept in the [settings](../setup/install.md#settings).

      ### Connection options

      The verbs that work on a cluster take these.
      """;

  @Test
  void the_manual_lists_every_option() throws IOException {
    StringBuilder page = new StringBuilder(INTRODUCTION).append(list(VerbHelp.connectionOptions()));
    Map<String, Verb> explained = new HashMap<>();
    for (Verb verb : Verb.values()) {
      CommandSpec command = CommandModels.of(verb).getCommandSpec();
      List<ArgSpec> fresh = new ArrayList<>();
      Map<Verb, List<String>> repeated = new EnumMap<>(Verb.class);
      for (ArgSpec argument : VerbHelp.ownArguments(command)) {
        Verb first = explained.putIfAbsent(row(argument), verb);
        if (first == null) {
          fresh.add(argument);
        } else {
          repeated
              .computeIfAbsent(first, any -> new ArrayList<>())
              .add("`" + VerbHelp.usage(argument).split(" ", 2)[0] + "`");
        }
      }
      page.append(
          "\n### %s\n\n%s\n%s"
              .formatted(
                  verb.words(),
                  String.join(" ", command.usageMessage().description()),
                  list(fresh)));
      if (!repeated.isEmpty()) {
        page.append(
            repeated.entrySet().stream()
                .map(same ->
                    "for `%s`: %s"
                        .formatted(same.getKey().words(), String.join(", ", same.getValue())))
                .collect(joining("; ", "\nAs ", ".\n")));
      }
    }
    Golden.lastSection("commands", page.toString());
  }

  private static String list(List<ArgSpec> arguments) {
    return arguments.isEmpty()
        ? ""
        : arguments.stream().map(OptionsPageTest::row).collect(joining("", "\n", ""));
  }

  private static String row(ArgSpec argument) {
    return "- `%s`: %s\n"
        .formatted(VerbHelp.usage(argument), String.join(" ", argument.description()));
  }
}
