package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.ArrayList;
import java.util.List;

/** Asks how to go on with brokers that are down, and whose disks the console has no way to read. */
final class DownBrokerQuestion extends Screen {
  private static final int WIDTH = 78;
  private static final int INDENT = 5;

  private record Answer(char key, String title, String effect, Runnable action) {}

  private final App app;
  private final String title;
  private final List<Answer> answers;
  private int cursor;

  DownBrokerQuestion(App app, Session session, Step step) {
    this.app = app;
    List<Integer> brokers = step.nodes();
    title = "How do you want to go on with %s?".formatted(Words.brokers(brokers));
    answers =
        new ArrayList<>(
            List.of(
                new Answer(
                    'p',
                    "Give a shell",
                    "The records on a broker's disk can then be counted and saved.",
                    () -> app.act(session.progress().binding(/* onlyShell= */ true))),
                new Answer(
                    'r',
                    "Give a disk that is mounted here",
                    "The same, without a shell.",
                    () -> app.act(session.disks().binding('r'))),
                new Answer(
                    'w',
                    "Wait, or ask the provider for it",
                    "If a broker returns with an empty or damaged disk, the other replicas may truncate their records too.",
                    () -> {
                      session.state().choices().await(brokers);
                      app.say("The steps go on when a broker serves. c asks again.");
                    }),
                new Answer(
                    'b',
                    brokers.size() == 1 ? "It will not return" : "One of them will not return",
                    "An election then loses the records that only it had.",
                    () -> app.open(new LostBrokersScreen(app, session, brokers)))));
    if (!mayWait(session.state().advice(), step)) {
      answers.removeIf(answer -> answer.key() == 'w');
    }
    if (!step.electable().isEmpty()) {
      answers.add(
          new Answer(
              'e',
              "Review an election without waiting",
              "A broker that returns afterwards truncates what only it had.",
              () -> session.elections().review(step.electable())));
    }
  }

  /** After an election, waiting is no answer: the broker would truncate its unsaved records. */
  static boolean mayWait(Advice advice, Step step) {
    return applies(advice, step) && !advice.startMayTruncate(step.nodes());
  }

  static boolean applies(Advice advice, Step step) {
    return advice.lacksAccess(step) && step.partitionCount() > 0;
  }

  @Override
  public List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    bindings.add(
        Binding.of(Key.Kind.ENTER, "choose", "take this answer", () -> take(answers.get(cursor))));
    for (Answer answer : answers) {
      bindings.add(Binding.of(answer.key(), "", answer.title(), () -> take(answer)));
    }
    bindings.add(Binding.move(Key.Kind.DOWN, () -> move(1)).or(Key.of('j')));
    bindings.add(Binding.move(Key.Kind.UP, () -> move(-1)).or(Key.of('k')));
    bindings.add(
        Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this))
            .or(Key.of('q')));
    return bindings;
  }

  private void move(int by) {
    cursor = Math.max(0, Math.min(answers.size() - 1, cursor + by));
  }

  private void take(Answer answer) {
    app.close(this);
    answer.action().run();
  }

  @Override
  public void draw(Canvas canvas) {
    int width = Math.min(WIDTH, canvas.width()) - 4 - INDENT;
    int lines =
        answers.stream().mapToInt(answer -> 1 + Text.wrap(answer.effect(), width).size()).sum();
    Canvas inside = Frame.dialog(canvas, WIDTH, lines + 2, title);
    int y = 0;
    for (int i = 0; i < answers.size(); i++) {
      Answer answer = answers.get(i);
      if (i == cursor) {
        inside.select(y);
        inside.put(0, y, "▶", Role.STRONG);
      }
      inside.put(2, y, String.valueOf(answer.key()), Role.KEY);
      inside.put(INDENT, y++, answer.title(), Role.STRONG);
      for (String line : Text.wrap(answer.effect(), width)) {
        inside.put(INDENT, y++, line, Role.TEXT);
      }
    }
  }
}
