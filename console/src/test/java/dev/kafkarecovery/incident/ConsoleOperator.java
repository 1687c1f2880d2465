package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import dev.kafkarecovery.text.results.RepairText;
import dev.kafkarecovery.tui.screen.ScreenWords;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Takes the console's current step, with the words that it asks for. */
record ConsoleOperator(Shell shell) {
  private static final Pattern CONSENT = Pattern.compile("[Tt]ype +([a-z-]+ \\d+) +here");
  private static final Pattern CURSOR = Pattern.compile("(?m)^│ ▶. *\\d+  (.+?)  ");
  private static final int MOST_STEPS = 8;

  void open(String console, Lab lab, String options) {
    shell
        .resize(120, 35)
        .start("%s --bootstrap-server %s %s".formatted(console, lab.bootstrapServers(), options));
    shell.await("Steps");
  }

  /** Takes every step before the one whose title begins so. Gives the confirmations. */
  List<String> goOnTo(String title) {
    List<String> confirmations = new ArrayList<>();
    while (!step().startsWith(title)) {
      assertThat(confirmations).as(shell.screen()).hasSizeLessThan(MOST_STEPS);
      confirmations.add(takeStep());
    }
    return confirmations;
  }

  /** The title of the current step, once nothing is under way. A capture can show half a frame. */
  String step() {
    List<String> seen = new ArrayList<>();
    shell.await(
        "a step to take",
        screen -> {
          Matcher cursor = CURSOR.matcher(screen);
          boolean idle =
              cursor.find()
                  && !onlyWaits(cursor.group(1))
                  && Stream.of(" ...", " %", "c stop").noneMatch(screen::contains);
          if (!idle || !seen.stream().allMatch(cursor.group(1)::equals)) {
            seen.clear();
          } else {
            seen.add(cursor.group(1));
          }
          return seen.size() == 10;
        });
    assertThat(ScreenWords.of(shell.screen())).as(shell.screen()).isLessThanOrEqualTo(150);
    return seen.get(0);
  }

  /** "Wait, or fence" is a step that the operator can take. */
  private static boolean onlyWaits(String title) {
    return title.startsWith("Wait") && !title.startsWith("Wait, or");
  }

  /** The account of the records. */
  String sum() {
    return shell
        .screen()
        .lines()
        .filter(line -> line.contains("Records: "))
        .findFirst()
        .orElseThrow();
  }

  /** Gives what confirmed it. */
  String takeStep() {
    shell
        .type("c")
        .await(
            "a question",
            screen ->
                (CONSENT.matcher(screen).find()
                        || screen.contains("Press y")
                        || screen.contains(RepairText.NO_LONGER_NEEDED))
                    && !screen.contains(" ..."));
    String review = shell.screen();
    if (review.contains(RepairText.NO_LONGER_NEEDED)) {
      // Running clients can end a problem by themselves, as a consumer that detects a truncation
      // does.
      shell.press("Escape");
      return "";
    }
    if (review.contains("╭─ Elect")) {
      // No warning may be left out to save words, so each after the fourth gets a line of eight.
      long further = Math.max(0, review.lines().filter(line -> line.startsWith("│ ▲")).count() - 4);
      assertThat(ScreenWords.of(review)).as(review).isLessThanOrEqualTo(80 + 8 * further);
    }
    Matcher consent = CONSENT.matcher(review);
    if (!consent.find()) {
      shell.answer("y");
      return "y";
    }
    shell.answer(consent.group(1)).await("here: " + consent.group(1)).press("Enter");
    return consent.group(1);
  }
}
