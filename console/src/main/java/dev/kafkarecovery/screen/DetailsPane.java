package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.presenter.Incident;
import dev.kafkarecovery.presenter.StepRow;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.SituationText;
import dev.kafkarecovery.ui.Frame;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The box under the table, about the row under the cursor. It takes only the lines that it needs.
 */
record DetailsPane(Incident incident, PartitionTable table, Instant now) {
  /** The lines to keep free for it in a window of this height. */
  static int reserve(int height) {
    return height < 20 ? 0 : height < 30 ? 5 : height < 42 ? 7 : 10;
  }

  /** The lines that it takes, if it has so many. */
  int height(int width, int most, Optional<StepRow> step) {
    return Math.min(most, draw(new Canvas(width, most, /* ascii= */ false), step));
  }

  /** Gives the lines that it needs. */
  int draw(Canvas canvas, Optional<StepRow> step) {
    Canvas inside = canvas.part(2, 1, canvas.width() - 4, canvas.height() - 2);
    if (step.isPresent()) {
      List<String> details = step.get().details();
      int lines =
          put(inside, details.stream().limit(inside.height()).toList())
              + Math.max(0, details.size() - inside.height());
      return frame(canvas, lines, step.get().problem(), "", "press enter");
    }
    if (table.cursor().isEmpty()) {
      return 0;
    }
    TableRows.Row row = table.cursor().get();
    Optional<TopicPartition> id = row.partition().or(() -> only(row.group()));
    if (id.isEmpty()) {
      return group(canvas, inside, row.group());
    }
    Optional<Decision> decision = incident.shown(id.get());
    if (decision.isEmpty()) {
      return 0;
    }
    return frame(
        canvas,
        new PartitionPane(incident, now).draw(inside, decision.get()),
        id.get().toString(),
        PartitionPane.metadata(decision.get().partition()),
        "press enter");
  }

  private static Optional<TopicPartition> only(PartitionGroup group) {
    return group.entries().size() == 1
        ? Optional.of(group.entries().get(0).decision.id())
        : Optional.empty();
  }

  private int group(Canvas canvas, Canvas inside, PartitionGroup group) {
    PartitionGroup.Part part = group.parts().get(0);
    Decision example = new TableCells(incident, table).example(part);
    List<String> sentences = new ArrayList<>(incident.choice(example).stream().toList());
    sentences.addAll(
        DecisionText.sentences(example, incident.leader(example), incident.recovery()));
    return frame(
        canvas,
        put(inside, sentences),
        SituationText.cause(part.profile().cause()),
        "for example " + example.id(),
        "open a partition");
  }

  private static int put(Canvas inside, List<String> sentences) {
    int y = 0;
    for (String sentence : sentences) {
      for (String line : Text.wrap(sentence, inside.width())) {
        inside.put(0, y++, line, Role.TEXT);
      }
    }
    return y;
  }

  private static int frame(Canvas canvas, int lines, String title, String right, String more) {
    Canvas box = canvas.part(0, 0, canvas.width(), lines + 2);
    var unused = Frame.draw(box, Role.BORDER, title, right);
    Frame.markOverflow(box, lines, more);
    return lines + 2;
  }
}
