package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Action;
import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.OfflineGroup;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.cluster.StartRisk;
import dev.kafkarecovery.plan.DataLoss;
import dev.kafkarecovery.plan.Decision;
import dev.kafkarecovery.plan.StartAdvice;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.nodes.RestartText;
import dev.kafkarecovery.text.nodes.StartRiskText;
import dev.kafkarecovery.text.nodes.VerdictText;
import dev.kafkarecovery.text.partitions.JournalText;
import dev.kafkarecovery.text.partitions.LossText;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The command lines that take a step. */
public final class StepCommands {
  private static final String ALL = "--all-offline-partitions";
  private static final int ELECTIONS_NAMED = 5;
  private static final Set<StartRisk.Kind> SETTLED_BY_DIRECTORIES =
      Set.of(
          StartRisk.Kind.DIRECTORIES_UNCONFIRMED,
          StartRisk.Kind.LOGS_NOT_FOUND,
          StartRisk.Kind.HOLE_BESIDE_UNREAD);

  /**
   * A command, a remark, or both.
   *
   * @param text when to run the command, or what to know; may be empty
   */
  public record Instruction(String text, Optional<String> command) {
    static Instruction remark(String text) {
      return new Instruction(text, Optional.empty());
    }

    static Instruction of(AdviceLine line) {
      return line.kind() == AdviceLine.Kind.COMMAND
          ? new Instruction("", Optional.of(line.text()))
          : remark(line.text());
    }

    /** Returns a comment and its command, or the remark alone. */
    List<String> forShell() {
      if (command.isPresent()) {
        return List.of("# " + text + ":", command.get());
      }
      return text.isEmpty() ? List.of() : List.of(text);
    }

    String line() {
      if (command.isEmpty()) {
        return "  " + text;
      }
      return text.isEmpty()
          ? AdviceLine.COMMAND + command.get()
          : "  " + text + ": " + command.get();
    }
  }

  private final Advice advice;
  private final Step step;

  /** The options that reach this cluster. */
  private final String connection;

  /** Whether the operator has a plan, which no other command may elect in place of. */
  private final boolean hasPlan;

  public StepCommands(Advice advice, Step step, String connection, boolean hasPlan) {
    this.advice = advice;
    this.step = step;
    this.connection = connection;
    this.hasPlan = hasPlan;
  }

  public StepCommands(Advice advice, Step step, String connection) {
    this(advice, step, connection, /* hasPlan= */ false);
  }

  /** As they are printed below the step. */
  public List<String> lines() {
    return instructions().stream().map(Instruction::line).toList();
  }

  /** Returns the instructions with the connection in the commands of Kafka's own tools too. */
  public List<Instruction> instructions(KafkaTools tools) {
    return instructions().stream()
        .map(one -> new Instruction(one.text(), one.command().map(tools::complete)))
        .toList();
  }

  public List<Instruction> instructions() {
    if (hasPlan && step.action() == Action.ELECT) {
      return List.of();
    }
    List<Instruction> all = new ArrayList<>();
    for (int node : advice.unverified(step).keySet()) {
      all.add(line("To verify first", checkAgain() + " --verify-disks " + node));
    }
    if (advice.overtakesSkip(step)) {
      Findings found = advice.findings().orElseThrow();
      all.add(
          new FindingStepText(found.get(GroupCheck.WILL_REPEAT).orElseThrow().step(), found)
              .instruction(connection));
    }
    all.addAll(ofAction());
    return List.copyOf(all);
  }

