package dev.kafkarecovery.tui.screen;

import java.util.stream.Stream;

/** Counts what a screen asks its reader to read. */
public final class ScreenWords {
  private ScreenWords() {}

  /** The words and numbers outside the rows of its table of partitions. */
  public static long of(String screen) {
    long count = 0;
    boolean inTable = false;
    for (String line : screen.lines().toList()) {
      boolean belowRows = line.matches(" \\w.*|│ (Press y|.*Type  ).*");
      if (!inTable || belowRows) {
        count += Stream.of(line.split(" ")).filter(word -> word.matches(".*\\w.*")).count();
      }
      // A table of partitions that are all back online has no headings.
      inTable |=
          line.contains("PARTITION ") || line.contains("TOPIC ") || line.contains("Back online");
    }
    return count;
  }
}
