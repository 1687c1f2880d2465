package dev.kafkarecovery.screen;

import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.List;

/** How elections go, and their report. */
final class ElectionScreen extends TextScreen {
  private final Session session;
  private final RunningChange run;

  ElectionScreen(App app, Session session, RunningChange run) {
    super(app, () -> title(session, run), width -> lines(session, run, width));
    this.session = session;
    this.run = run;
  }

  private static String title(Session session, RunningChange run) {
    if (run.running()) {
      return "Electing " + Words.count(run.proposal().plan().elections().size(), "leader");
    }
    int left = session.incident().decisions().size();
    return left == 0
        ? "These elections are over"
        : "These elections are over; %s left without a leader"
            .formatted(Words.count(left, "partition"));
  }

  private static List<Line> lines(Session session, RunningChange run, int width) {
    if (!run.running()) {
      return wrap(session.changes().report(run), width);
    }
    String step =
        switch (run.step()) {
          case CHECKING -> "Looking at the partitions once more ...";
          case SAVING_RECORDS -> "Saving the records that will be removed ...";
          case WAITING -> "Waiting for brokers that are starting ...";
          case ELECTING -> "Electing ...";
          case VERIFYING -> "Waiting until the new leaders answer ...";
        };
    String done =
        "Done: %s of %s."
            .formatted(
                Words.number(run.results().size()),
                Words.number(run.proposal().partitions().size()));
    return List.of(
        new Line(step, Role.WAITING),
        Line.of(done),
        Line.of(""),
        new Line("The elections go on if you go back. Then l shows their report.", Role.DIM));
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
              "review what has no leader yet",
              () -> session.reviewInstead(this, session.electable())));
    }
    return bindings;
  }
}
