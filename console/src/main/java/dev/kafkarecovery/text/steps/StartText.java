package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.Observed;
import dev.kafkarecovery.cluster.Remedy;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.node.disk.KafkaFiles;
import dev.kafkarecovery.node.log.ServerLogSources;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.nodes.VoterText;
import dev.kafkarecovery.text.shell.RemedyScript;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Why brokers do not start, what to do, and whether to start them.
 *
 * @param connection the options that reach this cluster, for printed commands
 */
public record StartText(Advice advice, String connection) {
  public static final String NO_CLUSTER =
      "No cluster was asked, so no partition is shown: add --bootstrap-server.";

  private static final int FAULTS_NAMED = 10;

  /** One broker's state. */
  public static String line(BrokerRecovery recovery) {
    return "broker %d: %s".formatted(recovery.broker(), state(recovery));
  }

  /** All that a log tells which does not name its node. */
  private static List<AdviceLine> ofUnnamed(BrokerRecovery recovery) {
    List<AdviceLine> lines =
        new ArrayList<>(
            List.of(AdviceLine.of("broker of unknown ID: " + stateWithoutCluster(recovery))));
    faults("It", recovery.start(), lines);
    recovery.start().notes().forEach(note -> lines.add(AdviceLine.detail(note)));
    lines.add(AdviceLine.of(""));
    lines.add(
        AdviceLine.of(
            "Whether it is safe to start was not checked: name it, as in --broker-log 3=FILE, and add its disk with --log-dirs."));
    return lines;
  }

  /** A log that merely stops does not show that its broker is down. */
  private static String stateWithoutCluster(BrokerRecovery recovery) {
    return recovery.unheard() ? unknown(recovery) : state(recovery);
  }

  private static String state(BrokerRecovery recovery) {
    if (recovery.willNotStart()) {
      return recovery.start().outlook() + ": " + recovery.start().why();
    }
    if (recovery.comingBack()) {
      return LogRecoveryText.state(recovery) + ", " + LogRecoveryText.timeLeft(recovery);
    }
    if (!recovery.timeLeft().isUnknown(Observed.Reason.NOT_REQUESTED)) {
      return LogRecoveryText.state(recovery)
          + (recovery.detail().isEmpty() ? "" : " (%s)".formatted(recovery.detail()));
    }
    return recovery.start().diskChecked()
        ? "down; its disk shows no fault that would stop Kafka"
        : unknown(recovery);
  }

  private static String unknown(BrokerRecovery recovery) {
    return "state unknown (%s)".formatted(recovery.detail());
  }

  /** All that is known when no broker serves. */
  public List<AdviceLine> withoutCluster() {
    List<AdviceLine> lines = new ArrayList<>();
    for (BrokerRecovery broker : advice.recovery().values()) {
      if (broker.broker() == ServerLogSources.UNNAMED) {
        lines.addAll(ofUnnamed(broker));
      } else {
        lines.add(
            AdviceLine.of("broker %d: %s".formatted(broker.broker(), stateWithoutCluster(broker))));
      }
    }
    OutageText outage = new OutageText(advice);
    lines.addAll(outage.saveFirst(connection));
    outage.details().forEach(sentence -> lines.add(AdviceLine.of(sentence)));
    lines.addAll(all());
    return lines;
  }

  private boolean starting(int broker) {
    BrokerRecovery known = advice.recovery().get(broker);
    return known != null && known.comingBack();
  }

  /** For each stopped broker: its faults, their remedy, its verdict and the notes. */
  public List<AdviceLine> all() {
    List<AdviceLine> lines = new ArrayList<>();
    List<Integer> unread = new ArrayList<>();
    for (StartAdvice node : advice.shownNodes().values()) {
      BrokerStart start = advice.start(node.node());
      boolean hasDisk = start.verdict().isPresent() || start.pending();
      boolean warns = node.warns() || advice.toStop().contains(node.node());
      boolean known =
          hasDisk
              || start.pod().isPresent()
              || node.verdict().has(StartRisk.Kind.SAVED_EARLIER)
              || node.verdict().has(StartRisk.Kind.ELECTION_SUSPECTED);
      Set<Integer> stopped = advice.stoppedFor(node);
      if (advice.quorumNeeds(stopped)) {
        lines.add(AdviceLine.of(""));
        lines.add(AdviceLine.warning(VoterText.beforeStop(advice, stopped)));
      }
      if (node.remedy().isPresent()) {
        lines.add(AdviceLine.of(""));
        lines.add(AdviceLine.of(VerdictText.beforeRemedy(node.node())));
      }
      // A warning stands above the faults, and a start below them.
      boolean faultsFirst = node.remedy().isPresent() || node.outcome().startable();
      if (faultsFirst) {
        faults("Broker " + node.node(), start, lines);
      }
      node.remedy().ifPresent(remedy -> remedy(remedy, lines));
      if (warns
          || node.faulty()
          || !start.faults().isEmpty()
          || (known && !starting(node.node()))) {
        lines.add(AdviceLine.of(""));
        lines.addAll(VerdictText.lines(node, advice.unsaved()));
        start.pod().ifPresent(pod -> lines.addAll(PodText.afterVerdict(advice, node, pod)));
        if (!faultsFirst) {
          faults("Broker " + node.node(), start, lines);
        }
      } else if (!starting(node.node())) {
        unread.add(node.node());
      } else {
        start.pod().ifPresent(pod -> lines.addAll(PodText.whileStarting(advice, pod)));
      }
      start
          .notes()
          .forEach(note -> lines.add(AdviceLine.of("Broker %d: %s".formatted(node.node(), note))));
    }
    if (!unread.isEmpty()) {
      lines.add(AdviceLine.of(""));
      lines.add(AdviceLine.of(VerdictText.notCompared(unread)));
    }
    return lines;
  }

