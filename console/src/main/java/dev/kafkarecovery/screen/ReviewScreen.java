package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.ProposalText;
import dev.kafkarecovery.text.RunText;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.workflow.Proposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What electing these leaders costs, and one question. Where nothing is lost {@code y} elects; else
 * the number of partitions that may lose records has to be typed.
 */
final class ReviewScreen extends Screen {

  private static final int MIN_ROWS = 3;

  private final App app;
  private final Session session;
  private final RecoveryPlan plan;
  private final Consumer<Proposal> consent;
  private final Optional<String> wanted;
  private final String stake;
  private final boolean partlySafe;

  /** The elections, what costs most first. */
  private final List<PlannedElection> rows;

  private final LineInput answer = new LineInput("");
  private final List<String> sentences;

  private final List<TopicPartition> offsetsFirst;

  private Proposal proposal;
  private ProposalText text;
  private List<String> warnings;
  private List<String> remarks;

  private int first;
  private int page = 1;

  /**
   * @param consent takes the proposal once the operator has agreed to it
   */
  ReviewScreen(App app, Session session, Proposal proposal, Consumer<Proposal> consent) {
    this.app = app;
    this.session = session;
    this.consent = consent;
    plan = proposal.plan();
    rows =
        plan.elections().stream()
            .sorted(
                Comparator.comparing((PlannedElection one) -> one.loss().none())
                    .thenComparing(one -> -one.loss().lost().orElse(Long.MAX_VALUE))
                    .thenComparing(one -> -one.loss().abandoned()))
            .toList();
    show(proposal);
    sentences = new ArrayList<>(text.cost());
    sentences.addAll(1, LostBrokerText.warnings(plan.declaredLost(), proposal.snapshot()));
    wanted = proposal.consent();
    partlySafe = proposal.newReplicas().isEmpty() && proposal.lossy() < rows.size();
    stake = text.stake();
    offsetsFirst = offsetsFirst();
  }

  /** Shows the proposal, and again once its consumer groups and transactions are known. */
  void show(Proposal latest) {
    proposal = latest;
    text = new ProposalText(latest);
    warnings = new ArrayList<>(text.rejected());
    warnings.addAll(text.warnings());
    if (latest.clients().isEmpty() && latest.lossy() > 0) {
      warnings.add(RunText.CHECKING_CLIENTS);
    }
    remarks = text.remarks();
  }

  private String wanted() {
    return wanted.orElseThrow();
  }

  private boolean harmless() {
    return wanted.isEmpty();
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    if (harmless()) {
      bindings.add(Binding.of('y', "elect", "elect these leaders", this::elect));
    } else {
      bindings.add(
          Binding.of(
              Key.Kind.ENTER, text.verb(), "proceed after typing the confirmation", this::confirm));
      if (partlySafe) {
        bindings.add(
            Binding.of(
                Key.ctrl('d'),
                "only without loss",
                "skip elections that may lose data",
                this::safe));
      }
    }
    if (!offsetsFirst.isEmpty()) {
      bindings.add(
          Binding.of(
              Key.ctrl('o'),
              "offsets first",
              "elect the partitions of __consumer_offsets alone",
              () -> session.reviewInstead(this, offsetsFirst)));
    }
    if (proposal.newReplicas().isEmpty()) {
      bindings.add(
          Binding.of(
              Key.ctrl('e'),
              "save plan",
              "write this to a plan file",
              () -> session.files().export(plan)));
    }
    bindings.add(Binding.move(Key.Kind.DOWN, () -> first++));
    bindings.add(Binding.move(Key.Kind.UP, () -> first--));
    bindings.add(Binding.move(Key.Kind.PAGE_DOWN, () -> first += page));
    bindings.add(Binding.move(Key.Kind.PAGE_UP, () -> first -= page));
    bindings.add(Binding.of(Key.Kind.ESCAPE, "cancel", "change nothing", () -> app.close(this)));
    return bindings;
  }

  /** Offsets of consumer groups can only be asked about once their own partitions have leaders. */
  private List<TopicPartition> offsetsFirst() {
    List<TopicPartition> offsets =
        session.incident().decisions().stream()
            .filter(one -> one.id().topic().equals("__consumer_offsets"))
            .filter(one -> session.incident().leader(one).isPresent())
            .map(Decision::id)
            .toList();
    boolean alone =
        plan.elections().stream().allMatch(one -> one.id().topic().equals("__consumer_offsets"));
    return alone ? List.of() : offsets;
  }

  private void safe() {
    List<TopicPartition> safe =
        plan.elections().stream()
            .filter(one -> one.loss().none())
            .map(PlannedElection::id)
            .toList();
    session.reviewInstead(this, safe);
  }

  private void confirm() {
    if (answer.text().strip().equals(wanted())) {
      elect();
    } else {
      app.say(text.reminder(wanted()));
    }
  }

  private void elect() {
    app.close(this);
    consent.accept(proposal);
  }

  @Override
  boolean type(Key key) {
    return !harmless() && answer.type(key);
  }

  @Override
  boolean full() {
    return true;
  }

  @Override
  boolean guarded() {
    return true;
  }

  @Override
  void draw(Canvas canvas) {
    String title = text.action() + " on " + session.clusterName();
    String age =
        Words.duration(Duration.between(proposal.snapshot().takenAt(), app.clock().instant()));
    Canvas inside = Frame.draw(canvas, Role.BORDER_ACTIVE, title, "read %s ago".formatted(age));
    int y = 0;
    for (String sentence : sentences) {
      String mark = harmless() ? "✔ " : y == 0 ? "▲ " : "  ";
      for (String line : Text.wrap(sentence, inside.width() - 2)) {
        inside.put(0, y, mark, harmless() ? Role.DONE : Role.LOSS);
        inside.put(2, y++, line, harmless() ? Role.DONE : Role.LOSS);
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
    drawQuestion(inside, question);
  }

  private void drawQuestion(Canvas inside, int y) {
    if (harmless()) {
      inside.put(0, y, "Press y to elect.", Role.STRONG);
      return;
    }
    int x = inside.put(0, y, stake + " Type  ", Role.TEXT);
    x = inside.put(x, y, wanted(), Role.STRONG);
    x = inside.put(x, y, "  here: ", Role.TEXT);
    answer.draw(inside, x, y);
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
