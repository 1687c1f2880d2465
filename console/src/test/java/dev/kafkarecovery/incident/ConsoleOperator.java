package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes the steps that the console proposes, in its order and with the words that it asks for. */
record ConsoleOperator(Shell shell) {
  private static final Pattern CONSENT = Pattern.compile("[Tt]ype +([a-z-]+ \\d+) +here");
  private static final Pattern CURSOR = Pattern.compile("(?m)^\\s*▶ ▸ +(?:[\\d,]+ )?(.+?)  ");
  private static final int MOST_STEPS = 8;

  /** Opens the console and elects all offline partitions; returns the words of consent. */
  String electAll(Lab lab, String options) {
    return electAll(Shell.CONSOLE, lab, options);
  }

  /** The same with another command for the console. */
  String electAll(String console, Lab lab, String options) {
    open(console, lab, options);
    return electAll(lab);
  }

  void open(String console, Lab lab, String options) {
    shell
        .resize(160, 80)
        .start("%s --bootstrap-server %s %s".formatted(console, lab.bootstrapServers(), options));
    shell.await("DATA LOSS").await(" records");
  }

  /** The same in a console that is open. */
  String electAll(Lab lab) {
    shell.type("a").await(lab.expected().partitions().size() + " selected");
    String consent = reviewAndConfirm();
    shell.await("Run finished").press("Escape").await("PROBLEM");
    return consent;
  }

  void repairUntil(BooleanSupplier done) {
    awaitIdle(Optional.empty());
    for (int steps = 0; !done.getAsBoolean(); steps++) {
      assertThat(steps).as(shell.screen()).isLessThan(MOST_STEPS);
      takeStep();
    }
  }

  /** Takes the step under the cursor, and waits for the next. */
  void takeStep() {
    Optional<String> step = step(shell.screen());
    System.out.println(step.orElseThrow() + ": " + reviewAndConfirm());
    awaitIdle(step);
  }

  /**
   * The rows of brokers and steps once nothing is under way, and the overall result of the report.
   */
  List<String> outcome() {
    awaitIdle(Optional.empty());
    List<String> rows =
        new ArrayList<>(
            shell
                .screen()
                .lines()
                .filter(
                    line ->
                        line.contains("▸")
                            || (line.contains("declared lost") && line.startsWith("│")))
                .map(line -> line.replace("▶", " ").strip().replaceAll(" +", " "))
                // Followers catch up meanwhile.
                .map(line -> line.replaceFirst("\\d+ (?=.*below min ISR)", ""))
                .toList());
    shell
        .type("l")
        .await("the report", screen -> !screen.contains("PROBLEM") && screen.contains("records"));
    shell.screen().lines().filter(line -> line.contains(" records")).limit(3).forEach(rows::add);
    shell.press("Escape").await("PROBLEM");
    return rows;
  }

  /** Several captures in a row must agree, because one can show a half-drawn frame. */
  private void awaitIdle(Optional<String> finished) {
    AtomicInteger idle = new AtomicInteger();
    shell.await(
        "the step after " + finished,
        screen -> {
          boolean busy =
              !screen.contains("KAFKA RECOVERY")
                  || step(screen).equals(finished)
                  || Stream.of("working", " %", "Checking whether").anyMatch(screen::contains);
          return idle.updateAndGet(count -> busy ? 0 : count + 1) == 10;
        });
  }

  private static Optional<String> step(String screen) {
    return CURSOR.matcher(screen).results().map(match -> match.group(1)).findFirst();
  }

  private String reviewAndConfirm() {
    shell
        .type("c")
        .await(
            "a question", screen -> CONSENT.matcher(screen).find() || screen.contains("Press y"));
    Matcher consent = CONSENT.matcher(shell.screen());
    if (consent.find()) {
      String typed = "here: " + consent.group(1);
      // On a busy machine a review is visible a moment before it takes keys.
      shell.await(
          "the consent",
          screen ->
              screen.contains(typed)
                  || shell.press("C-u").type(consent.group(1)).screen().contains(typed));
      shell.press("Enter");
      return consent.group(1);
    }
    shell.type("y");
    return "y";
  }
}
