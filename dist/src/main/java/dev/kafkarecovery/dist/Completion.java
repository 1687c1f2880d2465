package dev.kafkarecovery.dist;

import dev.kafkarecovery.cli.CommandModels;
import dev.kafkarecovery.text.Verb;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Completes verbs, options and the names of configured clusters. */
final class Completion {
  private static final String CLUSTERS =
      "kafka-recovery clusters --names 2>/dev/null | grep -x '[[:alnum:]_.-]*'";

  /** Leaves all but the names of clusters to picocli's function. */
  private static final String BASH_CLUSTERS =
      """
      _names_%1$s() {
        case ${COMP_WORDS[COMP_CWORD-1]} in
          --cluster | --use | use) COMPREPLY=($(compgen -W "$(%2$s)" -- "${COMP_WORDS[COMP_CWORD]}")) ;;
          *) _complete_%1$s ;;
        esac
      }
      complete -F _names_%1$s -o default %1$s %1$s.sh
      """;

  private Completion() {}

  /** For bash and zsh, with the released programs. */
  static String bash() {
    List<CommandLine> programs = new ArrayList<>(CommandModels.releasedPrograms().values());
    programs.add(verbs());
    StringBuilder script = new StringBuilder();
    for (CommandLine program : programs) {
      script.append(AutoComplete.bash(program.getCommandName(), program));
      script.append(BASH_CLUSTERS.formatted(program.getCommandName(), CLUSTERS));
    }
    return script.toString();
  }

  static String fish() {
    StringBuilder script = new StringBuilder();
    fish(script, verbs(), "true");
    return script
        + "complete -c kafka-recovery -n '__fish_prev_arg_in use' -x -a \"(%s)\"\n"
            .formatted(CLUSTERS);
  }

  /**
   * @param typed the condition that the words of this command are on the line
   */
  private static void fish(StringBuilder script, CommandLine command, String typed) {
    String words = String.join(" ", command.getSubcommands().keySet());
    String condition =
        words.isEmpty() ? typed : typed + "; and not __fish_seen_subcommand_from " + words;
    String start = "complete -c kafka-recovery -n '%s'".formatted(condition);
    if (!words.isEmpty()) {
      boolean takesFile =
          command.getCommandSpec().positionalParameters().stream()
              .anyMatch(parameter -> parameter.type() == Path.class);
      script.append("%s%s -a '%s'\n".formatted(start, takesFile ? "" : " -f", words));
    }
    for (OptionSpec option : command.getCommandSpec().options()) {
      if (!option.hidden()) {
        String name = option.longestName().substring(2);
        String value = name.equals("cluster") ? " -x -a \"(%s)\"".formatted(CLUSTERS) : " -r -F";
        script.append("%s -l %s%s\n".formatted(start, name, option.arity().min() > 0 ? value : ""));
      }
    }
    command
        .getSubcommands()
        .forEach((word, below) ->
            fish(script, below, typed + "; and __fish_seen_subcommand_from " + word));
  }

  /** All verbs as one tree. */
  private static CommandLine verbs() {
    CommandLine root = model(Verb.CONSOLE).setCommandName(Verb.PROGRAM);
    for (Verb verb : Verb.values()) {
      String[] words = verb.words().split(" ", -1);
      String last = words[words.length - 1];
      CommandLine parent = words.length == 1 ? root : child(root, words[0]);
      parent.addSubcommand(last, model(verb).setCommandName(last));
    }
    child(child(root, "clusters"), "use");
    child(child(root, "clusters"), "unset");
    return root;
  }

  private static CommandLine model(Verb verb) {
    CommandLine line = CommandModels.of(verb);
    line.getCommandSpec().mixinStandardHelpOptions(true);
    return line;
  }

  private static CommandLine child(CommandLine parent, String word) {
    if (!parent.getSubcommands().containsKey(word)) {
      parent.addSubcommand(word, CommandSpec.create());
    }
    return Objects.requireNonNull(parent.getSubcommands().get(word));
  }
}
