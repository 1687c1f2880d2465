package dev.kafkarecovery.tui.review;

import dev.kafkarecovery.operation.election.ElectionProposal;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.ElectionCost;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.text.Notice;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.partitions.CostText;
import dev.kafkarecovery.text.results.RunText;
import dev.kafkarecovery.text.reviews.ProposalNotices;
import dev.kafkarecovery.text.reviews.ProposalText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.tui.terminal.Canvas;
import dev.kafkarecovery.tui.terminal.Key;
import dev.kafkarecovery.tui.terminal.Role;
import dev.kafkarecovery.tui.terminal.Text;
import dev.kafkarecovery.tui.widget.App;
import dev.kafkarecovery.tui.widget.Binding;
import dev.kafkarecovery.tui.widget.Frame;
import dev.kafkarecovery.tui.widget.TextScreen;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What electing these leaders costs: the decision, a line for each notice, and the partitions. */
public final class ElectionPage implements Page {
  private static final int MIN_ROWS = 4;
  private static final Duration OLD = Duration.ofSeconds(30);

  /** A larger review opens before its warnings are known, since finding them takes a while. */
  private static final int WORDED_AT_ONCE = 10_000;

  private record Item(String mark, Role role, Notice notice) {}

  /** An election with what it is sorted by, so that a comparison follows no references. */
  private record Ranked(PlannedElection election, int group, long lost, long abandoned)
      implements Comparable<Ranked> {
    static Ranked of(PlannedElection election, ElectionProposal proposal) {
      DataLoss loss = election.loss();
      boolean replaced = proposal.replaced().containsKey(election.id());
      return new Ranked(
          election,
          (replaced ? 0 : 3) + (loss.none() ? 2 : election.id().internal() ? 0 : 1),
          loss.lost().orElse(Long.MAX_VALUE),
          loss.abandoned());
    }

    @Override
    public int compareTo(Ranked other) {
      if (group != other.group) {
        return Integer.compare(group, other.group);
      }
      return lost != other.lost
          ? Long.compare(other.lost, lost)
          : Long.compare(other.abandoned, abandoned);
    }
  }

  private final App app;
  private final KafkaTools tools;
  private final String cluster;
  private final Function<ElectionProposal, ProposalText> words;
  private final List<Notice> leading;
  private final boolean salvages;

  /** The elections, what costs most first. */
  private final List<PlannedElection> rows;

  private final boolean harmless;
  private final String prompt;

  private ElectionProposal proposal;
  private ProposalText text;
  private List<Item> items;
  private List<String> decision;
  private boolean hasWarnings;

  /** On a notice; beyond the last one, it scrolls the table. */
  private int cursor;

  private int firstItem;
  private int firstRow;
  private int page = 1;

  /**
   * Shows a proposal.
   *
   * @param leading notices that the proposal itself knows nothing of
   * @param salvages whether it is known what a run would salvage
   */
  public ElectionPage(
      App app,
      String cluster,
      ElectionProposal proposal,
      Function<ElectionProposal, ProposalText> words,
      KafkaTools tools,
      List<Notice> leading,
      boolean salvages) {
    this.app = app;
    this.cluster = cluster;
    this.words = words;
    this.tools = tools;
    this.leading = leading;
    this.salvages = salvages;
    rows =
        proposal.plan().elections().stream()
            .map(election -> Ranked.of(election, proposal))
            .sorted()
            .map(Ranked::election)
            .toList();
    this.proposal = proposal;
    text = words.apply(proposal);
    hasWarnings = rows.size() <= WORDED_AT_ONCE;
    items = hasWarnings ? items(text) : List.of();
    decision = hasWarnings ? text.decision() : List.of();
    harmless =
        proposal.newReplicas().isEmpty() && rows.stream().allMatch(PlannedElection::losesNothing);
    prompt = text.prompt();
  }

  /**
   * Words the proposal, which takes long for a large one and may be done on any thread. The result
   * shows it. It is used again once the consumer groups and transactions are known.
   */
  public Runnable worded(ElectionProposal latest) {
    ProposalText wording = words.apply(latest);
    List<Item> listed = items(wording);
    List<String> whole = wording.decision();
    return () -> {
      decision = whole;
      proposal = latest;
      text = wording;
      items = listed;
      hasWarnings = true;
    };
  }

  /** Present until the warnings are shown; see {@link #worded}. Nothing may be confirmed before. */
  public Optional<String> incomplete() {
    return hasWarnings ? Optional.empty() : Optional.of("Looking for warnings…");
  }

  private List<Item> items(ProposalText wording) {
    ProposalNotices notices = wording.notices();
    List<Item> all = new ArrayList<>();
    leading.forEach(notice -> all.add(new Item("▲", Role.WAITING, notice)));
    notices.warningNotices().forEach(notice -> all.add(new Item("▲", Role.WAITING, notice)));
    notices.remarkNotices().forEach(notice -> all.add(new Item("•", Role.TEXT, notice)));
    if (salvages) {
      notices.salvage().ifPresent(notice -> all.add(new Item("•", Role.TEXT, notice)));
    }
    return List.copyOf(all);
  }

  @Override
  public String verb() {
    return text.verb();
  }

  @Override
  public String prompt() {
    return prompt;
  }

