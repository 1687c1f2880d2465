package dev.kafkarecovery.tui.screen;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.MissingEvidence;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.progress.LoadingRate;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.BrokerRow;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.tui.presenter.ConsoleState;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.Frame;
import java.net.URL;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** The brokers that do not serve: how far they are, and what their return brings back. */
final class BrokersPane {
  private static final String EIGHTHS = " ▏▎▍▌▋▊▉";

  private static final Pattern URL = Pattern.compile(" \\w+://[^\\s;]+");
  private static final int ID_WIDTH = 5;
  private static final int STATE_WIDTH = 17;
  private static final int GAUGE_WIDTH = 20;
  private static final String WHY = "f shows why";
  private static final String NEEDS_SOURCE = "(progress needs a source: p)";

  private final ConsoleState state;
  private final Predicate<Broker> needsSource;
  private final IntFunction<Optional<String>> diskNote;
  private final ClusterSnapshot snapshot;
  private boolean focused;
  private final List<BrokerRow> absent = new ArrayList<>();

  BrokersPane(
      ConsoleState state,
      ClusterSnapshot snapshot,
      Predicate<Broker> needsSource,
      IntFunction<Optional<String>> diskNote) {
    this.diskNote = diskNote;
    this.needsSource = needsSource;
    this.state = state;
    this.snapshot = snapshot;
    for (Broker broker : snapshot.brokers()) {
      if (!broker.serving() || silent(broker)) {
        int id = broker.id();
        absent.add(new BrokerRow(broker, state.recovery(id), state.benefit(id), state.verdict(id)));
      }
    }
    absent.sort(
        Comparator.comparing((BrokerRow row) -> !warns(row))
            .thenComparing(BrokersPane::timeLeft)
            .thenComparingInt(row -> -row.bringsBack())
            .thenComparingInt(BrokerRow::id));
  }

  private static Duration timeLeft(BrokerRow row) {
    return row.recovery()
        .flatMap(known -> known.timeLeft().asOptional())
        .orElse(Duration.ofDays(1));
  }

  private static boolean warns(BrokerRow row) {
    return row.advice()
        .map(StartAdvice::outcome)
        .filter(verdict -> verdict.harmful() || verdict.has(StartRisk.Kind.LOGS_NOT_FOUND))
        .isPresent();
  }

  private boolean silent(Broker broker) {
    return snapshot.gaps().stream()
        .anyMatch(missing ->
            missing.kind() == MissingEvidence.Kind.BROKER_LOGS
                && missing.subject().equals("" + broker.id()));
  }

  /** Rows that it needs, frame included; 0 if all brokers serve. */
  int height(int most) {
    return absent.isEmpty() ? 0 : Math.min(most, absent.size()) + 2;
  }

  private int roomForCause(int broker, int width) {
    return width - ID_WIDTH - STATE_WIDTH - hint(broker).length() - 3;
  }

  private String hint(int broker) {
    boolean fix = state.verdict(broker).flatMap(StartAdvice::remedy).isPresent();
    return (focused ? "enter" : "f") + (fix ? " shows the fix" : " shows advice");
  }

  /**
   * @param withCursor enter opens what is known about these brokers
   * @param live whether the reading that the verdicts rest on is recent
   */
  void draw(Canvas canvas, boolean withCursor, boolean live) {
    focused = withCursor;
    int all = snapshot.brokers().size();
    String serving =
        holds()
            + "%d of %d serving".formatted(all - absent.size(), all)
            + (live ? "" : "; all as last seen");
    Canvas inside =
        Frame.draw(
            canvas,
            focused ? Role.BORDER_ACTIVE : Role.BORDER,
            "Brokers",
            snapshot.clusterId().isEmpty() ? "" : serving);
    for (int y = 0; y < inside.height(); y++) {
      boolean last = y == inside.height() - 1 && absent.size() > inside.height();
      if (last) {
        inside.put(0, y, "and %d more".formatted(absent.size() - inside.height() + 1), Role.DIM);
      } else {
        draw(inside, y, absent.get(y));
      }
    }
    footnote(inside.width())
        .ifPresent(note -> canvas.put(2, canvas.height() - 1, " " + note + " ", Role.NOTICE));
  }

  /**
   * Names the nodes whose pods are held. It stands in the frame, since a row may be full or cut
   * off.
   */
  private String holds() {
    List<String> held =
        state.recovery().values().stream()
            .flatMap(node -> node.start().pod().stream())
            .filter(pod -> pod.state() == NodePod.State.HELD)
            .map(NodePod::node)
            .sorted()
            .map(String::valueOf)
            .toList();
    return held.isEmpty()
        ? ""
        : "%s of %s held; ".formatted(held.size() == 1 ? "pod" : "pods", Words.few(held));
  }

