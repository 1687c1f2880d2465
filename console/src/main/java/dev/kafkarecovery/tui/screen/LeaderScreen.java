package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Preconditions;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.HistoryText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.results.OverrideText;
import dev.kafkarecovery.text.results.ResultText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.Screen;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Chooses another leader, for one partition or for many at once. */
final class LeaderScreen extends Screen {
  private static final int WIDTH = 112;
  private static final int COST_COLUMN = 11;

  /** The lines of the two borders, the column heads and the gap above the picture. */
  private static final int MARGINS = 4;

  private final App app;
  private final ConsoleState state;
  private final List<Decision> decisions;
  private final List<Integer> brokers;

  /** The partitions that each broker could lead. */
  private final Map<Integer, List<Decision>> possible = new HashMap<>();

  /** What each broker loses as a leader, as far as it was needed. */
  private final Map<Integer, DataLoss> losses = new HashMap<>();

  /** What the recommended leaders truncate together. */
  private final DataLoss recommendedLoss;

  private int cursor;
  private int first;

  LeaderScreen(App app, ConsoleState state, Collection<TopicPartition> partitions) {
    this.app = app;
    this.state = state;
    decisions = partitions.stream().flatMap(id -> state.decision(id).stream()).toList();
    TreeSet<Integer> all = new TreeSet<>();
    for (Decision decision : decisions) {
      for (int broker : decision.partition().assignment()) {
        all.add(broker);
        if (Preconditions.notElectable(broker, decision.partition()).isEmpty()) {
          possible.computeIfAbsent(broker, any -> new ArrayList<>()).add(decision);
        }
      }
    }
    brokers = List.copyOf(all);
    recommendedLoss =
        DataLoss.sum(
            decisions.stream()
                .filter(decision -> decision.leader().isPresent())
                .map(Decision::loss)
                .toList());
    cursor = Math.max(0, brokers.indexOf(cheapestLeader()));
  }

  /**
   * Returns the present leader that would lose the fewest current records if it led all; -1 without
   * one.
   */
  private int cheapestLeader() {
    Set<Integer> leaders = new TreeSet<>();
    decisions.forEach(decision -> state.leader(decision).ifPresent(leaders::add));
    return leaders.stream()
        .min(
            Comparator.comparingLong(broker ->
                possible(broker).isEmpty()
                    ? Long.MAX_VALUE
                    : totalLoss(broker).lost().orElse(Long.MAX_VALUE)))
        .orElse(-1);
  }

