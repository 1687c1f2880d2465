package dev.kafkarecovery.screen;

import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.PartitionState;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.terminal.Canvas;
import dev.kafkarecovery.terminal.Role;
import dev.kafkarecovery.terminal.Text;
import dev.kafkarecovery.text.DecisionText;
import dev.kafkarecovery.text.ReplicaText;
import dev.kafkarecovery.text.ResultText;
import dev.kafkarecovery.text.Words;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** A partition: what each replica's log holds, and what becomes of it if the chosen one leads. */
final class PartitionPane {
  private static final int[] WIDTHS = {18, 18, 13, 7, 13};
  private static final int[] NARROW = {12, 16, 11, 7, 12};

  private final Incident incident;
  private final Instant now;

  PartitionPane(Incident incident, Instant now) {
    this.incident = incident;
    this.now = now;
  }

  /** {@code leader epoch 41 · ISR {} · ELR {102}}. */
  static String metadata(PartitionState partition) {
    return "leader epoch %d · ISR %s%s"
        .formatted(
            partition.leaderEpoch(),
            Words.set(partition.isr()),
            partition.elr().asOptional().map(elr -> " · ELR " + Words.set(elr)).orElse(""));
  }

  /** Draws a line for each replica and, where there is room, what it means. */
  void draw(Canvas canvas, Decision decision) {
    PartitionState partition = decision.partition();
    OptionalInt leader = incident.leader(decision);
    String ifLeads = leader.isPresent() ? "IF %d LEADS".formatted(leader.getAsInt()) : "";
    row(
        canvas,
        0,
        List.of("  REPLICA", "STATE", "LOG END", "EPOCH", "LAST RECORD", ifLeads),
        Role.COLUMN_HEAD,
        Role.COLUMN_HEAD);
    int y = 1;
    for (Replica replica : partition.replicas()) {
      if (y < canvas.height()) {
        draw(canvas, y++, decision, replica);
      }
    }
    TopicPartition id = decision.id();
    Optional<LedAgain> led = incident.ledAgain(id);
    if (led.isPresent()) {
      draw(
          canvas,
          y,
          DecisionText.capital(led.get().how()) + ".",
          led.get().alarm() ? Role.LOSS : Role.DONE);
      return;
    }
    Optional<String> failure = incident.failure(id).map(ResultText::clause);
    if (failure.isPresent()) {
      y = draw(canvas, y, "Last election: %s.".formatted(failure.get()), Role.LOSS);
    }
    Optional<String> choice = incident.choice(decision);
    if (choice.isPresent()) {
      y = draw(canvas, y, choice.get(), Role.OVERRIDE);
    }
    if (!incident.note(id).isEmpty()) {
      y = draw(canvas, y, "Note: " + incident.note(id), Role.TEXT);
    }
    for (String sentence : DecisionText.sentences(decision, incident.recovery())) {
      y = draw(canvas, y, sentence, Role.DIM);
    }
    for (Replica replica : partition.replicas()) {
      if (replica.storage().isPresent()) {
        y =
            draw(
                canvas,
                y,
                "Broker %d: %s in %s"
                    .formatted(
                        replica.broker(), ReplicaText.size(replica), ReplicaText.logDir(replica)),
                Role.DIM);
      }
    }
  }

  /** Gives the row after the sentence. */
  private static int draw(Canvas canvas, int first, String sentence, Role role) {
    int y = first;
    for (String line : Text.wrap(sentence, canvas.width())) {
      canvas.put(0, y++, line, role);
    }
    return y;
  }

  private void draw(Canvas canvas, int y, Decision decision, Replica replica) {
    OptionalInt leader = incident.leader(decision);
    boolean leads = leader.equals(OptionalInt.of(replica.broker()));
    Optional<BrokerRecovery> recovery =
        Optional.ofNullable(incident.recovery().get(replica.broker()));
    boolean coming = recovery.filter(BrokerRecovery::comingBack).isPresent();
    String rack =
        incident
            .snapshot()
            .flatMap(snapshot -> snapshot.broker(replica.broker()))
            .map(broker -> " " + broker.rack())
            .orElse("");
    row(
        canvas,
        y,
        List.of(
            (leads ? "● " : "  ") + replica.broker() + rack,
            ReplicaText.state(replica, recovery),
            ReplicaText.endOffset(replica),
            ReplicaText.epoch(replica),
            ReplicaText.lastRecord(replica, now),
            leader.isPresent()
                ? ReplicaText.ifLeads(
                    decision.partition(), leader.getAsInt(), incident.loss(decision), replica)
                : ""),
        leads ? Role.STRONG : Role.TEXT,
        replica.online() ? Role.DONE : coming ? Role.WAITING : Role.OFFLINE);
  }

  private static void row(Canvas canvas, int y, List<String> cells, Role role, Role state) {
    int x = 0;
    int[] widths = canvas.width() < 86 ? NARROW : WIDTHS;
    for (int i = 0; i < cells.size(); i++) {
      boolean number = i == 2 || i == 3;
      int width = i < widths.length ? widths[i] : Math.max(0, canvas.width() - x);
      String cell = cells.get(i);
      canvas.put(
          x,
          y,
          number ? Text.right(cell, width - 2) : Text.left(cell, Math.max(0, width - 1)),
          i == 1 ? state : role);
      x += width;
    }
  }
}
