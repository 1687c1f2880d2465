package dev.kafkarecovery.review;

import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.RepairReview;
import dev.kafkarecovery.text.RepairText;
import dev.kafkarecovery.ui.App;
import dev.kafkarecovery.ui.TextScreen;
import java.util.ArrayList;
import java.util.List;

/** The text of the review of a repair. It can be long, so it is wrapped once for each width. */
public final class RepairPage {
  private final RepairReview review;
  private List<TextScreen.Line> lines = List.of();
  private int wrappedTo;

  public RepairPage(RepairReview review) {
    this.review = review;
  }

  public Page page(App app, String cluster) {
    String title =
        review.repair().planned() > 0 ? review.action() + " on " + cluster : "Nothing to send";
    return Page.of(new TextScreen(app, () -> title, this::lines));
  }

  private List<TextScreen.Line> lines(int width) {
    if (width != wrappedTo) {
      wrappedTo = width;
      lines = new ArrayList<>();
      if (review.repair().planned() > 0) {
        add(review.warnings(), "▲ ", Role.LOSS);
        add(review.remarks(), "  ", Role.TEXT);
      }
      add(RepairText.problems(review.repair().changes()), "✖ ", Role.WAITING);
      lines.add(TextScreen.Line.of(""));
      add(RepairText.planned(review.repair().changes()), "• ", Role.TEXT);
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
}
