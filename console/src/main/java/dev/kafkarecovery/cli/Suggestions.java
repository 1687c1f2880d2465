package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.HostOptions;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Says what a mistyped verb or option may have meant. It repeats nothing that may be a secret. */
final class Suggestions {
  /** Other names for verbs, mostly commands and mode options of the released programs. */
  private static final Map<String, Verb> SYNONYMS =
      Map.of(
          "collect",
          Verb.SAVE,
          "salvage",
          Verb.SAVE,
          "produce",
          Verb.RESTORE,
          "status",
          Verb.CHECK,
          "--show-replica-info",
          Verb.PARTITIONS,
          "--show-log-recovery",
          Verb.BROKERS,
          "--show-metadata-logs",
          Verb.QUORUM_LOGS,
          "--manual-recovery-output-file",
          Verb.PLAN,
          "--automated-recovery",
          Verb.ELECT,
          "--restore-order",
          Verb.ORDER);

  private Suggestions() {}

  /**
   * @param first the first word of the verb; may be empty
   * @param before the options that were typed before the word
   */
  static String unknownVerb(String first, String word, List<String> before) {
    Map<String, String> meanings = new TreeMap<>();
    SYNONYMS.forEach((name, verb) -> meanings.put(name, verb.words()));
    for (Verb verb : Verb.values()) {
      String[] words = verb.words().split(" ", -1);
      meanings.put(words[0], words[0]);
      meanings.put(words[words.length - 1], verb.words());
    }
    Optional<String> meant = nearest(word, meanings.keySet()).map(meanings::get);
    if (meant.isPresent()) {
      return "Unknown verb '%s'. Did you mean: %s %s?"
          .formatted((first + " " + word).strip(), Verb.PROGRAM, meant.get());
    }
    String shown =
        word.matches("[a-z-]{1,20}") ? " '%s'".formatted((first + " " + word).strip()) : "";
    return unquotedCommand(before)
        .orElse("Unknown verb%s. %s lists the verbs.".formatted(shown, help(first)));
  }

  /**
   * @param verb as it was typed; may be empty
   * @param known the options of that verb
   */
  static String unknownOption(String verb, String argument, Set<String> known, List<String> typed) {
    String name = argument.split("=", 2)[0];
    String more = help(verb) + " shows more.";
    Optional<String> meant = name.startsWith("-") ? nearest(name, known) : Optional.empty();
    if (!name.matches("--[a-z.-]+") && meant.isEmpty()) {
      return unquotedCommand(typed)
          .orElse(
              "Unexpected argument%s. %s"
                  .formatted(name.matches("[\\w./-]+") ? " '" + name + "'" : "", more));
    }
    String refusal = "%s has no option '%s'.".formatted((Verb.PROGRAM + " " + verb).strip(), name);
    Verb replacement = SYNONYMS.get(name);
    if (replacement != null) {
      return "%s The verb %s does that.".formatted(refusal, replacement.words());
    }
    if (known.contains(name.replace("--skip-", "--with-"))) {
      return refusal + " Those records are left out by default.";
    }
    List<String> takers = new ArrayList<>();
    for (Verb other : Verb.values()) {
      if (CommandModels.of(other).getCommandSpec().optionsMap().containsKey(name)) {
        takers.add(other.words());
      }
    }
    if (!takers.isEmpty()) {
      return "%s It is for %s.".formatted(refusal, Words.few(takers, 6));
    }
    return refusal + " " + meant.map(option -> "Did you mean " + option + "?").orElse(more);
  }

  /** An argument that has no place may be part of a shell command, and so a password. */
  static Optional<String> unquotedCommand(List<String> arguments) {
    for (String argument : arguments) {
      String name = argument.split("=", 2)[0];
      if (HostOptions.COMMAND_OPTIONS.contains(name)) {
        return Optional.of("Unexpected argument: put the command of %s in quotes".formatted(name));
      }
    }
    return Optional.empty();
  }

  private static String help(String verb) {
    return (Verb.PROGRAM + " " + verb).strip() + " --help";
  }

  /** The name that is at most two edits away, or else one that was cut short. */
  private static Optional<String> nearest(String typed, Set<String> names) {
    String word = typed.toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(name -> distance(word, name) <= 2 || (word.length() > 3 && name.startsWith(word)))
        .min(Comparator.comparingInt(name -> distance(word, name)));
  }

  /** Levenshtein's. Picocli compares only the first two letters of an option. */
  private static int distance(String from, String to) {
    int[] above = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 0; i < from.length(); i++) {
      int[] row = new int[above.length];
      row[0] = i + 1;
      for (int j = 0; j < to.length(); j++) {
        int replaced = above[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        row[j + 1] = Math.min(replaced, Math.min(row[j], above[j + 1]) + 1);
      }
      above = row;
    }
    return above[to.length()];
  }
}
