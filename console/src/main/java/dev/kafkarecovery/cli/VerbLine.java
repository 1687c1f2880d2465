package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.cli.output.UsageException;
import dev.kafkarecovery.text.Verb;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A command line of {@code kafka-recovery}, split into its verb and the rest. Options may stand on
 * either side of the verb.
 *
 * @param words a verb, its first word or a help topic; empty if there is none
 */
record VerbLine(String words, List<String> arguments, boolean help, boolean version) {
  /** The help topic for the connection options. */
  static final String OPTIONS = "options";

  /** After {@code save}. A directory of such a name is written as {@code ./list}. */
  private static final Set<String> MEANT_AS_VERB = Set.of("segment", "list", "print");

  private static final Set<String> HELP = Set.of("-h", "--help");
  private static final Set<String> VERSION = Set.of("-V", "--version");

  /**
   * @throws UsageException for an unknown verb, or an unknown option before it
   */
  static VerbLine parse(String... typed) {
    Deque<String> left = new ArrayDeque<>(List.of(typed));
    boolean help = left.removeAll(HELP);
    boolean version = left.removeAll(VERSION);
    List<String> arguments = new ArrayList<>();
    String words = "";
    while (!left.isEmpty()
        && !left.element().equals("--")
        && (words.isEmpty() || !Verb.below(words).isEmpty())) {
      String next = left.element();
      String longer = (words + " " + next).strip();
      if (next.startsWith("-")) {
        arguments.add(left.remove());
        if (takesValue(next, words, typed) && !left.isEmpty()) {
          arguments.add(left.remove());
        }
      } else if (longer.equals("help")) {
        help = true;
        left.remove();
      } else if (Verb.named(longer).isPresent()
          || !Verb.below(longer).isEmpty()
          || longer.equals(OPTIONS)) {
        words = longer;
        left.remove();
      } else if (words.equals(Verb.SAVE.words()) && !MEANT_AS_VERB.contains(next)) {
        // That is its directory.
        break;
      } else {
        throw new UsageException(Suggestions.unknownVerb(words, next, arguments));
      }
    }
    arguments.addAll(left);
    return new VerbLine(words, arguments, help || words.equals(OPTIONS), version);
  }

  static boolean asksForHelpOrVersion(String argument) {
    return HELP.contains(argument) || VERSION.contains(argument);
  }

  /** Empty for a first word alone. */
  Optional<Verb> verb() {
    return words.isEmpty() ? Optional.of(Verb.CONSOLE) : Verb.named(words);
  }

  private static boolean takesValue(String argument, String words, String[] typed) {
    if (argument.contains("=")) {
      return false;
    }
    OptionSpec shared = ConnectionOptions.model().optionsMap().get(argument);
    if (shared != null) {
      return shared.arity().min() > 0;
    }
    Set<String> known = new TreeSet<>();
    for (Verb verb : Verb.values()) {
      if (words.isEmpty() || verb.words().equals(words) || Verb.below(words).contains(verb)) {
        Map<String, OptionSpec> options = CommandModels.of(verb).getCommandSpec().optionsMap();
        OptionSpec own = options.get(argument);
        if (own != null) {
          return own.arity().min() > 0;
        }
        known.addAll(options.keySet());
      }
    }
    throw new UsageException(Suggestions.unknownOption(words, argument, known, List.of(typed)));
  }
}
