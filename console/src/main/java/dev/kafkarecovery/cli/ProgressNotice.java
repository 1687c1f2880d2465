package dev.kafkarecovery.cli;

import dev.kafkarecovery.text.ActivityText;
import dev.kafkarecovery.text.Sanitizer;
import java.util.List;

/** Prints the progress of long work on standard error, until the process ends. */
final class ProgressNotice {
  private static final long LOOK_MS = 250;
  private static final long REPEAT_MS = 5_000;

  private ProgressNotice() {}

  static void start(Environment environment) {
    Thread thread = new Thread(() -> print(environment), "progress-notice");
    thread.setDaemon(true);
    thread.start();
  }

  private static void print(Environment environment) {
    try {
      while (true) {
        List<String> lines = ActivityText.lines();
        for (String line : lines) {
          environment.err().println(Sanitizer.printable(line, environment.ascii()));
        }
        Thread.sleep(lines.isEmpty() ? LOOK_MS : REPEAT_MS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
