package dev.kafkarecovery.text.nodes;

import static dev.kafkarecovery.text.AdviceLine.command;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.PodOwner;
import dev.kafkarecovery.cluster.StartFault;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.host.kubernetes.Pods;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.shell.PodCommands;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What Kubernetes knows of a node, and the commands that hold and start it. */
public final class PodText {
  private static final String WHAT_A_HOLD_IS =
      "A hold makes its image name invalid, so Kafka stays down and the volume stays attached. This tool then shows the commands that undo it.";

  public static final String HOLD_AND_READ =
      "hold their pods as their start verdicts say, and add readers (f and R in the console)";
  public static final String IF_REFUSED =
      "If Kubernetes refuses the image name, nothing is held: save the records at once.";

  public static final String WHAT_ENDS_A_HOLD =
      "Release a pod once its verdict is safe, or take its node out of the cluster's resource or chart. Do not just delete it: its replacement starts Kafka.";

  private PodText() {}

  private static String danger(NodePod pod) {
    return pod.runs() ? "it is starting" : "Kubernetes starts it";
  }

  /** A pod's number is often not its node's ID. */
  public static String named(List<NodePod> pods) {
    String brokers = Words.brokers(pods.stream().map(NodePod::node).toList());
    return pods.size() == 1 ? "%s (pod %s)".formatted(brokers, pods.get(0).name()) : brokers;
  }

  /** Its state and its restarts, in one sentence. */
  public static String summary(NodePod pod) {
    NodePod.History history = pod.history();
    List<String> clauses = new ArrayList<>();
    clauses.add(
        switch (pod.state()) {
          case READY -> "runs, and seems ready";
          case RUNNING ->
              pod.crashLoops()
                  ? "runs again after repeated failures"
                  : "runs, and is not known to serve";
          case RESTARTING ->
              "restarts by itself "
                  + history
                      .restartIn()
                      .filter(left -> left.toSeconds() > 3)
                      .map(left -> "in about " + Words.duration(left))
                      .orElse("at any moment");
          case HELD ->
              pod.holdInForce()
                  ? "is held, and stays down unless it is deleted or evicted"
                  : "is held, but may be replaced by one that starts: "
                      + whyNotInForce(List.of(pod));
          case WAITING -> "starts by itself as soon as it can";
        });
    if (history.restarts() > 0) {
      clauses.add("it has restarted " + Words.times(history.restarts()));
    }
    history
        .lastExit()
        .ifPresent(status ->
            clauses.add(
                "its last run ended with status %d (%s)".formatted(status, history.lastReason())));
    return "Its pod %s %s.".formatted(pod.name(), String.join("; ", clauses));
  }

  /** What may end the holds of these pods, as clauses. */
  public static String whyNotInForce(List<NodePod> pods) {
    Set<String> reasons = new LinkedHashSet<>();
    for (NodePod pod : pods) {
      if (pod.hold() == NodePod.Hold.ENDING) {
        reasons.add(pod.name() + " is being deleted");
      }
      pod.mayBeReplacedBy().forEach(owner -> reasons.add(threat(owner)));
    }
    return String.join(", and ", reasons);
  }

  private static String threat(PodOwner owner) {
    boolean rollout = owner.kind() == PodOwner.Kind.STATEFUL_SET;
    if (owner.state() == PodOwner.State.UNKNOWN) {
      return "it is unknown whether %s, since kubectl get %s gave no current answer"
          .formatted(rollout ? "a rollout is pending" : "the operator is paused", owner.resource());
    }
    if (owner.state() == PodOwner.State.PAUSING) {
      return "the operator has not confirmed its pause, and may still be rolling pods. Restarting the operator ends that roll";
    }
    return rollout ? "a rollout of its StatefulSet is pending" : "the operator is not paused";
  }

  /** Empty if no command helps. */
  public static List<AdviceLine> restoreHolds(List<NodePod> pods) {
    List<AdviceLine> lines = new ArrayList<>();
    for (NodePod pod : pods) {
      for (PodOwner owner : pod.owners()) {
        if (owner.state() == PodOwner.State.ACTIVE) {
          lines.add(command(new PodCommands(pod).kubectl(owner.pause())));
        }
      }
    }
    return lines;
  }