  private List<Instruction> ofAction() {
    return switch (step.action()) {
      case HOLD_POD -> forPods(PodText::hold);
      case RESTORE_HOLD -> forPods(pod -> PodText.restoreHolds(List.of(pod)));
      case STOP_EMPTY_LEADER -> thenCheck(forPods(PodText::hold));
      case START -> thenCheck(forPods(PodText::release));
      case RESUME_OPERATOR ->
          PodText.resume(advice.paused()).stream().map(Instruction::of).toList();
      case END_HOLD ->
          run(
              "Before a release, for the verdict on its start and the commands",
              Verb.CHECK.command());
      case READ_SOURCES -> readSources();
      case SEARCH_ELECTIONS ->
          List.of(
              line(
                  "With METADATA set to a running node's __cluster_metadata-0, or a copy",
                  Verb.CHECK.command("--metadata-log \"${METADATA:?}\"")),
              Instruction.remark(
                  "--broker-shell finds it too. With ZooKeeper, add the controller's --broker-log."));
      case ADD_READER -> run("Run", Verb.READERS.command());
      case KEEP_ALL_DOWN, START_CONTROLLERS ->
          run("For the steps with KRaft", Verb.QUORUM.command());
      case RESTORE_CONTROLLER ->
          advice
                  .cluster()
                  .flatMap(ClusterSnapshot::controllers)
                  .filter(Controllers::zooKeeper)
                  .isPresent()
              ? run("Once ZooKeeper and the controller work", checkAgain())
              : run("For the steps", Verb.QUORUM.command());
      case SAVE_DIFFERENCES ->
          List.of(
              line(
                  "Run",
                  collect(
                          advice
                              .newSalvageDirectory()
                              .or(advice.stopped().differences()::directory))
                      + " --differences"),
              line("Afterwards", checkAgain()));
      case SAVE -> save();
      case READ_DISK -> readDisks();
      case SUPPLY_DIRS -> List.of(withDisks(checkAgain()));
      case STOP_STARTING,
          AWAIT_VOTER,
          WAIT,
          AWAIT_ANSWER,
          AWAIT_VERDICT,
          AWAIT_LEADER,
          AWAIT_ELECTIONS,
          SAVE_LATER ->
          run("Afterwards", checkAgain());
      case FIX -> fix();
      case SETTLE_VERDICT -> withRestartWarning(settle());
      case START_AT_RISK, START_UNCOMPARED, CHECK_PROCESS, KEEP_DOWN -> byVerdict();
      case INSPECT ->
          step.forbidsUncleanElections()
              ? thenCheck(new UncleanElectionText(step.partitions()).instructions())
              : reasons();
      case FIX_LOG -> fixLog();
      case REPAIR_DIRS -> repairDirectories();
      case COPY_SEGMENTS ->
          List.of(
              line("To list them", Verb.SEGMENTS.command()),
              line(
                  "With the copies in the folder segments",
                  VerdictText.collect(advice.salvageDirectory()) + " --segments segments"),
              line("To go on without saving them", Verb.SEGMENTS.command("--dismiss")));
      case ELECT -> elections();
      case DECLARE_LOST -> declareLost();
      case RECREATE -> run("Run", change(ALL + " --create-empty-replicas"));
      case CHECK ->
          advice.cluster().isPresent()
              ? run("Run", Verb.CHECK.command())
              : List.of(line("Once a broker answers", checkAgain()), withDisks(checkAgain()));
      case FINDING -> {
        FindingStepText text =
            new FindingStepText(
                step.finding().orElseThrow().step(), advice.findings().orElseThrow());
        yield List.of(text.instruction(connection));
      }
      case RESTORE_ORDER ->
          advice.changedOrders().stream()
              .map(run -> line("Run", Verb.ORDER.command(Words.path(run.journal()))))
              .toList();
    };
  }

  /** A command that named them all would give up intact brokers together with the lost one. */
  private List<Instruction> declareLost() {

    if (step.nodes().size() == 1) {
      return run(
          "To declare it, and see the cost and the steps after it", partitions(step.nodes()));
    }
    String separator = lostOption(List.of()).isEmpty() ? " --lost-brokers " : ",";
    return run(
        "To declare it, and see the cost and the steps after it, with LOST set to the lost IDs",
        partitions(List.of()) + separator + "\"${LOST:?}\"");
  }

  private List<Instruction> repairDirectories() {
    if (advice.needsRestart(step)) {
      return thenCheck(List.of(Instruction.remark(RestartText.HOW)));
    }
    return advice.nodes().keySet().containsAll(step.nodes()) && !hasDisks()
        ? List.of(withDisks(checkAgain()))
        : reasons();
  }

