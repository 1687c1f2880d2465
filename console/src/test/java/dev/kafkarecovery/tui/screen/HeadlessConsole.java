package dev.kafkarecovery.tui.screen;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.ClusterException;
import dev.kafkarecovery.common.Backoff;
import dev.kafkarecovery.common.Deadline;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Lets tests of other packages press keys in a console that its command has set up. */
public final class HeadlessConsole {
  private final ConsoleRig rig;

  public HeadlessConsole(ConsoleProgram.Setup setup) {
    rig = new ConsoleRig(setup).window(400, 100);
    rig.refresh();
  }

  /** Gives what is on the screen afterwards. */
  public String press(String... keys) {
    return rig.press(keys).text();
  }

  /** The review on the screen, followed by the details of each of its warnings. */
  public String reviewInFull() {
    StringBuilder all = new StringBuilder(press());
    for (long left = press().lines().filter(line -> line.matches("│ [▲•] .*")).count();
        left > 0;
        left--) {
      all.append(press("right"));
      press("escape", "down");
    }
    return all.toString();
  }

  /** What was copied last. */
  public String clipboard() {
    return rig.clipboard;
  }

  /** Reads the cluster again. */
  public void refresh() {
    rig.refresh();
  }

  /** Background jobs that start from now on do not run. */
  public void holdJobs() {
    rig.hold();
  }

  /** What quitting would print of the report. */
  public List<String> brief() {
    return rig.session.elections().brief();
  }

  /** Whether quitting would print that. */
  public boolean hasResult() {
    return rig.session.hasResult();
  }

  /** One look at the cluster fails, because no broker answers. */
  public void findsNoBroker() {
    rig.session.trouble(
        Optional.of(new ClusterException(ClusterException.Kind.CONNECTION, "no answer")));
  }

  /** Returns the titles of the steps once the disks have shown that all brokers stopped. */
  public List<String> stepsWithoutCluster() {
    rig.session.state().collector().forgetCluster();
    rig.session.state().evidenceChanged();
    return rig.session.steps().stream().map(StepRow::title).toList();
  }

  /** The colour of the frame that says "Done". */
  public Role verdict() {
    awaitFirstReadings();
    Canvas canvas = rig.canvas();
    String title = rig.row("╭─ Done");
    assertThat(title).as(rig.text()).isNotEmpty();
    return canvas.roleAt(0, canvas.lines().indexOf(title));
  }

  public int status() {
    return rig.session.incomplete() ? 1 : 0;
  }

  /** Stops reading log recovery progress. */
  public void stopWatching() {
    rig.session.progress().close();
  }

  /** What a window of this size shows. */
  public String inWindow(int width, int height) {
    return rig.window(width, height).text();
  }

  /** Reads the cluster again; gives what is on the screen afterwards. */
  public String settled() {
    press();
    refresh();
    return press();
  }

  /** Moves the cursor to the row with these words. */
  public String select(String row) {
    if (!rig.session.state().advice().nodesTo(Action.AWAIT_VERDICT).isEmpty()) {
      awaitFirstReadings();
    }
    String screen = settled();
    for (int moves = 0;
        screen.lines().noneMatch(line -> line.contains("▶") && line.contains(row));
        moves++) {
      assertThat(moves).as(screen).isLessThan(30);
      screen = press("down");
    }
    return screen;
  }

  /** Reads again until every stopped node has had its first reading, and gives the advice. */
  public Advice advice() {
    awaitFirstReadings();
    rig.session.checks().refresh();
    settled();
    return rig.session.state().advice();
  }

  /** Nothing is "Done" before them. Gives what is on the screen afterwards. */
  public String awaitFirstReadings() {
    ConsoleState state = rig.session.state();
    try {
      Deadline.after(Duration.ofSeconds(60))
          .poll(
              new Backoff(50, 200),
              () -> {
                settled();
                return state.recovery().size() == state.collector().stoppedNodes().size()
                    && state.recovery().values().stream().noneMatch(node -> node.start().pending());
              });
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
    return press();
  }

  /** The advisor's step that the list has under its cursor at the start. */
  public Optional<Step> currentStep() {
    StepList list = new StepList(rig.session);
    return list.items().get(list.current()).step();
  }

  /** The advisor's steps in the list, in its order. */
  public List<Step> listedSteps() {
    return new StepList(rig.session)
        .items().stream().flatMap(item -> item.step().stream()).toList();
  }

  public boolean done() {
    return new StepList(rig.session).done();
  }
}
