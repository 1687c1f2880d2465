package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.check.FindingStep;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.RepairRequest;
import dev.kafkarecovery.check.Stage;
import dev.kafkarecovery.check.applications.ApplicationCheck;
import dev.kafkarecovery.check.elections.ElectionCheck;
import dev.kafkarecovery.check.elections.ElectionCheck.OldLeader;
import dev.kafkarecovery.check.groups.GroupCheck;
import dev.kafkarecovery.check.transactions.TransactionCheck;
import dev.kafkarecovery.check.unfinished.UnfinishedCheck;
import dev.kafkarecovery.cluster.Controllers;
import dev.kafkarecovery.journal.repairs.BlockingTransaction;
import dev.kafkarecovery.salvage.Unrestored;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.findings.ApplicationFindingText;
import dev.kafkarecovery.text.findings.GroupFindingText;
import dev.kafkarecovery.text.findings.ReplacedKeysText;
import dev.kafkarecovery.text.findings.ReplicaFindingText;
import dev.kafkarecovery.text.findings.UnfinishedFindingText;
import dev.kafkarecovery.text.nodes.VerdictText;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A next step as a label and as a command. */
public final class FindingStepText {
  /**
   * A next step in words.
   *
   * @param label for a column of a table
   * @param lead what the operator has to do or know before the command
   * @param command for a step without a repair; empty if none helps
   */
  private record StepWords(String label, String lead, Optional<String> command) {
    /** Without a repair, its command checks again. */
    StepWords(String label, String lead) {
      this(label, lead, Optional.of(Verb.CHECK.command()));
    }
  }

  private final FindingStep step;
  private final StepWords words;

  public FindingStepText(FindingStep step, Findings all) {
    this.step = step;
    words = words(step, all);
  }

  /** The lead of a step that needs nothing from the operator first. */
  private static String next(FindingStep step) {
    return step.after().isEmpty() ? "Run" : "After " + earlier(step);
  }

  /** What a step that has to wait is waiting for. */
  public static String earlier(FindingStep step) {
    return switch (step.after().get(0)) {
      case ELECTIONS -> "the leaders are back";
      case COORDINATORS -> "all groups are checked";
      case REWINDS -> "the rewind";
      case TRANSACTIONS -> "the transactions end";
      case FOLLOWERS -> "the followers have caught up";
      default -> "the move";
    };
  }

  /** A label, or its short verb with what the step waits for. */
  private static String label(FindingStep step, String now, String verb) {
    return step.after().isEmpty() ? now : verb + ", after " + earlier(step);
  }

  /** {@code rewind offsets, after the move}. */
  public String label() {
    return words.label();
  }

  /**
   * What the operator has to do or know first, then the command.
   *
   * @param connection the options that reach this cluster
   */
  public String line(String connection) {
    return instruction(connection).line().strip();
  }

  StepCommands.Instruction instruction(String connection) {
    return new StepCommands.Instruction(words.lead(), command(step.repair(), connection));
  }

  /** The same as a comment and a command; nothing if there is nothing to do. */
  public List<String> forShell(String connection) {
    return instruction(connection).forShell();
  }

  /** The command for scripts, which may run it unread. */
  public Optional<String> unattendedCommand(String connection) {
    if (step.action().needsOperator()) {
      return Optional.of(Verb.CHECK.command(connection));
    }
    return command(step.unattended(), connection);
  }

  private Optional<String> command(Optional<RepairRequest> repair, String connection) {
    return repair
        .map(FindingStepText::command)
        .or(words::command)
        .map(command -> command + " " + connection);
  }

  private static String command(RepairRequest request) {
    RepairRequest.Arguments arguments = request.arguments();
    StringBuilder words = new StringBuilder(arguments.fixed());
    for (String name : arguments.names()) {
      words.append(' ').append(arguments.option()).append('=').append(Words.shell(name));
    }
    return Verb.repair(words.toString());
  }

