package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.text.results.RecordTotalsText;
import dev.kafkarecovery.tui.presenter.RecordSum;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.List;

/**
 * One bar for what became of the records. Each outcome has its own character, so that it needs no
 * colour.
 */
record RecordBar(RecordSum sum) {
  private static final String LEAD = " Records: ";
  private static final int NARROWEST = 12;
  private static final int WIDEST = 40;

  private static String mark(RecordTotalsText.Part.Kind kind) {
    return switch (kind) {
      case PUT_BACK -> "█";
      case LEFT_OUT -> "▄";
      case SAVED -> "▒";
      case AT_RISK -> "░";
      case LOST -> "╳";
      case UNKNOWN -> "?";
    };
  }

  private static Role role(RecordTotalsText.Part.Kind kind) {
    return switch (kind) {
      case PUT_BACK -> Role.GAUGE_DONE;
      case LEFT_OUT -> Role.TEXT;
      case SAVED -> Role.KEY;
      case AT_RISK -> Role.WAITING;
      case UNKNOWN -> Role.NOTICE;
      case LOST -> Role.LOSS;
    };
  }

  /** A save can hold more records, which the present or the next leaders have. */
  private static String label(RecordTotalsText.Part term) {
    return term.brief()
        + (term.kind() == RecordTotalsText.Part.Kind.SAVED ? " from truncation" : "");
  }

  private List<RecordTotalsText.Part> counted() {
    return sum.terms().stream().filter(term -> term.count() > 0).toList();
  }

  /** Even the smallest count gets a cell of the bar. */
  private void drawBar(Canvas line) {
    List<RecordTotalsText.Part> terms = counted();
    double total = terms.stream().mapToLong(RecordTotalsText.Part::count).sum();
    // An unknown number may be the largest.
    int unknown = sum.unknown() ? Math.min(line.width() / 2, line.width() - terms.size()) : 0;
    int shared = Math.max(0, line.width() - unknown - terms.size());
    long passed = 0;
    int x = 0;
    for (int i = 0; i < terms.size(); i++) {
      RecordTotalsText.Part term = terms.get(i);
      passed += term.count();
      int end = i + 1 + (int) Math.round(passed / total * shared);
      line.put(x, 0, mark(term.kind()).repeat(end - x), role(term.kind()));
      x = end;
    }
    line.put(
        x,
        0,
        mark(RecordTotalsText.Part.Kind.UNKNOWN).repeat(unknown),
        role(RecordTotalsText.Part.Kind.UNKNOWN));
  }

  int height(int width) {
    return draw(new Canvas(width, 0, /* ascii= */ false));
  }

  /** Draws the bar and its terms, which wrap as a whole. Returns the number of lines needed. */
  int draw(Canvas canvas) {
    if (sum.equals(RecordSum.NONE)) {
      return 0;
    }
    boolean hasBar = !counted().isEmpty();
    List<String> words = new ArrayList<>();
    for (RecordTotalsText.Part term : sum.terms()) {
      words.add(" " + (hasBar ? mark(term.kind()) + " " : "") + label(term) + " ");
    }
    if (!sum.remark().isEmpty()) {
      words.add(" " + sum.remark() + " ");
    }

    canvas.put(0, 0, LEAD, Role.STRONG);
    int x = LEAD.length() - 1;
    if (hasBar) {
      int spare = canvas.width() - LEAD.length() - 1 - Text.width(String.join("", words));
      int width = Math.max(NARROWEST, Math.min(WIDEST, spare));
      drawBar(canvas.part(LEAD.length(), 0, width, 1));
      canvas.put(LEAD.length() + width, 0, " ", Role.TEXT);
      x = LEAD.length() + width + 1;
    }
    int y = 0;
    for (int i = 0; i < words.size(); i++) {
      if (x + Text.width(words.get(i)) > canvas.width()) {
        x = 0;
        y++;
      }
      canvas.put(x, y, words.get(i), Role.STRONG);
      if (hasBar && i < sum.terms().size()) {
        RecordTotalsText.Part.Kind kind = sum.terms().get(i).kind();
        canvas.put(x + 1, y, mark(kind), role(kind));
      }
      x += Text.width(words.get(i));
    }
    return y + 1;
  }
}
