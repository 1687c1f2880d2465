package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.finding.RepairRequest;
import dev.kafkarecovery.repair.Finding;
import dev.kafkarecovery.repair.Rewind;
import java.util.List;
import java.util.Optional;

/** A next step as a label and as a command. */
public record StepText(NextStep step, Findings all) {
  /** {@code rewind, after the move}. */
  public String label() {
    boolean later = !step.after().isEmpty();
    return switch (step.action()) {
      case RESTORE_CONTROLLER -> "restore it first";
      case COLLECT -> "collect records";
      case ACCEPT_LOSS -> "tell the owners, dismiss";
      case ELECT -> "elect leaders";
      case MOVE -> "move replicas";
      case CONTINUE_MOVE -> "continue the move";
      case LOWER_MIN_ISR -> "lower min ISR";
      case ADVANCE -> "advance";
      case SWAP_BACK -> "swap back";
      case REWIND -> later ? "rewind, after the move" : "rewind offsets";
      case STOP_AND_REWIND -> "stop them, then rewind";
      case REWIND_OR_KEEP -> "rewind or keep";
      case ACCEPT_GROUPS -> "check by hand, accept";
      case ABORT -> later ? "abort, after the move" : "abort";
      case FENCE -> later ? "end, after the move" : "wait, or fence";
      case ABANDON -> "use new IDs";
      case RESTORE_RECORDS -> later ? "restore, after " + earlier() : "restore";
      case RESTORE_SETTINGS ->
          !later
              ? "restore settings"
              : step.after().contains(Finding.Kind.REPLICAS_OFFLINE)
                  ? "undone by the move"
                  : "restore, once in sync";
      case AWAIT_REASSIGNMENT -> "wait for the reassignment";
      case AWAIT_FOLLOWERS -> "wait for followers";
      case AWAIT_COORDINATORS -> "wait while they load";
      case AWAIT_WRITE -> "wait for a write";
      case AWAIT_TRANSACTIONS, AWAIT_ANSWERS -> "see details";
      case TELL_OWNERS -> "tell their owners";
      case RAISE_EPOCHS -> later ? "fence, after " + earlier() : "raise their epochs";
      case KEEP_SETTINGS -> "keep the settings";
      case RELOAD_COORDINATORS -> "move their coordinators";
      case RESET ->
          switch (step.finding().kind().resetCause().orElseThrow()) {
            case CORRUPT -> "skip the batch";
            case BEFORE_LOG_START -> "reset to the log start";
            case OLD_EPOCH, DIVERGED -> "see details";
          };
      case RECREATE -> later ? "recreate, after the move" : "recreate the followers";
      case FIX_FOLLOWERS, FIX_LEADERS -> "see the probable cause";
      case ADD_BROKERS -> "add brokers";
    };
  }

  private String earlier() {
    return switch (step.after().get(0)) {
      case GROUPS_WILL_SKIP -> "the rewind";
      case HANGING_TRANSACTIONS -> "the abort";
      case REPLICAS_OUT_OF_SYNC -> "the followers have caught up";
      default -> "the move";
    };
  }

  /** Why records should be restored only after the earlier repairs. */
  public List<String> restoreWarnings() {
    return step.after().stream()
        .map(
            kind ->
                switch (kind) {
                  case GROUPS_WILL_SKIP ->
                      "Rewind the consumer groups first, or they will skip restored records.";
                  case HANGING_TRANSACTIONS ->
                      "read_committed consumers will not reach the records until the blocking transactions have ended.";
                  default -> "Partitions below min ISR accept no records.";
                })
        .toList();
  }

  /**
   * What the operator has to do or know first, then the command.
   *
   * @param connection the options that reach this cluster
   */
  public String line(String connection) {
    return lead()
        + ": "
        + command(step.repair(), connection)
            .orElse(
                "restore the controller (for KRaft, see docs/lost-quorum.md), then check again.");
  }

  /** The same as a comment and a command. */
  public List<String> forShell(String connection) {
    return command(step.repair(), connection)
        .map(command -> List.of("# " + lead() + ":", command))
        .orElseGet(() -> List.of(line(connection)));
  }

