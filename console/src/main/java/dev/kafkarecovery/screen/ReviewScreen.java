package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.Dependents;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.GroupBeyondEnd;
import dev.kafkarecovery.plan.PlannedElection;
import dev.kafkarecovery.plan.RecoveryPlan;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Key;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.LostBrokerText;
import dev.kafkarecovery.text.PlanSummary;
import dev.kafkarecovery.text.WarningText;
import dev.kafkarecovery.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * What electing these leaders costs, and one question. Where nothing is lost {@code y} elects; else
 * the number of partitions that may lose records has to be typed.
 */
final class ReviewScreen extends Screen {
  private static final DataLoss UNKNOWN =
      new DataLoss(OptionalLong.empty(), 0, 0, 0, List.of(), List.of());

  private static final int MIN_ROWS = 3;

  private final App app;
  private final Session session;
  private final RecoveryPlan plan;
  private final PlanSummary summary;

  /** The elections, what costs most first. */
  private final List<PlannedElection> rows;

  private final LineInput answer = new LineInput("");
  private final List<String> sentences;
  private final List<String> warnings;
  private final List<TopicPartition> offsetsFirst;

  /** Consumer groups and transactions that are concerned; empty until they are known. */
  private List<String> dependents = List.of();

  /** When that was read which the review is about. */
  private final Instant read;

  private int first;

  ReviewScreen(App app, Session session, RecoveryPlan plan) {
    this.app = app;
    this.session = session;
    this.plan = plan;
    rows =
        plan.elections().stream()
            .sorted(
                Comparator.comparing((PlannedElection one) -> loss(one).none())
                    .thenComparing(one -> -loss(one).lost().orElse(Long.MAX_VALUE))
                    .thenComparing(one -> -loss(one).abandoned()))
            .toList();
    summary = new PlanSummary(plan.elections());
    read = session.incident().snapshot().orElseThrow().takenAt();
    List<PartitionState> lossy =
        plan.elections().stream()
            .filter(one -> !loss(one).none())
            .flatMap(one -> session.incident().decision(one.id()).stream())
            .map(Decision::partition)
            .toList();
    sentences = new ArrayList<>(summary.sentences(session.incident().decisions()));
    sentences.addAll(
        1,
        LostBrokerText.warnings(plan.declaredLost(), session.incident().snapshot().orElseThrow()));

    warnings = WarningText.sentences(plan.elections(), session.incident().snapshot().orElseThrow());
    offsetsFirst = offsetsFirst();
    session.dependents(lossy, found -> dependents = List.of(groups(found), transactions(found)));
  }

  private static DataLoss loss(PlannedElection election) {
    return election.basis().map(PlannedElection.Basis::loss).orElse(UNKNOWN);
  }

  private String wanted() {
    return "elect " + summary.lossy();
  }

  private boolean harmless() {
    return summary.lossy() == 0;
  }

