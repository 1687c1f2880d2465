package dev.kafkarecovery.tui.widget;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.text.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text that is shown to be selected. */
final class CopyingTest {
  @ParameterizedTest
  @ValueSource(ints = {20, 33, 47, 80})
  void a_wrapped_command_has_the_same_words_for_a_shell(int width)
      throws IOException, InterruptedException {
    String command =
        "/opt/x --group "
            + Words.shell("it's a rather long name, $(with) \\\\ signs")
            + " --bootstrap-server b1.example.com:9092,b2.example.com:9092";
    List<String> lines = Copying.Paragraph.shell(command).wrap(width);
    assertThat(lines).allMatch(line -> line.length() <= width);
    assertThat(words(String.join("\n", lines))).isEqualTo(words(command)).hasLineCount(5);
  }

  private static String words(String command) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("sh", "-c", "printf '%s\\n' " + command).start();
    String out = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor()).isZero();
    return out;
  }
}
