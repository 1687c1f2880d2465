package dev.kafkarecovery.tui.widget;

import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The keys of a screen, and the words that it uses. */
public final class HelpScreen {
  private static final int KEYS = 16;
  private static final List<String> WORDS =
      List.of(
          "▲ marks a log that is ahead of the new leader's. +1 is a hidden replica.",
          "✎ is another leader than the recommended one. ✖ is a failure.",
          "ISR: in-sync replicas. ELR: not in sync, but have all committed records.",
          "Epoch: the leader epoch. The log with the highest last epoch is the newest.",
          "Abandoned records: an earlier election removed them from the partition.");

  private HelpScreen() {}

  /** With the keys of the screens that this one leads to, by their names. */
  public static TextScreen of(App app, Screen screen, Map<String, Map<Key, String>> others) {
    List<Binding> bindings = screen.bindings();
    return new TextScreen(app, () -> "Keys", width -> lines(bindings, others, width));
  }

  private static List<TextScreen.Line> lines(
      List<Binding> bindings, Map<String, Map<Key, String>> others, int width) {
    List<TextScreen.Line> lines = new ArrayList<>();
    for (Binding binding : bindings) {
      if (binding.help().isEmpty()) {
        continue;
      }
      String keys =
          binding.keys().stream().map(key -> key.shown()).collect(Collectors.joining(", "));
      lines.addAll(entry(keys, binding.help(), width));
    }
    lines.add(TextScreen.Line.of(Text.left("↑ ↓ pgup pgdn", KEYS) + "move; also k j home end"));
    WORDS.forEach(words -> lines.add(new TextScreen.Line(words, Role.DIM)));
    others.forEach((name, keys) -> {
      lines.add(new TextScreen.Line(name, Role.STRONG));
      keys.forEach((key, help) -> lines.addAll(entry(key.shown(), help, width)));
    });
    return lines;
  }

  private static List<TextScreen.Line> entry(String keys, String help, int width) {
    List<TextScreen.Line> lines = new ArrayList<>();
    for (String part : Text.wrap(help, width - KEYS)) {
      lines.add(TextScreen.Line.of(Text.left(lines.isEmpty() ? keys : "", KEYS) + part));
    }
    return lines;
  }
}