  @Override
  List<Binding> bindings() {
    List<Binding> bindings = new ArrayList<>();
    if (harmless()) {
      bindings.add(Binding.of('y', "elect", "elect these leaders", this::elect));
    } else {
      bindings.add(
          Binding.of(Key.Kind.ENTER, "elect", "elect, once the answer is typed", this::confirm));
      if (summary.lossy() < plan.elections().size()) {
        bindings.add(
            Binding.of(Key.ctrl('d'), "only without loss", "leave the others out", this::safe));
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
    bindings.add(
        Binding.of(
            Key.ctrl('e'), "save plan", "write this to a plan file", () -> session.export(plan)));
    bindings.add(Binding.move(Key.Kind.DOWN, () -> first++));
    bindings.add(Binding.move(Key.Kind.UP, () -> first--));
    bindings.add(Binding.move(Key.Kind.PAGE_DOWN, () -> first += 10));
    bindings.add(Binding.move(Key.Kind.PAGE_UP, () -> first -= 10));
    bindings.add(Binding.of(Key.Kind.ESCAPE, "cancel", "elect nothing", () -> app.close(this)));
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
        plan.elections().stream().filter(one -> loss(one).none()).map(PlannedElection::id).toList();
    session.reviewInstead(this, safe);
  }

  private void confirm() {
    if (answer.text().strip().equals(wanted())) {
      elect();
    } else {
      app.say("Type  %s  to elect, or esc to cancel.".formatted(wanted()));
    }
  }

  private void elect() {
    app.close(this);
    session.elect(plan);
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
    String title =
        "Elect %s on %s"
            .formatted(Words.count(plan.elections().size(), "leader"), session.clusterName());
    String age = Words.duration(Duration.between(read, app.clock().instant()));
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
    below().forEach(sentence -> notes.addAll(Text.wrap(sentence, inside.width())));
    int height = Math.max(Math.min(MIN_ROWS, rows.size()), inside.height() - y - notes.size() - 5);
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
    int x = inside.put(0, y, "To elect, type  ", Role.TEXT);
    x = inside.put(x, y, wanted(), Role.STRONG);
    x = inside.put(x, y, "  and press enter: ", Role.TEXT);
    answer.draw(inside, x, y);
  }

  private void drawTable(Canvas canvas) {
    int name = Math.max(26, canvas.width() / 3);
    int loss = name + 12;
    canvas.put(0, 0, "PARTITION", Role.COLUMN_HEAD);
    canvas.put(name, 0, "NEW LEADER", Role.COLUMN_HEAD);
    canvas.put(loss, 0, "DATA LOSS", Role.COLUMN_HEAD);
    int height = canvas.height() - 1;
    int top = Math.max(0, Math.min(first, rows.size() - height));
    for (int y = 0; y < height && top + y < rows.size(); y++) {
      PlannedElection election = rows.get(top + y);
      canvas.put(0, y + 1, Text.cutMiddle(election.id().toString(), name - 1), Role.TEXT);
      canvas.put(name, y + 1, "" + election.leader(), Role.TEXT);
      String words = PlanSummary.loss(election);
      canvas.put(
          loss,
          y + 1,
          Text.cut(words, canvas.width() - loss),
          loss(election).none() ? Role.DONE : Role.LOSS);
    }
    int more = rows.size() - top - height;
    if (more > 0) {
      canvas.putRight(
          canvas.width(), height, "%s more below".formatted(Words.number(more)), Role.DIM);
    }
  }

  /** Who else is concerned, and what is saved. */
  private List<String> below() {
    List<String> below = new ArrayList<>();
    if (!harmless() && dependents.isEmpty()) {
      below.add("Consumer groups ahead of the new leaders: asking the brokers ...");
    } else if (!harmless()) {
      dependents.stream().filter(sentence -> !sentence.isEmpty()).forEach(below::add);
    }
    summary.abandoned().ifPresent(below::add);
    session.salvage().flatMap(summary::saved).ifPresent(below::add);
    return below;
  }

  private String groups(Dependents found) {
    Map<String, Long> beyond = new TreeMap<>();
    forEach(
        (partition, leader) ->
            GroupBeyondEnd.of(partition, leader, found)
                .forEach(group -> beyond.merge(group.group(), group.records(), Long::sum)));
    String unknown = unknownGroups(found);
    return beyond.isEmpty()
        ? unknown.isEmpty()
            ? "Consumer groups ahead of the new leaders: none."
            : "Consumer groups ahead of the new leaders: unknown." + unknown
        : "Consumer groups ahead of the new leaders: %s.%s"
            .formatted(
                Words.few(
                    beyond.entrySet().stream()
                        .map(
                            group ->
                                "%s (%s)"
                                    .formatted(
                                        group.getKey(), Words.count(group.getValue(), "record")))
                        .toList()),
                unknown);
  }

  private String unknownGroups(Dependents found) {
    if (!offsetsFirst.isEmpty()) {
      return " Some offsets are in partitions of __consumer_offsets that are offline, too: elect"
          + " those first (^o).";
    }
    return found.complete() ? "" : " Some groups or transactions could not be read.";
  }

  private String transactions(Dependents found) {
    Map<TopicPartition, Integer> open = new HashMap<>();
    forEach(
        (partition, leader) -> {
          int count = found.openTransactions(partition.id(), leader);
          if (count > 0) {
            open.put(partition.id(), count);
          }
        });
    return open.isEmpty()
        ? ""
        : "Open transactions in the new leaders' logs of %s: read-committed consumers may stop there (kafka-transactions.sh find-hanging)."
            .formatted(Words.count(open.size(), "partition"));
  }

  private interface Visitor {
    void visit(PartitionState partition, int leader);
  }

  private void forEach(Visitor visitor) {
    for (PlannedElection election : plan.elections()) {
      session
          .incident()
          .decision(election.id())
          .ifPresent(decision -> visitor.visit(decision.partition(), election.leader()));
    }
  }
}
