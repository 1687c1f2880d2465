package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.results.RecordTotalsText;
import dev.kafkarecovery.tui.presenter.CheckPresenter;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.TextScreen.Line;
import java.util.ArrayList;
import java.util.List;

/** What became of the records, for the last screen. */
final class ResultLines {
  private ResultLines() {}

  /** A line for each term of the sum, with the numbers below each other. */
  static List<Line> of(CheckPresenter.Result result, int width) {
    RecordTotalsText text = new RecordTotalsText(result.net());
    List<RecordTotalsText.Part> parts = text.parts();
    List<Line> lines = new ArrayList<>();
    boolean onlyUnknown = parts.isEmpty() && result.net().alarming();
    add(
        lines,
        "",
        text.headline() + (parts.isEmpty() ? "." : ":"),
        onlyUnknown ? Role.LOSS : Role.STRONG,
        width);
    int digits = Text.widest(parts, RecordTotalsText.Part::amount);
    for (RecordTotalsText.Part part : parts) {
      String amount = " ".repeat(digits - part.amount().length()) + part.amount() + " ";
      boolean alarm =
          part.kind() != RecordTotalsText.Part.Kind.PUT_BACK
              && part.kind() != RecordTotalsText.Part.Kind.LEFT_OUT;
      add(
          lines,
          (alarm ? "▲ " : "  ") + amount,
          part.words(),
          alarm ? Role.LOSS : Role.TEXT,
          width);
    }
    text.unchecked().ifPresent(limit -> add(lines, "", limit, Role.TEXT, width));
    result.remarks().forEach(remark -> add(lines, "", remark, Role.TEXT, width));
    return lines;
  }

  /** Wraps the words to the right of their lead. */
  private static void add(List<Line> lines, String lead, String words, Role role, int width) {
    String left = lead;
    for (String line : Text.wrap(words, Math.max(10, width - lead.length()))) {
      lines.add(new Line(left + line, role));
      left = " ".repeat(lead.length());
    }
  }
}
