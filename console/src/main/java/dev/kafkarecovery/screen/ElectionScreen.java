package dev.kafkarecovery.screen;

import dev.kafkarecovery.screen.TextScreen.Line;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/** How elections go, and their report. */
final class ElectionScreen extends TextScreen {
  private final App app;
  private final Session session;
  private final RunningChange run;

  ElectionScreen(App app, Session session, RunningChange run) {
    super(app, () -> title(session, run), width -> lines(session, run, width));
    this.app = app;
    this.session = session;
    this.run = run;
  }

  private static String title(Session session, RunningChange run) {
    return run.running()
        ? RunText.running(run.proposal())
        : RunText.finished(session.incident().decisions().size());
  }

  private static List<Line> lines(Session session, RunningChange run, int width) {
    if (!run.running()) {
      return wrap(session.changes().report(run), width);
    }
    String step = RunText.step(run.step());
    String done = RunText.progress(run.results().size(), run.proposal().partitions().size());
    return List.of(
        new Line(step, Role.WAITING),
        Line.of(done),
        Line.of(""),
        new Line(RunText.CONTINUES, Role.DIM));
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>(super.bindings());
    int left = run.running() || session.readOnly().isPresent() ? 0 : session.electable().size();
    if (left > 0) {
      bindings.add(
          1,
          Binding.of(
              'c',
              "elect the rest (%s)".formatted(Words.number(left)),
              "review the partitions that are still offline",
              () -> session.reviewInstead(this, session.electable())));
    }
    if (!run.running() && left == 0 && !session.steps().isEmpty()) {
      bindings.add(
          1,
          Binding.of(
              'c',
              "continue with the repairs",
              "go to what still blocks applications",
              () -> app.close(this)));
    }
    return bindings;
  }
}
