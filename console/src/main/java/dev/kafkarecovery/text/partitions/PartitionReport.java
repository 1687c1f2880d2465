package dev.kafkarecovery.text.partitions;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.cluster.Replica;
import dev.kafkarecovery.cluster.Targets;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.Decision.Kind;
import dev.kafkarecovery.plan.OfflineCase;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.plan.StartBenefit;
import dev.kafkarecovery.text.TextTable;
import dev.kafkarecovery.text.TextTable.Align;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.BrokerRow;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Offline partitions for people at a prompt: first how bad it is and what to do, then details. */
public final class PartitionReport {
  private PartitionReport() {}

  /** {@code 42 of 47 partitions are offline on prod-eu-1, 2026-12-17 04:04:31Z}. */
  public static String heading(
      ClusterSnapshot snapshot, Targets targets, List<Decision> decisions) {
    long offline = decisions.stream().filter(decision -> decision.partition().offline()).count();
    int all = targets.listed().map(Set::size).orElse(snapshot.totalPartitions());
    if (snapshot.quorum().isPresent()) {
      long stranded =
          snapshot.brokers().stream()
              .flatMap(broker -> broker.unreachable().stream())
              .flatMap(why -> why.leads().stream())
              .filter(id -> targets.listed().map(ids -> ids.contains(id)).orElse(true))
              .count();
      return "%s on %s, %s: %s"
          .formatted(
              snapshot.quorum().get().confirmedLost(snapshot.brokers())
                  ? "KRaft quorum lost"
                  : "No controller",
              snapshot.clusterId(),
              Words.moment(snapshot.takenAt()),
              offline + stranded == 0
                  ? "the metadata may not show offline partitions"
                  : "no reachable leader for %s of %s"
                      .formatted(Words.number(offline + stranded), Words.count(all, "partition")));
    }
    return "%s of %s%s %s offline on %s, %s"
        .formatted(
            Words.number(offline),
            Words.count(all, "partition"),
            targets.listed().isPresent() ? " requested" : "",
            Words.are(all == 1 ? all : offline),
            snapshot.clusterId(),
            Words.moment(snapshot.takenAt()));
  }

  /** A line for each cause: how many partitions, what electing all of them costs, the next step. */
  public static TextTable causes(List<Decision> decisions) {
    TextTable table = causeColumns();
    byCause(decisions).forEach(group -> table.row(causeCells(group).toArray(String[]::new)));
    return table;
  }

  /** The causes with a step for each, for a saved snapshot, whose output ends with no steps. */
  public static TextTable summary(List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    TextTable table = causeColumns().column("NEXT STEP", Align.LEFT);
    for (List<Decision> group : byCause(decisions)) {
      Decision first = group.get(0);
      List<String> cells = new ArrayList<>(causeCells(group));
      cells.add(
          first.kind() == Kind.UNDECIDED
              ? "--details shows why"
              : OfflineCaseText.nextStep(OfflineCase.of(first), recovery));
      table.row(cells.toArray(String[]::new));
    }
    return table;
  }

  private static TextTable causeColumns() {
    return new TextTable()
        .column("PARTITIONS", Align.RIGHT)
        .column("CAUSE", Align.LEFT)
        .column("NEW LEADER", Align.LEFT)
        .column("DATA LOSS", Align.LEFT);
  }

  private static List<List<Decision>> byCause(List<Decision> decisions) {
    List<List<Decision>> groups =
        new ArrayList<>(
            decisions.stream().collect(Collectors.groupingBy(OfflineCase::of)).values());
    groups.sort(
        Comparator.comparing((List<Decision> group) -> OfflineCase.of(group.get(0)).step())
            .thenComparingInt(group -> -group.size())
            .thenComparing(group -> group.get(0).id()));
    return groups;
  }

  private static List<String> causeCells(List<Decision> group) {
    Set<Integer> leaders = new TreeSet<>();
    group.forEach(decision -> decision.leader().ifPresent(leaders::add));
    return List.of(
        Words.number(group.size()),
        OfflineCaseText.cause(OfflineCase.of(group.get(0))),
        leaders.isEmpty() ? "-" : Words.few(leaders.stream().map(String::valueOf).toList()),
        leaders.isEmpty()
            ? "-"
            : LossText.loss(DataLoss.sum(group.stream().map(Decision::loss).toList())));
  }

