package dev.kafkarecovery.incident;

import dev.kafkarecovery.lab.Lab;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes the console's steps until "Done", and starts the brokers that they name. */
final class BusyConsole {
  private static final Pattern START =
      Pattern.compile("Start brokers? (\\d+(?:(?:, | and )\\d+)*)");

  private final Shell shell;
  private final Lab lab;
  private final ConsoleOperator operator;

  BusyConsole(Shell shell, Lab lab) {
    this.shell = shell;
    this.lab = lab;
    operator = new ConsoleOperator(shell);
  }

  /** Gives the titles of the steps. */
  List<String> follow(String options) {
    TakenSteps taken = new TakenSteps(lab);
    try {
      operator.open(Shell.CONSOLE, lab, options);
      for (String title = operator.step(); !title.startsWith("Done"); title = operator.step()) {
        System.out.println(shell.screen());
        taken.add(title, title);
        take(title);
      }
    } catch (AssertionError e) {
      throw new AssertionError("After " + taken.names() + ": " + e.getMessage(), e);
    }
    System.out.println(shell.screen());
    shell.type("q").await("status=0");
    return taken.names();
  }

  private void take(String title) {
    Matcher start = START.matcher(title);
    if (start.lookingAt()) {
      List<Integer> brokers =
          Stream.of(start.group(1).split("\\D+", -1)).map(Integer::valueOf).toList();
      brokers.forEach(lab::startBroker);
      brokers.forEach(lab::awaitServing);
      shell.await(
          "the brokers to be seen serving",
          screen ->
              screen.contains("● live")
                  && brokers.stream().noneMatch(id -> screen.contains("\n│ %d  ".formatted(id))));
    } else {
      operator.takeStep();
    }
  }
}
