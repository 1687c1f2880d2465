package dev.kafkarecovery.text;

import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.check.NextStep;
import dev.kafkarecovery.check.RepairRequest;
import java.util.List;
import java.util.Optional;

/** A next step as a label and as a command. */
public final class StepText {
  private final NextStep step;
  private final FamilyText.StepWords words;

  public StepText(NextStep step, Findings all) {
    this.step = step;
    words = FindingTexts.words(step, all);
  }

  /** The lead of a step that needs nothing from the operator first. */
  static String next(NextStep step) {
    return step.after().isEmpty() ? "Run" : "After " + earlier(step);
  }

  /** What a step that has to wait is waiting for. */
  public static String earlier(NextStep step) {
    return switch (step.after().get(0)) {
      case ELECTIONS -> "the elections";
      case COORDINATORS -> "all groups are checked";
      case REWINDS -> "the rewind";
      case TRANSACTIONS -> "the abort";
      case FOLLOWERS -> "the followers have caught up";
      default -> "the move";
    };
  }

  /** A label, or its short verb with what the step waits for. */
  static String label(NextStep step, String now, String verb) {
    return step.after().isEmpty() ? now : verb + ", after " + earlier(step);
  }

  /** {@code rewind, after the move}. */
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
    Optional<String> command = command(step.repair(), connection);
    if (command.isPresent()) {
      return List.of("# " + words.lead() + ":", command.get());
    }
    return words.lead().isEmpty() ? List.of() : List.of(words.lead());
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
        .map(StepText::command)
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
}