  @Override
  public List<Binding> scrolling() {
    return List.of(
        Binding.of(
                Key.Kind.RIGHT,
                items.isEmpty() ? "" : "details",
                "open the warning under the cursor, with all its partitions",
                this::open)
            .unless(() ->
                items.isEmpty() ? Optional.of("There is no warning to open.") : Optional.empty())
            .ifRoom(),
        Binding.move(
            Key.Kind.DOWN,
            () -> {
              if (cursor < items.size() - 1) {
                cursor++;
              } else {
                firstRow++;
              }
            }),
        Binding.move(
            Key.Kind.UP,
            () -> {
              if (firstRow > 0 && cursor >= items.size() - 1) {
                firstRow--;
              } else {
                cursor = Math.max(0, cursor - 1);
              }
            }),
        Binding.move(Key.Kind.PAGE_DOWN, () -> firstRow += page),
        Binding.move(Key.Kind.PAGE_UP, () -> firstRow -= page));
  }

  private void open() {
    Notice notice = items.get(Math.min(cursor, items.size() - 1)).notice();
    app.open(TextScreen.of(app, notice.headline(), tools.complete(notice.details())));
  }

  @Override
  public Canvas draw(Canvas canvas) {
    Duration age = Duration.between(proposal.snapshot().takenAt(), app.clock().instant());
    String old = age.compareTo(OLD) > 0 ? Words.duration(age) + " old" : "";
    String warning = harmless ? "" : ". This cannot be undone";
    String action = text.action() + " on ";
    int room = Frame.titleWidth(canvas, old) - Text.width(action + warning);
    Canvas inside =
        Frame.draw(
            canvas,
            Role.BORDER_ACTIVE,
            action + Text.cut(cluster, Math.max(1, room)) + warning,
            old);
    Role role = harmless ? Role.DONE : Role.LOSS;
    int y = 0;
    for (String sentence : decision) {
      for (String line : Text.wrap(sentence, inside.width())) {
        inside.put(0, y++, line, role);
      }
      role = proposal.newReplicas().isEmpty() ? Role.STRONG : role;
    }
    int question = inside.height() - 1;
    y +=
        drawItems(
            inside.part(
                0,
                y,
                inside.width(),
                Math.max(1, question - y - Math.min(MIN_ROWS, rows.size()) - 2)));
    if (proposal.clients().isEmpty() && !harmless) {
      inside.put(2, y, RunText.CHECKING_CLIENTS, Role.DIM);
    }
    drawTable(inside.part(0, y + 1, inside.width(), question - y - (inside.height() > 24 ? 2 : 1)));
    return inside.part(0, question, inside.width(), 1);
  }

  /** Gives the lines that it used. */
  private int drawItems(Canvas canvas) {
    int height = Math.min(items.size(), canvas.height());
    firstItem = Frame.firstRow(firstItem, cursor, items.size(), height);
    for (int y = 0; y < height; y++) {
      Item item = items.get(firstItem + y);
      if (firstItem + y == cursor) {
        canvas.select(y);
        canvas.putRight(canvas.width(), y, "→", Role.KEY);
      }
      canvas.put(
          0,
          y,
          item.mark() + " " + Text.cutWords(item.notice().headline(), canvas.width() - 4),
          item.role());
    }
    int hidden = items.size() - firstItem - height;
    if (hidden > 0) {
      canvas.putRight(canvas.width() - 2, height - 1, " %d more ↓".formatted(hidden), Role.NOTICE);
    }
    return height;
  }

  private void drawTable(Canvas canvas) {
    int height = Math.max(0, canvas.height() - 1);
    page = Math.max(1, height);
    firstRow = Math.max(0, Math.min(firstRow, rows.size() - height));
    List<PlannedElection> shown = rows.subList(firstRow, Math.min(rows.size(), firstRow + height));
    int leaders = Math.max(10, Text.widest(shown, text::leader)) + 2;
    int names = Math.max(26, Text.widest(shown, election -> election.id().toString()) + 2);
    int losses = Text.widest(shown, text::loss);
    // The partition name gives way to the loss.
    int name = Math.max(12, Math.min(names, canvas.width() - leaders - losses));
    int loss = name + leaders;
    canvas.put(0, 0, "PARTITION", Role.COLUMN_HEAD);
    canvas.put(
        name, 0, proposal.newReplicas().isEmpty() ? "NEW LEADER" : "ON BROKERS", Role.COLUMN_HEAD);
    canvas.put(loss, 0, "LOST", Role.COLUMN_HEAD);
    for (int y = 0; y < shown.size(); y++) {
      PlannedElection election = shown.get(y);
      canvas.put(0, y + 1, Text.cutMiddle(election.id().toString(), name - 1), Role.TEXT);
      canvas.put(name, y + 1, Text.cut(text.leader(election), loss - name - 1), Role.TEXT);
      String cost = text.loss(election);
      canvas.put(
          loss,
          y + 1,
          Text.width(cost) <= canvas.width() - loss
              ? cost
              : new CostText(proposal.cost(election)).briefLost(),
          role(election));
      canvas.put(
          loss + losses + 2,
          y + 1,
          Text.cutWords(election.note(), canvas.width() - loss - losses - 2),
          Role.DIM);
    }
    int more = rows.size() - firstRow - height;
    if (more > 0) {
      canvas.putRight(canvas.width(), 0, "%s more below".formatted(Words.number(more)), Role.DIM);
    }
  }

  private Role role(PlannedElection election) {
    if (election.loss().none()) {
      return Role.DONE;
    }
    ElectionCost cost = proposal.cost(election);
    return cost.saved() > 0 && cost.allSaved() ? Role.TEXT : Role.LOSS;
  }
}
