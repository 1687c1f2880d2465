package dev.kafkarecovery.cli.output;

import dev.kafkarecovery.text.Verb;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Spells the verbs as the commands of the released programs, whose JSON a script may compare as
 * text.
 */
public final class LegacyCommandNames {
  /** An argument as {@code ShellWord} quotes it. */
  private static final String WORD = "(?:'[^']*'|\"[^\"]*\"|\\\\.|[^\\s'\"\\\\])++";

  private record Rule(Pattern verb, String released) {
    Rule(String verb, String released) {
      this(Pattern.compile(verb + "\\b"), released);
    }
  }

  /** The first that matches counts. */
  private static final List<Rule> RULES =
      List.of(
          new Rule("console", "kafka-recovery-console"),
          new Rule("(check|quorum|report)", "kafka-repair $1"),
          new Rule(
              "partitions",
              "kafka-unclean-recovery.sh --all-offline-partitions --show-replica-info"),
          new Rule("brokers readers", "kafka-repair readers"),
          new Rule("apply", "kafka-elect-leaders.sh --path-to-json-file"),
          new Rule("elect (\\S+ --create-empty-replicas)", "kafka-unclean-recovery.sh $1"),
          new Rule(
              "elect (--all-offline-partitions|--path-to-json-file %s|--topic=%<s --partition \\d+) --"
                  .formatted(WORD),
              "kafka-unclean-recovery.sh $1 --automated-recovery --"),
          new Rule("save segments(?![\\w/-])", "kafka-salvage segments"),
          new Rule("save", "kafka-salvage collect"),
          new Rule("saved", "kafka-salvage"),
          new Rule(
              "restore (%s) --into-source-topic".formatted(WORD),
              "kafka-salvage produce $1 --into-source-topic --skip-abandoned --skip-possibly-resent --skip-open-transactions"),
          new Rule(
              "restore (.*?) --with-abandoned --with-possibly-resent --with-open-transactions",
              "kafka-salvage produce $1"),
          new Rule("restore", "kafka-salvage produce"),
          new Rule("repair order", "kafka-unclean-recovery.sh --restore-order"),
          new Rule("repair", "kafka-repair"));

  private static final String PROGRAM = Verb.PROGRAM + " ";

  private LegacyCommandNames() {}

  /** Leaves the arguments as they are, whatever names they hold. */
  public static String ofCommand(String command) {
    String start = Verb.prefix() + PROGRAM;
    return command.startsWith(start)
        ? Verb.prefix() + released(command.substring(start.length()))
        : command;
  }

  static String inText(String text) {
    String[] parts = text.split(PROGRAM, -1);
    StringBuilder result = new StringBuilder(parts[0]);
    for (int i = 1; i < parts.length; i++) {
      result.append(released(parts[i]));
    }
    return result.toString();
  }

  private static String released(String fromVerb) {
    for (Rule rule : RULES) {
      Matcher verb = rule.verb().matcher(fromVerb);
      if (verb.lookingAt()) {
        return verb.replaceFirst(rule.released());
      }
    }
    return PROGRAM + fromVerb;
  }
}
