package dev.kafkarecovery.incident;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.lab.Lab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs the commands of docs/incident/example.md in order, and compares the block after each with
 * what it printed. {@code -Dgolden.update=true} rewrites those blocks.
 */
final class WorkedIncident {
  private static final Path PAGE = Tool.BIN.resolveSibling("docs/incident/example.md");
  private static final Pattern STEP = Pattern.compile("(?s)```sh\n(.*?)\n```\n+```text\n(.*?)```");
  private static final String GAP = "…";

  /** Times, sizes, durations, counts and the choice of a log directory differ between runs. */
  private static final Pattern FIGURE =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d )?(\\d[\\d,.:]*(Z| ?(B|KiB|MiB|ms|s|min|h|d)\\b)? ?)+");

  private final Path folder;
  private final Lab lab;
  private final Map<String, String> variables;
  private final String page = Files.readString(PAGE);
  private final Matcher commands = STEP.matcher(page);
  private final List<String> excerpts = new ArrayList<>();

  WorkedIncident(Path folder, Lab lab, String disks) throws IOException {
    this.folder = folder;
    this.lab = lab;
    variables =
        Map.of(
            "\"$BOOTSTRAP\"",
            lab.bootstrapServers(),
            "\"$DISKS\"",
            disks,
            "\"$SALVAGE\"",
            folder.resolve("salvage").toString(),
            "\"$SEGMENTS\"",
            folder.resolve("segments").toString());
  }

  /**
   * Runs the page's next command, and gives what it printed.
   *
   * @param shown the page shows the lines that this expression matches from their start
   */
  String next(int status, String shown, String... moreArguments) throws Exception {
    assertThat(commands.find()).as("another command in %s", PAGE).isTrue();
    List<String> words = new ArrayList<>();
    for (String word : commands.group(1).split("[\\s\\\\]+", -1)) {
      words.add(variables.getOrDefault(word, word));
    }
    words.addAll(List.of(moreArguments));
    String script = words.remove(0).substring("bin/".length());
    List<String> oneStream = List.of("sh", "-c", "exec \"$@\" 2>&1", "sh");
    Tool.Run run = Tool.start(folder, oneStream, script, words.toArray(String[]::new)).await();
    assertThat(run.status()).as(run.out()).isEqualTo(status);
    excerpts.add(excerpt(withoutLabNames(run.out()), shown));
    return run.out();
  }

  void assertPage() throws IOException {
    assertThat(commands.find()).as("a command of %s was not run", PAGE).isFalse();
    StringBuilder updated = new StringBuilder(page);
    List<MatchResult> steps = STEP.matcher(page).results().toList();
    for (int i = steps.size() - 1; i >= 0; i--) {
      if (Boolean.getBoolean("golden.update")) {
        updated.replace(steps.get(i).start(2), steps.get(i).end(2), excerpts.get(i));
      } else {
        assertThat(withoutFigures(excerpts.get(i)))
            .as("%s, block %d; -Dgolden.update=true writes it anew", PAGE, i + 1)
            .containsExactlyElementsOf(withoutFigures(steps.get(i).group(2)));
      }
    }
    if (!page.contentEquals(updated)) {
      Files.writeString(PAGE, updated);
    }
  }

  private String withoutLabNames(String output) throws Exception {
    return output
        .replaceAll("(?m)(?<=topic ID )[\\w-]{22}", "TOPIC_ID")
        .replaceAll("(?m)^  [\\w-]{22}  ", "  SEGMENT_ID              ")
        .replace(lab.bootstrapServers(), "b1:9092")
        .replace(lab.admin().describeCluster().clusterId().get(), "CLUSTER_ID")
        .replace(lab.dir().toString(), "/mnt")
        .replace(folder.toString(), "/incident");
  }

  private static String excerpt(String output, String shown) {
    StringBuilder excerpt = new StringBuilder();
    Matcher lines = Pattern.compile("(?m)^(?:" + shown + ").*\n").matcher(output);
    int end = 0;
    while (lines.find()) {
      excerpt.append(gap(output.substring(end, lines.start()))).append(lines.group());
      end = lines.end();
    }
    assertThat(end).as("a line that matches %s in:%n%s", shown, output).isPositive();
    return excerpt.append(gap(output.substring(end))).toString();
  }

  private static String gap(String skipped) {
    return skipped.isBlank() ? skipped : GAP + "\n";
  }

  private static List<String> withoutFigures(String block) {
    return block
        .lines()
        .filter(line -> !line.isBlank() && !line.equals(GAP))
        .map(line -> FIGURE.matcher(line.strip().replaceAll(" +", " ")).replaceAll("#"))
        .toList();
  }
}
