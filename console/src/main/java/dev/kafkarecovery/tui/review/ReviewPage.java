package dev.kafkarecovery.tui.review;

import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Sanitizer;
import dev.kafkarecovery.text.ShellWord;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;

/** The text of a review. It can be long, so it is wrapped once for each width. */
public final class ReviewPage {
  private final Review review;
  private List<TextScreen.Line> lines = List.of();
  private int wrappedTo;

  public ReviewPage(Review review) {
    this.review = review;
  }

  public Page page(App app) {
    return Page.of(new TextScreen(app, review::title, this::lines));
  }

  public List<TextScreen.Line> lines(int width) {
    if (width != wrappedTo) {
      wrappedTo = width;
      lines = new ArrayList<>();
      add(review.warnings(), "▲ ", Role.LOSS);
      add(review.remarks(), "  ", Role.TEXT);
      add(review.problems(), "✖ ", Role.WAITING);
      lines.add(TextScreen.Line.of(""));
      switch (review.layout()) {
        case SENTENCES -> add(review.rows(), "• ", Role.TEXT);
        case TABLE -> addTable();
        case COMMANDS -> addCommands();
      }
    }
    return lines;
  }

  private void add(List<String> sentences, String mark, Role role) {
    for (String sentence : sentences) {
      List<String> wrapped = Text.wrap(sentence, wrappedTo - 2);
      for (int i = 0; i < wrapped.size(); i++) {
        lines.add(new TextScreen.Line((i == 0 ? mark : "  ") + wrapped.get(i), role));
      }
    }
  }

  private void addTable() {
    Role role = Role.COLUMN_HEAD;
    for (String row : review.rows()) {
      lines.add(new TextScreen.Line(Text.cut(row, wrappedTo), role));
      role = Role.TEXT;
    }
  }

  private void addCommands() {
    for (String command : review.rows()) {
      for (String part : ShellWord.fold(Sanitizer.clean(command), Math.max(20, wrappedTo))) {
        lines.add(new TextScreen.Line(part, Role.STRONG));
      }
    }
  }
}
