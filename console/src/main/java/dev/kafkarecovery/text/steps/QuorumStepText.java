package dev.kafkarecovery.text.steps;

import static dev.kafkarecovery.text.AdviceLine.command;
import static dev.kafkarecovery.text.AdviceLine.withDetail;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.QuorumPrecautions;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.quorum.MetadataCopy;
import dev.kafkarecovery.check.quorum.MetadataHistory;
import dev.kafkarecovery.check.quorum.QuorumAdvice;
import dev.kafkarecovery.check.quorum.QuorumChoices;
import dev.kafkarecovery.check.quorum.QuorumState;
import dev.kafkarecovery.check.quorum.QuorumStep;
import dev.kafkarecovery.check.quorum.QuorumStep.Kind;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.FileOperation;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.cluster.StartVerdict;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.node.disk.NodeConfig;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.ComputedList;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.nodes.QuorumText;
import dev.kafkarecovery.text.nodes.StartRiskText;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.records.DifferencesText;
import dev.kafkarecovery.text.shell.KafkaTools;
import dev.kafkarecovery.text.shell.QuorumCommands;
import dev.kafkarecovery.text.shell.RemedyScript;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;

/** The next step for a quorum, with its commands. */
public final class QuorumStepText {

  private final QuorumAdvice advice;
  private final Optional<Advice> general;
  private final List<Step> precautions;
  private final String connection;
  private final boolean inConsole;
  private final QuorumCommands printed;

  /**
   * @param general the advisor's view; empty if its sources were not read
   * @param connection the options that reach this cluster, for printed commands
   * @param inConsole whether keys take the place of options
   */
  public QuorumStepText(
      QuorumAdvice advice, Optional<Advice> general, String connection, boolean inConsole) {
    this.general = general;
    // After the last step, the advisor's next steps begin with its precautions.
    precautions =
        general
            .filter(any -> advice.plan().step().kind() != Kind.DONE)
            .map(known -> QuorumPrecautions.before(advice, known))
            .orElse(List.of());
    this.advice = advice;
    this.connection = connection;
    this.inConsole = inConsole;
    printed = new QuorumCommands(advice, connection);
  }

  /** The state, the step, and how to go on. */
  public List<AdviceLine> lines() {
    List<AdviceLine> lines = new ArrayList<>(new QuorumStateText(advice).lines());
    lines.add(AdviceLine.of(""));
    lines.addAll(precautions());
    lines.addAll(step());
    advice.remedy().ifPresent(remedy -> StartText.script(remedy, lines));
    QuorumStep.Kind kind = advice.plan().step().kind();
    boolean hasOwnEnd =
        EnumSet.of(Kind.DONE, Kind.REFUSE, Kind.READ, Kind.CHOOSE, Kind.DECLARE).contains(kind);
    if (!hasOwnEnd) {
      lines.add(AdviceLine.of(""));
      lines.add(verify("r"));
    }
    return lines;
  }

  /** What the operator runs for this step, without its undo. */
  public List<String> commands() {
    List<String> commands = new ArrayList<>(AdviceLine.commands(precautions()));
    commands.addAll(
        advice.remedy().map(RemedyScript::lines).orElseGet(() -> AdviceLine.commands(step())));
    return commands;
  }

  private List<AdviceLine> precautions() {
    List<AdviceLine> lines = new ArrayList<>();
    for (Step step : precautions) {
      lines.add(
          AdviceLine.warning(
              "First, " + new AdviceStepText(general.orElseThrow(), step).sentence()));
      if (step.action() == Action.ADD_READER) {
        lines.add(addReaders());
      }
      for (StepCommands.Instruction instruction :
          new StepCommands(general.orElseThrow(), step, connection).instructions()) {
        // A command with a lead runs another verb, and this guide says itself how to go on.
        if (instruction.command().isEmpty()) {
          lines.add(AdviceLine.detail(instruction.text()));
        } else if (instruction.text().isEmpty()) {
          lines.add(command(instruction.command().get()));
        }
      }
      lines.add(AdviceLine.of(""));
    }
    return lines;
  }

  private AdviceLine addReaders() {
    return action("Next", "esc, and then R", Verb.READERS.command(connection));
  }

