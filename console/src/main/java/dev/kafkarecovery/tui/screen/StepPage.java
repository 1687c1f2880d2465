package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.tui.presenter.StepRow;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/** The whole text of a step, which follows the advice while it is open. */
final class StepPage {
  private static final List<String> ENDED =
      List.of("This step is no longer listed. esc shows the current steps.");

  private final StepList list;
  private final StepRow opened;
  private List<String> shown = List.of();

  private IntFunction<List<TextScreen.Line>> wrapped = width -> List.of();

  StepPage(Session session, StepRow opened) {
    list = new StepList(session);
    this.opened = opened;
  }

  TextScreen screen(App app) {
    return new TextScreen(
        app, () -> item().map(StepList.Item::row).orElse(opened).title(), this::lines);
  }

  /** A step can keep its title and get another key, as when its stage changes. */
  private Optional<StepList.Item> item() {
    return find(row -> row.key().equals(opened.key()))
        .or(() -> find(row -> row.title().equals(opened.title())));
  }

  private Optional<StepList.Item> find(Predicate<StepRow> wanted) {
    return list.items().stream().filter(item -> wanted.test(item.row())).findFirst();
  }

  private List<TextScreen.Line> lines(int width) {
    list.update();
    List<String> now = item().map(StepPage::inFull).orElse(ENDED);
    if (!now.equals(shown)) {
      shown = now;
      wrapped = TextScreen.once(columns -> TextScreen.wrap(now, columns));
    }
    return wrapped.apply(width);
  }

  static List<String> inFull(StepList.Item item) {
    StepRow row = item.row();
    List<String> lines = new ArrayList<>();
    if (row.state() != StepRow.State.OPTIONAL) {
      lines.add(row.title() + (row.cost().isEmpty() ? "" : ": " + row.cost()));
      lines.add(item.caveat());
    } else if (row.review().isPresent()) {
      lines.add("This is optional. On its row, c reviews what can be done.");
    }
    lines.addAll(row.details());
    return lines;
  }
}
