package dev.kafkarecovery.text.nodes;

import dev.kafkarecovery.cluster.NodePod;
import dev.kafkarecovery.operation.DebugContainerOperation;
import dev.kafkarecovery.text.AdviceLine;
import dev.kafkarecovery.text.Review;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.shell.PodCommands;
import java.util.ArrayList;
import java.util.List;

/** The review and the results of the step that adds readers to pods, or ends them. */
public final class ReaderText {
  private static final String NO_READER_NEEDED =
      "No reader is added: each pod runs Kafka, has a reader, or can have none.";

  private ReaderText() {}

  public static Review review(DebugContainerOperation operation, boolean withCommands) {
    boolean adding = operation.action() == DebugContainerOperation.Action.ADD;
    String title =
        (adding ? "Add a reader to " : "End the reader of ")
            + Words.count(operation.pods().size(), "pod");
    List<String> remarks = new ArrayList<>();
    if (operation.pods().isEmpty()) {
      title = "Readers";
      remarks.add(adding ? NO_READER_NEEDED : "No reader runs.");
    } else if (adding) {
      remarks.add(
          "A reader is a container of the pod's own image that mounts its volumes read-only, except those of the type Secret. Others may hold copies of passwords. Kafka is neither stopped nor restarted.");
      remarks.add(
          "It ends ten minutes after Kafka is back, after a day without use, and when the console that added it quits. The pod's status lists it until the pod is replaced.");
      remarks.add("");
    }
    for (NodePod pod : operation.pods()) {
      remarks.add("Node %d: %s".formatted(pod.node(), PodText.summary(pod)));
    }
    List<String> rows = new ArrayList<>();
    if (withCommands && !operation.pods().isEmpty()) {
      remarks.addAll(List.of("", "As commands:"));
      commands(operation).forEach(command -> rows.add(AdviceLine.Kind.COMMAND.indent() + command));
    }
    return new Review(title, List.of(), remarks, List.of(), Review.Layout.COMMANDS, rows);
  }

  /** What the operation runs, for a shell. */
  public static List<String> commands(DebugContainerOperation operation) {
    List<String> lines = new ArrayList<>();
    for (NodePod pod : operation.pods()) {
      String line = new PodCommands(pod).kubectl(operation.arguments(pod));
      lines.add(
          operation.action() == DebugContainerOperation.Action.ADD
              ? "printf %%s %s | %s".formatted(Words.shell(pod.helper().readOnly()), line)
              : line);
    }
    return lines;
  }

  public static String result(
      DebugContainerOperation.Action action, DebugContainerOperation.Result result) {
    boolean adding = action == DebugContainerOperation.Action.ADD;
    return result.problem().isEmpty()
        ? (adding ? "The pod %s has a reader." : "The reader of %s has ended.")
            .formatted(result.pod().name())
        : (adding ? "The pod %s has no reader: %s." : "The reader of %s still runs: %s.")
            .formatted(result.pod().name(), result.problem());
  }
}