  private static StepWords abort(FindingStep step, Findings all) {
    boolean mayHideCommit =
        all.evidence(TransactionCheck.HANGING).stream()
            .anyMatch(BlockingTransaction::abortMayHideCommit);
    if (mayHideCommit && step.after().isEmpty()) {
      return new StepWords(
          "keep their records, or abort",
          "An abort may hide committed records. Its review says how to keep them");
    }
    return new StepWords(label(step, "abort transactions", "abort transactions"), next(step));
  }

  private static StepWords words(FindingStep step, Findings all) {
    return switch (step.action()) {
      // The controller and its quorum.
      case RESTORE_CONTROLLER ->
          new StepWords(
              "restore it first",
              usesZooKeeper(all)
                  ? "Once ZooKeeper and the controller work"
                  : "To bring the quorum back",
              quorumCommand(all));
      case CHECK_ZOOKEEPER ->
          new StepWords("check ZooKeeper", "Once you have checked ZooKeeper and the controller");
      case COMPARE_METADATA ->
          new StepWords(
              "keep it down",
              usesZooKeeper(all)
                  ? "Once ZooKeeper has its data back"
                  : "To compare the nodes' metadata",
              quorumCommand(all));
      case RECONCILE_CLUSTERS ->
          new StepWords(
              "find the right cluster",
              "Once you have corrected the addresses, or the controllers that those brokers use");
      case FINISH_REBUILD ->
          new StepWords("go on with its steps", "To finish the rebuild", quorumCommand(all));
      case RESTORE_VOTERS ->
          new StepWords("bring it back", "To bring the voters back", quorumCommand(all));

      // Live brokers.
      case FIX_LEADERS ->
          new StepWords("repair the leaders", "Once you have repaired or stopped those leaders");
      case FIX_ADDRESSES ->
          new StepWords(
              "correct the listeners", "Once each broker advertises an address of its own");
      case FIX_COORDINATORS ->
          new StepWords(
              "repair the coordinators",
              "Once you have repaired those coordinators or moved their leadership (check names the causes)");
      case REFRESH_COORDINATORS -> new StepWords("refresh their commits", "Run");
      case ADD_BROKERS ->
          new StepWords(
              "start or add brokers", "Once more brokers are live, or the setting is lower");
      case AWAIT_COORDINATORS ->
          new StepWords(
              "wait while they load",
              "Once the coordinators have loaded (if they do not, read their brokers' logs)");

      // Leaders and replicas.
      case ELECT ->
          new StepWords("bring back, or elect", "Run", Optional.of(Verb.PARTITIONS.command()));
      case MOVE ->
          new StepWords(
              "move replicas",
              "If %s will not come back".formatted(ReplicaFindingText.givenUp(step, all)));
      case CONTINUE_MOVE -> new StepWords("continue the move", "Run");
      case LOWER_MIN_ISR -> new StepWords("lower min ISR", "Run");
      case ADVANCE -> new StepWords("advance", "Run");
      case SWAP_BACK -> new StepWords("swap back", "Run");
      case RECREATE ->
          new StepWords(
              label(step, "recreate the followers", "recreate"),
              step.after().isEmpty()
                  ? "If their brokers' logs say \"marked as failed\""
                  : next(step));
      case FIX_FOLLOWERS ->
          new StepWords(
              "unblock the followers",
              "Once you have removed what keeps the followers from copying");
      case REPLACE_REPLICAS ->
          new StepWords(
              "replace the flawed replicas",
              "Once you have done what check lists for those replicas");
      case VERIFY_LEADERS -> verifyLeaders(all);
      case PROTECT_UPLOADS ->
          new StepWords(
              "keep them from leading",
              "Once you have done what check lists for those followers, and their leaders have uploaded");
      case AWAIT_FOLLOWERS ->
          new StepWords(
              "wait for followers",
              "Once the followers have caught up (if they do not, read their brokers' logs)");
      case AWAIT_REASSIGNMENT ->
          new StepWords(
              "wait for the reassignment",
              "Once the reassignments that somebody else began have completed");
      case AWAIT_WRITE ->
          new StepWords(
              "wait for a write",
              "Once those partitions have had a write or a new in-sync replica");
      case AWAIT_LEADERS ->
          new StepWords("make the leaders answer", "Once you have fixed what could not be read");

      // Elections by others.
      case READ_DISKS -> readDisks(all);
      case SAVE_STRAYS ->
          new StepWords(
              "save the stray logs",
              "While such a broker is stopped, with DISKS set to its log directories",
              Optional.of(Verb.SAVE.command("stray-logs --whole-logs --log-dirs \"${DISKS:?}\"")));
      case FIND_OLD_DISK -> new StepWords("find the old disk", "", Optional.empty());
      case REPORT ->
          new StepWords(
              "tell the owners", "For the topics' owners", Optional.of(Verb.REPORT.command()));
      case SET_OFFSETS -> new StepWords("tell the owners", "", Optional.empty());

      // Consumer groups.
      case REWIND -> new StepWords(label(step, "rewind offsets", "rewind offsets"), next(step));
      case STOP_AND_REWIND ->
          new StepWords(
              "stop groups, then rewind",
              "Once you have stopped "
                  + Words.few(GroupFindingText.active(all.evidence(GroupCheck.WILL_SKIP))));
      case REWIND_OR_KEEP ->
          new StepWords(
              "rewind or keep offsets",
              "If repeating records is better than skipping them (else --uncertain keep)");
      case ACCEPT ->
          new StepWords(
              "check by hand, accept", "Once you have checked these groups with their own tool");
      case MOVE_LEADERSHIP ->
          new StepWords(
              "move the leadership",
              "Once you have moved the leadership to the intact copies (check prints the commands)");
      case SKIP_CORRUPT_BATCH ->
          new StepWords(
              "skip the batch", "Only if these groups can do without the corrupt records");
      case RESET_TO_LOG_START ->
          new StepWords(
              "reset to the log start", "To go on with the oldest record, once they are stopped");
      case RESET_TO_EPOCH_END ->
          new StepWords("check their positions", "Only if records were truncated");
      case TELL_OWNERS -> new StepWords("tell their owners", "", Optional.empty());

      // Transactions.
      case ABORT -> abort(step, all);
      case FENCE ->
          new StepWords(
              label(step, "wait, or fence producers", "end transactions"),
              "Only if their producers are gone");
      case AWAIT_TRANSACTIONS ->
          new StepWords(
              "wait for the transactions",
              "Once their producers are stopped, their partitions are writable and their coordinators respond");
      case RAISE_EPOCHS ->
          new StepWords(
              label(step, "raise their epochs", "fence"),
              step.after().isEmpty() ? "Once you have stopped their producers" : next(step));
      case RELOAD_COORDINATORS ->
          new StepWords(
              "move their coordinators",
              "Once their coordinators have moved or restarted (check names them)");
      case ABANDON -> new StepWords("use new IDs", "Once their applications have new IDs");

      // Applications.
      case KEEP_STOPPED ->
          new StepWords(
              "stop them for now",
              "First "
                  + ApplicationFindingText.stops(all.evidence(ApplicationCheck.MUST_WAIT))
                  + ". After the restore, a check says how to start them.",
              Optional.empty());
      case RESTORE_POSITIONS ->
          new StepWords(
              "restore the positions",
              "While the Connect workers are stopped",
              Optional.of(ApplicationFindingText.restorePositions(all)));
      case RESTORE_STATE ->
          new StepWords(
              "restore the state",
              "While the Streams application is stopped",
              Optional.of(ApplicationFindingText.restoreState(all)));
      case SKIP_INPUT ->
          new StepWords("skip what was read", "Before the Streams application starts");
      case SKIP_RESTORED ->
          new StepWords(
              "skip what was read", "If what these groups did with the records has survived");
      case FOLLOW_AND_MARK ->
          new StepWords(
              "take the steps, dismiss",
              "Once the applications' steps, which a check lists, are done",
              Optional.of(Verb.DISMISS.command("applications")));

      // Unfinished work.
      case COLLECT ->
          new StepWords(
              "save records",
              "With their disks and before those brokers start",
              all.offline().unsaved().directory().map(VerdictText::collect));
      case COPY_FOLDERS ->
          new StepWords(
              "copy them, dismiss",
              "Once you have copied the unsaved folders, which a check lists");
      case ACCEPT_LOSS ->
          new StepWords("tell the owners, dismiss", "Once the topics' owners know of the loss");
      case RESTORE_RECORDS -> restore(step, all.evidence(UnfinishedCheck.NOT_RESTORED));
      case FINISH_RESTORE ->
          new StepWords(
              label(step, "finish the restore", "restore"),
              next(step),
              Optional.of(ReplacedKeysText.command(all)));
      case REPORT_KEYS ->
          new StepWords(
              "tell the owners, dismiss", "Once the topics' owners have checked these keys");
      case RESTORE_SETTINGS -> new StepWords(settingsLabel(step), next(step));
      case KEEP_SETTINGS ->
          new StepWords(
              "keep the settings",
              "To keep the lower min ISR (repair min-isr --restore reverts it)");
      case AWAIT_ANSWERS ->
          new StepWords("fix what was not read", "Once you have fixed what could not be read");
    };
  }

