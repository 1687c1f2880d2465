package dev.kafkarecovery.cli;

import dev.kafkarecovery.cli.options.ConnectionOptions;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The help pages of {@code kafka-recovery}, 80 columns wide. */
public final class VerbHelp {
  /** One screen of 80x24, with the prompt. */
  public static final String OVERVIEW =
      """
      Usage: kafka-recovery [VERB] --bootstrap-server <host:port,...> [options]
      Without a verb it opens the console. Or run check, and follow its "Next:" line.

      Look    check        Show what is wrong, and the next step
              partitions   Show offline partitions, and what an election would lose
              brokers      Show why brokers do not start, and whether a start is safe
              quorum       Show the next step for KRaft controllers that are down
      Elect   plan FILE    Write a plan of new leaders, for a second opinion
              apply FILE   Elect the leaders of a plan
              elect        Elect the newest log of each offline partition
      Repair  save DIR     Save the records that stopped brokers would truncate
              saved        List or print saved records
              repair       Move replicas, rewind groups, abort hanging transactions
              restore DIR  Put saved records back into their topics
              report       Print what was lost, and what is left to do
      Set up  clusters     List the configured clusters, or choose one
              prepare      Make later starts faster

      Add the stopped brokers' disks, or the loss is unknown and cannot be saved:
        --broker-shell 'ssh {host}', --log-dirs <dir,...> or --kubernetes <namespace>
      Every change to the cluster asks first; --dry-run only shows it.
      More: kafka-recovery help VERB, help console, help options; --version
      """;

  private static final int WIDTH = 79;
  private static final int NAME_WIDTH = 28;

  private VerbHelp() {}

  /**
   * @param topic a verb, its first word, or {@code options}; empty for the overview
   */
  static String of(String topic) {
    if (topic.isEmpty()) {
      return OVERVIEW;
    }
    if (topic.equals(VerbLine.OPTIONS)) {
      return options();
    }
    Optional<Verb> verb = Verb.named(topic);
    return verb.isPresent()
        ? of(verb.get())
        : "Usage: %s %s VERB [options]\n\n%s".formatted(Verb.PROGRAM, topic, below(topic));
  }

  public static String of(Verb verb) {
    CommandSpec spec = CommandModels.of(verb).getCommandSpec();
    StringBuilder page = new StringBuilder("Usage: " + synopsis(spec.name(), spec) + "\n");
    for (String line : Text.wrap(String.join(" ", spec.usageMessage().description()), WIDTH)) {
      page.append(line).append('\n');
    }
    section(page, "", rows(ownArguments(spec)));
    if (spec.findOption("--bootstrap-server") != null) {
      page.append(
          "\nFor --bootstrap-server, logins, disks and logs: kafka-recovery help options\n");
    }
    StringBuilder statuses = new StringBuilder();
    spec.usageMessage()
        .exitCodeList()
        .forEach((status, meaning) -> statuses.append("  %s  %s\n".formatted(status, meaning)));
    section(page, "Exit status:\n", statuses.toString());
    section(page, "See also:\n", below(verb.words()));
    String example = (spec.name() + " " + String.join(" ", spec.usageMessage().footer())).strip();
    section(
        page,
        "Example:\n",
        "  " + String.join("\n    ", ShellWord.fold(example, WIDTH - 2)) + "\n");
    return page.toString();
  }

  public static String options() {
    return "These options reach the cluster and its nodes, before or after the verb.\n\n"
        + rows(connectionOptions())
        + "\nExit status: 0 done or not needed; 1 failed or unknown; 2 bad arguments or\nfiles, nothing sent; 3, only from check: applications work, but steps remain.\n";
  }

  public static List<ArgSpec> connectionOptions() {
    return ConnectionOptions.model().args().stream().filter(option -> !option.hidden()).toList();
  }

  /** Its parameters, the options that select partitions, and then the others. */
  public static List<ArgSpec> ownArguments(CommandSpec verb) {
    Set<String> shared = ConnectionOptions.model().optionsMap().keySet();
    List<OptionSpec> options = new ArrayList<>(verb.options());
    options.removeIf(option -> option.hidden() || shared.contains(option.longestName()));
    options.sort(Comparator.comparing(option -> option.group() == null));
    List<ArgSpec> arguments = new ArrayList<>(verb.positionalParameters());
    arguments.addAll(options);
    return arguments;
  }

  /** Such as {@code --journal <file>}. */
  public static String usage(ArgSpec argument) {
    if (!(argument instanceof OptionSpec option)) {
      return argument.paramLabel();
    }
    String names = String.join(", ", option.names());
    if (option.arity().max() == 0) {
      return names;
    }
    return names + (option.arity().min() == 0 ? "[=%s]" : " %s").formatted(option.paramLabel());
  }

  static String synopsis(String name, CommandSpec verb) {
    return (name + " " + String.join(" ", verb.usageMessage().customSynopsis())).strip()
        + (verb.options().isEmpty() ? "" : " [options]");
  }

  private static void section(StringBuilder page, String heading, String lines) {
    if (!lines.isEmpty()) {
      page.append('\n').append(heading).append(lines);
    }
  }

  private static String below(String word) {
    StringBuilder rows = new StringBuilder();
    for (Verb verb : Verb.below(word)) {
      rows.append(
          row(
              verb.words(),
              CommandModels.of(verb).getCommandSpec().usageMessage().description()[0]));
    }
    return rows.toString();
  }

  private static String rows(List<ArgSpec> arguments) {
    StringBuilder rows = new StringBuilder();
    for (ArgSpec argument : arguments) {
      rows.append(row(usage(argument), String.join(" ", argument.description())));
    }
    return rows.toString();
  }

  private static String row(String name, String description) {
    String nextLine = "\n" + " ".repeat(NAME_WIDTH);
    int gap = NAME_WIDTH - 2 - name.length();
    return "  "
        + name
        + (gap < 2 ? nextLine : " ".repeat(gap))
        + String.join(nextLine, Text.wrap(description, WIDTH - NAME_WIDTH))
        + "\n";
  }
}