  private static void faults(String subject, BrokerStart start, List<AdviceLine> lines) {
    Map<String, List<StartFault>> byCause = new LinkedHashMap<>();
    start
        .faults()
        .forEach(
            fault -> byCause.computeIfAbsent(fault.cause(), any -> new ArrayList<>()).add(fault));
    for (List<StartFault> all : byCause.values()) {
      List<StartFault> faults = all.subList(0, Math.min(FAULTS_NAMED, all.size()));
      lines.add(AdviceLine.of(""));
      Set<String> details = new LinkedHashSet<>();
      for (StartFault fault : faults) {
        lines.add(
            AdviceLine.warning("%s %s: %s.".formatted(subject, fault.outlook(), fault.clause())));
        if (!fault.finding().isEmpty()) {
          lines.add(AdviceLine.detail(fault.finding()));
        }
        if (details.isEmpty() && !fault.logLine().isEmpty()) {
          details.add("Its log: " + fault.logLine());
        }
      }
      if (all.size() > faults.size()) {
        lines.add(
            AdviceLine.detail(
                "The same is true of %s more."
                    .formatted(Words.number(all.size() - (long) faults.size()))));
      }
      faults.forEach(fault -> details.addAll(fault.advice()));
      details.add(faults.get(0).warning());
      details.remove("");
      details.forEach(sentence -> lines.add(AdviceLine.detail(sentence)));
    }
  }

  private static void remedy(Remedy remedy, List<AdviceLine> lines) {
    lines.add(AdviceLine.of(""));
    if (remedy.after().has(StartRisk.Kind.NO_CLUSTER)) {
      lines.add(
          AdviceLine.detail("Stop its automatic restarts first: see below whether to start it."));
    }
    remedy.costs().forEach(cost -> lines.add(AdviceLine.detail("Cost: " + cost)));
    script(remedy, lines);
  }

  /** Where to run a remedy, its script, and its undo. */
  static void script(Remedy remedy, List<AdviceLine> lines) {
    boolean staysInside =
        remedy.operations().stream()
            .anyMatch(operation ->
                operation instanceof FileOperation.Move move
                    && move.to().toString().contains(KafkaFiles.SET_ASIDE));
    if (staysInside) {
      lines.add(
          AdviceLine.detail(
              "What is set aside stays on the volume. Its folder is named like a metadata log, so that Kafka leaves it alone."));
    }
    lines.add(AdviceLine.detail(place(remedy) + ":"));
    RemedyScript.lines(remedy).forEach(command -> lines.add(AdviceLine.command(command)));

    lines.add(AdviceLine.detail("To undo, before it has started again:"));
    RemedyScript.undo(remedy).forEach(command -> lines.add(AdviceLine.commented(command)));
  }

  /** Such as {@code On kafka-3.example.net, as user kafka}. */
  public static String place(Remedy remedy) {
    if (remedy.pod().isPresent()) {
      NodePod pod = remedy.pod().get();
      return "On this machine. It %skeeps the pod %s down, and repairs its volume from a container beside it"
          .formatted(
              pod.owners().stream().anyMatch(owner -> !owner.pause().isEmpty())
                  ? "pauses what could replace pods, "
                  : "",
              pod.name());
    }
    if (remedy.container().isPresent()) {
      return "Stop its container, and do not remove it. Then paste this into "
          + remedy
              .container()
              .get()
              .shell()
              .map(shell -> "the shell that \"%s\" opens".formatted(shell))
              .orElse("a root shell in a container that can write to the same volumes");
    }
    Remedy.User user = remedy.user();
    return "On %s, as user %s"
        .formatted(
            remedy.host().isEmpty() ? "its host" : remedy.host(),
            user.name().isEmpty() ? String.valueOf(user.id()) : user.name());
  }
}
