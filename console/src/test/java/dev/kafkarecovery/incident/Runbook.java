package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of docs/incident/runbook.md in a terminal, and types what they ask for. */
final class Runbook {
  private static final Pattern COMMAND = Pattern.compile("(?m)^kr .*");
  private static final Pattern WITH_DISKS = Pattern.compile("(?m)^kr\\(\\) .*--log-dirs.*");
  private static final Pattern END = Pattern.compile("status=(\\d+)");
  private static final Pattern QUESTION = Pattern.compile("type  (.+)  and press enter:|\\[y/N]");

  /** A command shares the processors with the clusters of other tests. */
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(3);

  private final Shell shell;
  private final Path script;
  private final String function;
  private final Matcher commands;

  Runbook(Shell shell, Path folder, Map<String, String> variables) throws IOException {
    this.shell = shell;
    script = folder.resolve("step");
    String page = Files.readString(Tool.BIN.resolveSibling("docs/incident/runbook.md"));
    function = WITH_DISKS.matcher(page).results().findFirst().orElseThrow().group();
    commands = COMMAND.matcher(page);
    shell.resize(400, 200).type("cd " + Words.path(Tool.BIN.resolve(".."))).press("Enter");
    variables.forEach(
        (name, value) -> shell.type("export " + name + "=" + Words.shell(value)).press("Enter"));
  }

  /** Starts the next command, whose arguments must begin like this. */
  private Shell start(String arguments) throws IOException {
    assertThat(commands.find()).as("a command for %s", arguments).isTrue();
    assertThat(commands.group()).startsWith("kr " + arguments);
    Files.writeString(script, function + "\n" + commands.group());
    shell
        .type("clear")
        .press("Enter")
        .await("an empty screen", screen -> screen.strip().equals("ready$"));
    return shell.start("sh " + script);
  }

  /** Runs it to its end, and gives what it printed. */
  String run(String arguments, int status) throws IOException {
    start(arguments)
        .await(
            "its end or a question",
            COMMAND_LIMIT,
            screen -> END.matcher(screen).find() || QUESTION.matcher(screen).find());
    Matcher question = QUESTION.matcher(shell.screen());
    if (question.find()) {
      shell.type(Objects.requireNonNullElse(question.group(1), "y")).press("Enter");
    }
    String screen = shell.await("its end", COMMAND_LIMIT, END.asPredicate()).screen();
    assertThat(screen).contains("status=" + status + "\n");
    return screen;
  }

  void assertAllWereRun() {
    assertThat(commands.find()).as("a command is left").isFalse();
  }
}
