package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DownBrokersPaneTest {
  @TempDir private Path folder;

  private String[] filesAfterPasting(String lineEnd) throws Exception {
    List<AdviceLine> script =
        Stream.of("(", "touch " + "n".repeat(60), ")")
            .map(line -> new AdviceLine(AdviceLine.Kind.COMMAND, line))
            .toList();
    String selected =
        DownBrokersPane.wrap(script, 60).stream()
            .map(TextScreen.Line::text)
            .collect(Collectors.joining(lineEnd));
    new ProcessBuilder("sh", "-c", selected).directory(folder.toFile()).start().waitFor();
    return folder.toFile().list();
  }

  @Test
  void a_folded_script_runs_whole_or_not_at_all() throws Exception {
    assertThat(filesAfterPasting("  \n")).isEmpty();
    assertThat(filesAfterPasting("\n")).containsExactly("n".repeat(60));
  }
}
