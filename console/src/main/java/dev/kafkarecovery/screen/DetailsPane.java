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

  void draw(Canvas canvas, Optional<StepRow> step) {
    Canvas inside = canvas.part(2, 1, canvas.width() - 4, canvas.height() - 2);
    if (step.isPresent()) {
      List<String> details = step.get().details();
      int lines =
          put(inside, details.stream().limit(inside.height()).toList())
              + Math.max(0, details.size() - inside.height());
      frame(canvas, lines, step.get().problem(), "", "press enter");
      return;
    }
    table
        .cursor()
        .ifPresent(
            row ->
                row.partition()
                    .or(() -> only(row.group()))
                    .ifPresentOrElse(
                        id ->
                            incident
                                .shown(id)
                                .ifPresent(
                                    decision ->
                                        frame(
                                            canvas,
                                            new PartitionPane(incident, now).draw(inside, decision),
                                            id.toString(),
                                            PartitionPane.metadata(decision.partition()),
                                            "press enter")),
                        () -> group(canvas, inside, row.group())));
  }

  private static Optional<TopicPartition> only(PartitionGroup group) {
    return group.entries().size() == 1
        ? Optional.of(group.entries().get(0).decision.id())
        : Optional.empty();
  }

  private void group(Canvas canvas, Canvas inside, PartitionGroup group) {
    PartitionGroup.Part part = group.parts().get(0);
    Decision example = new TableCells(incident, table, now).example(part);
    List<String> sentences = new ArrayList<>(incident.choice(example).stream().toList());
    sentences.addAll(
        DecisionText.sentences(example, incident.leader(example), incident.recovery()));
    frame(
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

  private static void frame(Canvas canvas, int lines, String title, String right, String more) {
    Canvas box = canvas.part(0, 0, canvas.width(), lines + 2);
    var unused = Frame.draw(box, Role.BORDER, title, right);
    Frame.markOverflow(box, lines, more);
  }
}
