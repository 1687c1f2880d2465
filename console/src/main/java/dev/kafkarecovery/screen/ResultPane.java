package dev.kafkarecovery.screen;

import dev.kafkarecovery.presenter.Checks;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.NetText;
import dev.kafkarecovery.ui.TextScreen.Line;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The net result of the incident, above the table once every partition has a leader. */
final class ResultPane {
  /** It says less before the rest of the screen gets fewer lines than this. */
  private static final int LINES_BELOW = 10;

  /** The same while there are steps to take. */
  private static final int LINES_FOR_STEPS = 18;

  private ResultPane() {}

  /** Gives the number of lines that it used. */
  static int draw(Canvas canvas, Session session) {
    Optional<Checks.Result> result = session.checks().result();
    if (result.isEmpty() || !session.incident().decisions().isEmpty()) {
      return 0;
    }
    int width = canvas.width() - 2;
    int room = canvas.height() - (result.get().finished() ? LINES_BELOW : LINES_FOR_STEPS);
    List<Line> lines = terms(result.get(), width);
    List<Line> remarks = new ArrayList<>();
    result.get().remarks().forEach(remark -> add(remarks, "  ", remark, Role.TEXT, width));
    remarks.add(Line.of(""));
    if (lines.size() + remarks.size() <= room) {
      lines.addAll(remarks);
    } else if (lines.size() > room) {
      lines = sentence(result.get(), width);
    }
    for (int y = 0; y < lines.size(); y++) {
      canvas.put(1, y, lines.get(y).text(), lines.get(y).role());
    }
    return lines.size();
  }

  private static List<Line> sentence(Checks.Result result, int width) {
    List<Line> lines = new ArrayList<>();
    boolean whole = !result.net().alarming();
    String sentence = new NetText(result.net()).sentence();
    add(lines, whole ? "  " : "▲ ", sentence, whole ? Role.STRONG : Role.LOSS, width);
    return lines;
  }

  /** A line for each term of the sum, with the numbers below each other. */
  private static List<Line> terms(Checks.Result result, int width) {
    NetText text = new NetText(result.net());
    List<NetText.Part> parts = text.parts();
    if (parts.isEmpty()) {
      return sentence(result, width);
    }
    List<Line> lines = new ArrayList<>();
    add(lines, "  ", text.headline() + ":", Role.STRONG, width);
    int digits = Text.widest(parts, NetText.Part::amount);
    for (NetText.Part part : parts) {
      String amount = " ".repeat(digits - part.amount().length() + 2) + part.amount() + " ";
      boolean alarm = part.kind() == NetText.Part.Kind.MISSING;
      Role role = alarm ? Role.LOSS : Role.TEXT;
      add(lines, (alarm ? "▲ " : "  ") + amount, part.words(), role, width);
    }
    text.unchecked().ifPresent(limit -> add(lines, "  ", limit, Role.TEXT, width));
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