  private List<AdviceLine> step() {
    QuorumStep step = advice.plan().step();
    String nodes = QuorumText.nodes(step.nodes());
    return switch (step.kind()) {
      case DONE -> done();
      case REFUSE ->
          !step.nodes().isEmpty()
              ? new StaleCopyText(advice, printed).lines()
              : List.of(
                  AdviceLine.warning("No step is given: %s.".formatted(step.reason())),
                  AdviceLine.detail("See docs/incident/lost-quorum.md."));
      case READ -> read(step);
      case CHOOSE -> choose();
      case STOP -> stop(step);
      case DECLARE -> declare(step);
      case SAVE ->
          state().hasWholeLogsToSave(step.node())
              ? saveWholeLogs(step.node())
              : saveDifferences(step);
      case CORRECT_VOTERS ->
          withDetail(
              "Correct controller.quorum.voters on %s: the quorum that wrote its log has the voters %s."
                  .formatted(nodes, Words.ids(state().voters().keySet())),
              "A static quorum cannot be changed by editing that setting. "
                  + generated(step.node()));
      case PREPARE -> prepare(step.node());
      case COPY -> printed.copy(step.node());
      case FORMAT ->
          withDetail(
              "Give %s its identity as a voter. Its metadata log was verified.".formatted(nodes),
              "It writes quorum-state and meta.properties, in place of kafka-storage.sh format. Do not start it yet.");
      case REMOVE_BROKER_ROLE ->
          withDetail(
              "Make %s a controller only, for now.".formatted(nodes), whyNoBroker(step.node()));
      case START -> start(step.nodes());
      case HOLD -> hold(step.node());
      case WAIT -> List.of(AdviceLine.of("Wait: %s.".formatted(step.reason())));
      case REPLACE_VOTER, ADD_VOTER -> printed.addVoter(step);
      case ELECT -> printed.elect(step);
      case RESTORE_BROKER_ROLE -> restoreRole(step.node());
    };
  }

  private List<AdviceLine> saveWholeLogs(int node) {
    Set<String> topics = new TreeSet<>(state().unknownTopics(node).values());
    return List.of(
        AdviceLine.of(
            "Save the logs of %s on node %d first: the metadata lacks them, so they are set aside."
                .formatted(Words.few(topics, 20), node)),
        command(
            Verb.SAVE.command(
                "%s --whole-logs=%s %s"
                    .formatted(
                        Words.path(advice.wholeLogs()),
                        Words.shell(String.join(",", topics)),
                        printed.withAllDirectories(List.of(node))))));
  }

  private List<AdviceLine> saveDifferences(QuorumStep step) {
    String nodes = QuorumText.nodes(step.nodes());
    String start =
        advice.evidence().running().contains(step.node())
            ? "restart %s from its configuration's copy that ends in .with-broker-role"
                .formatted(nodes)
            : "start " + nodes;
    return DifferencesText.saveFirst(
        advice.evidence().differences(),
        general.flatMap(Advice::newSalvageDirectory),
        printed.withAllDirectories(advice.evidence().brokersRead()),
        start);
  }

  private QuorumState state() {
    return advice.plan().state().orElseThrow();
  }

  private List<AdviceLine> stop(QuorumStep step) {
    List<AdviceLine> lines =
        new ArrayList<>(
            withDetail(
                "Stop %s: %s.".formatted(QuorumText.nodes(step.nodes()), step.reason()),
                "Make sure that nothing starts Kafka there again, such as systemd or a Kubernetes operator."));
    step.nodes()
        .forEach(node -> advice.pod(node).ifPresent(pod -> lines.addAll(PodText.hold(pod))));
    return lines;
  }

  /** Empty unless Kubernetes would start one of these nodes, which do not run now. */
  private List<AdviceLine> holdStopped(Collection<Integer> nodes) {
    Set<AdviceLine> lines = new LinkedHashSet<>();
    for (int node : new TreeSet<>(nodes)) {
      Optional<NodePod> pod = advice.pod(node).filter(nodePod -> !nodePod.holdInForce());
      boolean heldFirst =
          precautions.stream()
              .anyMatch(step -> step.action() != Action.ADD_READER && step.nodes().contains(node));
      if (pod.isPresent() && !heldFirst && !advice.evidence().running().contains(node)) {
        lines.add(AdviceLine.detail(PodText.summary(pod.get()) + " To hold it:"));
        lines.addAll(PodText.hold(pod.get()));
      }
    }
    return List.copyOf(lines);
  }

