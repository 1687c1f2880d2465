package dev.kafkarecovery.review;

import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.ui.Binding;
import dev.kafkarecovery.ui.Frame;
import dev.kafkarecovery.workflow.election.Proposal;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What electing these leaders costs. */
public final class ElectionPage implements Page {
  private static final int MIN_ROWS = 3;

  private final Clock clock;
  private final String cluster;
  private final boolean harmless;
  private final String stake;

  /** The elections, what costs most first. */
  private final List<PlannedElection> rows;

  private final List<String> sentences;
  private Proposal proposal;
  private ProposalText text;
  private List<String> warnings;
  private List<String> remarks;
  private int first;
  private int page = 1;

  public ElectionPage(Clock clock, String cluster, Proposal proposal) {
    this.clock = clock;
    this.cluster = cluster;
    rows =
        proposal.plan().elections().stream()
            .sorted(
                Comparator.comparing((PlannedElection one) -> one.loss().none())
                    .thenComparing(one -> -one.loss().lost().orElse(Long.MAX_VALUE))
                    .thenComparing(one -> -one.loss().abandoned()))
            .toList();
    show(proposal);
    sentences = new ArrayList<>(text.cost());
    sentences.addAll(
        1, LostBrokerText.warnings(proposal.plan().declaredLost(), proposal.snapshot()));
    stake = text.stake();
    harmless = proposal.newReplicas().isEmpty() && proposal.lossy() == 0;
  }

  /** Shows the proposal, and again once its consumer groups and transactions are known. */
  public void show(Proposal latest) {
    proposal = latest;
    text = new ProposalText(latest);
    warnings = new ArrayList<>(text.rejected());
    warnings.addAll(text.warnings());
    if (latest.clients().isEmpty() && latest.lossy() > 0) {
      warnings.add(RunText.CHECKING_CLIENTS);
    }
    remarks = text.remarks();
  }

  @Override
  public String verb() {
    return text.verb();
  }

  @Override
  public String prompt() {
    return stake + " Type";
  }

  @Override
  public List<Binding> scrolling() {
    return List.of(
        Binding.move(Key.Kind.DOWN, () -> first++),
        Binding.move(Key.Kind.UP, () -> first--),
        Binding.move(Key.Kind.PAGE_DOWN, () -> first += page),
        Binding.move(Key.Kind.PAGE_UP, () -> first -= page));
  }

  @Override
  public Canvas draw(Canvas canvas) {
    String title = text.action() + " on " + cluster;
    String age = Words.duration(Duration.between(proposal.snapshot().takenAt(), clock.instant()));
    Canvas inside = Frame.draw(canvas, Role.BORDER_ACTIVE, title, "read %s ago".formatted(age));
    int y = 0;
    for (String sentence : sentences) {
      String mark = harmless ? "✔ " : y == 0 ? "▲ " : "  ";
      for (String line : Text.wrap(sentence, inside.width() - 2)) {
        inside.put(0, y, mark, harmless ? Role.DONE : Role.LOSS);
        inside.put(2, y++, line, harmless ? Role.DONE : Role.LOSS);
        mark = "  ";
      }
    }
    List<String> notes = new ArrayList<>();
    warnings.forEach(sentence -> notes.addAll(Text.wrap(sentence, inside.width())));
    int warned = notes.size();
    remarks.forEach(sentence -> notes.addAll(Text.wrap(sentence, inside.width())));
    int height = Math.max(Math.min(MIN_ROWS, rows.size()), inside.height() - y - notes.size() - 5);
    page = Math.max(1, height);
    int at = y + height + 3;
    int question = inside.height() - 1;
    int hidden = Math.max(0, notes.size() - (question - 1 - at));
    // Notes that do not fit scroll along with the table.
    first = Math.max(0, Math.min(first, Math.max(hidden, rows.size() - height)));
    drawTable(inside.part(0, y + 1, inside.width(), height + 1));
    for (int i = Math.min(first, hidden); i < notes.size() && at < question - 1; i++) {
      inside.put(0, at++, notes.get(i), i < warned ? Role.WAITING : Role.TEXT);
    }
    if (first < hidden) {
      inside.putRight(
          inside.width(),
          question - 1,
          Words.count(hidden - first, "more line") + ": scroll down",
          Role.NOTICE);
    }
    return inside.part(0, question, inside.width(), 1);
  }

  private void drawTable(Canvas canvas) {
    int height = canvas.height() - 1;
    int top = Math.max(0, Math.min(first, rows.size() - height));
    List<PlannedElection> shown = rows.stream().skip(top).limit(Math.max(0, height)).toList();
    int leaders = Math.max(10, Text.widest(shown, text::leader)) + 2;
    int names = Math.max(26, Text.widest(shown, one -> one.id().toString()) + 2);
    // The partition name gives way to the loss.
    int name =
        Math.max(12, Math.min(names, canvas.width() - leaders - Text.widest(shown, text::loss)));
    int loss = name + leaders;
    canvas.put(0, 0, "PARTITION", Role.COLUMN_HEAD);
    canvas.put(
        name, 0, proposal.newReplicas().isEmpty() ? "NEW LEADER" : "REPLICAS", Role.COLUMN_HEAD);
    canvas.put(loss, 0, "DATA LOSS", Role.COLUMN_HEAD);

    for (int y = 0; y < height && top + y < rows.size(); y++) {
      PlannedElection election = rows.get(top + y);
      canvas.put(0, y + 1, Text.cutMiddle(election.id().toString(), name - 1), Role.TEXT);
      canvas.put(name, y + 1, Text.cut(text.leader(election), loss - name - 1), Role.TEXT);
      String words = text.loss(election);
      canvas.put(
          loss,
          y + 1,
          Text.width(words) <= canvas.width() - loss
              ? words
              : DecisionText.briefLoss(election.loss()),
          election.loss().none() ? Role.DONE : Role.LOSS);
    }
    int more = rows.size() - top - height;
    if (more > 0) {
      canvas.putRight(canvas.width(), 0, "%s more below".formatted(Words.number(more)), Role.DIM);
    }
  }
}