  private String lead() {
    return switch (step.action()) {
      case MOVE -> "Next, if %s will not come back".formatted(new SymptomText(all).down());
      case COLLECT -> "Next, with their disks and before those brokers start";
      case ACCEPT_LOSS -> "Once the topics' owners know of the loss";
      case RAISE_EPOCHS ->
          step.after().isEmpty()
              ? "Next, once you have stopped their producers"
              : "Next, after " + earlier();
      case KEEP_SETTINGS -> "Next, to keep the lower min ISR (min-isr --restore reverts it)";
      case RESET ->
          switch (step.finding().kind().resetCause().orElseThrow()) {
            case CORRUPT -> "Only if these groups can do without the corrupt records";
            case BEFORE_LOG_START -> "To go on with the oldest record, once they are stopped";
            case OLD_EPOCH, DIVERGED -> "Only if there was an unclean election";
          };
      case RECREATE ->
          step.after().isEmpty()
              ? "Next, if their brokers' logs say \"marked as failed\""
              : "Next, after " + earlier();
      case FIX_FOLLOWERS -> "Next, once you have removed what keeps the followers from copying";
      case RELOAD_COORDINATORS ->
          "Next, once their coordinators have moved or restarted (check names them)";
      case FIX_LEADERS -> "Next, once you have repaired or stopped those leaders";
      case ADD_BROKERS -> "Next, once you have added brokers or lowered the setting";
      case STOP_AND_REWIND ->
          "Next, once you have stopped "
              + Words.few(
                  all.rewinds(/* certain= */ true).stream()
                      .filter(Rewind::active)
                      .map(Rewind::group)
                      .distinct()
                      .toList());
      case REWIND_OR_KEEP ->
          "Next, if repeating records is better than skipping them (else --uncertain keep)";
      case ACCEPT_GROUPS -> "Next, once you have checked these groups with their own tool";
      case FENCE -> "Only if their producers are gone";
      case ABANDON -> "Once their applications have new IDs";
      case AWAIT_FOLLOWERS ->
          "Next, once the followers have caught up (if they do not, read their brokers' logs)";
      case AWAIT_COORDINATORS ->
          "Next, once the coordinators have loaded (if they do not, read their brokers' logs)";
      case AWAIT_REASSIGNMENT ->
          "Next, once the reassignments that somebody else began have completed";
      case AWAIT_WRITE -> "Next, once those partitions have had a write or a new in-sync replica";
      case AWAIT_TRANSACTIONS ->
          "Next, once their producers are stopped, their partitions are writable and their coordinators respond";
      case AWAIT_ANSWERS -> "Next, once you have fixed what could not be read";
      case RESTORE_CONTROLLER,
          ELECT,
          CONTINUE_MOVE,
          LOWER_MIN_ISR,
          ADVANCE,
          SWAP_BACK,
          REWIND,
          ABORT,
          RESTORE_RECORDS,
          RESTORE_SETTINGS,
          TELL_OWNERS ->
          step.after().isEmpty() ? "Next" : "Next, after " + earlier();
    };
  }

  /** The command for scripts, which may run it unread. */
  public Optional<String> unattendedCommand(String connection) {
    return command(step.unattended(), connection);
  }

  private Optional<String> command(Optional<RepairRequest> repair, String connection) {
    return repair
        .map(request -> Program.REPAIR.command(arguments(request)))
        .or(this::otherCommand)
        .map(command -> command + " " + connection);
  }

  private Optional<String> otherCommand() {
    return switch (step.action()) {
      case RESTORE_CONTROLLER, TELL_OWNERS -> Optional.empty();
      case ELECT ->
          Optional.of(
              Program.UNCLEAN_RECOVERY.command("--all-offline-partitions --show-replica-info"));
      case COLLECT -> all.symptoms().unsaved().directory().map(VerdictText::collect);
      case RESTORE_RECORDS ->
          Optional.of(
              Program.SALVAGE.command(
                  "produce %s --into-source-topic --skip-abandoned --skip-possibly-resent --skip-open-transactions"
                      .formatted(Words.path(all.notRestored().get(0).directory()))));
      default -> Optional.of(Program.REPAIR.command("check"));
    };
  }

  private static String arguments(RepairRequest request) {
    RepairRequest.Arguments arguments = request.arguments();
    StringBuilder words = new StringBuilder(arguments.fixed());
    for (String name : arguments.names()) {
      words.append(' ').append(arguments.option()).append('=').append(Words.shell(name));
    }
    return words.toString();
  }
}