  private List<AdviceLine> done() {
    List<Controllers.Member> missing = advice.evidence().controllers().orElseThrow().missing();
    String rest =
        missing.isEmpty()
            ? "Nothing is left to do for the quorum."
            : "Nothing more can be done until %s has a machine again. Run this again then."
                .formatted(QuorumText.nodes(missing.stream().map(Controllers.Member::id).toList()));
    if (inConsole || general.isEmpty()) {
      return List.of(
          AdviceLine.of(rest + " Partitions and groups were not checked."),
          action("Next", "esc", Verb.CHECK.command(connection)));
    }
    List<AdviceLine> lines = new ArrayList<>(List.of(AdviceLine.of(rest)));
    List<String> next = new NextStepsText(general.get(), connection, KafkaTools.NONE).lines();
    next.forEach(line -> lines.add(AdviceLine.of(line)));
    if (next.isEmpty()) {
      lines.add(AdviceLine.of("A check finds no other step."));
    }
    return List.copyOf(lines);
  }

  private List<AdviceLine> read(QuorumStep step) {
    if (advice.needReaders()) {
      return List.of(
          AdviceLine.of(
              "Add readers to the pods whose Kafka does not run: %s.".formatted(step.reason())),
          addReaders(),
          verify("Q"));
    }
    List<AdviceLine> lines =
        new ArrayList<>(
            withDetail(
                "This has to read %s: %s."
                    .formatted(
                        step.nodes().isEmpty() ? "the nodes" : QuorumText.nodes(step.nodes()),
                        step.reason()),
                "Name the nodes' server.properties with %s. Reach other hosts with %s."
                    .formatted(
                        invocation("n", "--node-config (ID=FILE, or one path with {id} for all)"),
                        invocation(
                            "p on the main screen",
                            "--broker-shell 'ssh {host}', or give a fresh copy of a metadata.log.dir in --log-dirs"))));
    boolean mayBeLost =
        !step.nodes().isEmpty()
            && Collections.disjoint(step.nodes(), advice.evidence().running())
            && !advice.choices().lost().containsAll(step.nodes());
    if (mayBeLost && advice.plan().state().isPresent()) {
      lines.add(
          AdviceLine.detail(
              "Only if a machine is gone for good, declare it lost with %s. To rebuild a voter, set up a new machine with its address and configuration, and do not start Kafka there."
                  .formatted(invocation("b", "--lost-nodes"))));
    }
    return List.copyOf(lines);
  }

  private List<AdviceLine> choose() {
    List<AdviceLine> lines =
        new ArrayList<>(
            withDetail(
                "Choose the metadata to keep: the nodes have that of different quorums. Start none of them meanwhile.",
                "That happens when controllers are formatted again or started from a backup, or controller.quorum.voters is changed. Topics that only the others have are saved first, and then lost."));
    lines.addAll(holdStopped(advice.pods().stream().map(NodePod::node).toList()));
    for (MetadataHistory history : advice.plan().histories()) {
      int node =
          history.active()
              ? advice.evidence().controllers().orElseThrow().leader()
              : history.newest().orElseThrow().node();
      Set<String> topics =
          history
              .newest()
              .map(MetadataCopy::topics)
              .orElseGet(() -> new TreeSet<>(advice.evidence().served().values()));
      String whose =
          history.active()
              ? "The running quorum, led by node %d,".formatted(node)
              : "The metadata of " + QuorumText.nodes(history.nodes());
      if (history.newest().isPresent()) {
        whose += " ends at offset " + Words.number(history.newest().get().endOffset()) + " and";
      }
      String names = topics.isEmpty() ? "" : ": " + Words.few(topics, 10);
      lines.add(
          AdviceLine.of(
              "%s has %s%s.".formatted(whose, Words.count(topics.size(), "topic"), names)));
      QuorumChoices chosen =
          new QuorumChoices(
              advice.choices().configs(), advice.choices().lost(), OptionalInt.of(node));
      lines.add(action("To keep it", "m and type " + node, printed.again(chosen)));
    }
    return lines;
  }

