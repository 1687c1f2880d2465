package dev.kafkarecovery.cli;

import dev.kafkarecovery.text.ActivityText;
import dev.kafkarecovery.text.Sanitizer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Prints the progress of long work on standard error, until the process ends. */
final class ProgressNotice {
  private static final long LOOK_MS = 250;
  private static final long REPEAT_MS = 5_000;

  private static volatile boolean outputIsData;

  private ProgressNotice() {}

  /** Notes that a program will parse standard output, so that no progress may get into it. */
  static void outputIsData() {
    outputIsData = true;
  }

  /** Whether both streams lead to one file or pipe, as after {@code 2>&1}. */
  private static boolean streamsMerged(Environment environment) {
    try {
      return !environment.terminal()
          && Files.isSameFile(Path.of("/dev/fd/1"), Path.of("/dev/fd/2"));
    } catch (IOException e) {
      return true;
    }
  }

  static void start(Environment environment) {
    Thread thread = new Thread(() -> print(environment), "progress-notice");
    thread.setDaemon(true);
    thread.start();
  }

  private static void print(Environment environment) {
    try {
      while (true) {
        List<String> lines = ActivityText.lines();
        if (!lines.isEmpty() && outputIsData && streamsMerged(environment)) {
          return;
        }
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