  /** A log that a script can repair has the step {@link Action#FIX}. */
  private List<Instruction> fixLog() {
    List<Instruction> lines = new ArrayList<>(reasons());
    lines.add(
        Instruction.remark(
            "Do not rename a folder or write its partition.metadata by hand: Kafka can then delete the log."));
    lines.add(saveWholeLogs("To save those logs"));
    lines.add(
        line(
            "Move a stray folder that is saved out of the log directory, and keep it. Afterwards",
            checkAgain()));
    return lines;
  }

  /** Without directories, that save tries every broker, and fails for those that run. */
  private Instruction saveWholeLogs(String purpose) {
    return line(
        "%s, with DISKS set to %s"
            .formatted(
                purpose,
                step.nodes().stream().map(node -> node + "=DIR").collect(Collectors.joining(","))),
        Verb.SAVE.command("whole-logs --whole-logs --log-dirs \"${DISKS:?}\""));
  }

  private List<Instruction> reasons() {
    return run("For the reasons", partitions(List.of()) + " --details");
  }

  /** Metadata that are older than a disk stay so, however often the check is repeated. */
  private List<Instruction> byVerdict() {
    if (step.nodes().stream()
        .map(advice.nodes()::get)
        .noneMatch(node -> node != null && node.outcome().has(StartRisk.Kind.METADATA_OLDER))) {
      return run("A check shows the verdict on its start. Repeat it afterwards", checkAgain());
    }
    return advice
            .cluster()
            .flatMap(ClusterSnapshot::controllers)
            .filter(Controllers::zooKeeper)
            .isPresent()
        ? run("Once ZooKeeper has its newest data back", checkAgain())
        : List.of(
            line("For the steps that bring back the newest metadata", Verb.QUORUM.command()),
            saveWholeLogs("To save the records without it"));
  }

  private List<Instruction> readSources() {
    AdviceStepText text = new AdviceStepText(advice, step);
    List<Instruction> lines =
        new ArrayList<>(text.failures().stream().map(Instruction::remark).toList());
    if (advice.needsReaders(step)) {
      lines.add(line("Run", Verb.READERS.command()));
    }
    lines.add(line(advice.needsReaders(step) ? "Afterwards" : "With that corrected", checkAgain()));
    return lines;
  }

  private List<Instruction> fix() {
    if (!hasDisks()) {
      return List.of(withDisks(checkAgain()));
    }
    boolean remedyWithheld =
        step.nodes().stream()
            .map(id -> Objects.requireNonNull(advice.nodes().get(id)))
            .allMatch(node ->
                node.step() == StartAdvice.Need.REPAIR
                    && node.rehearsed().isPresent()
                    && node.remedy().isEmpty());
    return remedyWithheld
        ? settle()
        : run("A check begins with the fault and its fix. Repeat it afterwards", checkAgain());
  }

  /** The same check would give the same verdict, so the step says what has to change first. */
  private List<Instruction> settle() {
    List<Instruction> lines = new ArrayList<>();
    boolean needsDirectories = false;
    for (int node : step.nodes()) {
      for (StartRisk risk :
          Objects.requireNonNull(advice.nodes().get(node)).outcome().obstacles()) {
        if (risk.kind() != StartRisk.Kind.NO_CLUSTER) {
          lines.add(
              Instruction.remark(
                  "Broker %d: %s"
                      .formatted(node, StartRiskText.reason(risk, /* noBlindStart= */ true))));
        }
        needsDirectories |= SETTLED_BY_DIRECTORIES.contains(risk.kind());
      }
    }
    lines.add(needsDirectories ? withDisks(checkAgain()) : line("Afterwards", checkAgain()));
    return lines;
  }