  @Override
  public List<Binding> bindings() {
    return List.of(
        Binding.of(Key.Kind.ENTER, "choose", "choose this broker", this::choose),
        Binding.of('r', "recommended", "take the recommended leaders", this::followRecommendation),
        Binding.move(Key.Kind.DOWN, () -> move(1)).or(Key.of('j')),
        Binding.move(Key.Kind.UP, () -> move(-1)).or(Key.of('k')),
        Binding.move(Key.Kind.HOME, () -> move(-brokers.size())),
        Binding.move(Key.Kind.END, () -> move(brokers.size())),
        Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this))
            .or(Key.of('q')));
  }

  private void move(int by) {
    cursor = Math.max(0, Math.min(brokers.size() - 1, cursor + by));
  }

  private List<Decision> possible(int broker) {
    return possible.getOrDefault(broker, List.of());
  }

  /** Why a broker cannot lead a partition now; empty if it can. */
  private static String blocker(PartitionState partition, int broker) {
    return ConsoleState.blocker(partition, broker).map(ResultText::clause).orElse("");
  }

  private void followRecommendation() {
    state.choices().followRecommendation(decisions);
    app.close(this);
    app.say("The recommendation applies again.");
  }

  private void choose() {
    int broker = brokers.get(cursor);
    List<Decision> possible = possible(broker);
    if (possible.isEmpty()) {
      app.say(OverrideText.cannotLead(broker));
      return;
    }
    state.choices().choose(possible, broker);
    app.close(this);
    app.say(OverrideText.chosenFor(broker, possible.size(), decisions.size()));
  }

  @Override
  public void draw(Canvas canvas) {
    boolean single = decisions.size() == 1;
    String title =
        single
            ? "New leader of " + decisions.get(0).id()
            : "New leader of " + Words.count(decisions.size(), "partition");
    int width = Math.min(WIDTH, canvas.width()) - 4;
    Optional<HistoryPicture> picture =
        single ? Optional.of(picture(decisions.get(0))) : Optional.empty();
    int pictureLines = picture.map(drawn -> drawn.height(width)).orElse(0);
    List<String> below = new ArrayList<>();
    String cost = brokers.isEmpty() ? "" : cost(brokers.get(cursor));
    if (Text.width(cost) > width - COST_COLUMN) {
      below.addAll(Text.wrap(cost, width));
    }
    if (single && !possible(brokers.get(cursor)).isEmpty()) {
      below.addAll(Text.wrap(warning(decisions.get(0)), width));
    }
    int warnings = below.size();
    if (single && recommendedLoss.abandoned() > 0) {
      List<String> explanation = Text.wrap(OverrideText.ABANDONED, width);
      int room = canvas.height() - 1 - MARGINS - brokers.size() - pictureLines - warnings;
      if (warnings == 0 || explanation.size() <= room) {
        below.addAll(explanation);
      }
    }
    if (!single && decisions.stream().anyMatch(decision -> decision.leader().isPresent())) {
      below.addAll(
          Text.wrap(
              "With the recommended leaders (r): %s."
                  .formatted(LossText.truncated(recommendedLoss)),
              width));
    }
    int rest = pictureLines + Math.max(2, below.size());
    Canvas inside = Frame.dialog(canvas, WIDTH, brokers.size() + rest + MARGINS, title);
    int height = Math.max(Math.min(2, brokers.size()), inside.height() - rest - 2);
    drawBrokers(inside, height);
    // The picture's notes give way to the warning.
    int shown = Math.max(0, Math.min(pictureLines, inside.height() - height - 2 - below.size()));
    picture.ifPresent(drawn -> drawn.draw(inside.part(0, height + 2, width, shown)));
    int y = height + 2 + shown;
    for (int i = 0; i < below.size(); i++) {
      inside.put(0, y + i, below.get(i), i < warnings ? Role.LOSS : Role.STRONG);
    }
  }

  /** A broker that cannot lead is not drawn as the leader. */
  private HistoryPicture picture(Decision decision) {
    int broker =
        possible(brokers.get(cursor)).isEmpty()
            ? state.leader(decision).orElse(-1)
            : brokers.get(cursor);
    return new HistoryPicture(
        decision,
        broker,
        broker < 0 ? DataLoss.UNKNOWN : loss(decision, broker),
        state.commits().of(decision.id(), app.clock().instant()),
        app.clock().instant());
  }

  private void drawBrokers(Canvas canvas, int height) {
    canvas.put(2, 0, "BROKER", Role.COLUMN_HEAD);
    canvas.put(COST_COLUMN, 0, "TRUNCATED", Role.COLUMN_HEAD);
    first = Frame.firstRow(first, cursor, brokers.size(), height);
    for (int i = 0; i < height && first + i < brokers.size(); i++) {
      int broker = brokers.get(first + i);
      if (first + i == cursor) {
        canvas.select(i + 1);
        canvas.put(0, i + 1, "▶", Role.STRONG);
      }
      canvas.put(2, i + 1, "" + broker, Role.STRONG);
      boolean recommended = decisions.stream().allMatch(each -> each.leader().orElse(-1) == broker);
      String words = cost(broker) + (recommended ? "  (recommended)" : "");
      canvas.put(
          COST_COLUMN,
          i + 1,
          Text.cutWords(words, canvas.width() - COST_COLUMN),
          possible(broker).isEmpty() ? Role.DISABLED : Role.TEXT);
    }
    int hidden = brokers.size() - first - height;
    if (hidden > 0) {
      canvas.putRight(canvas.width(), 0, hidden + " more ↓", Role.NOTICE);
    }
  }

  private String cost(int broker) {
    boolean single = decisions.size() == 1;
    List<Decision> possible = possible(broker);
    if (possible.isEmpty()) {
      return single ? blocker(decisions.get(0).partition(), broker) : OverrideText.NOT_ELECTABLE;
    }
    String loss = LossText.truncated(totalLoss(broker));
    return single ? loss : OverrideText.groupLoss(loss, possible.size());
  }

  private DataLoss totalLoss(int broker) {
    return losses.computeIfAbsent(
        broker,
        any ->
            DataLoss.sum(
                possible(broker).parallelStream()
                    .map(decision -> loss(decision, broker))
                    .toList()));
  }

  private DataLoss loss(Decision decision, int broker) {
    return DataLoss.of(decision.partition(), broker, state.lostBrokers());
  }

  /** What choosing an older log means, in plain words. */
  private String warning(Decision decision) {
    DataLoss loss = loss(decision, brokers.get(cursor));
    Replica leader = decision.partition().replica(brokers.get(cursor)).orElseThrow();
    String flaws = leader.hasHiddenFlaw() ? HistoryText.flawedLeader(leader) : "";
    return (OverrideText.warning(leader.broker(), loss) + " " + flaws).strip();
  }
}