  /** Why each partition is decided so. */
  public static TextTable reasons(List<Decision> decisions, Map<Integer, BrokerRecovery> recovery) {
    TextTable table = new TextTable().column("PARTITION", Align.LEFT).column("WHY", Align.LEFT);
    for (Decision decision : decisions) {
      String reasons = String.join(" ", DecisionText.sentences(decision, recovery));
      table.row(decision.id().toString(), reasons);
    }
    return table;
  }

  /** A line for each replica. */
  public static TextTable replicas(
      List<Decision> decisions, Map<Integer, BrokerRecovery> recovery, Instant now) {
    TextTable table =
        new TextTable()
            .column("PARTITION", Align.LEFT)
            .column("REPLICA", Align.RIGHT)
            .column("STATE", Align.LEFT)
            .column("LOG END", Align.RIGHT)
            .column("EPOCH", Align.RIGHT)
            .column("LAST RECORD", Align.LEFT)
            .column("NEW LEADER", Align.RIGHT)
            .column("AFTER ELECTION", Align.LEFT)
            .column("SIZE", Align.RIGHT)
            .column("LOG DIR", Align.LEFT);
    for (Decision decision : decisions) {
      OptionalInt leader = decision.leader();
      for (Replica replica : decision.partition().replicas()) {
        List<String> cells =
            new ArrayList<>(List.of(decision.id().toString(), "" + replica.broker()));
        cells.addAll(ReplicaText.cells(replica, recovery, now));
        if (leader.isPresent()) {
          cells.add("" + leader.getAsInt());
          cells.add(
              ReplicaText.ifLeads(
                  decision.partition(), leader.getAsInt(), decision.loss(), replica, now));
        } else {
          cells.addAll(List.of("-", "-"));
        }
        cells.addAll(List.of(ReplicaText.size(replica), ReplicaText.logDir(replica)));
        table.row(cells.toArray(String[]::new));
      }
    }
    return table;
  }

  /** The brokers that do not serve, with what their return brings back. */
  public static List<String> brokers(
      ClusterSnapshot snapshot,
      List<Decision> decisions,
      Map<Integer, BrokerRecovery> recovery,
      Map<Integer, StartAdvice> advice) {
    List<String> lines = new ArrayList<>();
    Map<Integer, StartBenefit> benefits = StartBenefit.of(decisions);
    for (Broker broker : snapshot.brokers()) {
      if (broker.live()) {
        if (!broker.serving()) {
          lines.add(
              "broker %d: unreachable at %s, although the metadata lists it as live"
                  .formatted(broker.id(), broker.address()));
        }
        continue;
      }
      BrokerRecovery node = recovery.get(broker.id());
      BrokerRow row =
          new BrokerRow(
              broker,
              Optional.ofNullable(node),
              Optional.ofNullable(benefits.get(broker.id())),
              Optional.ofNullable(advice.get(broker.id())));
      lines.add(line(row));
      if (node != null && progressUnknown(node) && !node.detail().isEmpty()) {
        lines.add("  " + node.detail());
      }
    }
    return lines;
  }

  private static String line(BrokerRow row) {
    String state =
        row.progress()
            .map(node -> LogRecoveryText.state(node) + ", " + LogRecoveryText.timeLeft(node))
            .orElseGet(() -> row.state() + row.fault().map(why -> ": " + why).orElse(""));
    String benefit = row.benefit(row.progress().isPresent());
    return "broker %d: %s%s".formatted(row.id(), state, benefit.isEmpty() ? "" : "; " + benefit);
  }

  private static boolean progressUnknown(BrokerRecovery node) {
    return node.timeLeft().isUnknown(Reason.UNREACHABLE)
        || (node.timeLeft().isUnknown(Reason.NOT_LIVE)
            && node.state() == BrokerRecovery.State.UNKNOWN
            && !node.willNotStart());
  }
}