  private List<Instruction> readDisks() {
    if (advice.nodesTo(Action.ADD_READER).containsAll(step.nodes())) {
      return run("With the reader", checkAgain());
    }
    if (advice.cluster().isEmpty()) {
      return List.of(
          withDisks(checkAgain()),
          Instruction.remark("If a disk cannot be read, begin with the broker that stopped last."));
    }
    List<Instruction> lines = withRestartWarning(List.of(withDisks(checkAgain())));
    if (advice.returnWhole(step) > 0) {
      if (new RecoveringText(advice).mayLoadUnseen(step)) {
        lines.add(
            Instruction.remark(
                "A shell also shows a log recovery, and lets you save and elect while that goes on."));
      }
      if (!advice.startMayTruncate(step.nodes())) {
        lines.add(Instruction.remark(StartRiskText.WITHOUT_DISKS));
      }
    }
    if (advice.lacksAccess(step) && step.partitionCount() > 0) {
      lines.addAll(withoutAccess());
    }
    if (advice.unsaved().doubted().keySet().containsAll(step.nodes())) {
      lines.add(
          Instruction.remark(
              "The directories that were read lack them. Name the volume from that time."));
    }
    return lines;
  }

  /** Returns what is left to an operator who can neither read a disk nor start a broker. */
  private List<Instruction> withoutAccess() {
    List<Instruction> lines = new ArrayList<>();
    lines.add(Instruction.remark(new AdviceStepText(advice, step).onManagedService()));
    if (hasPlan || step.electable().isEmpty()) {
      return lines;
    }
    boolean othersMayBeSpared =
        !advice.recovery().isEmpty() && !advice.partitions().topicsWithOtherSteps(step).isEmpty();
    lines.add(
        othersMayBeSpared
            ? line(
                "If you cannot wait, elect only these, in the console",
                Verb.CONSOLE.command() + lostOption(List.of()))
            : line(
                "If you cannot wait, see what an election loses; without --dry-run it elects",
                change(ALL + " --dry-run")));
    return lines;
  }

  private Instruction withDisks(String command) {
    return line(
        "With DISKS set to the log directories, here or behind --broker-shell",
        command + " --log-dirs \"${DISKS:?}\"");
  }

  /** Pods share their owners, so each command is given once. */
  private List<Instruction> forPods(Function<NodePod, List<AdviceLine>> ofPod) {
    Set<AdviceLine> commands = new LinkedHashSet<>();
    for (int node : step.nodes()) {
      advice.pod(node).map(ofPod).ifPresent(commands::addAll);
    }
    return commands.stream().map(Instruction::of).toList();
  }

  private List<Instruction> thenCheck(List<Instruction> first) {
    List<Instruction> all = new ArrayList<>(first);
    all.add(line("Afterwards", checkAgain()));
    return all;
  }

  private boolean hasDisks() {
    return step.nodes().stream()
        .map(advice::start)
        .allMatch(start -> start.logsCompared() || start.pod().isPresent());
  }

  private List<Instruction> save() {
    String collect = collect(advice.unsaved().directory());
    if (hasDisks() && !advice.onlyJournalled(step)) {
      return run("Run", collect);
    }
    return List.of(
        hasDisks() ? line("Run", collect) : withDisks(collect),
        line("Only if no disk has them any more", Verb.DISMISS.command("unsaved")));
  }

  private String collect(Optional<Path> directory) {
    return VerdictText.collect(directory.orElseGet(advice::salvageDirectory));
  }

  /** No command may elect a partition for which another step is advised. */
  private List<Instruction> elections() {
    if (step.insteadOfWaiting()) {
      return electionsByTopic();
    }

    boolean lossless = step.stage() == Stage.LOSSLESS_ELECTIONS;
    String limit = lossless ? " --max-loss 0" : "";
    boolean noOthers = step.partitionCount() == advice.partitions().decisions().size();
    if (noOthers || (!lossless && advice.mayElectAll())) {
      return run(noOthers ? "Run" : "Together with the other elections", change(ALL + limit));
    }
    if (lossless) {
      return run(
          "To elect only where nothing is lost, with exit status 1 for the rest",
          change(ALL + limit));
    }
    Map<String, List<Decision>> topics = byTopic();
    if (topics.size() > ELECTIONS_NAMED) {
      return run(
          "To elect only these, in the console", Verb.CONSOLE.command() + lostOption(List.of()));
    }
    List<Instruction> lines = new ArrayList<>();
    topics.forEach((topic, decisions) -> lines.add(line("Run", change(only(topic, decisions)))));
    return lines;
  }