  /** A restore takes one directory, and the step counts all. */
  private static StepWords restore(FindingStep step, List<Unrestored> directories) {
    Unrestored first = directories.get(0);
    String part =
        directories.size() == 1
            ? ""
            : ", for the %s in the first of %d directories"
                .formatted(Words.count(first.records(), "record"), directories.size());
    return new StepWords(
        label(step, "restore", "restore"),
        next(step) + part,
        Optional.of(UnfinishedFindingText.produce(first.directory())));
  }

  private static boolean usesZooKeeper(Findings all) {
    return all.health().cluster().controllers().filter(Controllers::zooKeeper).isPresent();
  }

  private static Optional<String> quorumCommand(Findings all) {
    return Optional.of((usesZooKeeper(all) ? Verb.CHECK : Verb.QUORUM).command());
  }

  private static StepWords verifyLeaders(Findings all) {
    Path folder = all.offline().unsaved().directory().orElse(Path.of("salvage"));
    String lead = "Before a start or a move";
    String command = VerdictText.collect(folder) + " --verify-leaders";
    if (all.offline().nodes().values().stream().noneMatch(node -> node.start().logsCompared())) {
      lead += ", with DISKS set to the stopped brokers' log directories";
      command += " --log-dirs \"${DISKS:?}\"";
    }
    return new StepWords("save the missing records", lead, Optional.of(command));
  }

  private static StepWords readDisks(Findings all) {
    List<Integer> brokers =
        all.evidence(ElectionCheck.OLD_LEADERS_UNREAD).stream().map(OldLeader::broker).toList();
    String names = Words.brokers(brokers);
    if (all.offline().anyInPod(brokers)) {
      return new StepWords(
          "keep down, read the disk",
          "Before %s may start".formatted(names),
          Optional.of(Verb.READERS.command()));
    }
    return new StepWords(
        "keep down, read the disk",
        "Before %s may start, with DISKS set to the log directories".formatted(names),
        Optional.of(Verb.CHECK.command("--log-dirs \"${DISKS:?}\"")));
  }

  private static String settingsLabel(FindingStep step) {
    if (step.after().isEmpty()) {
      return "restore settings";
    }
    return step.after().contains(Stage.OFFLINE_REPLICAS)
        ? "undone by the move"
        : "restore, once in sync";
  }
}
