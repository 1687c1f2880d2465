package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.advice.Advice;
import dev.kafkarecovery.advice.Step;
import dev.kafkarecovery.check.Finding;
import dev.kafkarecovery.check.Findings;
import dev.kafkarecovery.text.Verb;
import dev.kafkarecovery.text.findings.FindingText;
import dev.kafkarecovery.text.nodes.PodText;
import dev.kafkarecovery.text.shell.KafkaTools;
import java.util.ArrayList;
import java.util.List;

/**
 * The next steps as a command prints them.
 *
 * @param connection the options that reach this cluster
 */
public record NextStepsText(Advice advice, String connection, KafkaTools tools) {
  private static final String DONE = "No required step is left.";

  /** Returns the steps for the end of a report, which does not refer to itself. */
  public List<String> afterReport() {
    return lines(/* hasPlan= */ false, DONE);
  }

  public List<String> lines() {
    return lines(/* hasPlan= */ false);
  }

  /**
   * Returns the steps for a command that may work with a plan.
   *
   * @param hasPlan whether the operator has a plan, which no other command may elect in place of
   */
  public List<String> lines(boolean hasPlan) {
    return lines(hasPlan, DONE + " For what was lost: " + Verb.REPORT.command(connection));
  }

  private List<String> lines(boolean hasPlan, String ifDone) {
    List<String> lines = new ArrayList<>();
    AdviceStepText.unread(advice).filter(any -> advice.cluster().isPresent()).ifPresent(lines::add);
    PodText.stillHeld(advice).ifPresent(lines::add);
    String lead = "Next: ";
    for (Step step : advice.upcoming()) {

      lines.add(lead + new AdviceStepText(advice, step).sentence());
      lead = "Then: ";

      for (String command : new StepCommands(advice, step, connection, hasPlan).lines()) {
        if (!lines.contains(command)) {
          lines.add(command);
        }
      }
    }
    boolean afterIncident =
        advice
            .findings()
            .flatMap(found -> found.incident().continuedBy(found.health().cluster()))
            .isPresent();
    if (lines.isEmpty() && afterIncident) {
      lines.addAll(decisions());
      lines.add(ifDone);
    }
    return tools.complete(lines);
  }

  /** The repairs that are no step, because they are the operator's choice. */
  private List<String> decisions() {
    Findings found = advice.findings().orElseThrow();
    List<String> lines = new ArrayList<>();
    for (Finding<?> finding : found.all()) {
      if (finding.step().repair().isPresent()) {
        FindingStepText optional = new FindingStepText(finding.step(), found);
        lines.add(
            "Your decision: %s: %s.".formatted(optional.label(), FindingText.problem(finding)));
        lines.add("  " + optional.line(connection));
      }
    }
    return lines;
  }
}