  /** Why progress is missing. A narrow row has no room for it. */
  private Optional<String> footnote(int width) {
    List<BrokerRow> awaited =
        absent.stream().filter(row -> !state.lostBrokers().contains(row.id())).toList();
    String more = " (d: details)";
    Optional<MissingEvidence> automatic =
        snapshot.gaps().stream()
            .filter(missing -> missing.kind() == MissingEvidence.Kind.UNCLEAN_ELECTION)
            .findFirst();
    if (automatic.isPresent()) {
      return Optional.of(
          (automatic.get().subject().isEmpty()
                  ? "Kafka will elect a stale replica by itself"
                  : "%s must not serve first: Kafka would elect it"
                      .formatted(automatic.get().subject()))
              + more);
    }
    List<MissingEvidence> guessed = snapshot.gaps(MissingEvidence.Kind.GUESSED_LOG_DIRS);
    if (!guessed.isEmpty()) {
      return Optional.of(guessed.get(0).subject() + ": its disk was guessed or remembered" + more);
    }
    List<BrokerRecovery> known = awaited.stream().flatMap(row -> row.recovery().stream()).toList();
    int room = width - 2 - more.length();
    for (BrokerRecovery node : known) {
      if (node.sourceFailed()) {
        String why = URL.matcher(node.detail()).replaceFirst("");
        return Optional.of(shorten(node.broker() + ": " + why, room) + more);
      }
    }
    for (BrokerRow row : awaited) {
      if (needsSource.test(row.broker()) && !hintFits(row, width)) {
        boolean all = awaited.stream().map(BrokerRow::broker).allMatch(needsSource);
        String whose = all ? "" : " of broker " + row.id();
        return Optional.of("Log recovery progress%s needs a source: press p".formatted(whose));
      }
    }
    for (BrokerRecovery node : known) {
      boolean rough = LoadingRate.rough(node.timeLeft());
      boolean early = rough || node.timeLeft().equals(LoadingRate.ESTIMATING);
      if (early && node.logsLeft().isPresent()) {
        return Optional.of(
            "%d: %s left; %s can take 3 min"
                .formatted(
                    node.broker(),
                    Words.count(node.logsLeft().getAsInt(), "log"),
                    rough ? "a better estimate" : "estimating"));
      }
    }
    for (BrokerRecovery node : known) {
      Optional<NodePod> pod = node.start().pod();
      if (pod.isPresent() && (!pod.get().runs() || node.willNotStart())) {
        boolean causeIsCut = Text.width(node.start().why()) > roomForCause(node.broker(), width);
        String note =
            causeIsCut ? withoutFolders(node.start().why(), width - 8) : PodText.summary(pod.get());
        return Optional.of(Text.cutWords(node.broker() + ": " + note, width - 2));
      }
    }
    for (BrokerRecovery node : known) {
      // Its disk shows that it is down, so nothing depends on a log that was not found.
      boolean needsNoLog =
          node.timeLeft().isUnknown(Reason.NOT_REQUESTED)
              && node.start().diskChecked()
              && !node.start().running();
      if (node.start().notes().size() > (needsNoLog && !node.detail().isEmpty() ? 1 : 0)) {
        String note = node.start().notes().get(0);
        return Optional.of(shorten(node.broker() + ": " + note, room) + " (f: details)");
      }
    }
    return Optional.empty();
  }

  /** A file's name says more than the way to it. */
  private static String withoutFolders(String text, int columns) {
    return Text.width(text) <= columns ? text : text.replaceAll("/\\S+/", "…/");
  }

  /** Leaves out the advice after a colon, or the later sentences, rather than half of them. */
  private static String shorten(String text, int columns) {
    String cut = Text.cutWords(text, columns);
    int clauseEnd = Math.max(cut.lastIndexOf(": "), cut.lastIndexOf(". "));
    boolean fits = Text.width(text) <= columns;
    return fits || clauseEnd < columns / 2 ? cut : cut.substring(0, clauseEnd);
  }

  private static boolean hintFits(BrokerRow row, int width) {
    String benefit = row.benefit(/* starting= */ false);
    return !warns(row)
        && row.broker().uptime().isEmpty()
        && ID_WIDTH + STATE_WIDTH + NEEDS_SOURCE.length() + Text.width(benefit) < width;
  }

