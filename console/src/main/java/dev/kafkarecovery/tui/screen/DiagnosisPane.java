package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.text.nodes.ConnectionText;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import dev.kafkarecovery.text.nodes.MissingEvidenceText;
import dev.kafkarecovery.text.nodes.QuorumText;
import dev.kafkarecovery.text.partitions.StatusText;
import dev.kafkarecovery.text.steps.StartText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Says why nothing can be elected, and shows the controllers while one is in trouble. */
final class DiagnosisPane {
  private DiagnosisPane() {}

  /** Draws at the top of the canvas, and returns how many rows it took. */
  static int draw(Canvas canvas, ClusterSnapshot snapshot) {
    if (snapshot.quorum().isEmpty() && !snapshot.bootstrapOnly()) {
      return drawControllers(canvas, snapshot);
    }
    List<String> sentences = MissingEvidenceText.sentences(snapshot);
    List<TextScreen.Line> lines = TextScreen.wrap(sentences, canvas.width() - 4);
    int cause = sentences.isEmpty() ? 0 : Text.wrap(sentences.get(0), canvas.width() - 4).size();
    int rows =
        2
            + Math.min(
                lines.size(), Math.max(cause + 2, canvas.height() < 36 ? 0 : canvas.height() / 3));
    Canvas box = canvas.part(0, 0, canvas.width(), rows);
    Canvas inside = Frame.draw(box, Role.BORDER_ACTIVE, "Diagnosis", "d: details");

    for (int y = 0; y < Math.min(lines.size(), inside.height()); y++) {
      inside.put(0, y, lines.get(y).text(), y < cause ? Role.OFFLINE : Role.TEXT);
    }
    Frame.markOverflow(box, lines.size(), "press d");
    return rows;
  }

  /** One row, because elections go on below it. */
  private static int drawControllers(Canvas canvas, ClusterSnapshot snapshot) {
    Optional<String> trouble = QuorumText.row(snapshot);
    trouble.ifPresent(
        row -> canvas.put(1, 0, Text.cutWords(row, canvas.width() - 2), Role.WAITING));
    return trouble.isPresent() ? 1 : 0;
  }

  /** The key that shows everything that could not be read, and why. */
  static Binding binding(App app, Session session) {
    return Binding.of(
        'd',
        "",
        "diagnosis: what cannot be reached or read, and why",
        () -> app.open(TextScreen.of(app, "Diagnosis", details(session))));
  }

  private static List<String> details(Session session) {
    ConsoleState state = session.state();
    List<String> lines = new ArrayList<>();
    session.failure().map(ConnectionText::details).ifPresent(lines::addAll);
    if (state.snapshot().isPresent()) {
      lines.addAll(MissingEvidenceText.sentences(state.snapshot().get(), /* complete= */ true));
      state
          .snapshot()
          .get()
          .controllers()
          .filter(quorum -> !quorum.missing().isEmpty())
          .ifPresent(quorum -> {
            lines.add(QuorumText.summary(quorum));
            lines.addAll(QuorumText.missing(quorum, quorum.missing()));
          });
    } else {
      if (lines.isEmpty()) {
        lines.add(session.address().isEmpty() ? StartText.NO_CLUSTER : StatusText.NO_METADATA);
      }
      lines.addAll(session.progress().stopped().problems());
    }
    for (BrokerRecovery broker : new TreeMap<>(state.recovery()).values()) {
      LogRecoveryText.problem(broker).ifPresent(lines::add);
    }
    return lines.isEmpty()
        ? List.of("The last snapshot recorded no connection or permission problem.")
        : lines;
  }
}
