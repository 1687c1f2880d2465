package dev.kafkarecovery.text;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.cluster.ClusterSnapshot;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.cluster.TopicPartition;
import dev.kafkarecovery.finding.Stage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The command lines that take a step.
 *
 * @param connection the options that reach this cluster
 */
record StepCommands(Advice advice, Step step, String connection) {
  private static final String ALL = "--all-offline-partitions";
  private static final int ELECTIONS_NAMED = 5;

  /** Each is indented, and says when to run its command. */
  List<String> lines() {
    return switch (step.action()) {
      case HOLD_POD -> holds();
      case RESUME_OPERATOR -> AdviceLine.plain(PodText.resume(advice.paused()));
      case ADD_READER -> run("Run", Program.REPAIR.command("readers"));
      case KEEP_ALL_DOWN, START_CONTROLLERS ->
          run("For the steps with KRaft", Program.REPAIR.command("quorum"));
      case RESTORE_CONTROLLER ->
          advice
                  .cluster()
                  .flatMap(ClusterSnapshot::controllers)
                  .filter(Controllers::zooKeeper)
                  .isPresent()
              ? run("Once ZooKeeper and the controller work", look())
              : run("For the steps", Program.REPAIR.command("quorum"));
      case SAVE_DIFFERENCES ->
          List.of(
              line("Run", collect(advice.stopped().differences().directory()) + " --differences"),
              line("Afterwards", look()));
      case SAVE -> save();
      case READ_DISK -> readDisks();
      case SUPPLY_DIRS -> List.of(withDisks(look()));
      case STOP_STARTING,
          STOP_EMPTY_LEADER,
          START,
          WAIT,
          AWAIT_ANSWER,
          AWAIT_VERDICT,
          AWAIT_LEADER,
          AWAIT_ELECTIONS,
          SAVE_LATER ->
          run("Afterwards", look());
      case FIX ->
          hasDisks()
              ? run("A check shows the fault and its fix. Repeat it afterwards", look())
              : List.of(withDisks(look()));
      case START_AT_RISK, START_UNCOMPARED, SETTLE_VERDICT, CHECK_PROCESS, KEEP_DOWN ->
          run("A check shows the verdict on its start. Repeat it afterwards", look());
      case INSPECT, FIX_LOG, REPAIR_DIRS ->
          run("For the reasons", recovery(ALL + " --show-replica-info --details", List.of()));
      case COPY_SEGMENTS ->
          List.of(
              line("To list them", Program.SALVAGE.command("segments")),
              line(
                  "With the copies in the folder segments",
                  VerdictText.collect(advice.salvageDirectory()) + " --segments segments"),
              "  " + SegmentText.dismiss(connection));
      case ELECT -> elections();
      case DECLARE_LOST -> declareLost();
      case RECREATE -> run("Run", change(ALL + " --create-empty-replicas"));
      case CHECK ->
          advice.cluster().isPresent()
              ? run("Run", Program.REPAIR.command("check"))
              : List.of(line("Once a broker answers", look()), withDisks(look()));
      case FINDING -> {
        StepText text =
            new StepText(step.finding().orElseThrow().step(), advice.findings().orElseThrow());
        yield List.of("  " + text.line(connection));
      }
      case RESTORE_ORDER ->
          advice.changedOrders().stream()
              .map(
                  run ->
                      line(
                          "Run",
                          Program.UNCLEAN_RECOVERY.command(
                              "--restore-order " + Words.path(run.journal()))))
              .toList();
    };
  }

  /** A command that named them all would give up intact brokers together with the lost one. */
  private List<String> declareLost() {
    String show = ALL + " --show-replica-info";
    if (step.nodes().size() == 1) {
      return run("To see what that costs", recovery(show, step.nodes()));
    }
    String separator = advice.lost().isEmpty() ? " --lost-brokers " : ",";
    return run(
        "To see what that costs, with LOST set to the lost IDs",
        recovery(show, List.of()) + separator + "\"${LOST:?}\"");
  }

  private List<String> readDisks() {
    if (advice.cluster().isEmpty()) {
      return List.of(
          withDisks(look()),
          "  If a disk cannot be read, begin with the broker that stopped last.");
    }
    return step.returnWhole() > 0
        ? List.of(withDisks(look()), "  " + VerdictText.WITHOUT_DISKS)
        : List.of(withDisks(look()));
  }

  private String withDisks(String command) {
    return line(
        "With DISKS set to the log directories, here or behind --broker-shell",
        command + " --log-dirs \"${DISKS:?}\"");
  }

  private List<String> holds() {
    Set<String> commands = new LinkedHashSet<>();
    for (int node : step.nodes()) {
      commands.addAll(AdviceLine.plain(PodText.hold(advice.start(node).pod().orElseThrow())));
    }
    return List.copyOf(commands);
  }

  private boolean hasDisks() {
    return step.nodes().stream()
        .map(advice::start)
        .allMatch(start -> start.diskChecked() || start.pod().isPresent());
  }

  private List<String> save() {
    String collect = collect(advice.unsaved().directory());
    if (hasDisks() && !advice.onlyJournalled(step)) {
      return run("Run", collect);
    }
    return List.of(
        hasDisks() ? line("Run", collect) : withDisks(collect),
        line("Only if no disk has them any more", Program.REPAIR.command("dismiss unsaved")));
  }

  private String collect(Optional<Path> directory) {
    return VerdictText.collect(directory.orElseGet(advice::salvageDirectory));
  }

  /** No command may elect a partition for which another step is advised. */
  private List<String> elections() {

    boolean lossless = step.stage() == Stage.LOSSLESS_ELECTIONS;
    String elect = " --automated-recovery" + (lossless ? " --max-loss 0" : "");
    boolean noOthers = step.partitionCount() == advice.partitions().decisions().size();
    if (noOthers || (!lossless && advice.mayElectAll())) {
      return run(noOthers ? "Run" : "Together with the other elections", change(ALL + elect));
    }
    if (lossless) {
      return run(
          "To elect only where nothing is lost, with exit status 1 for the rest",
          change(ALL + elect));
    }
    if (step.partitionCount() > ELECTIONS_NAMED) {
      return run(
          "To elect only these, in the console",
          Program.CONSOLE.command(lostOption(List.of()).strip()).strip());
    }
    List<String> lines = new ArrayList<>();
    for (TopicPartition id : step.partitions()) {
      lines.add(
          line(
              "Run",
              change(
                  "--topic=%s --partition %d".formatted(Words.shell(id.topic()), id.partition())
                      + elect)));
    }
    return lines;
  }

  /** A check knows only those lost brokers that an election or the console has journalled. */
  private String look() {
    boolean allLed = advice.cluster().isPresent() && advice.partitions().decisions().isEmpty();
    return advice.lost().isEmpty() || allLed
        ? Program.REPAIR.command("check")
        : recovery(ALL + " --show-replica-info", List.of());
  }

  private String change(String arguments) {
    return recovery(
        arguments + " --salvage-dir " + Words.path(advice.salvageDirectory()), List.of());
  }

  private String recovery(String arguments, List<Integer> alsoLost) {
    return Program.UNCLEAN_RECOVERY.command(arguments + lostOption(alsoLost));
  }

  private String lostOption(List<Integer> alsoLost) {
    Set<Integer> lost = new TreeSet<>(advice.lost());
    lost.addAll(alsoLost);
    return lost.isEmpty() ? "" : " " + MemoryText.lostOption(lost);
  }

  private List<String> run(String when, String command) {
    return List.of(line(when, command));
  }

  private String line(String when, String command) {
    return "  " + when + ": " + command + " " + connection;
  }
}