  private void draw(Canvas canvas, int y, BrokerRow row) {
    Broker broker = row.broker();
    boolean lost = state.lostBrokers().contains(broker.id());
    boolean coming = row.progress().isPresent();
    String status =
        lost && !coming ? "declared lost" : broker.serving() ? "not responding" : row.state();
    Role role = coming ? Role.WAITING : Role.OFFLINE;
    canvas.put(0, y, Text.left("" + broker.id(), ID_WIDTH), Role.STRONG);
    int x = canvas.put(ID_WIDTH, y, Text.left(status, STATE_WIDTH), role);
    String benefit = row.benefit(coming);
    if (warns(row)) {
      canvas.putRight(canvas.width(), y, benefit, Role.LOSS);
      double loaded = row.progress().map(BrokerRecovery::loaded).orElse(-1.0);
      String note = loaded < 0 ? WHY : "%3d %%".formatted((int) (loaded * 100));
      if (x + Text.width(benefit) + note.length() + 2 <= canvas.width()) {
        canvas.put(x, y, note, Role.NOTICE);
      }
      return;
    }
    if (row.fault().isPresent() && !lost) {
      String why = row.fault().get();
      String right =
          Text.width(why) + Text.width(benefit) + hint(broker.id()).length() + 6
                  <= canvas.width() - x
              ? benefit
              : "";
      int room = roomForCause(broker.id(), canvas.width()) - Text.width(right);
      canvas.put(
          canvas.put(x, y, Text.cutMiddle(why, Math.max(1, room)), Role.LOSS) + 2,
          y,
          hint(broker.id()),
          Role.NOTICE);
      canvas.putRight(canvas.width(), y, right, Role.TEXT);
      return;
    }
    Optional<String> disk = diskNote.apply(broker.id());
    if (disk.isPresent() && !coming && (lost || state.decisions().isEmpty())) {
      int room = canvas.width() - ID_WIDTH - Text.width(status) - 2;
      canvas.putRight(canvas.width(), y, Text.cutWords(disk.get(), room), Role.TEXT);
      return;
    }
    if (broker.uptime().isPresent() && !coming && !lost) {
      Broker.Uptime uptime = broker.uptime().get();
      // The broker may have stopped long before a snapshot could show that.
      String record =
          "for at least "
              + Words.duration(Duration.between(uptime.since(), snapshot.takenAt()))
              + (uptime.drops() > 1 ? ", " + JournalText.drops(uptime) : "");
      if (x + Text.width(record) + Text.width(benefit) + 2 <= canvas.width()
          && (broker.unreachable().isEmpty() || !benefit.isEmpty())) {
        canvas.put(x, y, record, Role.WAITING);
        canvas.putRight(canvas.width(), y, benefit, Role.TEXT);
        return;
      }
    }
    if (broker.unreachable().isPresent()) {
      int leads = broker.unreachable().get().leads().size();
      String claim =
          "listed as live" + (leads == 0 ? "" : ", leads " + Words.count(leads, "partition"));
      canvas.put(
          x,
          y,
          Text.cutMiddle(broker.address(), Math.max(1, canvas.width() - x - Text.width(claim) - 2)),
          Role.TEXT);
      canvas.putRight(canvas.width(), y, claim, Role.TEXT);
      return;
    }
    if (!lost && needsSource.test(broker) && hintFits(row, canvas.width())) {
      canvas.put(x, y, NEEDS_SOURCE, Role.NOTICE);
    }

    if (coming) {
      BrokerRecovery progress = row.progress().orElseThrow();
      double loaded = progress.loaded();
      if (loaded >= 0) {
        gauge(canvas.part(x, y, GAUGE_WIDTH, 1), loaded);
        canvas.put(x + GAUGE_WIDTH + 1, y, "%3d %%".formatted((int) (loaded * 100)), Role.TEXT);
      }
      int end =
          canvas.put(
              loaded < 0 ? x : x + GAUGE_WIDTH + 8,
              y,
              LogRecoveryText.timeLeft(progress),
              Role.WAITING);
      int room = canvas.width() - end - 2;
      if (Text.width(benefit) > room) {
        // The step names the gain too, and only this row has the time.
        String brief = "brings back " + Words.number(row.bringsBack());
        benefit = row.bringsBack() > 0 && Text.width(brief) <= room ? brief : "";
      }
    }
    if (lost && coming) {
      canvas.putRight(canvas.width(), y, "declared lost (b: undo)", Role.LOSS);
    } else if (!lost) {
      canvas.putRight(canvas.width(), y, benefit, Role.TEXT);
    }
  }

  static void gauge(Canvas canvas, double part) {
    int eighths = (int) (part * canvas.width() * 8);
    canvas.put(0, 0, "░".repeat(canvas.width()), Role.GAUGE_REST);
    canvas.put(0, 0, "█".repeat(eighths / 8), Role.GAUGE_DONE);
    if (eighths % 8 > 0) {
      int end = eighths % 8;
      canvas.put(eighths / 8, 0, EIGHTHS.substring(end, end + 1), Role.GAUGE_DONE);
    }
  }
}