  /** What follows a verdict. */
  public static List<AdviceLine> afterVerdict(Advice all, StartAdvice advice, NodePod pod) {
    BrokerStart start = all.start(advice.node());
    List<AdviceLine> lines = new ArrayList<>(List.of(AdviceLine.detail(summary(pod))));
    if (advice.remedy().isPresent()) {
      lines.add(
          AdviceLine.detail(
              "The script leaves it held: its image name is invalid, so Kubernetes cannot start it. Look again afterwards: this tool then verifies the disk, and gives the command that starts it."));
      return lines;
    }
    // A pod that is ready probably serves, and only this tool gets no answer.
    boolean mayStartUnseen =
        pod.state() != NodePod.State.HELD && pod.state() != NodePod.State.READY;
    if (all.nodesTo(Action.HOLD_POD).contains(pod.node())) {
      lines.add(
          AdviceLine.warning(
              "Hold broker %d now, before any other step: %s:".formatted(pod.node(), danger(pod))));
      lines.addAll(hold(pod));
      lines.add(AdviceLine.detail(WHAT_A_HOLD_IS));
    } else if (all.nodesTo(Action.RESTORE_HOLD).contains(pod.node())) {
      List<AdviceLine> commands = restoreHolds(List.of(pod));
      lines.add(
          AdviceLine.warning(
              (commands.isEmpty()
                      ? "Do not rely on the hold of broker %d: take the next steps at once."
                      : "Restore the hold of broker %d now:")
                  .formatted(pod.node())));
      lines.addAll(commands);
    } else if (advice.outcome().kind() == StartVerdict.Kind.UNKNOWN && mayStartUnseen) {
      lines.addAll(
          holdIf(
              all,
              pod,
              "If another replica was elected in its place, or will be before its disk is read"));
    }
    if (!pod.runs() && !pod.helper().refusal().isEmpty()) {
      lines.add(
          AdviceLine.detail("Its disk cannot be read now: %s.".formatted(pod.helper().refusal())));
    }
    if (pod.needsReader()) {
      lines.add(
          AdviceLine.detail(
              "To read its disk, add a reader: a container that mounts its volumes read-only (kafka-recovery brokers readers, or R in the console)."));
    } else if (advice.faulty() && pod.runs()) {
      lines.add(
          AdviceLine.detail("Its start cannot be shown to be safe while Kafka runs on its disk."));
    }
    if (start.faults().stream().anyMatch(fault -> fault.cause().equals(StartFault.FULL_VOLUME))) {
      for (String claim : new TreeSet<>(pod.claims().values())) {
        lines.add(
            AdviceLine.detail(
                "To enlarge its volume, raise the storage request here and in the cluster's resource or chart:"));
        lines.add(
            AdviceLine.commented(new PodCommands(pod).kubectl(List.of("edit", "pvc", claim))));
      }
    }
    if (pod.state() == NodePod.State.HELD
        && advice.outcome().kind().compareTo(StartVerdict.Kind.SAVE_FIRST) < 0) {
      boolean safe = advice.outcome().startable();
      lines.add(
          AdviceLine.detail(safe ? "To start it:" : "If you decide to start it all the same:"));
      for (AdviceLine line : start(pod)) {
        lines.add(
            safe || line.kind() != AdviceLine.Kind.COMMAND
                ? line
                : AdviceLine.commented(line.text()));
      }
    }
    return lines;
  }

  /** For a pod whose Kafka is starting, and of which no warning is known. */
  public static List<AdviceLine> whileStarting(Advice all, NodePod pod) {
    List<AdviceLine> lines =
        new ArrayList<>(
            List.of(AdviceLine.of("Broker %d: %s".formatted(pod.node(), summary(pod)))));
    if (pod.reader().isEmpty()) {
      lines.addAll(
          holdIf(
              all,
              pod,
              "This start was not shown to be safe. If its volume was replaced, or another replica was elected in its place"));
    }
    return lines;
  }

