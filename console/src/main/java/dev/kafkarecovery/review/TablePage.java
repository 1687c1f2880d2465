package dev.kafkarecovery.review;

import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.TextScreen;
import java.util.ArrayList;
import java.util.List;

/** A review of a few sentences and a table. */
public record TablePage(
    String title, List<String> sentences, List<String> warnings, List<String> table) {
  public Page page(App app) {
    return Page.of(new TextScreen(app, this::title, this::lines));
  }

  private List<TextScreen.Line> lines(int width) {
    List<TextScreen.Line> lines = new ArrayList<>(TextScreen.wrap(sentences, width));
    TextScreen.wrap(warnings, width)
        .forEach(line -> lines.add(new TextScreen.Line(line.text(), Role.WAITING)));
    lines.add(TextScreen.Line.of(""));
    for (int row = 0; row < table.size(); row++) {
      lines.add(
          new TextScreen.Line(
              Text.cut(table.get(row), width), row == 0 ? Role.COLUMN_HEAD : Role.TEXT));
    }
    return lines;
  }
}