  private List<AdviceLine> declare(QuorumStep step) {
    List<AdviceLine> lines = new ArrayList<>();
    lines.add(
        AdviceLine.of(
            "Confirm that the metadata on %s is lost for good. The voters then get a copy from node %d."
                .formatted(QuorumText.nodes(step.nodes()), state().source().orElseThrow().node())));
    for (int node : step.nodes()) {
      if (state().canVote(node)) {
        lines.add(
            AdviceLine.detail(
                "Node %d has a log that is older than that one, as a backup would be. A running broker could halt under it."
                    .formatted(node)));
      }
      NodeConfig config = state().config(node).orElse(null);
      if (config != null) {
        lines.add(
            AdviceLine.detail(
                "Node %d: check that the right volume is mounted at %s, as %s names it."
                    .formatted(node, config.metadataDirectory(), config.file())));
      }
    }
    lines.add(
        AdviceLine.detail(
            "Make sure that no old machine with such an ID comes back, and pause whatever starts or formats Kafka by itself."));
    lines.addAll(holdStopped(step.nodes()));
    if (!state().active()) {
      lines.add(
          AdviceLine.detail(
              "Kafka has no procedure for this. Changes of topics, settings and ACLs that only those logs had are lost. Leave the other nodes running."));
      if (!state().unread().isEmpty()) {
        lines.add(
            AdviceLine.detail(
                "Not read, and possibly newer: %s.".formatted(QuorumText.nodes(state().unread()))));
      }
    }
    Set<Integer> lost = new TreeSet<>(advice.choices().lost());
    lost.addAll(step.nodes());
    QuorumChoices declared =
        new QuorumChoices(advice.choices().configs(), lost, advice.choices().keep());
    lines.add(action("If so", "b", printed.again(declared)));
    return lines;
  }

  private List<AdviceLine> prepare(int node) {
    List<AdviceLine> lines = new ArrayList<>();
    lines.add(
        AdviceLine.of(
            "Prepare node %d for a copy of the metadata log. Nothing is deleted. Do not start it yet."
                .formatted(node)));
    if (advice.remedy().orElseThrow().operations().stream()
        .anyMatch(FileOperation.Rewrite.class::isInstance)) {
      lines.add(AdviceLine.detail(whyNoBroker(node)));
    }
    if (!state().unknownTopics(node).isEmpty()) {
      lines.add(
          AdviceLine.detail(
              "Its logs of topics that the metadata lacks are saved, and are moved aside too."));
    }
    return lines;
  }

  private String whyNoBroker(int node) {
    return "Its broker role is removed until its logs can be compared with the cluster: with missing or old logs it could lead, and the other replicas would truncate to it. "
        + generated(node);
  }

  private String generated(int node) {
    return "If an image or an operator generates %s, make the same change in its source."
        .formatted(state().config(node).orElseThrow().file());
  }

  private List<AdviceLine> start(List<Integer> nodes) {
    // This start lets other pods register, and can let a stalled rollout go on.
    Set<Integer> stayDown = new TreeSet<>(advice.evidence().verdicts().keySet());
    stayDown.removeIf(other -> !verdict(other).harmful());
    Set<Integer> uncompared = state().active() ? Set.of() : state().uncompared();
    stayDown.addAll(uncompared);
    stayDown.removeAll(nodes);
    List<AdviceLine> lines = new ArrayList<>(holdStopped(stayDown));
    lines.add(
        AdviceLine.of(
            "Start %s, %s%s."
                .formatted(
                    QuorumText.nodes(nodes),
                    nodes.size() > 1 ? "within a minute of each other, " : "",
                    advice.pod(nodes.get(0)).isPresent()
                        ? "through Kubernetes"
                        : "the way you usually do")));
    for (int node : nodes) {
      boolean broker = state().config(node).map(NodeConfig::broker).orElse(true);
      if (!broker) {
        lines.add(
            AdviceLine.detail(
                "Node %d is a controller only. Its metadata log and its identity were verified."
                    .formatted(node)));
      } else if (verdict(node).has(StartRisk.Kind.LEADS_EMPTY)) {
        lines.addAll(beginEmpty(node));
      } else if (!state().active() && verdict(node).onlyUncompared()) {
        lines.add(
            AdviceLine.detail(
                "The logs of node %d were compared with the other disks that were read: no unsaved record differs."
                    .formatted(node)));
        for (StartRisk risk : verdict(node).without(StartRisk.Kind.NO_CLUSTER).risks()) {
          if (risk.kind().verdict() != StartVerdict.Kind.SAFE) {
            lines.add(
                AdviceLine.detail(
                    Words.capital(StartRiskText.reason(risk, /* noBlindStart= */ true))));
          }
        }
      } else {
        lines.add(AdviceLine.detail(VerdictText.sentence(node, verdict(node))));
      }
      Optional<NodePod> pod = advice.pod(node);
      if (pod.isPresent() && pod.get().state() == NodePod.State.HELD) {
        lines.addAll(PodText.start(pod.get()));
      } else if (pod.isPresent()) {
        lines.add(AdviceLine.detail(PodText.summary(pod.get())));
      }
    }
    boolean anyBroker = !Collections.disjoint(nodes, advice.evidence().brokersRead());
    boolean anyStopped = !advice.evidence().running().containsAll(uncompared);
    if (!uncompared.isEmpty() && (anyBroker || anyStopped)) {
      lines.add(AdviceLine.warning(DifferencesText.uncompared(uncompared)));
    }
    List<Integer> unread =
        state().unread().stream().filter(advice.evidence().running()::contains).toList();
    if (!state().active() && !unread.isEmpty()) {
      lines.add(
          AdviceLine.warning(
              "Not read: %s. If these voters were restored from a backup, do not start them: running brokers with newer metadata halt."
                  .formatted(QuorumText.nodes(unread))));
    }
    return lines;
  }

