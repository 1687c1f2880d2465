package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.StoppedCluster;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.records.DifferencesText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The start order and its risks while no broker answers. */
public final class OutageText {
  private static final String UNCLEAN =
      "Where unclean.leader.election.enable is true, Kafka elects whichever starts first. Start none on an empty disk.";
  private static final int BROKERS_NAMED = 8;

  private final Advice all;
  private final StoppedCluster stopped;
  private final Map<Integer, StartAdvice> advice;
  private final List<Integer> toStart;
  private final List<Integer> running;

  public OutageText(Advice all) {
    this.all = all;
    stopped = all.stopped();
    advice = all.nodes();
    toStart =
        new ArrayList<>(
            all.nodesTo(
                Action.START_UNCOMPARED, Action.FIX, Action.SETTLE_VERDICT, Action.CHECK_PROCESS));
    toStart.addAll(all.nodesTo(Action.AWAIT_VERDICT, Action.READ_DISK));
    running =
        all.recovery().values().stream()
            .filter(BrokerRecovery::runs)
            .map(BrokerRecovery::broker)
            .sorted()
            .toList();
  }

  private boolean savesFirst() {
    return all.steps().stream().anyMatch(step -> step.action() == Action.SAVE_DIFFERENCES);
  }

  /** What has to be saved before any start, with its command; may be empty. */
  List<AdviceLine> saveFirst(String connection) {
    return savesFirst()
        ? DifferencesText.saveFirst(
            stopped.differences(), all.newSalvageDirectory(), connection, "go on below")
        : List.of();
  }

  /** The verdict on a stopped broker and how new its logs are, for its row. */
  public Optional<String> note(int broker) {
    StartAdvice node = advice.get(broker);
    if (node == null) {
      return Optional.empty();
    }
    if (running.contains(broker) && !node.warns()) {
      return Optional.of("it has not answered");
    }
    if (node.verdict().has(StartRisk.Kind.BEING_READ)) {
      return Optional.of("its disk is being read");
    }
    String verdict = VerdictText.withoutCluster(node);
    return Optional.of(ranked(broker) ? logs(broker) + "; " + verdict : verdict);
  }

  /** The starts that are left and what they can cost, in a few lines. */
  public List<String> summary() {
    List<String> lines = new ArrayList<>();
    if (!toStart.isEmpty()) {
      List<String> names = new ArrayList<>();
      for (int broker : toStart) {

        boolean unranked = !ranked(broker) && toStart.size() > 1;
        names.add(broker + afterRepair(broker) + (unranked ? " (not compared)" : ""));
      }
      lines.add(
          order((toStart.size() == 1 ? "broker " : "brokers ") + Words.few(names, BROKERS_NAMED)));
      lines.add("After a possible unclean election, copy the disks first: a start truncates.");
      lines.add(UNCLEAN);
    }
    return lines;
  }

  /** The hosts that could not be read, and the whole start order. */
  List<String> details() {
    List<String> lines = new ArrayList<>(stopped.problems());
    if (stopped.brokers().isEmpty() && all.recovery().isEmpty() && lines.isEmpty()) {
      lines.add("The options name no broker: write them as ID=VALUE, such as --broker-log 3=FILE.");
    }
    if (stopped.brokers().size() < 2) {
      return lines;
    }
    List<String> order = new ArrayList<>();
    for (int broker : toStart) {
      order.add(
          "broker %d (%s)".formatted(broker, ranked(broker) ? logs(broker) : "not compared")
              + afterRepair(broker));
    }
    if (!order.isEmpty()) {
      lines.add(order(String.join(", then ", order)));
      lines.add(
          "Once the first broker serves, check the others again: only then can they be shown to be safe to start.");
    }
    List<Integer> uncompared = toStart.stream().filter(broker -> !ranked(broker)).toList();
    if (!uncompared.isEmpty() && uncompared.size() < order.size()) {
      lines.add(DifferencesText.uncompared(uncompared));
    }
    if (!running.isEmpty() && toStart.stream().anyMatch(this::ranked)) {
      lines.add(
          "Only the disks of stopped brokers were compared: %s may have newer logs."
              .formatted(Words.brokers(running)));
    }
    lines.add(UNCLEAN);
    return lines;
  }

  private String afterRepair(int broker) {
    return advice.containsKey(broker) && advice.get(broker).faulty() ? " (after its repair)" : "";
  }

  private String order(String brokers) {
    String starts = brokers;
    if (toStart.size() > 1 && toStart.stream().noneMatch(this::ranked)) {
      starts =
          "the broker that stopped last, then the others. Their disks (--log-dirs) would show which has the newest logs";
    }
    String when = savesFirst() ? ", after saving" : "";
    if (!all.controllersRan()) {
      return "Start order%s: %s; then %s.".formatted(when, AdviceStepText.CONTROLLERS, starts);
    }
    return "Start order of the rest%s: %s.".formatted(when, starts);
  }

  private boolean ranked(int broker) {
    return stopped.behind().size() > 1 && stopped.behind().containsKey(broker);
  }

  private String logs(int broker) {
    int behind = stopped.behind().getOrDefault(broker, 0);
    if (behind > 0) {
      return "behind in " + Words.count(behind, "partition");
    }
    boolean allCompared = stopped.brokers().stream().allMatch(other -> ranked(other.id()));
    return allCompared ? "no log is behind" : "no disk that was read is newer";
  }
}
