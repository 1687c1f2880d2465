package dev.kafkarecovery.dist;

import dev.kafkarecovery.cli.ClustersCommand;
import dev.kafkarecovery.cli.Commands;
import dev.kafkarecovery.cli.ConsoleCommand;
import dev.kafkarecovery.cli.ElectLeadersCommand;
import dev.kafkarecovery.cli.RepairCommand;
import dev.kafkarecovery.cli.SalvageCommand;
import dev.kafkarecovery.cli.UncleanRecoveryCommand;
import dev.kafkarecovery.text.Program;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Writes a man page for each command, and one file with the completion of all for bash and zsh.
 * Arguments: a folder, the version.
 */
public final class Manual {
  private static final List<Class<?>> COMMANDS =
      List.of(
          UncleanRecoveryCommand.class,
          ElectLeadersCommand.class,
          SalvageCommand.class,
          RepairCommand.class,
          ConsoleCommand.class,
          ClustersCommand.class);

  /** Completes the names of configured clusters, and leaves the rest to picocli's function. */
  private static final String CLUSTER_NAMES =
      """

      _names_%1$s() {
        case ${COMP_WORDS[COMP_CWORD-1]} in
          --cluster | --use)
            COMPREPLY=($(compgen -W "$(kafka-recovery-clusters --names 2>/dev/null | grep -x '[[:alnum:]_.-]*')" -- "${COMP_WORDS[COMP_CWORD]}")) ;;
          *) _complete_%1$s ;;
        esac
      }
      complete -F _names_%1$s -o default %1$s %1$s.sh
      """;

  private Manual() {}

  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    // Whoever has the man pages has the commands on the PATH.
    System.setProperty(Program.DIRECTORY_PROPERTY, "");
    Path folder = Path.of(arguments[0]);
    Path pages = Files.createDirectories(folder.resolve("man/man1"));
    StringBuilder completion = new StringBuilder();
    for (Class<?> type : COMMANDS) {
      Constructor<?> constructor = type.getDeclaredConstructors()[0];
      constructor.setAccessible(true);
      // It is only looked at, so it needs no environment.
      CommandLine command =
          Commands.commandLine(
              constructor.newInstance(new Object[constructor.getParameterCount()]));
      String name = command.getCommandName();
      String page = page(command, arguments[1]);
      Files.writeString(pages.resolve(name + ".1"), page);
      for (Program program : Program.values()) {
        if (program.fileName().equals(name + ".sh")) {
          Files.writeString(pages.resolve(program.fileName() + ".1"), page);
        }
      }
      completion.append(AutoComplete.bash(name, command));
      completion.append(CLUSTER_NAMES.formatted(name));
    }
    Files.writeString(folder.resolve("completion.bash"), completion);
  }

  private static String page(CommandLine command, String version) {
    CommandSpec spec = command.getCommandSpec();
    StringBuilder page = new StringBuilder();
    page.append(".TH %s 1 \"\" \"%s\"\n".formatted(spec.name().toUpperCase(Locale.ROOT), version));
    page.append(".SH NAME\n%s \\- ".formatted(plain(spec.name())));
    describe(page, command);
    for (CommandLine one : command.getSubcommands().values()) {
      page.append(".SH %s\n".formatted(one.getCommandName().toUpperCase(Locale.ROOT)));
      describe(page, one);
    }
    page.append(".SH NOTES\n.nf\n");
    for (String line : spec.usageMessage().footer()) {
      page.append(plain(line)).append('\n');
    }
    return page.append(".fi\n").toString();
  }

  private static void describe(StringBuilder page, CommandLine command) {
    CommandSpec spec = command.getCommandSpec();
    page.append(plain(String.join(" ", spec.usageMessage().description()))).append('\n');
    page.append(spec.parent() == null ? ".SH SYNOPSIS\n" : ".PP\n").append(".nf\n");
    for (String line : spec.usageMessage().customSynopsis()) {
      page.append(plain(String.format(line))).append('\n');
    }
    page.append(".fi\n").append(spec.parent() == null ? ".SH OPTIONS\n" : "");
    for (OptionSpec option : spec.options()) {
      if (!option.hidden()) {
        String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
        page.append(".TP\n%s\n".formatted(plain(String.join(", ", option.names()) + value)));
        page.append(plain(String.join(" ", option.description()))).append('\n');
      }
    }
  }

  /** As it stands, whatever roff makes of a backslash, a hyphen, and a dot at the beginning. */
  private static String plain(String text) {
    String escaped = text.replace("\\", "\\e").replace("-", "\\-");
    return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
  }
}
