package dev.kafkarecovery.text;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.kubernetes.ReaderWorkflow;
import java.util.ArrayList;
import java.util.List;

/** The review and the results of the step that adds readers to pods, or ends them. */
public final class ReaderText {
  private static final String NO_READER_NEEDED =
      "No reader is added: each pod runs Kafka, has a reader, or can have none.";

  private ReaderText() {}

  /** Such as {@code Add a reader to 2 pods}. */
  public static String action(ReaderWorkflow workflow) {
    String pods = Words.count(workflow.pods().size(), "pod");
    return workflow.action() == ReaderWorkflow.Action.ADD
        ? "Add a reader to " + pods
        : "End the reader of " + pods;
  }

  /** What would be done. */
  public static List<AdviceLine> review(ReaderWorkflow workflow, boolean withCommands) {
    boolean adding = workflow.action() == ReaderWorkflow.Action.ADD;
    if (workflow.pods().isEmpty()) {
      return List.of(AdviceLine.of(adding ? NO_READER_NEEDED : "No reader runs."));
    }
    List<AdviceLine> lines = new ArrayList<>();
    if (adding) {
      lines.add(
          AdviceLine.of(
              "A reader is a container of the pod's own image that mounts its volumes read-only, without its Secrets. Kafka is neither stopped nor restarted."));
      lines.add(
          AdviceLine.of(
              "It ends after ten minutes without use, and when the console that added it quits. The pod's status lists it until the pod is replaced."));
    }
    lines.add(AdviceLine.of(""));
    workflow
        .pods()
        .forEach(
            pod ->
                lines.add(
                    AdviceLine.of("Node %d: %s".formatted(pod.node(), PodText.summary(pod)))));
    if (withCommands) {
      lines.add(AdviceLine.of(""));
      lines.add(AdviceLine.of("As commands:"));
      commands(workflow).forEach(line -> lines.add(AdviceLine.command(line)));
    }
    return lines;
  }

  /** What the workflow runs, for a shell. */
  public static List<String> commands(ReaderWorkflow workflow) {
    List<String> lines = new ArrayList<>();
    for (NodePod pod : workflow.pods()) {
      String line = new PodCommands(pod).kubectl(workflow.arguments(pod));
      lines.add(
          workflow.action() == ReaderWorkflow.Action.ADD
              ? "printf %%s %s | %s".formatted(Words.shell(pod.helper().readOnly()), line)
              : line);
    }
    return lines;
  }

  public static String result(ReaderWorkflow.Action action, ReaderWorkflow.Result result) {
    boolean adding = action == ReaderWorkflow.Action.ADD;
    return result.problem().isEmpty()
        ? (adding ? "The pod %s has a reader." : "The reader of %s has ended.")
            .formatted(result.pod().name())
        : (adding ? "The pod %s has no reader: %s." : "The reader of %s still runs: %s.")
            .formatted(result.pod().name(), result.problem());
  }
}
