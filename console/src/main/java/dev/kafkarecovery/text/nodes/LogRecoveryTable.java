package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Every broker with its log recovery, those whose return helps most first. */
public final class LogRecoveryTable {
  /** A broker, and how many partitions get a leader when it alone returns. */
  public record Row(Broker broker, int bringsBack, Optional<BrokerRecovery> recovery) {}

  private final List<Row> rows;

  public LogRecoveryTable(
      List<Broker> brokers, List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    Map<Integer, Integer> counts = new HashMap<>();
    decisions.forEach(
        decision -> decision.bringsBack().ifPresent(id -> counts.merge(id, 1, Integer::sum)));
    List<Row> all = new ArrayList<>();
    for (Broker broker : brokers) {
      int id = broker.id();
      all.add(new Row(broker, counts.getOrDefault(id, 0), Optional.ofNullable(recovery.get(id))));
    }
    all.sort(
        Comparator.comparing((Row row) -> row.broker().serving())
            .thenComparingInt(row -> -row.bringsBack()));
    rows = List.copyOf(all);
  }

  public List<Row> rows() {
    return rows;
  }

  public TextTable table() {
    TextTable table =
        new TextTable()
            .column("BROKER", Align.LEFT)
            .column("STATE", Align.LEFT)
            .column("LOGS LEFT", Align.RIGHT)
            .column("TIME LEFT", Align.RIGHT)
            .column("RESTARTS", Align.RIGHT)
            .column("BRINGS BACK", Align.RIGHT)
            .column("NOTE", Align.LEFT);
    for (Row row : rows) {
      String absent = row.broker().serving() ? "-" : Words.UNKNOWN;
      Optional<BrokerRecovery> known =
          row.recovery().filter(node -> node.state() != BrokerRecovery.State.UNKNOWN);
      table.row(
          String.valueOf(row.broker().id()),
          LogRecoveryText.state(row.broker(), row.recovery()),
          known
              .filter(node -> node.logsLeft().isPresent())
              .map(node -> Words.number(node.logsLeft().getAsInt()))
              .orElse(absent),
          known.flatMap(node -> node.timeLeft().asOptional()).map(Words::about).orElse(absent),
          known.map(node -> Words.number(node.restarts())).orElse(absent),
          row.broker().live() ? "-" : Words.number(row.bringsBack()),
          row.recovery()
              .map(BrokerRecovery::detail)
              .or(() -> row.broker().unreachable().map(Broker.Unreachable::detail))
              .orElse(
                  row.broker().needsProgressSource(row.recovery())
                      ? "progress needs --broker-log, --jmx, --metrics-url or --addon"
                      : ""));
    }
    return table;
  }
}
