package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Repeats a command of kafka-repair, with {@code kill -9} as soon as it journals a new kind of
 * line.
 */
final class KilledRuns {
  private static final Pattern KIND =
      Pattern.compile("\"(?:event|type|action|status)\":\"([^\"]+)\"");

  private final RepairTools tools;
  private final Map<Path, Long> sizes = new HashMap<>();
  private final Set<String> lines = new HashSet<>();

  KilledRuns(RepairTools tools) {
    this.tools = tools;
  }

  /** Ends with the first run that writes only known kinds, which must succeed. */
  void run(String... command) throws Exception {
    Files.createDirectories(journals());
    Set<String> kinds = new LinkedHashSet<>();
    while (true) {
      newLines();
      Tool.Running running = tools.start(command);
      if (!running.awaitWhileRunning(
          () -> newLines().stream().map(KilledRuns::kind).anyMatch(kinds::add))) {
        Tool.Run run = running.await();
        assertThat(run.status())
            .as("after kills at %s: %s%s", kinds, run.err(), run.out())
            .isZero();
        assertThat(kinds).as("kills of %s", command[0]).isNotEmpty();
        System.out.println(command[0] + " was killed after " + kinds);
        return;
      }
      running.process().destroyForcibly().waitFor();
    }
  }

  private static String kind(String line) {
    return KIND.matcher(line)
        .results()
        .map(match -> match.group(1))
        .distinct()
        .collect(Collectors.joining("/"));
  }

  private Path journals() {
    return tools.folder().resolve("kafka-recovery-console");
  }

  private List<String> newLines() {
    List<String> added = new ArrayList<>();
    for (File journal : journals().toFile().listFiles((dir, name) -> name.endsWith(".jsonl"))) {
      Long size = journal.length();
      if (size > 0 && !size.equals(sizes.put(journal.toPath(), size))) {
        String text = Tool.text(journal.toPath());
        text.substring(0, text.lastIndexOf('\n') + 1)
            .lines()
            .filter(lines::add)
            .forEach(added::add);
      }
    }
    return added;
  }
}
