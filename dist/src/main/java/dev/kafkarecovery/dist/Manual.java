package dev.kafkarecovery.dist;

import dev.kafkarecovery.cli.CommandModels;
import dev.kafkarecovery.cli.VerbHelp;
import dev.kafkarecovery.text.Verb;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the man pages and the files for completion. Arguments: a folder, the version. */
public final class Manual {
  private Manual() {}

  public static void main(String[] arguments) throws IOException {
    // Whoever has the man pages has the commands on the PATH.
    System.setProperty(Verb.DIRECTORY_PROPERTY, "");
    Path folder = Path.of(arguments[0]);
    Path pages = Files.createDirectories(folder.resolve("man/man1"));
    Files.writeString(pages.resolve(Verb.PROGRAM + ".1"), verbs(arguments[1]));
    for (Map.Entry<String, CommandLine> program : CommandModels.releasedPrograms().entrySet()) {
      String page = page(program.getValue(), arguments[1]);
      Files.writeString(pages.resolve(program.getKey() + ".1"), page);
      Files.writeString(pages.resolve(program.getValue().getCommandName() + ".1"), page);
    }
    Files.writeString(folder.resolve("completion.bash"), Completion.bash());
    Files.writeString(folder.resolve("completion.fish"), Completion.fish());
  }

  private static String verbs(String version) {
    StringBuilder page = new StringBuilder(".TH KAFKA-RECOVERY 1 \"\" \"%s\"\n".formatted(version));
    page.append(".SH NAME\nkafka\\-recovery \\- recovers Kafka partitions that have no leader\n");
    section(page, "synopsis", VerbHelp.OVERVIEW);
    section(page, "options", VerbHelp.options());
    for (Verb verb : Verb.values()) {
      section(page, verb.words(), VerbHelp.of(verb));
    }
    return page.toString();
  }

  private static void section(StringBuilder page, String title, String help) {
    page.append(".SH %s\n.in 0\n.nf\n".formatted(title.toUpperCase(Locale.ROOT)));
    help.lines().forEach(line -> page.append(plain(line)).append('\n'));
    page.append(".fi\n");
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
