package dev.kafkarecovery.text.steps;

import dev.kafkarecovery.cluster.Broker;
import dev.kafkarecovery.cluster.BrokerRecovery;
import dev.kafkarecovery.cluster.BrokerStart;
import dev.kafkarecovery.cluster.Observed.Reason;
import dev.kafkarecovery.node.progress.SourceAddresses;
import dev.kafkarecovery.node.progress.SourceTrial;
import dev.kafkarecovery.text.Words;
import dev.kafkarecovery.text.nodes.LogRecoveryText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The words of the dialog that sets up a source of log recovery progress. */
public final class SourceText {
  public static final String QUESTION =
      "Enter a shell, a log, the JMX port, or the port or URL of an exporter.";

  public static final List<String> EXAMPLES =
      List.of("ssh {host}   3=/var/log/kafka/server.log   kubectl logs -f kafka-{id}");

  public static final String SHELL_QUESTION =
      "Enter a command that reaches a broker's host without a prompt, as a user who can read Kafka's files. {host} and {id} stand for the broker's.";
  public static final List<String> SHELL_EXAMPLES =
      List.of(
          "ssh {host}", "docker exec -i kafka-{id}", "env   (if the brokers run on this machine)");

  /** A port that is often used, and what for. */
  public record Suggestion(String port, String use) {}

  public static final List<Suggestion> SUGGESTIONS =
      List.of(
          new Suggestion("9999", "JMX"),
          new Suggestion("9101", "JMX, in Confluent's examples"),
          new Suggestion("9404", "JMX exporter, as in Strimzi"),
          new Suggestion("7071", "JMX exporter"),
          new Suggestion("11001", "JMX exporter of Amazon MSK"));

  private SourceText() {}

  /** How to give an address for single brokers, with this one as the example. */
  public static String syntax(Broker broker) {
    return broker.host().isEmpty()
        ? "The host of broker %d is unknown: write %d=HOST:PORT. Separate brokers with commas."
            .formatted(broker.id(), broker.id())
        : "Per broker: %d=PORT or %d=HOST:PORT, separated by commas."
            .formatted(broker.id(), broker.id());
  }

  /** A line for each broker that was asked; those that answered come first. */
  public static List<String> readings(List<SourceTrial> trials) {
    boolean shell =
        trials.stream().allMatch(trial -> trial.addresses().kind() == SourceAddresses.Kind.SHELL);
    List<String> readings =
        trials.stream()
            .flatMap(trial -> trial.readings().stream())
            .sorted(
                Comparator.comparing(
                        (BrokerRecovery node) -> node.state() == BrokerRecovery.State.UNKNOWN)
                    .thenComparing(node -> !node.timeLeft().isUnknown(Reason.UNSUPPORTED))
                    .thenComparingInt(BrokerRecovery::broker))
            .map(node -> reading(node, shell))
            .toList();
    List<String> lines = new ArrayList<>(readings);
    trials.forEach(trial -> lines.addAll(trial.problems()));
    return lines.isEmpty() ? List.of("These addresses match no broker of this cluster.") : lines;
  }

  private static String reading(BrokerRecovery node, boolean shell) {
    if (shell && !node.sourceFailed() && !node.willNotStart() && !node.comingBack()) {
      // The trial does not know where the live brokers have their files, so it may find none.
      return "Broker %d: the shell works. f shows what is found there.".formatted(node.broker());
    }
    return !node.start().equals(BrokerStart.NONE) && !node.sourceFailed()
        ? Words.capital(StartText.line(node))
        : "Broker %d: %s"
            .formatted(
                node.broker(),
                node.state() == BrokerRecovery.State.UNKNOWN || node.sourceFailed()
                    ? node.detail()
                    : LogRecoveryText.state(node));
  }

  public static String offerToSave(Path file) {
    return "The source works and is now in use. Save it for this cluster in %s?"
        .formatted(Words.place(file));
  }
}