  private List<AdviceLine> beginEmpty(int node) {
    List<TopicPartition> empty =
        verdict(node).risks().stream()
            .filter(risk -> risk.kind() == StartRisk.Kind.LEADS_EMPTY)
            .flatMap(risk -> risk.partitions().stream())
            .toList();
    return empty.isEmpty()
        ? List.of()
        : List.of(
            AdviceLine.warning(
                "No replica is left of %s, which will begin empty."
                    .formatted(Words.few(ComputedList.of(empty, TopicPartition::toString), 20))));
  }

  private StartVerdict verdict(int node) {
    return advice.evidence().verdict(node);
  }

  private List<AdviceLine> hold(int node) {
    List<AdviceLine> lines =
        new ArrayList<>(
            VerdictText.lines(
                node, verdict(node), advice.unsaved(), printed.withComparedDisks(node)));

    if (!state().active()
        && !advice.evidence().running().contains(node)
        && verdict(node).kind() == StartVerdict.Kind.UNKNOWN
        && !verdict(node).startable()) {
      lines.add(
          AdviceLine.detail(
              "If that cannot be cleared up, copy the brokers' disks and start node %d at that risk: the quorum needs it."
                  .formatted(node)));
    }
    boolean mustStayDown =
        verdict(node).without(StartRisk.Kind.NOT_REPAIRED).kind() == StartVerdict.Kind.KEEP_DOWN;
    if (!state().active()
        && mustStayDown
        && state().voters().containsKey(node)
        && !advice.evidence().running().contains(node)) {
      lines.add(AdviceLine.of(state().wayWithout(node) + "."));
    }
    lines.addAll(holdStopped(List.of(node)));
    if (verdict(node).unrepaired()) {
      lines.add(
          AdviceLine.next(
              "Next, for its faults and their remedy: "
                  + Verb.CHECK.command(printed.withComparedDisks(node))));
    }
    if (verdict(node).has(StartRisk.Kind.LEADS_EMPTY)) {
      lines.add(
          AdviceLine.detail(
              "If that data is gone for good, declare node %d lost with %s."
                  .formatted(node, invocation("b", "--lost-nodes"))));
    }
    return lines;
  }

  private List<AdviceLine> restoreRole(int node) {
    boolean running = advice.evidence().running().contains(node);
    List<AdviceLine> lines = new ArrayList<>();
    lines.add(
        AdviceLine.of(
            (running
                    ? "Give node %1$d its broker role back with these commands, and then restart node %1$d."
                    : "Give node %d its broker role back. Do not start it yet.")
                .formatted(node)));
    lines.add(
        AdviceLine.detail(
            state().active()
                ? comparedBroker(node)
                : "No other node that was read has any log that it lacks. Those partitions begin empty."));
    lines.addAll(beginEmpty(node));
    if (running
        && advice.evidence().controllers().filter(quorum -> quorum.spare() == 0).isPresent()) {
      lines.add(AdviceLine.detail("The quorum has no leader during the restart."));
    }
    return lines;
  }

  private String comparedBroker(int node) {
    StartVerdict verdict = verdict(node).without(StartRisk.Kind.LEADS_EMPTY);
    return verdict.kind() == StartVerdict.Kind.SAFE
        ? "Its broker was compared with the cluster: no replica would truncate a record that is not saved."
        : VerdictText.sentence(node, verdict);
  }

  private AdviceLine verify(String key) {
    return action("Then, to verify it and get the next step", key, printed.again(advice.choices()));
  }

  private AdviceLine action(String purpose, String keys, String commandLine) {
    return AdviceLine.next(purpose + ": " + invocation("press " + keys + ".", commandLine));
  }

  /** The only difference between the console and the tool. */
  private String invocation(String keys, String commandLine) {
    return inConsole ? keys : commandLine;
  }
}