  private static List<AdviceLine> holdIf(Advice all, NodePod pod, String condition) {
    List<AdviceLine> lines = new ArrayList<>();
    String quorum = VoterText.beforeOptionalHold(all, pod.node());
    if (!quorum.isEmpty()) {
      lines.add(AdviceLine.detail(quorum));
    }
    lines.add(AdviceLine.detail(condition + ", hold it now (without the #):"));
    hold(pod).forEach(line -> lines.add(AdviceLine.commented(line.text())));
    lines.add(AdviceLine.detail(WHAT_A_HOLD_IS));
    return lines;
  }

  /** The commands of {@link #afterVerdict} that are to be run now; may be empty. */
  public static List<String> commands(Advice all, StartAdvice advice) {
    return all.start(advice.node())
        .pod()
        .map(pod -> AdviceLine.commands(afterVerdict(all, advice, pod)))
        .orElse(List.of());
  }

  public static List<AdviceLine> hold(NodePod pod) {
    return new PodCommands(pod).hold().stream().map(AdviceLine::command).toList();
  }

  /** Empty unless it is held. */
  public static List<AdviceLine> release(NodePod pod) {
    return pod.state() == NodePod.State.HELD
        ? List.of(command(new PodCommands(pod).release()))
        : List.of();
  }

  /** Releases a held pod, and resumes its owners after the last one. */
  public static List<AdviceLine> start(NodePod pod) {
    List<AdviceLine> lines = new ArrayList<>(release(pod));
    List<String> resume = new PodCommands(pod).resume();
    String owners = pausedOwners(List.of(pod));
    if (!resume.isEmpty() && pod.othersHeld()) {
      lines.add(
          AdviceLine.detail(
              "Leave %s paused: it may replace the other pods that are held.".formatted(owners)));
    } else if (!resume.isEmpty()) {
      lines.add(
          AdviceLine.detail(
              "Later, once it serves and no other broker has to stay down, resume %s (without the #):"
                  .formatted(owners)));
      resume.forEach(line -> lines.add(AdviceLine.commented(line)));
    }
    return lines;
  }

  /** Such as {@code the operator}. */
  public static String pausedOwners(List<NodePod> pods) {
    Set<String> names = new TreeSet<>();
    for (NodePod pod : pods) {
      for (PodOwner owner : pod.owners()) {
        if (!owner.resume().isEmpty()) {
          names.add(owner.kind() == PodOwner.Kind.STATEFUL_SET ? "the rollout" : "the operator");
        }
      }
    }
    return String.join(" and ", names);
  }

  /** Reminds of the pods that are held, and of owners that are still paused; may be empty. */
  public static List<String> left(Pods pods) {
    List<String> lines = new ArrayList<>(AdviceLine.plain(resume(NodePod.leftPaused(pods.all()))));
    stillHeld(pods.all()).ifPresent(lines::add);
    return lines;
  }

  /** Reminds of the held pods, also of a lost broker's, unless a next step is about that hold. */
  public static Optional<String> stillHeld(Advice advice) {
    Set<Integer> others = new TreeSet<>(advice.nodes().keySet());
    for (Step step : advice.upcoming()) {
      if (step.action().starts()
          || step.action() == Action.END_HOLD
          || step.action() == Action.RESTORE_HOLD) {
        step.nodes().forEach(others::remove);
      }
    }
    return stillHeld(others.stream().flatMap(node -> advice.pod(node).stream()).toList());
  }

  private static Optional<String> stillHeld(List<NodePod> pods) {
    List<NodePod> held = pods.stream().filter(pod -> pod.state() == NodePod.State.HELD).toList();
    if (held.isEmpty()) {
      return Optional.empty();
    }
    String threats = whyNotInForce(held);
    return Optional.of(
        "Still held: %s. %s; its start verdict has the commands."
            .formatted(
                named(held),
                threats.isEmpty()
                    ? "Kubernetes does not start a held pod"
                    : "A held pod may be replaced, because " + threats));
  }

  /** For the pods of {@link NodePod#leftPaused}. */
  public static List<AdviceLine> resume(List<NodePod> paused) {
    Set<AdviceLine> lines = new LinkedHashSet<>();
    for (NodePod pod : paused) {
      lines.add(
          AdviceLine.of(
              "Unless a broker has to stay down, resume %s:".formatted(pausedOwners(paused))));
      new PodCommands(pod).resume().forEach(line -> lines.add(command(line)));
    }
    return List.copyOf(lines);
  }
}