  private Map<String, List<Decision>> byTopic() {
    Map<String, List<Decision>> topics = new TreeMap<>();
    for (OfflineGroup group : step.groups()) {
      for (Decision decision : group.decisions()) {
        topics.computeIfAbsent(decision.id().topic(), any -> new ArrayList<>()).add(decision);
      }
    }
    return topics;
  }

  private static String only(String topic, List<Decision> decisions) {
    String numbers =
        decisions.stream()
            .map(decision -> decision.id().partition())
            .sorted()
            .map(String::valueOf)
            .collect(Collectors.joining(","));
    return "--topic=%s --partition %s".formatted(Words.shell(topic), numbers);
  }

  private List<Instruction> electionsByTopic() {
    Map<String, List<Decision>> offered = byTopic();
    Set<String> mixed = advice.partitions().topicsWithOtherSteps(step);
    List<Instruction> lines = new ArrayList<>();
    if (offered.size() > 1 && mixed.isEmpty()) {
      lines.add(line("For all topics", change(ALL)));
    }
    if (offered.size() > ELECTIONS_NAMED) {
      lines.add(
          Collections.disjoint(mixed, offered.keySet())
              ? line(
                  "With TOPIC set to one of " + Words.few(offered.keySet()),
                  change("--topic=\"${TOPIC:?}\""))
              : line(
                  "To choose among them, in the console",
                  Verb.CONSOLE.command() + lostOption(List.of())));
      return lines;
    }
    offered.forEach(
        (topic, decisions) -> lines.add(election(topic, decisions, mixed.contains(topic))));
    return lines;
  }

  private Instruction election(String topic, List<Decision> decisions, boolean onlyThese) {
    DataLoss loss = DataLoss.sum(decisions.stream().map(Decision::loss).toList());
    return line(
        "For %s%s, which truncates %s"
            .formatted(onlyThese ? "a part of " : "", topic, LossText.loss(loss)),
        change(onlyThese ? only(topic, decisions) : "--topic=" + Words.shell(topic)));
  }

  /** A check would lack the lost brokers of a run that could not journal them. */
  private String checkAgain() {
    boolean allLed = advice.cluster().isPresent() && advice.partitions().decisions().isEmpty();
    return advice.lost().isEmpty() || allLed ? Verb.CHECK.command() : partitions(List.of());
  }

  private String change(String arguments) {
    return Verb.ELECT.command(arguments + " --salvage-dir " + Words.path(advice.salvageDirectory()))
        + lostOption(List.of());
  }

  private String partitions(List<Integer> alsoLost) {
    return Verb.PARTITIONS.command() + lostOption(alsoLost);
  }

  private String lostOption(List<Integer> alsoLost) {
    Set<Integer> lost = new TreeSet<>(advice.lost());
    lost.addAll(alsoLost);
    // A mistyped ID is not passed on.
    advice
        .cluster()
        .ifPresent(
            seen -> lost.removeIf(id -> seen.broker(id).filter(Broker::serving).isPresent()));
    return lost.isEmpty() ? "" : " " + JournalText.lostOption(lost);
  }

  private List<Instruction> run(String when, String command) {
    return List.of(line(when, command));
  }

  private Instruction line(String when, String command) {
    return new Instruction(when, Optional.of(command + " " + connection));
  }

  private List<Instruction> withRestartWarning(List<Instruction> first) {
    List<Instruction> lines = new ArrayList<>(first);
    new AdviceStepText(advice, step)
        .restartWarning()
        .map(Instruction::remark)
        .ifPresent(lines::add);
    return lines;
  }
}
